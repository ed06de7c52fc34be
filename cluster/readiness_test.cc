#include "cluster/readiness.h"

#include <gtest/gtest.h>

#include <atomic>
#include <memory>

#include "absl/strings/match.h"
#include "client/blocking/testing/answering_broker.h"
#include "cluster/testing/shell_cluster.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate {
namespace {

constexpr int kTimeoutMs = 20'000;

// The first of these nodes is a shell, and a broker beside it answers in its place.
class ReadinessTest : public testing::Test, protected ShellCluster {
 protected:
  void Start() {
    cluster = CreateAnywhere();
    ASSERT_TRUE(cluster->Start().ok());
  }
  static kafka::MetadataResponse Seen(size_t brokers) {
    kafka::MetadataResponse response;
    response.brokers.resize(brokers);
    return response;
  }

  std::unique_ptr<LocalCluster> cluster;
  StopSignal signals{StopSignal::Kind::kInternal};
};

TEST_F(ReadinessTest, IsThereOnceEveryNodeListsEveryNode) {
  options.nodes = 2;
  Start();
  AnsweringBroker first(cluster->nodes()[0].client.port);
  AnsweringBroker second(cluster->nodes()[1].client.port);
  std::atomic<int> answers = 0;
  first.Say<kafka::MetadataRequest>(Seen(2));
  second.On<kafka::MetadataRequest>(
      [&answers](const auto&) { return Seen(++answers < 3 ? 1 : 2); });
  const absl::Status status = WaitUntilReady(*cluster, signals, kTimeoutMs);
  EXPECT_TRUE(status.ok()) << status;
  EXPECT_EQ(answers, 3);
}

TEST_F(ReadinessTest, SaysWhatIsMissing) {
  options.nodes = 2;
  Start();
  AnsweringBroker first(cluster->nodes()[0].client.port);
  first.Say<kafka::MetadataRequest>(Seen(1));
  const absl::Status status = WaitUntilReady(*cluster, signals, 50);
  EXPECT_TRUE(absl::IsDeadlineExceeded(status)) << status;
  EXPECT_TRUE(absl::StrContains(status.message(), "node 1 sees 1 of 2 brokers")) << status;
}

TEST_F(ReadinessTest, GivesUpIfAllNodesStayDown) {
  options.nodes = 1;
  options.restart = false;
  SetServer("exit 3");
  Start();
  const absl::Status status = WaitUntilReady(*cluster, signals, kTimeoutMs);
  EXPECT_TRUE(absl::IsUnavailable(status)) << status;
  EXPECT_TRUE(absl::StrContains(status.message(), "node 1 exited with 3")) << status;
}

TEST_F(ReadinessTest, EndsWithASignal) {
  Start();
  signals.Notify();
  const absl::Status status = WaitUntilReady(*cluster, signals, kTimeoutMs);
  EXPECT_TRUE(absl::IsCancelled(status)) << status;
}

}  // namespace
}  // namespace quorate
