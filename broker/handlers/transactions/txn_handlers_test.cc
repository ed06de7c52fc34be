// Transactions as a client sees them, from frame to frame, over coordinators with logs in memory
// and partitions that the test answers for.
#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "broker/handlers/coordinators_fixture.h"
#include "proto/kafka/messages/add_offsets_to_txn.h"
#include "proto/kafka/messages/add_partitions_to_txn.h"
#include "proto/kafka/messages/describe_transactions.h"
#include "proto/kafka/messages/end_txn.h"
#include "proto/kafka/messages/init_producer_id.h"
#include "proto/kafka/messages/list_transactions.h"
#include "proto/kafka/messages/offset_fetch.h"
#include "proto/kafka/messages/produce.h"
#include "proto/kafka/messages/txn_offset_commit.h"
#include "proto/kafka/messages/write_txn_markers.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_batch_builder.h"
#include "storage/records/record_iterator.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int16_t kOlder = 3;  // of EndTxn and TxnOffsetCommit
constexpr int16_t kNewer = 5;

class TxnHandlersTest : public CoordinatorsFixture {
 protected:
  TxnHandlersTest() {
    SetOffsetsTopic();
    replicas.producer_view = ProducerView{LeaderEpoch(0), Offset(70), false, kNoOffset};
  }
  void Init(int32_t timeout_ms = 60000) {
    kafka::InitProducerIdRequest request;
    request.transactional_id = "id";
    request.transaction_timeout_ms = timeout_ms;
    const auto response = Call<kafka::InitProducerIdResponse>(request, 4);
    ASSERT_EQ(response.error_code, 0);
    producer_id = response.producer_id;
    producer_epoch = response.producer_epoch;
  }
  std::shared_ptr<Exchange> SendAdd() {
    kafka::AddPartitionsToTxnRequest request;
    request.v3_and_below_transactional_id = "id";
    request.v3_and_below_producer_id = producer_id;
    request.v3_and_below_producer_epoch = producer_epoch;
    request.v3_and_below_topics.push_back({"orders", {0}});
    return Send(request, 3);
  }
  static KafkaError AddError(const Exchange& exchange) {
    return kafka::ErrorFromCode(Answer<kafka::AddPartitionsToTxnResponse>(exchange, 3)
                                    .results_by_topic_v3_and_below.at(0)
                                    .results_by_partition.at(0)
                                    .partition_error_code);
  }
  std::shared_ptr<Exchange> Write(int16_t version) {
    BatchOptions options;
    options.producer_id = ProducerId(producer_id);
    options.producer_epoch = ProducerEpoch(producer_epoch);
    options.base_sequence = 0;
    options.transactional = true;
    RecordBatchBuilder builder(options);
    builder.Add(1000, "key", "value");
    kafka::ProduceRequest request;
    request.transactional_id = "id";
    request.acks = -1;
    request.timeout_ms = 5000;
    auto& topic = request.topic_data.emplace_back();
    topic.name = "orders";
    topic.partition_data.emplace_back().records =
        kafka::Records(SharedBytes::FromString(builder.Build()));
    auto exchange = Send(request, version);
    loop.Run();
    return exchange;
  }
  static KafkaError WriteError(const Exchange& exchange, int16_t version) {
    return kafka::ErrorFromCode(Answer<kafka::ProduceResponse>(exchange, version)
                                    .responses.at(0)
                                    .partition_responses.at(0)
                                    .error_code);
  }
  kafka::EndTxnResponse End(bool commit, int16_t version) {
    kafka::EndTxnRequest request;
    request.transactional_id = "id";
    request.producer_id = producer_id;
    request.producer_epoch = producer_epoch;
    request.committed = commit;
    const auto response = Call<kafka::EndTxnResponse>(request, version);
    loop.Run();
    return response;
  }
  // Answers the oldest append; says what marker it was.
  std::string AnswerMarker(const absl::Status& status = absl::OkStatus()) {
    if (replicas.appends.empty()) return "none";
    auto [request, done] = std::move(replicas.appends.front());
    replicas.appends.pop_front();
    const auto batch = RecordBatchView::Parse(request.batches.view());
    EXPECT_TRUE(batch.ok() && batch->is_control());
    const auto type = ControlTypeOf(*batch);
    AppendOutcome outcome;
    outcome.status = status;
    done(outcome);
    loop.Run();
    return std::string(*type == ControlRecordType::kCommit ? "commit" : "abort") + " of epoch " +
           std::to_string(batch->producer_epoch().value());
  }
  std::string State() {
    kafka::DescribeTransactionsRequest request;
    request.transactional_ids = {"id"};
    return Call<kafka::DescribeTransactionsResponse>(request, 0)
        .transaction_states.at(0)
        .transaction_state;
  }
  KafkaError CommitOffset(int64_t offset, int16_t version) {
    kafka::TxnOffsetCommitRequest request;
    request.transactional_id = "id";
    request.group_id = "g";
    request.producer_id = producer_id;
    request.producer_epoch = producer_epoch;
    auto& topic = request.topics.emplace_back();
    topic.name = "orders";
    topic.partitions.emplace_back().committed_offset = offset;
    const auto exchange = Send(request, version);
    loop.Run();
    return kafka::ErrorFromCode(Answer<kafka::TxnOffsetCommitResponse>(*exchange, version)
                                    .topics.at(0)
                                    .partitions.at(0)
                                    .error_code);
  }
  // What the group has, or the error's name.
  std::string GroupOffset() {
    kafka::OffsetFetchRequest request;
    request.group_id = "g";
    request.require_stable = true;
    request.topics->push_back({"orders", {0}});
    const auto response = Call<kafka::OffsetFetchResponse>(request, 7);
    const auto& partition = response.topics.at(0).partitions.at(0);
    return partition.error_code == 0
               ? std::to_string(partition.committed_offset)
               : std::string(kafka::Name(kafka::ErrorFromCode(partition.error_code)));
  }

  int64_t producer_id = -1;
  int16_t producer_epoch = -1;
};

TEST_F(TxnHandlersTest, ACommitIsAnsweredOnceDecidedAndTheNextTransactionWaitsForItsMarkers) {
  Init();
  EXPECT_EQ(AddError(*SendAdd()), KafkaError::kNone);
  EXPECT_EQ(State(), "Ongoing");
  EXPECT_EQ(End(true, kOlder).error_code, 0);
  EXPECT_EQ(State(), "PrepareCommit");
  const auto next = SendAdd();
  EXPECT_FALSE(next->answered);
  EXPECT_EQ(AnswerMarker(), "commit of epoch 0");
  EXPECT_EQ(AddError(*next), KafkaError::kNone);
  EXPECT_EQ(State(), "Ongoing");
}

TEST_F(TxnHandlersTest, WhoWaitsForMarkersTooLongIsToldToComeBack) {
  Init();
  SendAdd();
  End(true, kOlder);
  const auto next = SendAdd();
  loop.Advance(Millis(1100));
  EXPECT_EQ(AddError(*next), KafkaError::kConcurrentTransactions);
}

TEST_F(TxnHandlersTest, MarkersAreSentUntilEachIsThereAndAgainByTheNextCoordinator) {
  Init();
  SendAdd();
  End(false, kOlder);
  EXPECT_EQ(AnswerMarker(kafka::KafkaStatus(KafkaError::kNotEnoughReplicas)), "abort of epoch 0");
  EXPECT_TRUE(replicas.appends.empty());
  loop.Advance(Millis(110));
  ASSERT_EQ(replicas.appends.size(), 1u);
  replicas.appends.clear();  // its answer never comes
  transactions_log.StopLeading(kPartition);
  loop.Run();
  transactions_log.Lead(kPartition, 2);
  loop.Run();
  EXPECT_EQ(AnswerMarker(), "abort of epoch 0");
  EXPECT_EQ(State(), "CompleteAbort");
}

TEST_F(TxnHandlersTest, RecordsComeInOnlyWhereTheTransactionHasThePartition) {
  Init();
  EXPECT_EQ(WriteError(*Write(11), 11), KafkaError::kTransactionAbortable);
  EXPECT_EQ(WriteError(*Write(9), 9), KafkaError::kInvalidTxnState);
  EXPECT_TRUE(replicas.appends.empty());
  SendAdd();
  Write(9);
  ASSERT_EQ(replicas.appends.size(), 1u);
  const AppendRequest& append = replicas.appends.front().first;
  EXPECT_EQ(append.expected_epoch, LeaderEpoch(0));
  EXPECT_EQ(append.coordinator_asked_at, Offset(70));
  // It is open there now: nobody is asked any more.
  replicas.producer_view->in_transaction = true;
  const int before = transactions_log.appends;
  Write(9);
  ASSERT_EQ(replicas.appends.size(), 2u);
  EXPECT_EQ(replicas.appends.back().first.coordinator_asked_at, kNoOffset);
  EXPECT_EQ(transactions_log.appends, before);
}

// Two transactions in a row: the second one's records are there before the first one's marker.
TEST_F(TxnHandlersTest, AMarkerThatComesBeforeTheAnswerHasTheCoordinatorAskedAgain) {
  Init();
  Write(12);
  replicas.appends.clear();
  producer_epoch = End(true, kNewer).producer_epoch;
  Write(12);
  ASSERT_EQ(replicas.appends.size(), 1u) << "the marker alone";
  replicas.producer_view->last_marker = Offset(70);
  replicas.producer_view->end = Offset(71);
  EXPECT_EQ(AnswerMarker(), "commit of epoch 1");
  ASSERT_EQ(replicas.appends.size(), 1u);
  EXPECT_EQ(replicas.appends.front().first.coordinator_asked_at, Offset(71));
}

TEST_F(TxnHandlersTest, ByTheNewerProtocolRecordsAddTheirPartitionAndEachEndRaisesTheEpoch) {
  Init();
  Write(12);
  ASSERT_EQ(replicas.appends.size(), 1u);
  EXPECT_EQ(State(), "Ongoing");
  replicas.appends.clear();
  const auto ended = End(true, kNewer);
  EXPECT_EQ(ended.error_code, 0);
  EXPECT_EQ(ended.producer_id, producer_id);
  EXPECT_EQ(ended.producer_epoch, producer_epoch + 1);
  ASSERT_EQ(replicas.appends.size(), 1u);
  EXPECT_TRUE(replicas.appends.front().first.ends_older_epochs_only);
  EXPECT_EQ(AnswerMarker(), "commit of epoch 1");
}

TEST_F(TxnHandlersTest, ACommitThatOvertakesItsFirstRecordComesAgain) {
  Init();
  const int16_t early = Code(KafkaError::kConcurrentTransactions);
  EXPECT_EQ(End(true, kNewer).error_code, early);
  Write(12);
  replicas.appends.clear();
  const auto ended = End(true, kNewer);
  EXPECT_EQ(ended.error_code, 0);
  producer_epoch = ended.producer_epoch;
  AnswerMarker();
  // The patience begins anew, and has an end.
  loop.Advance(std::chrono::seconds(6));
  EXPECT_EQ(End(true, kNewer).error_code, early);
  loop.Advance(std::chrono::seconds(6));
  EXPECT_EQ(End(true, kNewer).error_code, Code(KafkaError::kInvalidTxnState));
}

TEST_F(TxnHandlersTest, OffsetsCountOnceTheirTransactionIsCommitted) {
  Init();
  EXPECT_EQ(CommitOffset(5, kOlder), KafkaError::kInvalidTxnState) << "the group was not added";
  for (const int16_t version : {kOlder, kNewer}) {
    const std::string before = GroupOffset();
    for (const bool commit : {false, true}) {
      const int64_t offset = version * 10 + (commit ? 1 : 0);
      if (version == kOlder) {
        kafka::AddOffsetsToTxnRequest add;
        add.transactional_id = "id";
        add.producer_id = producer_id;
        add.producer_epoch = producer_epoch;
        add.group_id = "g";
        EXPECT_EQ(Call<kafka::AddOffsetsToTxnResponse>(add, 3).error_code, 0);
      }
      EXPECT_EQ(CommitOffset(offset, version), KafkaError::kNone);
      EXPECT_EQ(GroupOffset(), "UNSTABLE_OFFSET_COMMIT");
      const auto ended = End(commit, version);
      EXPECT_EQ(ended.error_code, 0);
      if (version == kNewer) producer_epoch = ended.producer_epoch;
      EXPECT_EQ(GroupOffset(), commit ? std::to_string(offset) : before);
    }
  }
  EXPECT_TRUE(replicas.appends.empty()) << "the offsets' markers go through the group coordinator";
  // All of it is in the log.
  log.StopLeading(kPartition);
  loop.Run();
  log.Lead(kPartition, 2);
  loop.Run();
  EXPECT_EQ(GroupOffset(), "51");
}

TEST_F(TxnHandlersTest, ATransactionThatIsOpenForTooLongIsAborted) {
  Init(/*timeout_ms=*/1000);
  SendAdd();
  loop.Advance(std::chrono::seconds(11));
  EXPECT_EQ(AnswerMarker(), "abort of epoch 1");
  EXPECT_EQ(State(), "CompleteAbort");
  EXPECT_EQ(End(true, kOlder).error_code, Code(KafkaError::kProducerFenced));
}

TEST_F(TxnHandlersTest, MarkersOfAnEarlierConnectionAreRefused) {
  kafka::WriteTxnMarkersRequest request;
  request.sender_id = 2;
  request.sender_epoch = 10;
  request.sender_connection = 5;
  EXPECT_TRUE(Send(request, 2, /*internal=*/true)->answered);
  request.sender_connection = 4;
  EXPECT_FALSE(Send(request, 2, /*internal=*/true)->answered);
  request.sender_epoch = 11;  // it was started anew
  EXPECT_TRUE(Send(request, 2, /*internal=*/true)->answered);
}

TEST_F(TxnHandlersTest, ListingsFilterByState) {
  Init();
  SendAdd();
  kafka::ListTransactionsRequest request;
  const auto count = [&] {
    return Call<kafka::ListTransactionsResponse>(request, 1).transaction_states.size();
  };
  EXPECT_EQ(count(), 1u);
  request.state_filters = {"Ongoing"};
  EXPECT_EQ(count(), 1u);
  request.state_filters = {"Empty"};
  EXPECT_EQ(count(), 0u);
  request.state_filters = {"Nonsense"};
  EXPECT_EQ(count(), 0u);
  EXPECT_EQ(Call<kafka::ListTransactionsResponse>(request, 1).unknown_state_filters,
            std::vector<std::string>{"Nonsense"});
}

TEST_F(TxnHandlersTest, ListingsFilterByThePatternOfAnId) {
  Init();
  kafka::ListTransactionsRequest request;
  const auto list = [&](const std::string& pattern) {
    request.transactional_id_pattern = pattern;
    return Call<kafka::ListTransactionsResponse>(request, 2);
  };
  for (const std::string pattern : {"", "i.", "(other|id)"}) {
    EXPECT_EQ(list(pattern).transaction_states.size(), 1u) << pattern;
  }
  EXPECT_TRUE(list("i").transaction_states.empty()) << "the whole id has to match";
  EXPECT_EQ(list("(id").error_code, Code(KafkaError::kInvalidRegularExpression));
}

TEST_F(TxnHandlersTest, ATimeOutBeyondTheLimitIsRefused) {
  kafka::InitProducerIdRequest request;
  request.transactional_id = "id";
  for (const int32_t timeout_ms : {0, -1, 15 * 60 * 1000 + 1}) {
    request.transaction_timeout_ms = timeout_ms;
    EXPECT_EQ(Call<kafka::InitProducerIdResponse>(request, 4).error_code,
              Code(KafkaError::kInvalidTransactionTimeout));
  }
}

}  // namespace
}  // namespace quorate
