#include "sim/checkers/renewal_checker.h"

#include <algorithm>

#include "absl/strings/str_format.h"

namespace quorate::sim {

void RenewalChecker::OnSend(const PartitionName& partition, const RecordName& record) {
  int64_t& last = sent_.try_emplace(partition, -1).first->second;
  last = std::max(last, record.number);
}

void RenewalChecker::OnAck(const PartitionName& partition, const RecordName& record) {
  auto& acked = acked_[partition];
  acked.emplace(record.number, static_cast<int64_t>(acked.size()));
}

bool RenewalChecker::WasElsewhere(const PartitionName& partition, int64_t number) const {
  const auto acked = acked_.find(partition);
  if (acked == acked_.end()) return false;
  const auto it = acked->second.find(number);
  const auto first = acked->second.find(read_.at(partition).first);
  return it != acked->second.end() && first != acked->second.end() && it->second < first->second;
}

void RenewalChecker::OnRead(const PartitionName& partition, int64_t offset,
                            const RecordName& record) {
  const auto [read, is_first] = read_.try_emplace(partition, Read{record.number, record.number});
  if (is_first) return;
  int64_t next = read->second.last + 1;
  while (next < record.number && WasElsewhere(partition, next)) ++next;
  if (record.number != next) {
    verdict_.Add("renewal",
                 absl::StrFormat("%s: %s at offset %d comes after number %d", partition.ToString(),
                                 record.ToString(), offset, read->second.last),
                 {partition, offset});
  }
  read->second.last = record.number;
}

void RenewalChecker::OnUntrimmedStart(const PartitionName& partition, int32_t node, int64_t start) {
  if (start == 0) return;
  verdict_.Add("renewal",
               absl::StrFormat("%s on node %d starts at offset %d, but no records were deleted",
                               partition.ToString(), node, start),
               {partition, start, node});
}

void RenewalChecker::Finish() {
  for (const auto& [partition, last] : sent_) {
    const auto read = read_.find(partition);
    const int64_t found = read == read_.end() ? -1 : read->second.last;
    if (found == last) continue;
    verdict_.Add("renewal",
                 absl::StrFormat("%s: the last record was number %d, the last one there is %d",
                                 partition.ToString(), last, found),
                 {partition});
  }
}

}  // namespace quorate::sim
