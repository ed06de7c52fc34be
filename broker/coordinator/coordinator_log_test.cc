#include "broker/coordinator/coordinator_log.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/testing/test_loop.h"
#include "broker/coordinator/fake_topic_log.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using std::chrono::seconds;
using Story = std::vector<std::string>;

constexpr PartitionIndex kPartition{4};

// Tells what it is asked to do; its state is the keys it was given.
class ToldFold final : public CoordinatorFold {
 public:
  ToldFold(Story* story, int number) : story_(story), name_("fold " + std::to_string(number)) {}

  void Apply(const CoordinatorBatch& batch) override {
    for (const LogRecord& record : batch.records) keys += record.key;
    batches.push_back(batch);
  }
  void Serve(LeaderEpoch epoch) override {
    story_->push_back(name_ + " serves " + keys + " in " + std::to_string(epoch.value()));
  }
  void Stop(KafkaError why) override {
    story_->push_back(name_ + " stops: " + std::string(kafka::Name(why)));
    if (on_stop) on_stop();
  }

  std::string keys;
  std::vector<CoordinatorBatch> batches;
  std::function<void()> on_stop;

 private:
  Story* const story_;
  const std::string name_;
};

class CoordinatorLogTest : public ::testing::Test {
 protected:
  CoordinatorLogTest() {
    coordinator_ = std::make_unique<CoordinatorLog>(
        &loop_, &log_, CoordinatorLogOptions{.topic = "t"},
        [this](PartitionIndex) { return std::make_unique<ToldFold>(&story_, ++folds_); });
    coordinator_->Start();
  }
  void Lead(int epoch) {
    log_.Lead(kPartition, epoch);
    loop_.RunPosted();
  }
  void Append(const std::string& key) {
    coordinator_->Append(
        kPartition, {.records = {{key, "value"}}},
        [this, key](const absl::Status& status) {
          story_.push_back(key + " ends: " + Name(status));
        },
        [this, key](const absl::Status& status) {
          const ToldFold* fold = Fold();
          const std::string shown = fold == nullptr ? "nothing" : "'" + fold->keys + "'";
          story_.push_back(key + " is answered: " + Name(status) + ", shown: " + shown);
        });
  }
  static std::string Name(const absl::Status& status) {
    return std::string(kafka::Name(kafka::ErrorFor(status)));
  }
  ToldFold* Fold() { return static_cast<ToldFold*>(coordinator_->Find(kPartition).fold); }
  KafkaError Error() { return coordinator_->Find(kPartition).error; }
  Story Told() { return std::exchange(story_, {}); }

  TestLoop loop_;
  FakeTopicLog log_{&loop_};
  Story story_;
  int folds_ = 0;
  std::unique_ptr<CoordinatorLog> coordinator_;
};

TEST_F(CoordinatorLogTest, WhoDoesNotLeadHasNoFold) {
  EXPECT_EQ(Error(), KafkaError::kNotCoordinator);
  EXPECT_FALSE(coordinator_->loading());
  Append("a");
  EXPECT_EQ(Told(), Story{"a is answered: NOT_COORDINATOR, shown: nothing"});
  EXPECT_EQ(log_.appends, 0);
}

TEST_F(CoordinatorLogTest, FoldGetsWholeBatchesInLogOrder) {
  log_.Add(kPartition, {{"a", "1"}, {"b", std::nullopt}});
  CoordinatorBatch transactional;
  transactional.producer_id = ProducerId(7);
  transactional.producer_epoch = ProducerEpoch(2);
  transactional.transactional = true;
  transactional.records = {{"c", "3"}};
  log_.Add(kPartition, transactional);
  CoordinatorBatch marker = transactional;
  marker.records.clear();
  marker.marker = true;
  log_.Add(kPartition, marker);
  log_.Add(kPartition, {{"d", "4"}});
  log_.SetCommitted(kPartition);
  Lead(1);
  EXPECT_EQ(Told(), Story{"fold 1 serves abcd in 1"});
  EXPECT_EQ(log_.reads, 2);
  EXPECT_EQ(Fold()->batches, log_.batches(kPartition));
  Append("e");
  EXPECT_EQ(Fold()->batches, log_.batches(kPartition)) << "an append comes to it as if read";
}

TEST_F(CoordinatorLogTest, FoldServesOnceAllThatTheLogHeldIsCommitted) {
  log_.Add(kPartition, {{"a", "1"}});
  log_.SetCommitted(kPartition);
  log_.Add(kPartition, {{"b", "2"}});
  Lead(1);
  EXPECT_EQ(Error(), KafkaError::kCoordinatorLoadInProgress) << "b may still be lost";
  EXPECT_TRUE(coordinator_->loading());
  EXPECT_TRUE(coordinator_->Serving().empty());
  log_.Commit(kPartition);
  loop_.RunPosted();
  EXPECT_EQ(Told(), Story{"fold 1 serves ab in 1"});
  EXPECT_FALSE(coordinator_->loading());
  EXPECT_EQ(coordinator_->Serving(), std::vector<CoordinatorFold*>{Fold()});
}

TEST_F(CoordinatorLogTest, AppendIsAnsweredOnceTheFoldHasIt) {
  Lead(1);
  Told();
  log_.commit_at_once = false;
  Append("a");
  EXPECT_EQ(Fold()->keys, "");
  EXPECT_EQ(Told(), Story{});
  log_.Commit(kPartition);
  EXPECT_EQ(Told(), (Story{"a ends: NONE", "a is answered: NONE, shown: 'a'"}));
}

TEST_F(CoordinatorLogTest, AppendThatIsSurelyNotInTheLogChangesNothing) {
  Lead(1);
  Told();
  for (const KafkaError error : {KafkaError::kNotEnoughReplicas, KafkaError::kMessageTooLarge}) {
    log_.refuse = kafka::KafkaStatus(error);
    Append("a");
    const std::string name(kafka::Name(error));
    EXPECT_EQ(Told(), (Story{"a ends: " + name, "a is answered: " + name + ", shown: ''"}));
  }
}

TEST_F(CoordinatorLogTest, AppendOfUnknownEndIsDecidedByTheLog) {
  Lead(1);
  log_.commit_at_once = false;
  Append("a");
  Told();
  log_.FailWaiting(kPartition, kafka::KafkaStatus(KafkaError::kRequestTimedOut));
  EXPECT_EQ(Told(),
            (Story{"a ends: REQUEST_TIMED_OUT", "fold 1 stops: COORDINATOR_LOAD_IN_PROGRESS",
                   "a is answered: REQUEST_TIMED_OUT, shown: nothing"}));
  loop_.RunPosted();
  EXPECT_EQ(Error(), KafkaError::kCoordinatorLoadInProgress) << "a may still be lost";
  log_.Commit(kPartition);
  loop_.RunPosted();
  EXPECT_EQ(Told(), Story{"fold 2 serves a in 1"});
}

TEST_F(CoordinatorLogTest, NoFoldServesWhileAnAppendOfItsPredecessorMayEnterTheLog) {
  Lead(1);
  log_.commit_at_once = false;
  int epoch = 1;
  for (const bool times_out : {false, true}) {
    SCOPED_TRACE(times_out);
    Lead(++epoch);
    const std::string before = Fold()->keys;
    Append("a");
    log_.hold = true;
    Append("b");
    log_.FailWaiting(kPartition, kafka::KafkaStatus(KafkaError::kRequestTimedOut));
    log_.Commit(kPartition);
    loop_.RunPosted();
    EXPECT_EQ(Error(), KafkaError::kCoordinatorLoadInProgress) << "b is not in the log yet";
    log_.Release();
    if (times_out) log_.FailWaiting(kPartition, kafka::KafkaStatus(KafkaError::kRequestTimedOut));
    log_.Commit(kPartition);
    loop_.RunPosted();
    ASSERT_EQ(Error(), KafkaError::kNone);
    EXPECT_EQ(Fold()->keys, before + "ab");
  }
}

TEST_F(CoordinatorLogTest, ANewEpochDoesNotWaitForAppendsOfTheOldOne) {
  Lead(1);
  log_.commit_at_once = false;
  Append("a");
  log_.hold = true;
  Append("b");
  log_.FailWaiting(kPartition, kafka::KafkaStatus(KafkaError::kRequestTimedOut));
  log_.Commit(kPartition);
  Told();
  Lead(2);
  EXPECT_EQ(Told(), Story{"fold 2 serves a in 2"});
  log_.Release();
  EXPECT_EQ(Told(), Story{"b is answered: NOT_LEADER_OR_FOLLOWER, shown: 'a'"});
}

TEST_F(CoordinatorLogTest, LostLeadershipStopsTheFoldAndCutRecordsAreForgotten) {
  Lead(1);
  Append("a");
  log_.commit_at_once = false;
  Append("b");
  Told();
  log_.StopLeading(kPartition, /*lose_tail=*/true);
  EXPECT_EQ(Told(), (Story{"b ends: NOT_LEADER_OR_FOLLOWER", "fold 1 stops: NOT_COORDINATOR",
                           "b is answered: NOT_LEADER_OR_FOLLOWER, shown: nothing"}));
  loop_.RunPosted();
  EXPECT_EQ(Error(), KafkaError::kNotCoordinator);
  Lead(2);
  EXPECT_EQ(Told(), Story{"fold 2 serves a in 2"});
}

TEST_F(CoordinatorLogTest, LeadershipLostWhileLoadingEndsTheLoad) {
  for (int i = 0; i < 10; ++i) log_.Add(kPartition, {{"a", "1"}});
  log_.SetCommitted(kPartition);
  log_.Lead(kPartition, 1);
  log_.observer()->OnBecomeLeader(kPartition, LeaderEpoch(1));
  log_.StopLeading(kPartition);
  log_.observer()->OnStopLeading(kPartition);
  loop_.RunPosted();
  EXPECT_EQ(Told(), Story{"fold 1 stops: NOT_COORDINATOR"});
  EXPECT_EQ(log_.reads, 1);
}

TEST_F(CoordinatorLogTest, WhatIsTrueNowCountsNotWhatIsHeardLate) {
  Lead(1);
  Append("a");
  log_.StopLeading(kPartition);  // on its way to the observer
  EXPECT_EQ(Error(), KafkaError::kNotCoordinator);
  log_.Add(kPartition, {{"b", "2"}});  // by another leader
  log_.SetCommitted(kPartition);
  log_.Lead(kPartition, 3);
  EXPECT_EQ(Error(), KafkaError::kNotCoordinator) << "the fold is of epoch 1";
  Told();
  log_.observer()->OnBecomeLeader(kPartition, LeaderEpoch(1));
  log_.observer()->OnBecomeLeader(kPartition, LeaderEpoch(3));
  log_.observer()->OnStopLeading(kPartition);
  loop_.RunPosted();
  EXPECT_EQ(Told(), (Story{"fold 1 stops: NOT_COORDINATOR", "fold 2 serves ab in 3"}));
}

TEST_F(CoordinatorLogTest, ReadThatFailsIsTriedAgainFromTheStart) {
  for (int i = 0; i < 5; ++i) log_.Add(kPartition, {{"a", "1"}});
  log_.SetCommitted(kPartition);
  log_.Lead(kPartition, 1);
  log_.observer()->OnBecomeLeader(kPartition, LeaderEpoch(1));
  log_.fail_read = absl::DataLossError("bad sector");  // of the second read
  loop_.RunPosted();
  EXPECT_EQ(Told(), Story{"fold 1 stops: NOT_COORDINATOR"});
  EXPECT_EQ(Error(), KafkaError::kCoordinatorLoadInProgress);
  log_.chunk_batches = 0;  // a gap: nothing where something is
  loop_.Advance(seconds(1));
  EXPECT_EQ(Told(), Story{"fold 2 stops: NOT_COORDINATOR"});
  log_.chunk_batches = 3;
  loop_.Advance(seconds(1));
  EXPECT_EQ(Told(), Story{"fold 3 serves aaaaa in 1"});
}

TEST_F(CoordinatorLogTest, WhoIsAnsweredByStopMayCallBack) {
  Lead(1);
  Fold()->on_stop = [this] { Append("b"); };
  log_.commit_at_once = false;
  Append("a");
  Told();
  log_.FailWaiting(kPartition, kafka::KafkaStatus(KafkaError::kRequestTimedOut));
  EXPECT_EQ(Told(),
            (Story{"a ends: REQUEST_TIMED_OUT", "fold 1 stops: COORDINATOR_LOAD_IN_PROGRESS",
                   "b is answered: NOT_COORDINATOR, shown: nothing",
                   "a is answered: REQUEST_TIMED_OUT, shown: nothing"}));
}

TEST_F(CoordinatorLogTest, DestructionDropsWhatWaits) {
  Lead(1);
  log_.commit_at_once = false;
  Append("a");
  Told();
  log_.fail_read = absl::DataLossError("bad sector");
  log_.Lead(PartitionIndex(5), 1);
  log_.Add(PartitionIndex(5), {{"a", "1"}});
  loop_.RunPosted();
  Told();
  coordinator_.reset();
  log_.Commit(kPartition);
  loop_.Advance(seconds(10));
  EXPECT_EQ(Told(), Story{});
}

}  // namespace
}  // namespace quorate
