#include "broker/streams/sticky_assignor.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/random.h"

namespace quorate {
namespace {

TEST(StickyAssignorTest, TasksAreBalancedNeverTwiceInAProcessAndStay) {
  SeededRandom random(3);
  TaskNames names;
  for (int round = 0; round < 200; ++round) {
    StickyInput input;
    input.standby_replicas = round % 3;
    for (int i = 0; i < round % 17; ++i)
      input.tasks.push_back(names.TaskOf("0", i, TaskRole::kActive));
    input.stateful = input.tasks;
    std::set<std::string> processes;
    for (int step = 0; step < 6; ++step) {
      input.members.push_back({std::to_string(random.Below(4)), {}});
      processes.insert(input.members.back().process);
      const std::vector<PartitionSet> targets = AssignSticky(input);
      std::vector<size_t> loads(targets.size());
      std::set<TopicPartition> active;
      std::set<std::pair<std::string, TopicPartition>> copies;
      for (size_t i = 0; i < targets.size(); ++i) {
        for (const TopicPartition& task : input.members[i].previous = targets[i]) {
          EXPECT_TRUE(
              copies.emplace(input.members[i].process, InRole(task, TaskRole::kActive)).second);
          if (RoleOf(task) == TaskRole::kStandby) continue;
          EXPECT_TRUE(active.insert(task).second);
          ++loads[i];
        }
      }
      EXPECT_EQ(active.size(), input.tasks.size());
      EXPECT_EQ(copies.size(),
                active.size() * std::min<size_t>(input.standby_replicas + 1, processes.size()));
      EXPECT_LE(std::ranges::max(loads) - std::ranges::min(loads), 1U);
      const std::vector<PartitionSet> again = AssignSticky(input);
      for (size_t i = 0; i < targets.size(); ++i)
        EXPECT_TRUE(std::equal(again[i].begin(), again[i].begin() + loads[i], targets[i].begin()));
    }
  }
}

}  // namespace
}  // namespace quorate
