#include "chaos/runner/chaos_host.h"

#include <gtest/gtest.h>
#include <poll.h>

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "chaos/runner/chaos_control.h"
#include "client/blocking/admin_client.h"
#include "client/blocking/testing/answering_broker.h"
#include "client/blocking/testing/strange_servers.h"
#include "cluster/testing/shell_cluster.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate {
namespace {

constexpr int kTimeoutMs = 20'000;

class ChaosHostTest : public testing::Test {
 protected:
  void SetUp() override {
    kafka::MetadataResponse response;
    auto& node = response.brokers.emplace_back();
    node.node_id = 1;
    node.host = broker.endpoint().host;
    node.port = broker.endpoint().port;
    broker.Say<kafka::MetadataRequest>(response);
    options.proxy.brokers = {broker.endpoint()};
    options.login = ClusterAccess::WithoutLogin("");
  }

  std::unique_ptr<ChaosHost> Start() {
    auto host = ChaosHost::Start(options);
    EXPECT_TRUE(host.ok()) << host.status();
    return host.ok() ? *std::move(host) : nullptr;
  }

  AnsweringBroker broker;
  ChaosHost::Options options;
};

TEST_F(ChaosHostTest, StandsBetweenClientsAndBrokers) {
  const auto host = Start();
  const auto client =
      AdminClient::Connect(ClusterAccess::WithoutLogin(host->bootstrap()), kTimeoutMs);
  ASSERT_TRUE(client.ok()) << client.status();
  const auto answer = (*client)->Call(kafka::MetadataRequest(), kTimeoutMs);
  ASSERT_TRUE(answer.ok()) << answer.status();
  EXPECT_NE(answer->brokers.at(0).port, broker.endpoint().port);  // a door of the proxy
  EXPECT_EQ(ChaosControl{host->url()}.Brokers().value(), std::vector{broker.endpoint()});
}

TEST_F(ChaosHostTest, HasADoorForEachNodeThatIsKnownFromTheStart) {
  options.nodes = {{NodeId(1), broker.endpoint()}, {NodeId(2), {"127.0.0.1", 1}}};
  const auto host = Start();
  const std::string doors = host->bootstrap();
  ASSERT_TRUE(absl::StrContains(doors, ","));
  const auto client = AdminClient::Connect(
      ClusterAccess::WithoutLogin(doors.substr(0, doors.find(','))), kTimeoutMs);
  ASSERT_TRUE(client.ok()) << client.status();
  EXPECT_TRUE((*client)->Call(kafka::MetadataRequest(), kTimeoutMs).ok());
}

TEST_F(ChaosHostTest, SaysThatItsPortIsTaken) {
  const Door taken(Door::Kind::kSilent);
  options.control = taken.endpoint();
  EXPECT_TRUE(absl::IsAlreadyExists(ChaosHost::Start(options).status()));
}

TEST_F(ChaosHostTest, RefusesOrdersIfNobodyTakesThem) {
  const auto host = Start();
  const ChaosControl control{host->url()};
  EXPECT_TRUE(absl::IsFailedPrecondition(control.Ask("POST", "/v1/nodes/1/kill").status()));
}

TEST_F(ChaosHostTest, HasNodesOrderedByWhoeverStartedThem) {
  Mutex mu;
  std::string ordered;
  options.order_node = [&](NodeId node, const std::string& order) -> absl::Status {
    const MutexLock lock(&mu);
    ordered = std::to_string(node.value()) + " " + order;
    return node == NodeId(1) ? absl::OkStatus() : absl::NotFoundError("no such node");
  };
  const auto host = Start();
  const ChaosControl control{host->url()};
  EXPECT_TRUE(control.Ask("POST", "/v1/nodes/1/kill").ok());
  {
    const MutexLock lock(&mu);
    EXPECT_EQ(ordered, "1 kill");
  }
  EXPECT_TRUE(absl::IsNotFound(control.Ask("POST", "/v1/nodes/2/stop").status()));
}

TEST_F(ChaosHostTest, KeepsOrdersForWhoeverSupervisesTheCluster) {
  ShellCluster shells;
  const auto cluster = shells.CreateAnywhere();
  ASSERT_TRUE(cluster->Start().ok());
  options.takes_orders = true;
  const auto host = Start();
  std::atomic<int> answers = 0;
  PosixBlockingPool asking(1, "test-asking");
  asking.Run([&] {
    const ChaosControl control{host->url()};
    EXPECT_TRUE(control.Ask("POST", "/v1/nodes/2/halt").ok());
    ++answers;
    EXPECT_TRUE(absl::IsNotFound(control.Ask("POST", "/v1/nodes/7/halt").status()));
    ++answers;
    // The cluster was not started with switches for that.
    EXPECT_TRUE(absl::IsFailedPrecondition(control.Ask("POST", "/v1/clock?by=+7d").status()));
    ++answers;
  });
  std::vector<std::string> events;
  while (answers < 3 || events.empty()) {
    host->RunOrders(*cluster);
    for (std::string& event : cluster->Supervise()) events.push_back(std::move(event));
    poll(nullptr, 0, 1);
  }
  EXPECT_TRUE(absl::StartsWith(events[0], "node 2 killed by signal 9")) << events[0];
}

}  // namespace
}  // namespace quorate
