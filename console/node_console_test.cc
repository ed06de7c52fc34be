// The pages of a node, asked over HTTP.
#include "console/node_console.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>

#include "base/testing/memory_network.h"
#include "base/testing/test_loop.h"
#include "gtest/gtest.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

using nlohmann::json;
using testing::TestUuid;

const Uuid kOrders = TestUuid(1);

// A node that is well, until a test says otherwise.
class FakeNode final : public NodeView {
 public:
  explicit FakeNode(EventLoop* loop) : loop_(loop) {
    quorum.state = "leader";
    quorum.term = Term(7);
    quorum.leader = quorum.vote = NodeId(1);
    quorum.committed = quorum.log_end = LogIndex(6);
    broker.active = true;
    broker.logs_opened = 2;
  }
  std::vector<Loop> loops() const override { return {{"data", silent ? &never_ : loop_}}; }
  void ReadQuorum(Done<QuorumReading> done) override {
    if (!silent) done(quorum);
  }
  void ReadBroker(const ReadingLimits& limits, Done<BrokerReadings> done) override {
    if (silent) return;
    BrokerReadings readings = broker;
    readings.replicas.resize(std::min(limits.replicas, readings.replicas.size()));
    if (limits.replicas == 0) readings.groups.clear();
    done(std::move(readings));
  }
  std::vector<DirectoryReading> Directories() const override { return {{"/data", 100, 40}}; }
  ProcessReading Process() const override { return process; }
  TimeHistogram SyncTimes() const override { return syncs; }
  Micros DiskWait() const override { return disk_wait; }

  Micros disk_wait{0};
  bool silent = false;
  QuorumReading quorum;
  BrokerReadings broker;
  ProcessReading process;
  TimeHistogram syncs;

 private:
  EventLoop* const loop_;
  mutable TestLoop never_;
};

class NodeConsoleTest : public ::testing::Test {
 protected:
  NodeConsoleTest() {
    EXPECT_TRUE(console.ServeConsole({"127.0.0.1", 8080}, &network).ok());
    EXPECT_TRUE(console.ServeMetrics({"0.0.0.0", 9404}, &network).ok());
    const auto image = std::make_shared<const MetadataImage>(testing::ImageOf(
        {testing::RegisterRecord(1, 0), testing::RegisterRecord(2, 1, /*fenced=*/true),
         testing::TopicRecord("orders", kOrders), testing::PartitionRecord(kOrders, 0, {1, 2}),
         testing::PartitionRecord(kOrders, 1, {2, 1}),
         testing::IsrRecord(kOrders, 1, {2}, /*leader=*/-1)}));
    console.OnImage(image, std::make_shared<const MetadataDelta>(WholeAsDelta(*image)));
    console.Begin();
    loop.Run();
  }

  // The answer, head and all.
  std::string Ask(const std::string& path, int port = 8080, const std::string& headers = "") {
    auto client = network.Open(port);
    client.Write("GET " + path + " HTTP/1.1\r\nHost: localhost:8080\r\n" + headers + "\r\n");
    loop.RunPosted();
    if (client.stream->from_server.empty()) loop.Advance(NodeReader::kPatience);
    return client.stream->from_server;
  }
  static int Status(const std::string& answer) { return std::stoi(answer.substr(9, 3)); }
  static json Body(const std::string& answer) {
    return json::parse(answer.substr(answer.find("\r\n\r\n")));
  }
  void ExpectLine(const std::string& metrics, const std::string& line) {
    EXPECT_NE(metrics.find("\n" + line + "\n"), std::string::npos) << line << " is not in\n"
                                                                   << metrics;
  }

  TestLoop loop;
  MemoryNetwork network{&loop};
  FakeNode node{&loop};
  NodeConsole console{&loop, &node, {NodeId(1), true, {}, "1.0"}};
};

TEST_F(NodeConsoleTest, ANodeThatIsWellSaysSo) {
  EXPECT_EQ(Status(Ask("/livez")), 200);
  EXPECT_EQ(Status(Ask("/readyz")), 200);
  EXPECT_EQ(Status(Ask("/v1/ready")), 204);
  EXPECT_EQ(Status(Ask("/startupz")), 200);
  EXPECT_EQ(Status(Ask("/readyz", 9404)), 200);
}

TEST_F(NodeConsoleTest, ALoopThatStandsStillIsNamedInTime) {
  node.silent = true;
  const std::string live = Ask("/livez");
  EXPECT_EQ(Status(live), 503);
  EXPECT_EQ(Body(live)["silent"], json::array({"data"}));
  EXPECT_EQ(Status(Ask("/readyz")), 503);
  const std::string metrics = Ask("/metrics");
  EXPECT_EQ(Status(metrics), 200);
  ExpectLine(metrics, "process_open_fds 0");
}

TEST_F(NodeConsoleTest, ALoopThatWaitsForADiskNeedsNoRestart) {
  node.silent = true;
  node.disk_wait = std::chrono::seconds(70);
  EXPECT_EQ(Status(Ask("/livez")), 200);
  EXPECT_EQ(Status(Ask("/readyz")), 503);
  ExpectLine(Ask("/metrics"), "quorate_disk_stall_seconds 70");
}

TEST_F(NodeConsoleTest, ReadinessTellsWhatIsMissing) {
  const auto failing = [this] {
    std::string names;
    const json body = Body(Ask("/readyz"));
    for (const json& check : body["checks"]) {
      if (!check["ok"]) names += check["name"].get<std::string>() + " ";
    }
    return names;
  };
  node.broker.logs_opening = 3;
  EXPECT_EQ(failing(), "logs ");
  EXPECT_EQ(Body(Ask("/startup"))["logs_left"], 3);
  node.broker.logs_opening = 0;
  EXPECT_EQ(failing(), "");
  node.broker.logs_opening = 1;  // of a new topic
  EXPECT_EQ(failing(), "");
  node.quorum.awaits_vote = true;
  EXPECT_EQ(failing(), "voter ");
  node.quorum.awaits_vote = false;
  node.broker.active = false;
  node.quorum.leader = kNoNode;
  EXPECT_EQ(failing(), "quorum broker ");
  node.quorum.committed = LogIndex(5000);
  EXPECT_EQ(failing(), "quorum metadata broker ");
}

TEST_F(NodeConsoleTest, ANodeThatStartsOrStopsLivesAndIsNotReady) {
  console.End();
  EXPECT_EQ(Status(Ask("/livez")), 200);
  EXPECT_EQ(Status(Ask("/readyz")), 503);
  EXPECT_EQ(Status(Ask("/v1/ready")), 503);
}

TEST_F(NodeConsoleTest, TheOverviewNamesWhatIsWrongInTheCluster) {
  const json overview = Body(Ask("/v1/cluster/health_overview"));
  EXPECT_EQ(overview["is_healthy"], false);
  EXPECT_EQ(overview["nodes_down"], json::array({2}));
  EXPECT_EQ(overview["leaderless_partitions"], json::array({"orders/1"}));
  EXPECT_EQ(overview["under_replicated_count"], 1);
}

TEST_F(NodeConsoleTest, PartitionsAreToldByTheirLeaderAndThoseWithoutByTheController) {
  node.broker.replicas = {{{kOrders, PartitionIndex(0)}, true, Offset(5), Offset(105), 2048},
                          {{kOrders, PartitionIndex(1)}, false, Offset(0), Offset(9), 10}};
  const std::string metrics = Ask("/metrics");
  ExpectLine(metrics, "kafka_topic_partition_current_offset{topic=\"orders\",partition=\"0\"} 105");
  ExpectLine(metrics, "kafka_topic_partition_oldest_offset{topic=\"orders\",partition=\"0\"} 5");
  ExpectLine(metrics, "kafka_topic_partition_leader{topic=\"orders\",partition=\"1\"} -1");
  ExpectLine(metrics, "kafka_log_log_size{topic=\"orders\",partition=\"1\"} 10");
  ExpectLine(metrics, "kafka_controller_kafkacontroller_offlinepartitionscount 1");
  EXPECT_EQ(metrics.find("current_offset{topic=\"orders\",partition=\"1\""), std::string::npos);
  node.quorum.leader = NodeId(2);
  EXPECT_EQ(Ask("/metrics").find("kafka_topic_partition_leader{topic=\"orders\",partition=\"1\""),
            std::string::npos);
}

TEST_F(NodeConsoleTest, LagComesInRecordsAndInSeconds) {
  GroupReading& group = node.broker.groups.emplace_back();
  group = {"billing",
           1,
           {{"orders", PartitionIndex(0), Offset(100), kNoOffset, Offset(100)},
            {"logs", PartitionIndex(3), kNoOffset, Offset(7), Offset(9)}}};
  Ask("/metrics");
  group.positions[0].end = Offset(130);
  loop.Advance(std::chrono::seconds(10));
  Ask("/metrics");
  loop.Advance(std::chrono::seconds(5));
  const std::string metrics = Ask("/metrics");
  const std::string labels = "{consumergroup=\"billing\",topic=\"orders\",partition=\"0\"} ";
  ExpectLine(metrics, "kafka_consumergroup_lag" + labels + "30");
  ExpectLine(metrics, "quorate_consumergroup_lag_seconds" + labels + "15");
  ExpectLine(metrics, "kafka_consumergroup_lag_sum{consumergroup=\"billing\",topic=\"orders\"} 30");
  // Where nothing is committed, lag counts from where the log begins.
  const std::string begins = "{consumergroup=\"billing\",topic=\"logs\",partition=\"3\"} ";
  ExpectLine(metrics, "kafka_consumergroup_lag" + begins + "2");
  EXPECT_EQ(metrics.find("kafka_consumergroup_current_offset" + begins), std::string::npos);
}

TEST_F(NodeConsoleTest, AShareGroupHasEachSeriesOnce) {
  node.broker.groups = {
      {"jobs", 2, {}},
      {.id = "jobs",
       .positions = {{"orders", PartitionIndex(0), Offset(10), Offset(0), Offset(30), 5}},
       .is_share_state = true}};
  const std::string metrics = Ask("/metrics");
  const std::string labels = "{group=\"jobs\",topic=\"orders\",partition=\"0\"} ";
  ExpectLine(metrics, "quorate_sharegroup_start_offset" + labels + "10");
  ExpectLine(metrics, "quorate_sharegroup_lag" + labels + "15");
  EXPECT_EQ(metrics.find("consumergroup=\"jobs\""), metrics.rfind("consumergroup=\"jobs\""));
}

TEST_F(NodeConsoleTest, PublicMetricsLeaveOutWhatGrows) {
  node.broker.replicas = {{{kOrders, PartitionIndex(0)}, true, Offset(5), Offset(105), 2048}};
  node.broker.groups = {{"billing", 1, {}}};
  const std::string metrics = Ask("/public_metrics", 9404);
  EXPECT_EQ(metrics.find("partition=\""), std::string::npos);
  EXPECT_EQ(metrics.find("billing"), std::string::npos);
  ExpectLine(metrics, "kafka_server_replicamanager_leadercount 1");
}

TEST_F(NodeConsoleTest, EachMetricIsDeclaredOnce) {
  node.broker.apis = {{"Produce", 3, {{"NONE", 3}}, {}}};
  node.broker.groups = {{"billing", 1, {}}};
  const std::string metrics = Ask("/metrics");
  std::map<std::string, int> declared;
  for (size_t at = metrics.find("# TYPE "); at != std::string::npos;
       at = metrics.find("# TYPE ", at + 1)) {
    const std::string name = metrics.substr(at + 7, metrics.find(' ', at + 7) - at - 7);
    EXPECT_EQ(++declared[name], 1) << name;
  }
  EXPECT_GT(declared.size(), 50u);
}

TEST_F(NodeConsoleTest, TheLoopbackListenerHearsNoWebPages) {
  EXPECT_EQ(Status(Ask("/metrics", 8080, "Origin: https://elsewhere.example\r\n")), 403);
  EXPECT_EQ(Status(Ask("/metrics", 9404, "Origin: https://elsewhere.example\r\n")), 200);
}

TEST_F(NodeConsoleTest, AddedPagesAreOnTheConsoleAlone) {
  console.pages().Add("/", [](const HttpMessage&, HttpServer::Reply reply) {
    reply({.content_type = "text/html", .body = "welcome"});
  });
  EXPECT_EQ(Status(Ask("/")), 200);
  EXPECT_EQ(Status(Ask("/", 9404)), 404);
}

}  // namespace
}  // namespace quorate
