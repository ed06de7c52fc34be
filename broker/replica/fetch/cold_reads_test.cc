// Fetches of records that are not in memory, against real partitions.
#include "broker/replica/fetch/cold_reads.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/replica/testing/replica_cluster.h"
#include "proto/kafka/status_to_error.h"
#include "storage/warm_bytes.h"

namespace quorate::testing {
namespace {

class ColdReadsTest : public ::testing::Test {
 protected:
  struct Asked {
    FetchId id = FetchId::kNone;
    std::optional<std::vector<bool>> has_records;  // of each partition; nullopt: it waits
  };

  // Two partitions that broker 1 leads, with a record on its disk alone. Its pool stands still.
  ColdReadsTest() {
    for (const char* name : {"a", "b"}) {
      ids_.push_back(
          cluster_.MakeTopic(name, {1, 2}, {{"quorate.durability", "os"}, {"flush.ms", "1"}}));
      cluster_.Produce(1, ids_.back(), "old");
    }
    cluster_.Produce(1, other_, "first");
    cluster_.Run(WarmBytes::kTrust + Millis(100));
    leader().files.DropPages();
    leader().pool->hold = true;
  }

  ReplicaCluster::Broker& leader() { return cluster_.broker(1); }
  std::shared_ptr<Asked> Ask(Millis wait = Millis(0), FetchSpec spec = {}) {
    spec.max_wait = wait;
    for (const TopicPartition& id : ids_) spec.partitions.push_back({.partition = id});
    const auto asked = std::make_shared<Asked>();
    asked->id = cluster_.replicas(1).Fetch(std::move(spec), [asked](const FetchResult& result) {
      asked->has_records.emplace();
      for (const FetchPartitionResult& one : result.partitions) {
        EXPECT_TRUE(
            LogReadResult({.slices = one.records, .bytes = one.record_bytes}).ToBytes().ok());
        asked->has_records->push_back(one.record_bytes > 0);
      }
    });
    return asked;
  }
  void LetTheDiskAnswer() {
    leader().pool->Release();
    cluster_.Run(Millis(1));
  }

  ReplicaCluster cluster_{2};
  const TopicPartition other_ = cluster_.MakeTopic("c", {1, 2}, {{"quorate.durability", "os"}});
  std::vector<TopicPartition> ids_;
};

TEST_F(ColdReadsTest, AFetchWaitsForTheDiskAndNobodyElseDoes) {
  const auto asked = Ask(Millis(500));
  const auto produced = cluster_.Produce(1, other_, "v", /*acks=*/1);
  cluster_.Run();
  EXPECT_TRUE(produced->outcome.has_value());
  EXPECT_FALSE(asked->has_records.has_value());
  LetTheDiskAnswer();
  EXPECT_EQ(asked->has_records, std::vector({true, true}));
  EXPECT_EQ(leader().files.cold_reads(), 0u);
}

TEST_F(ColdReadsTest, AConsumerWhoseTimeIsUpStillGetsItsRecords) {
  const auto at_once = Ask();
  const auto soon = Ask(Millis(10));
  cluster_.Run(Millis(1000));
  EXPECT_FALSE(at_once->has_records.has_value() || soon->has_records.has_value());
  LetTheDiskAnswer();
  EXPECT_EQ(at_once->has_records, std::vector({true, true}));
  EXPECT_EQ(soon->has_records, std::vector({true, true}));
}

TEST_F(ColdReadsTest, AFollowerIsAnsweredInTime) {
  FetchSpec spec;
  spec.internal = true;
  spec.replica = NodeId(2);
  spec.replica_epoch = BrokerEpoch(cluster_.broker(2).epoch);
  const auto asked = Ask(Millis(0), spec);
  EXPECT_EQ(asked->has_records, std::vector({false, false}));
}

TEST_F(ColdReadsTest, RecordsInMemoryDoNotWaitForThoseOfOtherPartitions) {
  leader().pool->hold = false;
  cluster_.replicas(1).ReadVerified(ids_[1], Offset(0), Offset(1), 1000, [](const auto&) {});
  cluster_.Run(Millis(1));
  leader().pool->hold = true;
  EXPECT_EQ(Ask(Millis(500))->has_records, std::vector({false, true}));
  LetTheDiskAnswer();
  const auto next = Ask(Millis(500));
  cluster_.Run(Millis(1));
  EXPECT_EQ(next->has_records, std::vector({true, true})) << "it waits for the verification";
}

TEST_F(ColdReadsTest, AVerificationThatStallsDelaysOtherPartitionsOnlyBriefly) {
  ASSERT_TRUE(cluster_.replicas(1).Read(ids_[0], Offset(0), Offset(1), 1000)->ToBytes().ok());
  ids_[1] = cluster_.MakeTopic("fresh", {1}, {{"quorate.durability", "os"}});
  LetTheDiskAnswer();
  cluster_.Produce(1, ids_[1], "v");
  cluster_.Run();
  leader().pool->hold = true;
  const auto asked = Ask(Millis(500));
  cluster_.Run(Millis(30));
  EXPECT_FALSE(asked->has_records.has_value());
  cluster_.Run(Millis(20));
  EXPECT_EQ(asked->has_records, std::vector({false, true}));
}

TEST_F(ColdReadsTest, APartitionHasOneLoadAndAFetchLoadsWhatItCanTake) {
  FetchSpec small;
  small.max_bytes = 1000;
  const auto first = Ask(Millis(0), small);
  const auto second = Ask(Millis(0), small);
  EXPECT_EQ(leader().pool->held.size(), 1u);
  LetTheDiskAnswer();
  EXPECT_EQ(first->has_records, std::vector({true, false}));
  EXPECT_EQ(second->has_records, std::vector({true, false}));
}

TEST_F(ColdReadsTest, AFetchThatWaitsEndsWithTheLeadershipOrItsConnection) {
  const auto cancelled = Ask();
  const auto asked = Ask();
  cluster_.replicas(1).CancelFetch(cancelled->id);
  cluster_.Fence(1);
  cluster_.Run();
  EXPECT_EQ(asked->has_records, std::vector({false, false}));
  LetTheDiskAnswer();
  EXPECT_FALSE(cancelled->has_records.has_value());
}

TEST_F(ColdReadsTest, AnUnknownPartitionMayBeAmongThoseThatWait) {
  ids_.push_back({Uuid({99}), PartitionIndex(0)});
  const auto asked = Ask();
  LetTheDiskAnswer();
  EXPECT_EQ(asked->has_records, std::vector({true, true, false}));
}

TEST_F(ColdReadsTest, AStopIsNotTakenForTheEndOfThePartition) {
  absl::Status told;
  FetchSpec spec;
  spec.partitions = {{.partition = ids_[0]}};
  cluster_.replicas(1).Fetch(
      spec, [&](const FetchResult& result) { told = result.partitions[0].status; });
  cluster_.replicas(1).Stop(/*clean=*/true, [] {});
  LetTheDiskAnswer();
  EXPECT_EQ(kafka::ErrorFor(told), kafka::KafkaError::kNotLeaderOrFollower);
}

}  // namespace
}  // namespace quorate::testing
