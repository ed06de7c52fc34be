#include "history/decision_log.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "history/bookkeeping.h"
#include "history/cause_words.h"
#include "history/change_summary.h"
#include "history/testing/written_log.h"
#include "metadata/cluster_time.h"
#include "metadata/kinds.h"
#include "metadata/testing/records.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders
using LogTexts = std::vector<std::string>;

class DecisionLogTest : public ::testing::Test {
 protected:
  // Offsets 0 to 7: two brokers, and the topics orders and _private.
  DecisionLogTest() {
    Add({RegisterRecord(1, 0), RegisterRecord(2, 1)});
    Add({TopicRecord("orders", orders_), PartitionRecord(orders_, 0, {1, 2}),
         PartitionRecord(orders_, 1, {2, 1}), PartitionRecord(orders_, 2, {1})});
    Add({TopicRecord("_private", private_), PartitionRecord(private_, 0, {1, 2})});
  }

  void Add(std::vector<std::string> records, const Cause& cause = {}) {
    log_.Add(std::move(records), now_ += 1000, cause);
  }

  // "who: what [why]" of the decisions from offset 8 on, read `at_once` at a time.
  LogTexts Lines(DecisionQuery query = {}, size_t at_once = 100) {
    log_.Write();
    const auto past = *MetadataPast::Open(&files_, "/m");
    query.selection.from = std::max(query.selection.from, LogIndex(8));
    DecisionLog log(past.get(), query);
    LogTexts texts;
    while (log.has_older()) {
      const std::vector<DecisionLine> lines = log.ReadOlder(at_once, INT64_MAX).value();
      for (const DecisionLine& line : lines) {
        const std::string who = RequesterOf(line.cause);
        texts.push_back((who.empty() ? "" : who + ": ") + ToString(line.what) +
                        (line.why.empty() ? "" : " [" + line.why + "]"));
      }
    }
    return texts;
  }

  const Uuid orders_ = TestUuid(1);
  const Uuid private_ = TestUuid(2);
  WallMillis now_ = 0;
  MemoryFileSystem files_;
  WrittenLog log_{&files_, "/m"};
};

TEST_F(DecisionLogTest, AFailoverIsOneLineWhateverFollowsIt) {
  Add({FenceRecord(1, 0, true), IsrRecord(orders_, 0, {2}, 2), IsrRecord(orders_, 1, {2}),
       IsrRecord(orders_, 2, {1}, -1), IsrRecord(private_, 0, {2}, 2)},
      {.trigger = "broker-session-broken", .principal = "controller:2", .reason = "1 is gone"});
  for (int i = 1; i <= 300; ++i) Add({ClockTickRecord(i)});
  EXPECT_EQ(Lines(), LogTexts{"controller:2: fenced broker 1; took 1 partition offline, elected 2 "
                              "leaders, shrank 3 ISRs in orders and _private [1 is gone]"});
}

TEST_F(DecisionLogTest, ATopicIncludesItsPartitionsAndConfigs) {
  const Uuid id = TestUuid(3);
  Add({TopicRecord("t", id), TopicConfigRecord("t", "k", "1"), PartitionRecord(id, 0, {1})},
      {.trigger = "CreateTopics", .principal = "User:ANONYMOUS", .client_id = "shop"});
  Add({PartitionRecord(id, 1, {1})});
  Add({RemoveTopicRecord(id), DeletedTopicRecord("t", id)},
      {.trigger = "DeleteTopics", .principal = "User:ann", .client_id = "c", .reason = "t"});
  Add({DeletedTopicRecord("t", id, /*gone=*/true), TopicRecord("t", id),
       PartitionRecord(id, 0, {1})});
  EXPECT_EQ(Lines(), (LogTexts{"restored topic t (1 partition)",
                               "User:ann: deleted topic t (2 partitions) [DeleteTopics]",
                               "grew topic t from 1 to 2 partitions",
                               "shop: created topic t (1 partition, k=1) [CreateTopics]"}));
}

TEST_F(DecisionLogTest, AConfigHasItsEarlierValueAndALineIsBounded) {
  Add({TopicConfigRecord("orders", "k", "1")});
  Add({TopicConfigRecord("orders", "k", std::string(59, 'x') + "\xc3\xa4")});
  std::vector<std::string> many;
  for (const char* key : {"a", "b", "c", "d", "e"}) many.push_back(BrokerConfigRecord(key, "2"));
  Add(many);
  EXPECT_EQ(Lines(), (LogTexts{"set a=2 on all brokers; set b=2 on all brokers; set c=2 on all "
                               "brokers; 2 more changes",
                               "set k=" + std::string(59, 'x') + "... on topic orders (was 1)",
                               "set k=1 on topic orders"}));
}

TEST_F(DecisionLogTest, ReassignmentsAreCounted) {
  Add({MoveRecord(orders_, 2, {2, 1}, {2}, {1}), MoveRecord(orders_, 0, {2, 1}, {}, {1})});
  Add({MoveRecord(orders_, 2, {2, 1}, {}, {}), MoveRecord(orders_, 0, {2, 1}, {}, {})});
  EXPECT_EQ(Lines(),
            (LogTexts{"ended 2 reassignments in orders", "started 2 reassignments in orders"}));
}

TEST_F(DecisionLogTest, BookkeepingIsShownOnlyOnRequest) {
  Add({ProducerIdsRecord(1000)});
  Add({IsrRecord(orders_, 0, {1, 2})});
  Add({FeatureRecord(std::string(kMetadataLevelFeature), 17)}, {.trigger = "Heartbeat"});
  Add({FenceRecord(1, 0, false)});
  Add({ClockTickRecord(5)});
  EXPECT_EQ(Lines(), LogTexts{});
  EXPECT_EQ(Lines({.selection = {.with_bookkeeping = true}}),
            (LogTexts{"wrote 1 broker_change record",
                      "set feature quorate.metadata.level to level 17 [Heartbeat]",
                      "updated 1 partition in orders", "producer_ids: next 0 -> 1000"}));
  EXPECT_EQ(Lines({.selection = {.wanted = {.type = "cluster_time"}}}),
            LogTexts{"set the cluster time"});
  Add({FeatureRecord(std::string(kMetadataLevelFeature), 18)}, {.trigger = "Upgrade"});
  EXPECT_EQ(Lines(), LogTexts{"set feature quorate.metadata.level to level 18 [Upgrade]"});
}

TEST_F(DecisionLogTest, AJumpOfTheClusterTimeIsNoTick) {
  ClusterEra era;
  for (const WallMillis to : {90'000, 20'000}) {  // forward, and back
    ++era.number;
    era.jumps.Jump(era.time, to);
    era.time = to;
    EXPECT_FALSE(IsClockTick(RecordOf(era).SerializeAsString()));
    Add({RecordOf(era).SerializeAsString()}, {.reason = "it jumped"});
    era.time += 2000;
    EXPECT_TRUE(IsClockTick(RecordOf(era).SerializeAsString()));
    Add({RecordOf(era).SerializeAsString()});
  }
  EXPECT_EQ(Lines(), LogTexts(2, "set the cluster time [it jumped]"));
}

TEST_F(DecisionLogTest, RoutineIsrChangesShareALineAlsoAcrossReads) {
  Add({IsrRecord(orders_, 0, {1})}, {.trigger = "broker-stalled", .reason = "no routine"});
  Add({IsrRecord(orders_, 0, {1, 2})}, {.trigger = "AlterPartition", .principal = "broker:1"});
  Add({IsrRecord(orders_, 1, {2})}, {.trigger = "AlterPartition", .principal = "broker:2"});
  Add({ProducerIdsRecord(1000)});
  Add({IsrRecord(orders_, 1, {2, 1})}, {.trigger = "AlterPartition", .principal = "broker:2"});
  const LogTexts expected = {
      "leaders: shrank 1 ISR, expanded 2 ISRs in orders [3 routine ISR changes]",
      "orders/0: ISR 1,2 -> 1 [no routine]"};
  EXPECT_EQ(Lines(), expected);
  EXPECT_EQ(Lines({}, /*at_once=*/1), expected);
  EXPECT_EQ(Lines({.folds_runs = false}).size(), 4u);
}

TEST_F(DecisionLogTest, TheBatchesOfOneCauseShareALineUntilAPause) {
  const Cause cause = {.trigger = "preferred-leader-election", .reason = "preferred"};
  Add({IsrRecord(orders_, 1, {2, 1}, 1)}, cause);
  now_ += 60'000;
  Add({IsrRecord(orders_, 0, {1, 2}, 2)}, cause);
  Add({IsrRecord(orders_, 1, {2, 1}, 2)}, cause);
  EXPECT_EQ(Lines(), (LogTexts{"elected 2 leaders in orders [preferred]",
                               "orders/1: leader 2 -> 1 [preferred]"}));
}

TEST_F(DecisionLogTest, FiltersAndOffsetsSelectWhatALineCounts) {
  Add({FenceRecord(1, 0, true), IsrRecord(orders_, 0, {2}, 2), IsrRecord(private_, 0, {2}, 2)});
  Add({UnregisterRecord(1, 0)});  // 11
  EXPECT_EQ(Lines({.selection = {.wanted = {.topic = "orders"}}}),
            LogTexts{"orders/0: leader 1 -> 2, ISR 1,2 -> 2"});
  EXPECT_EQ(Lines({.selection = {.wanted = {.type = "broker_change"}}}),
            LogTexts{"fenced broker 1"});
  EXPECT_EQ(Lines({.selection = {.from = LogIndex(11)}}), LogTexts{"unregistered broker 1"});
  EXPECT_EQ(Lines({.selection = {.before = LogIndex(10)}}), LogTexts{});
}

TEST(BookkeepingTest, AnIsrChangeMayShrinkTheElrButNotExpandIt) {
  using Brokers = std::vector<int32_t>;
  const auto change = [](const Brokers& before, const Brokers& after) {
    return PartChange{StatePath({"topics", "t", "0"}),
                      PartChange::Kind::kChanged,
                      {{{"isr", "ISR", before}, after}, {{"elr", "ELR", after}, before}}};
  };
  EXPECT_TRUE(IsIsrOnlyChange(change({2}, {})));
  EXPECT_FALSE(IsIsrOnlyChange(change({}, {2})));
}

TEST(BookkeepingTest, AReplicasFirstDirectoryIsBookkeepingButAMoveIsNot) {
  const auto change = [](const std::string& before, const std::string& after) {
    return PartChange{StatePath({"topics", "t", "0"}),
                      PartChange::Kind::kChanged,
                      {{{"directories", "directories", after, /*minor=*/true}, before}}};
  };
  EXPECT_TRUE(IsEpochOnlyChange(change("a,?", "a,b")));
  EXPECT_FALSE(IsEpochOnlyChange(change("a,b", "a,c")));
  EXPECT_EQ(ToString(SummarizeChanges({change("a,b", "a,c")})),
            "moved 1 replica between disks in t");
}

}  // namespace
}  // namespace quorate
