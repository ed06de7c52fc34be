#include "checking/keyed_record.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"

namespace quorate::sim {
namespace {

constexpr int64_t kKeysOfOne = 7;

}  // namespace

std::string SharedKeyOf(const RecordName& name) {
  return absl::StrFormat("%d.%d", name.producer, name.number % kKeysOfOne);
}

bool Deletes(const RecordName& name) { return name.number % 5 == 4; }

void AddKeyedRecord(const PartitionName& partition, const RecordName& name, size_t filler,
                    WallMillis timestamp, RecordBatchBuilder* builder) {
  const std::string text = TextOf(name);
  const RecordHeader header{"name", text};
  const std::string value = MakeValue(partition, name, filler);
  builder->Add(timestamp, SharedKeyOf(name),
               Deletes(name) ? std::nullopt : std::optional<std::string_view>(value), {&header, 1});
}

std::optional<RecordName> ParseKeyedRecord(const PartitionName& partition, const Record& record) {
  if (record.headers.size() != 1) return std::nullopt;
  const std::string text(record.headers.front().value.value_or(""));
  const size_t slash = text.find('/');
  RecordName name;
  if (slash == std::string::npos || !absl::SimpleAtoi(text.substr(0, slash), &name.producer) ||
      !absl::SimpleAtoi(text.substr(slash + 1), &name.number) || record.key != SharedKeyOf(name)) {
    return std::nullopt;
  }
  const bool fits = record.value.has_value()
                        ? !Deletes(name) && ParseValue(partition, *record.value) == name
                        : Deletes(name);
  return fits ? std::optional(name) : std::nullopt;
}

}  // namespace quorate::sim
