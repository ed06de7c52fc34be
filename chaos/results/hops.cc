#include "chaos/results/hops.h"

#include <algorithm>
#include <set>

#include "chaos/record_hash.h"

namespace quorate::chaos {

Hops::Hops(const Evidence& evidence, const FinalLogs& logs)
    : pending_(FindPending(evidence, logs)) {
  std::erase_if(pending_, [](const PendingRecords& one) { return !one.is_own; });
  std::set<std::string> read;
  for (const auto& [name, group] : evidence.groups) {
    for (const auto& [partition, offset] : group.begun) {
      if (!IsChangelog(evidence, logs, name, partition.first)) read.insert(partition.first);
    }
  }
  for (const auto& [partition, records] : evidence.sent) {
    const auto log = logs.find(partition);
    if (!read.contains(partition.first) || log == logs.end()) continue;
    for (const auto& [hash, sent] : records) {
      for (const Sending& one : sent.sendings) {
        if (std::ranges::binary_search(log->second.offsets, one.offset))
          by_key_[sent.key].push_back({partition, one.offset, one.at, one.transactional});
      }
    }
  }
}

std::vector<Hop> Hops::Of(const std::string& id, int64_t number) const {
  auto hops = by_key_.find(HashOfName(id));
  if (hops == by_key_.end()) hops = by_key_.find(HashOfName(std::to_string(number)));
  return hops == by_key_.end() ? std::vector<Hop>() : hops->second;
}

std::optional<Hop> Hops::LastOf(const std::string& id, int64_t number) const {
  const std::vector<Hop> hops = Of(id, number);
  if (hops.empty()) return std::nullopt;
  return *std::ranges::max_element(hops, {}, &Hop::at);
}

bool Hops::WasPassedOnTwice(const std::string& id, int64_t number) const {
  std::set<std::string> topics;
  return std::ranges::any_of(Of(id, number), [&topics](const Hop& hop) {
    return !hop.is_transactional && !topics.insert(hop.partition.first).second;
  });
}

}  // namespace quorate::chaos
