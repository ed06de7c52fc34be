#include "checking/sent_record.h"

#include <string>

namespace quorate::sim {
namespace {

constexpr char kTimestampHeader[] = "at";

}  // namespace

void AddRecord(const PartitionName& partition, const RecordName& name, size_t filler,
               WallMillis timestamp, RecordBatchBuilder* builder) {
  const std::string at = std::to_string(timestamp);
  const RecordHeader header{kTimestampHeader, at};
  builder->Add(timestamp, TextOf(name), MakeValue(partition, name, filler), {&header, 1});
}

std::optional<RecordName> ParseRecord(const PartitionName& partition, const Record& record) {
  const auto name = ParseValue(partition, record.value.value_or(""));
  if (!name || record.key != TextOf(*name) || record.headers.size() != 1) return std::nullopt;
  const RecordHeader& header = record.headers.front();
  if (header.key != kTimestampHeader || header.value != std::to_string(record.timestamp)) {
    return std::nullopt;
  }
  return name;
}

}  // namespace quorate::sim
