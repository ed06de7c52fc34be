#include "broker/share/simple_assignor.h"

#include <algorithm>
#include <utility>

namespace quorate {
namespace {

// Gives each of `items` things to one of `owners`, evenly. `kept` has earlier (item, owner) pairs.
// The first owners get the remainder, unless others already have it.
std::vector<size_t> SpreadEvenly(size_t items, size_t owners,
                                 const std::vector<std::pair<size_t, size_t>>& kept) {
  const size_t share = items / owners;
  size_t extras = items % owners;
  std::vector<size_t> owner_of(items, owners);
  std::vector<size_t> loads(owners);
  const auto give = [&](size_t item, size_t owner) {
    if (owner_of[item] != owners || loads[owner] > share || (loads[owner] == share && extras == 0))
      return false;
    if (loads[owner]++ == share) --extras;
    owner_of[item] = owner;
    return true;
  };
  for (const auto& [item, owner] : kept) give(item, owner);
  size_t owner = 0;
  for (size_t item = 0; item < items; ++item) {
    while (owner_of[item] == owners && !give(item, owner)) ++owner;
  }
  return owner_of;
}

}  // namespace

std::vector<PartitionSet> AssignSimple(const std::vector<SharedTopic>& topics,
                                       const std::vector<PartitionSet>& previous) {
  std::vector<PartitionSet> targets(previous.size());
  for (const SharedTopic& topic : topics) {
    const PartitionSet& partitions = topic.partitions;
    std::vector<size_t> members = topic.subscribers;
    std::ranges::stable_sort(members, {}, [&](size_t member) { return targets[member].size(); });
    const bool shares = members.size() > partitions.size();
    std::vector<std::pair<size_t, size_t>> kept;
    for (size_t member = 0; member < members.size(); ++member) {
      const PartitionSet& had = previous[members[member]];
      for (auto it = std::ranges::lower_bound(had, partitions.front());
           it != had.end() && *it <= partitions.back(); ++it) {
        const auto found = std::ranges::lower_bound(partitions, *it);
        const auto partition = static_cast<size_t>(found - partitions.begin());
        if (*found == *it)
          kept.emplace_back(shares ? member : partition, shares ? partition : member);
      }
    }
    const std::vector<size_t> owners =
        SpreadEvenly(std::max(members.size(), partitions.size()),
                     std::min(members.size(), partitions.size()), kept);
    for (size_t item = 0; item < owners.size(); ++item)
      targets[members[shares ? item : owners[item]]].push_back(
          partitions[shares ? owners[item] : item]);
  }
  return targets;
}

}  // namespace quorate
