// Transactions that stay open: who is asked, and which are ended. Over a coordinator whose log is
// in memory, and a partition that the test answers for.
#include "broker/txn/hanging_transactions.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "broker/handlers/coordinators_fixture.h"
#include "proto/kafka/messages/add_partitions_to_txn.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_iterator.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr Micros kInterval = HangingTransactions::kCheckInterval;

class HangingTransactionsTest : public CoordinatorsFixture {
 protected:
  // The producer of "id" has a transaction open in orders-0, at 50 of [0, 70).
  HangingTransactionsTest() {
    SetOffsetsTopic();
    transactions.Initialise("id", {}, 600'000, [this](KafkaError error, ProducerName name) {
      EXPECT_EQ(error, KafkaError::kNone);
      producer = name;
    });
    loop.RunPosted();
    replicas.producer_view = ProducerView{LeaderEpoch(0), Offset(70), true, kNoOffset};
    Open(producer.id);
  }
  void Open(ProducerId id) { replicas.producers = {{id, producer.epoch, 5, 1000, -1, Offset(50)}}; }
  void WaitForIt() {
    hanging.Watch(Orders(0));
    loop.Advance(kInterval + Millis(100));
  }
  void AddToTransaction(int32_t partition) {
    transactions.AddPartitions("id", producer, {{"orders", partition}}, /*for_broker=*/false,
                               [](KafkaError error) { EXPECT_EQ(error, KafkaError::kNone); });
    loop.RunPosted();
  }
  // Returns the errors of all partitions, in the order of the response.
  std::vector<KafkaError> AskAsBroker(const std::vector<ProducerId>& producers,
                                      const std::vector<int32_t>& partitions, bool internal) {
    kafka::AddPartitionsToTxnRequest request;
    for (const ProducerId id : producers) {
      auto& transaction = request.transactions.emplace_back();
      transaction.producer_id = id.value();
      transaction.verify_only = true;
      transaction.topics.push_back({"orders", partitions});
    }
    const auto exchange = Send(request, 5, internal);
    loop.RunPosted();
    const auto response = Answer<kafka::AddPartitionsToTxnResponse>(*exchange, 5);
    std::vector<KafkaError> errors;
    for (const auto& transaction : response.results_by_transaction) {
      for (const auto& partition : transaction.topic_results.at(0).results_by_partition) {
        errors.push_back(kafka::ErrorFromCode(partition.partition_error_code));
      }
    }
    return errors;
  }
  KafkaError AskAsBroker(bool internal) { return AskAsBroker({producer.id}, {0}, internal).at(0); }

  HangingTransactions hanging{
      {&loop, &images, &replicas, &links, &transactions, &marker_writer, NodeId(1)}};
  ProducerName producer;
};

TEST_F(HangingTransactionsTest, WhatItsCoordinatorDoesNotHaveIsAborted) {
  const int before = transactions_log.appends;
  WaitForIt();
  ASSERT_EQ(replicas.appends.size(), 1u);
  const AppendRequest& append = replicas.appends.front().first;
  const auto marker = RecordBatchView::Parse(append.batches.view());
  ASSERT_TRUE(marker.ok() && marker->is_control());
  EXPECT_EQ(*ControlTypeOf(*marker), ControlRecordType::kAbort);
  EXPECT_EQ(marker->producer_id(), producer.id);
  EXPECT_EQ(marker->producer_epoch(), producer.epoch);
  EXPECT_EQ(append.expected_epoch, LeaderEpoch(0));
  EXPECT_EQ(append.coordinator_asked_at, Offset(70)) << "refused if the producer wrote since";
  EXPECT_EQ(transactions_log.appends, before + 1) << "a deposed coordinator could not say so";
}

TEST_F(HangingTransactionsTest, WhatItsCoordinatorHasIsLeftAlone) {
  AddToTransaction(0);
  const int before = transactions_log.appends;
  WaitForIt();
  loop.Advance(10 * kInterval);
  EXPECT_TRUE(replicas.appends.empty());
  EXPECT_EQ(transactions_log.appends, before) << "checking a long transaction costs no write";
  // Decided, and its marker is on its way: that one alone.
  transactions.End("id", producer, /*commit=*/true, /*epoch_per_transaction=*/false,
                   [](KafkaError error, ProducerName) { EXPECT_EQ(error, KafkaError::kNone); });
  loop.RunPosted();
  ASSERT_EQ(replicas.appends.size(), 1u);
  WaitForIt();
  EXPECT_EQ(replicas.appends.size(), 1u);
}

TEST_F(HangingTransactionsTest, NothingIsEndedWithoutTheWordOfItsCoordinator) {
  Open(ProducerId(12345));  // nobody's
  WaitForIt();
  EXPECT_TRUE(replicas.appends.empty());

  Open(producer.id);
  std::vector<std::string> records = BaseRecords();  // another one coordinates, out of reach
  records.push_back(quorate::testing::TopicRecord(std::string(kTransactionTopic),
                                                  quorate::testing::TestUuid(51)));
  records.push_back(quorate::testing::PartitionRecord(quorate::testing::TestUuid(51), 0, {2, 1}));
  SetImage(records);
  loop.Advance(kInterval * 3);
  EXPECT_TRUE(replicas.appends.empty());
}

TEST_F(HangingTransactionsTest, OnlyWhatWasOpenForTheWholeTimeIsAskedAbout) {
  hanging.Watch(Orders(0));
  replicas.producers->front().transaction_first_offset = Offset(70);  // began since
  loop.Advance(kInterval + Millis(100));
  EXPECT_TRUE(replicas.appends.empty());
  replicas.producer_view->end = Offset(80);
  loop.Advance(kInterval);
  EXPECT_TRUE(replicas.appends.empty());
  loop.Advance(kInterval);
  EXPECT_EQ(replicas.appends.size(), 1u);
}

TEST_F(HangingTransactionsTest, OnlyThePartitionThatTheCoordinatorLacksIsAborted) {
  AddToTransaction(0);
  hanging.Watch(Orders(1));
  WaitForIt();
  ASSERT_EQ(replicas.appends.size(), 1u);
  EXPECT_EQ(replicas.appends.front().first.partition, Orders(1));
}

TEST_F(HangingTransactionsTest, ATransactionThatEndsDuringTheCheckGetsNoMarker) {
  replicas.producer_view->last_marker = Offset(70);
  WaitForIt();
  EXPECT_TRUE(replicas.appends.empty());
}

TEST_F(HangingTransactionsTest, RecordsThatAreAppendedJustAfterACheckStayWatched) {
  replicas.producers->clear();
  hanging.Watch(Orders(0));
  loop.Advance(kInterval - Millis(1));
  hanging.Watch(Orders(0));  // The gate admits records, which are not in the log yet.
  loop.Advance(Millis(100));
  Open(producer.id);
  loop.Advance(kInterval);
  EXPECT_EQ(replicas.appends.size(), 1u);
}

TEST_F(HangingTransactionsTest, APartitionWithoutOpenTransactionsIsNoLongerChecked) {
  replicas.producers->clear();
  WaitForIt();
  Open(producer.id);  // Only a further check could find it.
  loop.Advance(3 * kInterval);
  EXPECT_TRUE(replicas.appends.empty());
}

TEST_F(HangingTransactionsTest, ManyPartitionsAreCheckedInStepsWithOneWriteEach) {
  constexpr int kSteps = 200;
  for (int i = 0; i < kSteps * HangingTransactions::kMaxPerStep; ++i) hanging.Watch(Orders(i));
  const int before = transactions_log.appends;
  loop.Advance(kInterval + HangingTransactions::kStepPause / 2);
  EXPECT_EQ(transactions_log.appends, before + 1);
  loop.Advance(kSteps * HangingTransactions::kStepPause);
  EXPECT_EQ(transactions_log.appends, before + kSteps);
}

TEST_F(HangingTransactionsTest, OneRequestAsksAboutSeveralProducersAndPartitions) {
  AddToTransaction(1);
  const int before = transactions_log.appends;
  EXPECT_EQ(
      AskAsBroker({producer.id, ProducerId(12345)}, {0, 1, 2}, /*internal=*/true),
      (std::vector{KafkaError::kTransactionAbortable, KafkaError::kNone,
                   KafkaError::kTransactionAbortable, KafkaError::kInvalidProducerIdMapping,
                   KafkaError::kInvalidProducerIdMapping, KafkaError::kInvalidProducerIdMapping}));
  EXPECT_EQ(transactions_log.appends, before + 1);
}

TEST_F(HangingTransactionsTest, BrokersAloneAskWithoutATransactionalId) {
  EXPECT_EQ(AskAsBroker(/*internal=*/true), KafkaError::kTransactionAbortable);
  EXPECT_EQ(AskAsBroker(/*internal=*/false), KafkaError::kInvalidRequest);
  producer.id = ProducerId(12345);
  EXPECT_EQ(AskAsBroker(/*internal=*/true), KafkaError::kInvalidProducerIdMapping);
}

}  // namespace
}  // namespace quorate
