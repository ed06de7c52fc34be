#include "broker/share/share_state.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "absl/strings/str_cat.h"

namespace quorate {

std::string ShareKey::ToString() const {
  return absl::StrCat(group, ":", partition.topic_id.ToString(), ":", partition.partition.value());
}

void ShareState::Merge(int64_t new_start, const std::vector<ShareBatch>& changes) {
  start = std::max(start, new_start);
  // Where batches overlap, the one with the highest rank counts.
  using Rank = std::tuple<bool, int16_t, DeliveryState>;
  std::vector<std::tuple<int64_t, bool, Rank>> edges;  // offset, whether a batch begins there
  const auto add = [&](const ShareBatch& batch) {
    const int64_t first = std::max({batch.first, start, int64_t{0}});
    if (batch.last < first || batch.last == INT64_MAX) return;
    const Rank rank{IsFinal(batch.state), batch.deliveries, batch.state};
    edges.emplace_back(first, true, rank);
    edges.emplace_back(batch.last + 1, false, rank);
  };
  std::ranges::for_each(batches, add);
  std::ranges::for_each(changes, add);
  std::ranges::sort(edges);
  batches.clear();
  std::multiset<Rank> open;
  int64_t from = 0;
  for (const auto& [offset, begins, rank] : edges) {
    if (!open.empty() && offset > from) {
      const auto& [is_final, deliveries, state] = *open.rbegin();
      if (batches.empty() || batches.back().last + 1 != from || batches.back().state != state ||
          batches.back().deliveries != deliveries)
        batches.push_back({from, from, state, deliveries});
      batches.back().last = offset - 1;
    }
    from = offset;
    begins ? open.insert(rank) : open.erase(open.find(rank));
  }
}

void ShareState::CutAt(int64_t end) {
  start = std::min(start, end);
  std::erase_if(batches, [end](const ShareBatch& batch) { return batch.first >= end; });
  if (!batches.empty()) batches.back().last = std::min(batches.back().last, end - 1);
}

int32_t ShareState::CompleteCount() const {
  int64_t count = 0;
  for (const ShareBatch& batch : batches) {
    if (IsFinal(batch.state)) count += batch.last - batch.first + 1;
  }
  return static_cast<int32_t>(std::min<int64_t>(count, INT32_MAX));
}

}  // namespace quorate
