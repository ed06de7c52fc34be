// Transactions that stay open: who is asked, and which are ended. Over a coordinator whose log is
// in memory, and a partition that the test answers for.
#include "broker/txn/hanging_transactions.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "broker/handlers/coordinators_fixture.h"
#include "proto/kafka/messages/add_partitions_to_txn.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_iterator.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr Micros kLimit = std::chrono::seconds(20);  // shorter than the transaction may last

class HangingTransactionsTest : public CoordinatorsFixture {
 protected:
  // The producer of "id" has a transaction open in orders-0, at 50 of [0, 70).
  HangingTransactionsTest() {
    SetOffsetsTopic();
    transactions.Initialise("id", {}, 60'000, [this](KafkaError error, ProducerName name) {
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
    loop.Advance(kLimit + Millis(100));
  }
  KafkaError AskAsBroker(bool internal) {
    kafka::AddPartitionsToTxnRequest request;
    auto& transaction = request.transactions.emplace_back();
    transaction.producer_id = producer.id.value();
    transaction.producer_epoch = producer.epoch.value();
    transaction.verify_only = true;
    transaction.topics.push_back({"orders", {0}});
    const auto exchange = Send(request, 5, internal);
    loop.RunPosted();
    return kafka::ErrorFromCode(Answer<kafka::AddPartitionsToTxnResponse>(*exchange, 5)
                                    .results_by_transaction.at(0)
                                    .topic_results.at(0)
                                    .results_by_partition.at(0)
                                    .partition_error_code);
  }

  HangingTransactions hanging{
      {&loop, &images, &replicas, &links, &transactions, &marker_writer, NodeId(1)}, kLimit};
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
  transactions.AddPartitions("id", producer, {{"orders", 0}}, /*for_broker=*/false,
                             [](KafkaError error) { EXPECT_EQ(error, KafkaError::kNone); });
  loop.RunPosted();
  WaitForIt();
  EXPECT_TRUE(replicas.appends.empty());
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
  loop.Advance(kLimit * 3);
  EXPECT_TRUE(replicas.appends.empty());
}

TEST_F(HangingTransactionsTest, OnlyWhatWasOpenForTheWholeTimeIsAskedAbout) {
  hanging.Watch(Orders(0));
  replicas.producers->front().transaction_first_offset = Offset(70);  // began since
  loop.Advance(kLimit + Millis(100));
  EXPECT_TRUE(replicas.appends.empty());
  replicas.producer_view->end = Offset(80);
  loop.Advance(kLimit);
  EXPECT_TRUE(replicas.appends.empty());
  loop.Advance(kLimit);
  EXPECT_EQ(replicas.appends.size(), 1u);
}

TEST_F(HangingTransactionsTest, BrokersAloneAskWithoutATransactionalId) {
  EXPECT_EQ(AskAsBroker(/*internal=*/true), KafkaError::kTransactionAbortable);
  EXPECT_EQ(AskAsBroker(/*internal=*/false), KafkaError::kInvalidRequest);
  producer.id = ProducerId(12345);
  EXPECT_EQ(AskAsBroker(/*internal=*/true), KafkaError::kInvalidProducerIdMapping);
}

}  // namespace
}  // namespace quorate
