#include "broker/streams/sticky_assignor.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/check.h"

namespace quorate {
namespace {

// One run of the assignor.
class StickyAssignment {
 public:
  explicit StickyAssignment(const StickyInput& input)
      : input_(input), targets_(input.members.size()) {
    std::map<std::string, size_t> numbers;
    for (size_t member = 0; member < input.members.size(); ++member) {
      const size_t process =
          numbers.try_emplace(input.members[member].process, numbers.size()).first->second;
      threads_.resize(numbers.size());
      threads_[process].push_back(member);
      process_of_.push_back(process);
      for (const TopicPartition& task : input.members[member].previous)
        previous_[task].push_back(member);
    }
    process_loads_.resize(threads_.size());
  }

  std::vector<PartitionSet> Run() && {
    AssignActive();
    const size_t copies = std::min<size_t>(input_.standby_replicas, threads_.size() - 1);
    const size_t total = input_.tasks.size() + (copies * input_.stateful.size());
    const size_t most = (total + targets_.size() - 1) / targets_.size();
    for (const TopicPartition& task : input_.stateful) {
      const TopicPartition standby = InRole(task, TaskRole::kStandby);
      for (size_t copy = 0; copy < copies; ++copy) {
        const auto is_elsewhere = [&](size_t member) {
          return !holders_[task].contains(process_of_[member]);
        };
        const auto has_room = [&](size_t m) {
          return is_elsewhere(m) && targets_[m].size() < most;
        };
        if (!Keep(standby, standby, has_room) && !Keep(standby, task, has_room))
          GiveToLeastLoaded(standby, is_elsewhere);
      }
    }
    for (PartitionSet& target : targets_) std::ranges::sort(target);
    return std::move(targets_);
  }

 private:
  using MayTake = absl::FunctionRef<bool(size_t member)>;

  void AssignActive() {
    const size_t share = input_.tasks.size() / targets_.size();
    extras_ = input_.tasks.size() % targets_.size();
    const auto has_room = [&](size_t member) {
      return targets_[member].size() < share || (targets_[member].size() == share && extras_ > 0);
    };
    // By partition, so that a member that gives up tasks keeps some of each subtopology.
    PartitionSet left = input_.tasks;
    std::ranges::stable_sort(left, {}, &TopicPartition::partition);
    std::erase_if(left, [&](const TopicPartition& task) { return Keep(task, task, has_room); });
    std::erase_if(left, [&](const TopicPartition& task) {
      return Keep(task, InRole(task, TaskRole::kStandby), has_room);
    });
    std::ranges::sort(left);
    for (const TopicPartition& task : left) GiveToLeastLoaded(task, has_room);
  }

  // Gives `task` to a member that had `former`, or to another thread of its process.
  bool Keep(const TopicPartition& task, const TopicPartition& former, MayTake may_take) {
    for (const size_t member : previous_[former]) {
      if (may_take(member)) return Give(task, member);
    }
    // A thread that takes over an active task in the first pass could displace its own tasks.
    if (task == former && RoleOf(task) == TaskRole::kActive) return false;
    for (const TopicPartition& copy : {InRole(task, TaskRole::kActive), former}) {
      for (const size_t member : previous_[copy]) {
        for (const size_t thread : threads_[process_of_[member]]) {
          if (may_take(thread)) return Give(task, thread);
        }
      }
    }
    return false;
  }

  void GiveToLeastLoaded(const TopicPartition& task, MayTake may_take) {
    const auto load = [this](size_t member) {
      const size_t process = process_of_[member];
      return std::tuple(targets_[member].size(), static_cast<double>(process_loads_[process]) /
                                                     static_cast<double>(threads_[process].size()));
    };
    size_t best = targets_.size();
    for (size_t member = 0; member < targets_.size(); ++member) {
      if (may_take(member) && (best == targets_.size() || load(member) < load(best))) best = member;
    }
    QCHECK_LT(best, targets_.size());
    Give(task, best);
  }

  bool Give(const TopicPartition& task, size_t member) {
    if (RoleOf(task) == TaskRole::kActive &&
        targets_[member].size() == input_.tasks.size() / targets_.size())
      --extras_;
    QCHECK(holders_[InRole(task, TaskRole::kActive)].insert(process_of_[member]).second);
    ++process_loads_[process_of_[member]];
    targets_[member].push_back(task);
    return true;
  }

  const StickyInput& input_;
  std::vector<PartitionSet> targets_;
  std::vector<size_t> process_of_;            // by member
  std::vector<std::vector<size_t>> threads_;  // by process
  std::vector<size_t> process_loads_;
  std::map<TopicPartition, std::vector<size_t>> previous_;  // members, by task and role
  std::map<TopicPartition, std::set<size_t>> holders_;      // processes, by active task
  size_t extras_ = 0;  // members that may still get one active task more than the others
};

}  // namespace

std::vector<PartitionSet> AssignSticky(const StickyInput& input) {
  QCHECK(!input.members.empty());
  return StickyAssignment(input).Run();
}

}  // namespace quorate
