#include "broker/group/assignors.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <set>

#include "base/random.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

// A random group whose last targets are arbitrary but disjoint.
struct RandomGroup {
  RandomGroup(uint64_t seed, size_t subscriptions) {
    SeededRandom random(seed);
    previous.resize(subscriptions + random.Below(6));
    input.subscriptions = subscriptions;
    for (size_t i = 0; i < previous.size(); ++i)
      input.members.push_back({i % subscriptions, &previous[i]});
    for (int id = 1; id <= 4; ++id) {
      const auto count = static_cast<int32_t>(1 + random.Below(9));
      input.topics.push_back(
          {testing::TestUuid(id), count,
           SortedSet<size_t>({random.Below(subscriptions), random.Below(subscriptions)})});
      partitions += count;
      for (int i = 0; i < count; ++i) {
        const size_t owner = random.Below(1 + random.Below(previous.size() + 2));
        if (owner < previous.size())
          previous[owner].push_back({testing::TestUuid(id), PartitionIndex(i)});
      }
    }
  }
  bool MayTake(size_t member, const TopicPartition& id) const {
    const auto topic = std::ranges::find(input.topics, id.topic_id, &AssignorInput::Topic::id);
    return id.partition.value() < topic->partitions &&
           std::ranges::count(topic->subscriptions, input.members[member].subscription) > 0;
  }

  std::vector<PartitionSet> previous;
  AssignorInput input;
  size_t partitions = 0;
};

TEST(AssignorsTest, EachPartitionGoesToOneSubscriber) {
  for (uint64_t seed = 0; seed < 400; ++seed) {
    RandomGroup group(seed, 3);
    // A partly written target has duplicates, and a rescue can shrink a topic.
    group.previous[1] = group.previous[0];
    group.previous[2].push_back({testing::TestUuid(4), PartitionIndex(99)});
    const auto targets = (seed % 2 == 0 ? AssignUniform : AssignRange)(group.input);
    std::set<TopicPartition> seen;
    for (size_t i = 0; i < targets.size(); ++i) {
      ASSERT_TRUE(std::ranges::is_sorted(targets[i]));
      for (const TopicPartition& id : targets[i])
        ASSERT_TRUE(group.MayTake(i, id) && seen.insert(id).second) << seed;
    }
    ASSERT_EQ(seen.size(), group.partitions) << seed;
  }
}

TEST(AssignorsTest, NoMoveImprovesAUniformAssignment) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    const RandomGroup group(seed, 1 + (seed % 3));
    const auto targets = AssignUniform(group.input);
    for (const PartitionSet& donor : targets) {
      for (size_t i = 0; i < targets.size(); ++i) {
        if (donor.size() <= targets[i].size() + 1) continue;
        for (const TopicPartition& id : donor) ASSERT_FALSE(group.MayTake(i, id)) << seed;
      }
    }
  }
}

TEST(AssignorsTest, UniformKeepsAsManyPartitionsAsBalanceAllows) {
  for (uint64_t seed = 0; seed < 300; ++seed) {
    const RandomGroup group(seed, 1);
    const auto targets = AssignUniform(group.input);
    const size_t quota = group.partitions / targets.size();
    size_t kept = 0;
    size_t within_quota = 0;
    size_t members_above = 0;
    for (size_t i = 0; i < targets.size(); ++i) {
      for (const TopicPartition& id : targets[i]) kept += std::ranges::count(group.previous[i], id);
      within_quota += std::min(group.previous[i].size(), quota);
      if (group.previous[i].size() > quota) ++members_above;
    }
    ASSERT_EQ(kept, within_quota + std::min(members_above, group.partitions % targets.size()))
        << seed;
  }
}

TEST(AssignorsTest, RangeCoPartitionsEqualTopics) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    RandomGroup group(seed, 1);
    for (auto& topic : group.input.topics) topic.partitions = 7;
    for (const PartitionSet& target : AssignRange(group.input)) {
      EXPECT_LE(target.size() / 4, (7 / group.previous.size()) + 1);
      for (const TopicPartition& id : target)
        EXPECT_EQ(std::ranges::count(target, id.partition, &TopicPartition::partition), 4);
    }
  }
}

}  // namespace
}  // namespace quorate
