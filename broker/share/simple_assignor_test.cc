#include "broker/share/simple_assignor.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace quorate {
namespace {

TEST(SimpleAssignorTest, EveryoneGetsAnEvenShareAndKeepsIt) {
  for (int partitions = 1; partitions <= 7; ++partitions) {
    SharedTopic topic;
    for (int i = 0; i < partitions; ++i) topic.partitions.push_back({Uuid(), PartitionIndex(i)});
    std::vector<PartitionSet> targets;
    for (size_t member = 0; member < 9; ++member) {
      topic.subscribers.push_back(member);
      targets.emplace_back();
      targets = AssignSimple({topic}, targets);
      std::vector<size_t> readers(partitions);
      std::vector<size_t> loads;
      for (const PartitionSet& target : targets) {
        loads.push_back(target.size());
        for (const TopicPartition& id : target) ++readers.at(id.partition.value());
      }
      for (const auto& counts : {readers, loads}) {
        EXPECT_GE(std::ranges::min(counts), 1U);
        EXPECT_LE(std::ranges::max(counts) - std::ranges::min(counts), 1U);
      }
      EXPECT_EQ(AssignSimple({topic}, targets), targets);
    }
  }
}

}  // namespace
}  // namespace quorate
