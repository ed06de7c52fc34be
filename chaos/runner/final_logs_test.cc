#include "chaos/runner/final_logs.h"

#include <gtest/gtest.h>

#include <atomic>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "chaos/record_hash.h"
#include "client/blocking/testing/answering_broker.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/list_offsets.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/status_to_error.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

using chaos::FinalLog;
using kafka::KafkaError;
using kafka::KafkaStatus;

TEST(WhileLeadersMove, ReadsAgainWhileLeadersMove) {
  const std::vector<absl::Status> answers = {KafkaStatus(KafkaError::kNotLeaderOrFollower),
                                             KafkaStatus(KafkaError::kLeaderNotAvailable),
                                             absl::OkStatus()};
  size_t reads = 0;
  EXPECT_TRUE(WhileLeadersMove(std::chrono::minutes(1), [&] { return answers[reads++]; }).ok());
  EXPECT_EQ(reads, 3u);
}

TEST(WhileLeadersMove, GivesUpAtOnceOnWhatWaitingDoesNotMend) {
  size_t reads = 0;
  EXPECT_TRUE(absl::IsNotFound(WhileLeadersMove(std::chrono::minutes(1), [&] {
    ++reads;
    return absl::NotFoundError("no such topic");
  })));
  EXPECT_EQ(reads, 1u);
}

TEST(WhileLeadersMove, GivesUpOnALeaderThatDoesNotCome) {
  EXPECT_TRUE(absl::IsUnavailable(WhileLeadersMove(
      std::chrono::milliseconds(0), [] { return absl::UnavailableError("no leader"); })));
}

// A broker that leads partition 0 of "orders", whose log the tests write before they read it.
class FinalLogsTest : public testing::Test {
 protected:
  struct Batch {
    int64_t end = 0;
    std::string bytes;
  };

  void SetUp() override {
    kafka::DescribeClusterResponse cluster;
    cluster.brokers.push_back({1, broker.endpoint().host, broker.endpoint().port, {}});
    broker.Say<kafka::DescribeClusterRequest>(cluster);
    broker.On<kafka::MetadataRequest>([this](const auto& request) { return Metadata(request); });
    broker.On<kafka::ListOffsetsRequest>([this](const auto& request) {
      EXPECT_EQ(request.topics.at(0).partitions.at(0).timestamp, -2);  // the first one
      kafka::ListOffsetsResponse response;
      response.topics.emplace_back().partitions.emplace_back().offset = start;
      return response;
    });
    broker.On<kafka::FetchRequest>([this](const auto& request) { return Fetch(request); });
  }

  kafka::MetadataResponse Metadata(const kafka::MetadataRequest& request) {
    kafka::MetadataResponse response;
    for (const auto& asked : request.topics.value()) {
      auto& topic = response.topics.emplace_back();
      topic.name = asked.name;
      if (asked.name == "orders") {
        topic.partitions.emplace_back().leader_id = --looks_without_leader >= 0 ? -1 : 1;
      } else {
        topic.error_code = Code(KafkaError::kUnknownTopicOrPartition);
      }
    }
    return response;
  }

  // One batch and the beginning of the next one, or all.
  kafka::FetchResponse Fetch(const kafka::FetchRequest& request) const {
    EXPECT_EQ(request.isolation_level, 1);
    const int64_t from = request.topics.at(0).partitions.at(0).fetch_offset;
    std::string bytes;
    for (const Batch& batch : log) {
      if (batch.end <= from || batch.end > stable_end) continue;
      const bool is_first = bytes.empty();
      bytes += in_pieces && !is_first ? batch.bytes.substr(0, 70) : batch.bytes;
      if (in_pieces && !is_first) break;
    }
    kafka::FetchResponse response;
    auto& partition = response.responses.emplace_back().partitions.emplace_back();
    partition.high_watermark = log.back().end;
    partition.last_stable_offset = stable_end;
    partition.aborted_transactions.emplace();
    if (aborted_at >= 0 && from <= aborted_at) {
      partition.aborted_transactions->push_back({kProducer, aborted_at});
    }
    partition.records = kafka::Records(SharedBytes::FromString(std::move(bytes)));
    return response;
  }

  // Appends a batch with these values, `skipped` offsets behind the last one.
  void Append(const std::vector<std::string>& values, bool transactional = false, int skipped = 0) {
    BatchOptions options;
    options.base_offset = Offset((log.empty() ? 0 : log.back().end) + skipped);
    options.producer_id = ProducerId(kProducer);
    options.transactional = transactional;
    RecordBatchBuilder batch(options);
    for (const std::string& value : values) batch.Add(100, std::nullopt, value);
    Append(options, static_cast<int64_t>(values.size()), batch.Build());
  }
  void AppendMarker(ControlRecordType type) {
    BatchOptions options;
    options.base_offset = Offset(log.back().end);
    options.producer_id = ProducerId(kProducer);
    options.transactional = true;
    options.control = true;
    RecordBatchBuilder batch(options);
    batch.AddControl(100, type, std::string(6, '\0'));
    Append(options, 1, batch.Build());
  }
  void Append(const BatchOptions& options, int64_t records, std::string bytes) {
    log.push_back({options.base_offset.value() + records, std::move(bytes)});
    stable_end = log.back().end;
  }

  FinalLog Read() {
    const auto logs = ReadFinalLogs(broker.access(), {{"orders", 0}});
    EXPECT_TRUE(logs.ok()) << logs.status();
    return logs.ok() && logs->size() == 1 ? logs->begin()->second : FinalLog();
  }

  static constexpr int64_t kProducer = 7;

  std::vector<Batch> log;
  int64_t start = 0;
  int64_t stable_end = 0;
  int64_t aborted_at = -1;  // where a transaction begins that was aborted
  bool in_pieces = true;
  std::atomic<int> looks_without_leader = 0;
  AnsweringBroker broker;
};

TEST_F(FinalLogsTest, ReadsTheWholeLogThoughItComesInPieces) {
  Append({"a", "b"});
  Append({"a"});
  Append({"c", "d", "e"});
  const FinalLog found = Read();
  EXPECT_EQ(found.start, 0);
  EXPECT_EQ(found.offsets, (std::vector<int64_t>{0, 1, 2, 3, 4, 5}));
  EXPECT_FALSE(found.has_gaps);
  EXPECT_EQ(found.end, INT64_MAX);
  Record record;
  record.timestamp = 100;
  record.value = "a";
  EXPECT_EQ(found.records.at(chaos::HashOf(record)), 2);
  EXPECT_EQ(found.records.size(), 5u);
}

TEST_F(FinalLogsTest, LeavesOutWhatWasAborted) {
  Append({"before"});
  Append({"aborted", "too"}, /*transactional=*/true);
  AppendMarker(ControlRecordType::kAbort);
  Append({"committed"}, /*transactional=*/true);
  AppendMarker(ControlRecordType::kCommit);
  aborted_at = 1;
  for (const bool pieces : {true, false}) {
    in_pieces = pieces;
    EXPECT_EQ(Read().offsets, (std::vector<int64_t>{0, 4})) << pieces;
  }
}

TEST_F(FinalLogsTest, EndsWhereATransactionIsOpen) {
  Append({"a", "b"});
  Append({"open"}, /*transactional=*/true);
  stable_end = 2;
  const FinalLog found = Read();
  EXPECT_EQ(found.offsets, (std::vector<int64_t>{0, 1}));
  EXPECT_EQ(found.end, 2);
}

TEST_F(FinalLogsTest, KnowsWhereTheLogBeginsAndThatRecordsAreGone) {
  Append({"a", "b", "c"});
  start = 2;  // within the batch
  EXPECT_EQ(Read().start, 2);
  EXPECT_EQ(Read().offsets, std::vector<int64_t>{2});
  EXPECT_FALSE(Read().has_gaps);
  Append({"d"}, /*transactional=*/false, /*skipped=*/4);
  EXPECT_TRUE(Read().has_gaps);
  EXPECT_EQ(Read().offsets, (std::vector<int64_t>{2, 7}));
}

TEST_F(FinalLogsTest, WaitsForALeaderThatIsAboutToCome) {
  Append({"a"});
  looks_without_leader = 2;
  EXPECT_EQ(Read().offsets, std::vector<int64_t>{0});
}

TEST_F(FinalLogsTest, LeavesOutTopicsThatAreGone) {
  Append({"a"});
  const auto logs = ReadFinalLogs(broker.access(), {{"gone", 0}, {"orders", 0}});
  ASSERT_TRUE(logs.ok()) << logs.status();
  EXPECT_EQ(logs->size(), 1u);
  EXPECT_TRUE(
      ReadFinalLogs(ClusterAccess::WithoutLogin(""), {}).value().empty());  // and asks nobody
}

TEST_F(FinalLogsTest, NamesTheRecordsOfATopic) {
  Append({"a", "-", "b"});
  const auto name_of = [](const Record& record) -> std::optional<std::string> {
    if (record.value == "-") return std::nullopt;
    return "name of " + std::string(record.value.value());
  };
  const auto records = ReadRecords(broker.access(), "orders", name_of);
  ASSERT_TRUE(records.ok()) << records.status();
  ASSERT_EQ(records->size(), 2u);
  EXPECT_EQ(records->at(1).name, "name of b");
  EXPECT_EQ(records->at(1).offset, 2);
  const absl::Status gone = ReadRecords(broker.access(), "gone", name_of).status();
  EXPECT_TRUE(absl::IsNotFound(gone)) << gone;
}

}  // namespace
}  // namespace quorate
