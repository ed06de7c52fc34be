#include "controller/balance.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/random.h"
#include "gtest/gtest.h"
#include "metadata/testing/records.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

using testing::Replicas;

const Uuid kTopic = testing::TestUuid(1);

class BalanceTest : public ::testing::Test {
 protected:
  void AddBrokers(const std::vector<std::string>& racks) {
    for (const std::string& rack : racks) {
      const auto epoch = static_cast<int64_t>(brokers.size());
      brokers.push_back(testing::RegisterRecord(static_cast<int>(epoch) + 1, epoch, false, rack));
    }
  }
  void AddPartition(const ReplicaList& replicas, int64_t bytes = 0) {
    sizes[{kTopic, PartitionIndex(static_cast<int32_t>(partitions.size()))}] = bytes;
    partitions.push_back(replicas);
  }
  MetadataImage Image() const {
    std::vector<std::string> records = brokers;
    records.push_back(testing::TopicRecord("t", kTopic));
    for (size_t i = 0; i < partitions.size(); ++i) {
      pb::MetadataRecord record;
      record.ParseFromString(testing::PartitionRecord(kTopic, static_cast<int>(i), {1}));
      auto* const partition = record.mutable_partition();
      partition->clear_replicas();
      for (const NodeId id : partitions[i]) partition->add_replicas(id.value());
      *partition->mutable_isr() = partition->replicas();
      partition->set_leader(partition->replicas(0));
      records.push_back(record.SerializeAsString());
    }
    records.insert(records.end(), later.begin(), later.end());
    return testing::ImageOf(records);
  }
  // Returns how many replicas are copied.
  size_t Apply(const std::vector<PlannedMove>& plan) {
    size_t copies = 0;
    for (const PlannedMove& move : plan) {
      ReplicaList& replicas = partitions[static_cast<size_t>(move.partition.partition.value())];
      EXPECT_EQ(std::set(move.target.begin(), move.target.end()).size(), replicas.size());
      copies += Without(move.target, replicas).size();
      replicas = move.target;
    }
    return copies;
  }
  // The least and the most that a broker has, by the weight of each replica.
  template <typename Weight>
  std::pair<int64_t, int64_t> Range(Weight weight) const {
    std::vector<int64_t> sums(brokers.size());
    for (const auto& [id, bytes] : sizes) {
      const ReplicaList& replicas = partitions[static_cast<size_t>(id.partition.value())];
      for (const NodeId broker : replicas) {
        sums[static_cast<size_t>(broker.value() - 1)] += weight(bytes, broker == replicas.front());
      }
    }
    const auto [least, most] = std::minmax_element(sums.begin(), sums.end());
    return {*least, *most};
  }
  void ExpectEven(int64_t apart = 1) const {
    const auto [fewest, most] = Range([](int64_t, bool) { return 1; });
    EXPECT_LE(most - fewest, apart);
    const auto [fewest_led, most_led] = Range([](int64_t, bool leads) { return leads ? 1 : 0; });
    EXPECT_LE(most_led - fewest_led, 2);
    const auto [lightest, heaviest] = Range([](int64_t bytes, bool) { return bytes; });
    EXPECT_LE(heaviest - lightest, heaviest / 20);
  }

  std::vector<std::string> brokers;
  std::vector<ReplicaList> partitions;
  std::vector<std::string> later;
  PartitionSizes sizes;
};

TEST_F(BalanceTest, ANewBrokerGetsItsShareWithoutMoreCopiesThanThat) {
  AddBrokers({"", "", "", ""});
  for (int i = 0; i < 300; ++i) {
    AddPartition(Replicas({i % 3 + 1, (i + 1) % 3 + 1, (i + 2) % 3 + 1}), 10'000'000);
  }
  EXPECT_EQ(Apply(PlanRebalance(Image(), sizes)), 225u);
  ExpectEven();
  EXPECT_TRUE(PlanRebalance(Image(), sizes).empty());
}

TEST_F(BalanceTest, AnyClusterEndsEvenAndStaysSo) {
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    SCOPED_TRACE(seed);
    SeededRandom random(seed);
    brokers.clear();
    partitions.clear();
    sizes.clear();
    AddBrokers(std::vector<std::string>(4 + random.Below(5)));
    for (int i = 0; i < 300; ++i) {
      const int first = static_cast<int>(random.Below(4));
      ReplicaList replicas = Replicas({first + 1, (first + 1) % 4 + 1, (first + 2) % 4 + 1});
      replicas.resize(2 + random.Below(2));
      AddPartition(replicas, random.Chance(0.5) ? 0 : random.Between(1, 100) * 1'000'000);
    }
    Apply(PlanRebalance(Image(), sizes));
    ExpectEven();
    EXPECT_TRUE(PlanRebalance(Image(), sizes).empty());
  }
}

TEST_F(BalanceTest, BytesAreEvenedOutWhereNumbersAreEvenAlready) {
  AddBrokers({"", ""});
  for (int i = 0; i < 20; ++i) AddPartition(Replicas({i % 2 + 1}), i % 2 * 100'000'000);
  Apply(PlanRebalance(Image(), sizes));
  ExpectEven();
}

TEST_F(BalanceTest, RacksCountBeforeNumbers) {
  AddBrokers({"a", "a", "a", "b"});
  for (int i = 0; i < 30; ++i) AddPartition(Replicas({i % 3 + 1, (i + 1) % 3 + 1}));
  Apply(PlanRebalance(Image(), sizes));
  for (const ReplicaList& replicas : partitions) EXPECT_TRUE(Contains(replicas, NodeId(4)));
  EXPECT_EQ(Range([](int64_t, bool) { return 1; }), (std::pair<int64_t, int64_t>(10, 30)));
}

TEST_F(BalanceTest, ABrokerThatIsDownGetsNothingAndAPartitionWithoutALeaderStays) {
  AddBrokers({"", "", ""});
  for (int i = 0; i < 10; ++i) AddPartition(Replicas({1}));
  later = {testing::FenceRecord(3, 2, true)};
  for (int i = 0; i < 8; ++i) later.push_back(testing::IsrRecord(kTopic, i, {}, -1));
  const std::vector<PlannedMove> plan = PlanRebalance(Image(), sizes);
  ASSERT_EQ(plan.size(), 2u);
  for (const PlannedMove& move : plan) {
    EXPECT_GE(move.partition.partition.value(), 8);
    EXPECT_EQ(move.target, Replicas({2}));
  }
}

TEST_F(BalanceTest, ADrainSpreadsTheReplicasOfOneBrokerAndNoOthers) {
  AddBrokers({"", "", "", ""});
  for (int i = 0; i < 120; ++i) AddPartition(Replicas({i % 4 + 1, (i + 1 + i / 4 % 3) % 4 + 1}));
  EXPECT_EQ(Apply(*PlanDrain(Image(), sizes, NodeId(4))), 60u);
  brokers.pop_back();
  ExpectEven(/*apart=*/2);
}

TEST_F(BalanceTest, ASuccessorTakesEachPlaceThatItCan) {
  AddBrokers({"", "", "", ""});
  AddPartition(Replicas({1, 2}));
  AddPartition(Replicas({4, 1}));
  Apply(*PlanDrain(Image(), sizes, NodeId(1), NodeId(4)));
  EXPECT_EQ(partitions[0], Replicas({4, 2}));
  EXPECT_EQ(partitions[1], Replicas({4, 3}));
}

TEST_F(BalanceTest, ADrainNamesThePartitionForWhichNoBrokerIsLeft) {
  AddBrokers({"", ""});
  AddPartition(Replicas({1, 2}));
  const auto plan = PlanDrain(Image(), sizes, NodeId(1));
  EXPECT_NE(plan.status().message().find("t/0"), std::string::npos) << plan.status();
}

TEST_F(BalanceTest, APartitionThatMovesCountsAsBeingAtItsTarget) {
  AddBrokers({"", "", ""});
  AddPartition(Replicas({1}));
  later = {testing::MoveRecord(kTopic, 0, {2, 1}, {2}, {1})};
  EXPECT_TRUE(PlanDrain(Image(), sizes, NodeId(1))->empty());
  EXPECT_EQ(PlanDrain(Image(), sizes, NodeId(2))->size(), 1u);
}

}  // namespace
}  // namespace quorate
