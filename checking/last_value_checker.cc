#include "checking/last_value_checker.h"

#include "absl/strings/str_format.h"
#include "checking/keyed_record.h"

namespace quorate::sim {

void LastValueChecker::OnSend(const PartitionName& partition, const RecordName& record) {
  sent_[{partition, SharedKeyOf(record)}] = record;
}

void LastValueChecker::OnRead(const std::string& reader, const PartitionName& partition,
                              int64_t offset, const RecordName& record) {
  const Key key{partition, SharedKeyOf(record)};
  const auto [it, first] = read_.try_emplace({reader, key}, record);
  if (!first && it->second.number >= record.number) {
    verdict_.Add(
        "last-value",
        absl::StrFormat("%s reads %s of %s at offset %d, after %s", reader, record.ToString(),
                        partition.ToString(), offset, it->second.ToString()),
        {partition, offset});
  }
  it->second = record;
}

void LastValueChecker::Finish(const std::string& reader) {
  for (const auto& [key, last] : sent_) {
    const auto it = read_.find({reader, key});
    const bool right = it == read_.end() ? Deletes(last) : it->second == last;
    if (right) continue;
    verdict_.Add(
        "last-value",
        absl::StrFormat("%s: key %s ends with %s, %s was written last%s", key.first.ToString(),
                        key.second, it == read_.end() ? "nothing" : it->second.ToString(),
                        last.ToString(), Deletes(last) ? " and deletes it" : ""),
        {key.first});
  }
}

}  // namespace quorate::sim
