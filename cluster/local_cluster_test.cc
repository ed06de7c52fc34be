#include "cluster/local_cluster.h"

#include <gtest/gtest.h>
#include <poll.h>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "client/blocking/testing/strange_servers.h"
#include "cluster/testing/shell_cluster.h"

namespace quorate {
namespace {

using absl::StrContains;

class LocalClusterTest : public testing::Test, protected ShellCluster {
 protected:
  // All files below the cluster's directory, with what is in them.
  std::map<std::string, std::string> Tree() {
    std::map<std::string, std::string> tree;
    AddTree(options.directory, &tree);
    return tree;
  }
  void AddTree(const std::string& path, std::map<std::string, std::string>* tree) {
    if (!files.IsDirectory(path)) {
      if (files.Exists(path)) (*tree)[path] = files.ReadFile(path).value_or("?");
      return;
    }
    (*tree)[path] = "";
    const std::vector<std::string> names = files.List(path).value();
    for (const std::string& name : names) AddTree(path + "/" + name, tree);
  }

  // Refused with `code`, and nothing is written.
  void ExpectRefused(absl::StatusCode code) {
    const auto before = Tree();
    const absl::Status status = Create().status();
    EXPECT_EQ(status.code(), code) << status;
    EXPECT_TRUE(Tree() == before);
  }
};

TEST_F(LocalClusterTest, WritesSettingsAndIdentityOfEachNode) {
  const auto cluster = CreateAnywhere();
  const std::vector<LocalNode>& nodes = cluster->nodes();
  ASSERT_EQ(nodes.size(), 3u);
  for (int i = 1; i <= 3; ++i) {
    const LocalNode& node = nodes[static_cast<size_t>(i - 1)];
    EXPECT_EQ(node.id, NodeId(i));
    EXPECT_EQ(node.client.port, options.port + i - 1);
    const std::string settings = FileOf(i, "server.properties");
    EXPECT_TRUE(StrContains(settings, "node.id=" + std::to_string(i) + "\n")) << settings;
    EXPECT_TRUE(StrContains(settings, "PLAINTEXT://" + node.client.ToString())) << settings;
    EXPECT_TRUE(StrContains(settings, "3@" + nodes[2].controller.ToString())) << settings;
    EXPECT_TRUE(StrContains(settings, "min.insync.replicas=2\n")) << settings;
    const std::string identity = FileOf(i, "data/meta.properties");
    EXPECT_TRUE(StrContains(identity, "cluster.id=" + cluster->cluster_id() + "\n")) << identity;
  }
  EXPECT_EQ(cluster->bootstrap(), nodes[0].client.ToString() + "," + nodes[1].client.ToString() +
                                      "," + nodes[2].client.ToString());
  EXPECT_TRUE(cluster->http().starts_with("http://" + nodes[0].http.ToString() + ",http://"));
  EXPECT_FALSE(cluster->alive());  // before Start
}

TEST_F(LocalClusterTest, KeepsWhatIsThereAlready) {
  std::string id = CreateAnywhere()->cluster_id();
  const std::string identity = FileOf(2, "data/meta.properties");
  ASSERT_TRUE(files.WriteFileAtomically(options.directory + "/node-2/data/log", "records").ok());
  EXPECT_EQ(CreateAnywhere()->cluster_id(), id);
  EXPECT_EQ(FileOf(2, "data/meta.properties"), identity);
  EXPECT_EQ(FileOf(2, "data/log"), "records");
}

TEST_F(LocalClusterTest, RefusesNumbersThatAreNone) {
  const int port = options.port;
  for (const auto& [nodes, first] :
       {std::pair(0, port), {10, port}, {3, 1023}, {3, 64'535}, {1, -1}}) {
    options.nodes = nodes;
    options.port = first;
    ExpectRefused(absl::StatusCode::kInvalidArgument);
  }
}

TEST_F(LocalClusterTest, RefusesPortsInUse) {
  options.chaos = true;  // then followers have ports of their own
  auto cluster = CreateAnywhere();
  const LocalNode& last = cluster->nodes()[2];
  const std::vector<int> ports = {last.client.port, last.controller.port, last.followers.port,
                                  last.http.port};
  cluster.reset();
  for (const int port : ports) {
    const Door door(Door::Kind::kShut, port);
    ExpectRefused(absl::StatusCode::kAlreadyExists);
  }
  EXPECT_TRUE(Create().ok());
}

TEST_F(LocalClusterTest, RefusesADirectoryInUse) {
  const auto cluster = CreateAnywhere();
  const auto before = Tree();
  const absl::Status status = Create().status();
  EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
  EXPECT_TRUE(Tree() == before);
}

TEST_F(LocalClusterTest, RefusesAnotherNumberOfNodes) {
  CreateAnywhere();
  options.nodes = 1;
  ExpectRefused(absl::StatusCode::kFailedPrecondition);
}

TEST_F(LocalClusterTest, RefusesAPartOfACluster) {
  CreateAnywhere();
  ASSERT_TRUE(files.RemoveTree(options.directory + "/node-1").ok());
  ExpectRefused(absl::StatusCode::kFailedPrecondition);
  const absl::Status status = LocalCluster::NodesIn(files, options.directory).status();
  EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
  EXPECT_TRUE(StrContains(status.message(), "node 2, but not 1")) << status;
}

TEST_F(LocalClusterTest, RefusesNodesOfAnotherCluster) {
  CreateAnywhere();
  const std::string other = options.directory + "/node-3/data/meta.properties";
  ASSERT_TRUE(files
                  .WriteFileAtomically(other,
                                       "version=1\ncluster.id=other\nnode.id=3\ndirectory.id="
                                       "AAAAAAAAAAAAAAAAAAAAAQ\n")
                  .ok());
  options.port = Door(Door::Kind::kShut).endpoint().port;  // which would change the settings
  ExpectRefused(absl::StatusCode::kFailedPrecondition);
}

TEST_F(LocalClusterTest, RefusesNodesThatChangedPlaces) {
  CreateAnywhere();
  const std::string data = options.directory + "/node-";
  ASSERT_TRUE(files.Rename(data + "1/data", data + "x").ok());
  ASSERT_TRUE(files.Rename(data + "2/data", data + "1/data").ok());
  ASSERT_TRUE(files.Rename(data + "x", data + "2/data").ok());
  options.port = Door(Door::Kind::kShut).endpoint().port;
  ExpectRefused(absl::StatusCode::kFailedPrecondition);
}

TEST_F(LocalClusterTest, FindsItsPortsAlsoAtTheEndOfTheirRange) {
  options.chaos = true;
  absl::StatusOr<std::unique_ptr<LocalCluster>> cluster;
  options.port = 64'500;
  for (; absl::IsAlreadyExists((cluster = Create()).status()); --options.port) {
  }
  ASSERT_TRUE(cluster.ok()) << cluster.status();
  for (const LocalNode& node : (*cluster)->nodes()) {
    for (const Endpoint& at : {node.client, node.controller, node.followers, node.http}) {
      EXPECT_GT(at.port, 1023);
      EXPECT_LE(at.port, 65'535);
    }
  }
}

TEST_F(LocalClusterTest, HasAsManyNodesAsAreWantedOrThere) {
  const auto nodes_for = [this](const std::string& directory, int wanted) {
    return LocalCluster::NodesFor(files, directory, wanted).value_or(-1);
  };
  EXPECT_EQ(nodes_for("", 0), 3);
  EXPECT_EQ(nodes_for(options.directory, 0), 3);
  EXPECT_EQ(LocalCluster::NodesIn(files, options.directory).value(), 0);
  options.nodes = 2;
  CreateAnywhere();
  EXPECT_EQ(nodes_for(options.directory, 0), 2);
  EXPECT_EQ(nodes_for(options.directory, 5), 5);
}

// With processes.
class RunningClusterTest : public LocalClusterTest {
 protected:
  void Start() {
    cluster = CreateAnywhere();
    ASSERT_TRUE(cluster->Start().ok());
  }
  pid_t PidOf(int node) const {
    return cluster->nodes()[static_cast<size_t>(node - 1)].process->pid();
  }

  // Supervises until something is told, and returns it.
  std::string NextEvent() {
    while (events.empty()) {
      poll(nullptr, 0, 5);
      events = cluster->Supervise();
    }
    const std::string event = events.front();
    events.erase(events.begin());
    return event;
  }
  void SuperviseUntil(const std::function<bool()>& condition) {
    for (; !condition(); poll(nullptr, 0, 5)) cluster->Supervise();
  }

  std::unique_ptr<LocalCluster> cluster;
  std::vector<std::string> events;
};

TEST_F(RunningClusterTest, RestartsANodeThatDied) {
  Start();
  EXPECT_TRUE(cluster->alive());
  EXPECT_TRUE(cluster->Supervise().empty());
  const pid_t before = PidOf(2);
  cluster->Kill(NodeId(2));
  EXPECT_EQ(NextEvent(), "node 2 killed by signal 9 (Killed); restarting it");
  SuperviseUntil([&] { return PidOf(2) > 0; });
  EXPECT_NE(PidOf(2), before);
}

TEST_F(RunningClusterTest, ANodeThatItHasJustKilledIsNoProblemOfTheShutdown) {
  options.nodes = 1;
  Start();
  cluster->Kill(NodeId(1));
  EXPECT_TRUE(cluster->Stop(/*timeout_ms=*/10'000).empty());
}

TEST_F(RunningClusterTest, RestartsNothingIfThatIsOff) {
  options.restart = false;
  options.nodes = 1;
  Start();
  cluster->Kill(NodeId(1));
  EXPECT_TRUE(StrContains(NextEvent(), "not restarted"));
  EXPECT_FALSE(cluster->alive());
}

TEST_F(RunningClusterTest, GivesUpOnANodeThatDiesAgainAndAgain) {
  SetServer("echo last words; exit 1");
  options.nodes = 1;
  Start();
  std::string event;
  for (int i = 0; i < 6; ++i) {
    EXPECT_FALSE(StrContains(event, "stays down")) << event;
    event = NextEvent();
  }
  EXPECT_TRUE(StrContains(event, "died 6 times soon after its start and stays down")) << event;
  EXPECT_TRUE(StrContains(event, "last log lines")) << event;
  EXPECT_FALSE(cluster->alive());
}

TEST_F(RunningClusterTest, ANodeThatWasHaltedOrStoppedStaysDownUntilItIsToldToStart) {
  Start();
  for (const char* order : {"halt", "stop"}) {
    ASSERT_TRUE(cluster->Order(NodeId(2), order).ok());
    const std::string event = NextEvent();
    EXPECT_TRUE(StrContains(event, order == std::string("halt") ? "signal 9" : "signal 15"));
    EXPECT_TRUE(absl::EndsWith(event, "; it stays down until it is told to start")) << event;
    cluster->Supervise();
    EXPECT_EQ(PidOf(2), -1);
    ASSERT_TRUE(cluster->Order(NodeId(2), "start").ok());
    SuperviseUntil([&] { return PidOf(2) > 0; });
  }
}

TEST_F(RunningClusterTest, OrdersBringANodeBackWhereNoneIsRestartedByItself) {
  options.restart = false;
  Start();
  ASSERT_TRUE(cluster->Order(NodeId(2), "restart").ok());
  EXPECT_TRUE(absl::EndsWith(NextEvent(), "; restarting it"));
  SuperviseUntil([&] { return PidOf(2) > 0; });
  cluster->Kill(NodeId(2));
  EXPECT_TRUE(StrContains(NextEvent(), "not restarted"));
  ASSERT_TRUE(cluster->Order(NodeId(2), "start").ok());
  SuperviseUntil([&] { return PidOf(2) > 0; });
}

TEST_F(RunningClusterTest, AnOrderedRestartIsNoFailure) {
  Start();
  for (int i = 0; i < 7; ++i) {  // more often than a node may die
    ASSERT_TRUE(cluster->Order(NodeId(2), "restart").ok());
    EXPECT_EQ(NextEvent(), "node 2 killed by signal 15 (Terminated); restarting it");
    SuperviseUntil([&] { return PidOf(2) > 0; });
  }
}

TEST_F(RunningClusterTest, RefusesOrdersThatLeaveTooFewNodes) {
  Start();
  ASSERT_TRUE(cluster->Order(NodeId(1), "pause").ok());
  for (const char* order : {"halt", "stop", "pause", "isolate"}) {
    EXPECT_TRUE(absl::IsFailedPrecondition(cluster->Order(NodeId(2), order))) << order;
  }
  EXPECT_TRUE(cluster->Order(NodeId(1), "pause").ok());  // it is down already
  EXPECT_TRUE(cluster->Order(NodeId(2), "pause", /*anyway=*/true).ok());
  EXPECT_TRUE(cluster->Order(NodeId(2), "resume").ok());
  EXPECT_TRUE(cluster->Order(NodeId(1), "resume").ok());
  EXPECT_TRUE(cluster->Order(NodeId(2), "halt").ok());
}

TEST_F(RunningClusterTest, RefusesOrdersThatItDoesNotKnow) {
  Start();
  EXPECT_TRUE(absl::IsNotFound(cluster->Order(NodeId(4), "kill")));
  EXPECT_TRUE(absl::IsInvalidArgument(cluster->Order(NodeId(1), "explode")));
  for (const char* order :
       {"isolate", "fill-disk", "slow-disk", "stall-disk", "slow-network", "reset-links", "heal"}) {
    EXPECT_TRUE(absl::IsFailedPrecondition(cluster->Order(NodeId(1), order))) << order;
  }
  EXPECT_TRUE(absl::IsFailedPrecondition(cluster->Age(Millis(1), 0)));
}

TEST_F(RunningClusterTest, ChangesDisksLinksAndAgesUnderChaos) {
  options.chaos = true;
  SetServer("env > $2.env; exec sleep 60");
  Start();
  SuperviseUntil([&] { return StrContains(FileOf(1, "server.properties.env"), "\n"); });
  EXPECT_TRUE(StrContains(FileOf(1, "server.properties.env"),
                          std::string(ChaosSwitches::kVariable) + "=" + options.directory))
      << FileOf(1, "server.properties.env");
  const std::string healthy = FileOf(1, "switches");
  for (const char* order : {"isolate", "fill-disk", "slow-disk", "stall-disk", "slow-network"}) {
    ASSERT_TRUE(cluster->Order(NodeId(1), order).ok()) << order;
    EXPECT_NE(FileOf(1, "switches"), healthy) << order;
    ASSERT_TRUE(cluster->Order(NodeId(1), "heal").ok());
    EXPECT_EQ(FileOf(1, "switches"), healthy) << order;
  }
  for (const char* order : {"stall-disk", "slow-network"}) {
    ASSERT_TRUE(cluster->Order(NodeId(1), order, false, {.duration = Millis(1)}).ok()) << order;
    EXPECT_NE(FileOf(1, "switches"), healthy) << order;
    SuperviseUntil([&] { return FileOf(1, "switches") == healthy; });
  }
  ASSERT_TRUE(cluster->Age(Millis(1000), 5000).ok());
  for (const int node : {1, 2, 3}) EXPECT_NE(FileOf(node, "switches"), healthy);
}

TEST_F(RunningClusterTest, StopsAllAndNamesThoseThatDidNotStopInOrder) {
  // Node 2 does not hear.
  SetServer(
      "case $2 in *node-2*) trap '' TERM;; *) trap 'kill $!; exit 0' TERM;; esac\n"
      "echo > $2.ready; sleep 60 & while true; do wait; done");
  Start();
  SuperviseUntil([&] {
    return !FileOf(1, "server.properties.ready").empty() &&
           !FileOf(2, "server.properties.ready").empty() &&
           !FileOf(3, "server.properties.ready").empty();
  });
  EXPECT_EQ(cluster->Stop(1000), std::vector<std::string>{"node 2 killed by signal 9 (Killed)"});
  EXPECT_FALSE(cluster->alive());
  EXPECT_TRUE(cluster->Supervise().empty());
}

TEST_F(RunningClusterTest, StopsANodeThatStandsStillInOrderToo) {
  SetServer("trap 'kill $!; exit 0' TERM; echo > $2.ready; sleep 60 & while true; do wait; done");
  options.nodes = 1;
  Start();
  SuperviseUntil([&] { return !FileOf(1, "server.properties.ready").empty(); });
  ASSERT_TRUE(cluster->Order(NodeId(1), "pause", /*anyway=*/true).ok());
  EXPECT_EQ(cluster->Stop(2000), std::vector<std::string>());
}

}  // namespace
}  // namespace quorate
