#include "admin/disk_plan.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>

namespace quorate {
namespace {

constexpr double kCloseEnough = 0.05;
// A broker gives up a move to a disk that is 90 % full.
constexpr double kFullest = 0.85;

using BySize = std::multimap<int64_t, const DiskLoad::Replica*>;

int64_t RoomOf(const DiskLoad& disk) {
  return static_cast<int64_t>(kFullest * static_cast<double>(disk.total_bytes)) - disk.used_bytes;
}

// The emptiest disk that may get replicas, and has room for `bytes`.
std::optional<size_t> Emptiest(const std::vector<DiskLoad>& disks, const std::vector<bool>& gives,
                               int64_t bytes) {
  std::optional<size_t> best;
  for (size_t i = 0; i < disks.size(); ++i) {
    if (disks[i].cordoned || gives[i] || RoomOf(disks[i]) < bytes) continue;
    if (!best || disks[i].fill() < disks[*best].fill()) best = i;
  }
  return best;
}

void Move(const DiskLoad::Replica& replica, size_t from, size_t to, DiskPlan* plan) {
  plan->moves.push_back({replica, from, to});
  plan->then[from].used_bytes -= replica.bytes;
  plan->then[to].used_bytes += replica.bytes;
}

// The replica whose move brings the two disks closest; the end if none brings them closer.
BySize::iterator Best(BySize& replicas, const DiskLoad& from, const DiskLoad& to) {
  const double per_byte =
      1 / static_cast<double>(from.total_bytes) + 1 / static_cast<double>(to.total_bytes);
  const auto ideal = static_cast<int64_t>((from.fill() - to.fill()) / per_byte);
  const auto above = replicas.upper_bound(std::min(ideal, RoomOf(to)));
  if (above != replicas.begin()) return std::prev(above);
  const bool helps = above != replicas.end() && above->first < std::min(2 * ideal, RoomOf(to));
  return helps ? above : replicas.end();
}

}  // namespace

DiskPlan PlanDisks(const std::vector<DiskLoad>& disks) {
  DiskPlan plan;
  std::vector<BySize> movable(disks.size());
  // A broker moves replicas in any order, so no move may count on room that another one makes.
  std::vector<bool> gives(disks.size());
  for (const DiskLoad& disk : disks) {
    BySize& own = movable[plan.then.size()];
    plan.then.push_back({disk.path, disk.total_bytes, disk.used_bytes, disk.cordoned});
    for (const DiskLoad::Replica& replica : disk.replicas) {
      if (disk.cordoned || (replica.bytes > 0 && replica.comes_from.empty())) {
        own.emplace(replica.bytes, &replica);
      }
      for (size_t i = 0; i < disks.size() && !replica.comes_from.empty(); ++i) {
        if (disks[i].path == replica.comes_from) gives[i] = true;
      }
    }
  }
  for (size_t from = 0; from < disks.size(); ++from) {
    if (!disks[from].cordoned) continue;
    for (auto it = movable[from].rbegin(); it != movable[from].rend(); ++it) {
      const std::optional<size_t> to = Emptiest(plan.then, gives, it->first);
      if (to) {
        Move(*it->second, from, *to, &plan);
      } else {
        ++plan.stuck;
      }
    }
    movable[from].clear();
  }
  while (const std::optional<size_t> to = Emptiest(plan.then, gives, 0)) {
    std::optional<size_t> from;
    for (size_t i = 0; i < disks.size(); ++i) {
      if (!movable[i].empty() && (!from || plan.then[i].fill() > plan.then[*from].fill())) from = i;
    }
    if (!from || plan.then[*from].fill() - plan.then[*to].fill() <= kCloseEnough) break;
    const auto best = Best(movable[*from], plan.then[*from], plan.then[*to]);
    if (best == movable[*from].end()) {
      movable[*from].clear();
      continue;
    }
    Move(*best->second, *from, *to, &plan);
    movable[*from].erase(best);
    gives[*from] = true;
  }
  return plan;
}

}  // namespace quorate
