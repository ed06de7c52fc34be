#include "checking/transaction_checker.h"

#include <algorithm>

#include "absl/strings/str_format.h"

namespace quorate::sim {

void TransactionChecker::OnAborted(const TransactionName& name) {
  Known& known = known_[name];
  known.aborted = true;
  if (!known.early) return;
  verdict_.Add("transactions", name.ToString() + " was read, then aborted",
               {known.early->first, known.early->second});
}

void TransactionChecker::OnRead(const TransactionName& name, const PartitionName& partition,
                                int64_t offset, bool last) {
  const auto it = known_.find(name);
  if (it == known_.end()) {
    verdict_.Add("transactions", name.ToString() + " was read, and never begun",
                 {partition, offset});
    return;
  }
  if (it->second.aborted) {
    verdict_.Add("transactions",
                 absl::StrFormat("%s was aborted, and is read at offset %d of %s", name.ToString(),
                                 offset, partition.ToString()),
                 {partition, offset});
  }
  if (!it->second.early) it->second.early = {partition, offset};
  if (!last) return;
  const auto [first, is_new] = it->second.read.emplace(partition, offset);
  if (is_new) return;
  verdict_.Add("transactions",
               absl::StrFormat("%s has its record of %s twice, at offsets %d and %d",
                               name.ToString(), partition.ToString(), first->second, offset),
               {partition, offset});
}

void TransactionChecker::OnGroupOffset(int32_t client, int64_t number) {
  int64_t newest = -1;
  for (const auto& [name, known] : known_) {
    if (name.client == client && !known.read.empty()) newest = std::max(newest, name.number);
  }
  if (number == newest) return;
  verdict_.Add("transactions",
               absl::StrFormat("the newest transaction of client %d that is read is %d, its group "
                               "has the offset of %d",
                               client, newest, number));
}

void TransactionChecker::Finish() const {
  for (const auto& [name, known] : known_) {
    const bool whole = known.read.size() == known.size;
    if (whole || (known.read.empty() && !known.committed)) continue;
    Subject subject;
    if (!known.read.empty()) subject = {known.read.begin()->first, known.read.begin()->second};
    verdict_.Add(
        "transactions",
        absl::StrFormat("%s%s: %d of its %d records are read", name.ToString(),
                        known.committed ? " is committed" : "", known.read.size(), known.size),
        subject);
  }
}

uint64_t TransactionChecker::committed() const {
  return static_cast<uint64_t>(std::count_if(
      known_.begin(), known_.end(), [](const auto& entry) { return entry.second.committed; }));
}

}  // namespace quorate::sim
