#include "cluster/kept_clusters.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "base/posix/child_process.h"
#include "base/posix/posix_file_system.h"
#include "cluster/testing/shell_cluster.h"

namespace quorate {
namespace {

constexpr char kSleep[] = "/bin/sleep";
constexpr pid_t kNobody = 1 << 30;  // above all process ids

// A user without clusters.
class KeptClustersTest : public testing::Test {
 protected:
  void SetUp() override {
    for (const std::string& path : {runtime, temporary}) {
      ASSERT_TRUE(files.RemoveTree(path).ok());
      ASSERT_TRUE(files.CreateDirectories(path).ok());
    }
    setenv("XDG_RUNTIME_DIR", runtime.c_str(), 1);
    setenv("TMPDIR", temporary.c_str(), 1);
    ASSERT_TRUE(KeptClusters().ok());  // makes the registry
  }

  // As a keeper leaves it: it holds the lock as long as it lives.
  void Enter(const std::string& name, const std::string& directory, bool is_temporary) {
    ASSERT_TRUE(files.CreateDirectories(directory).ok());
    Write(name, absl::StrFormat(R"({"name":"%s","keeper":%d,"bootstrap_servers":"127.0.0.1:1",)"
                                R"("http":"http://127.0.0.1:2","directory":"%s","temporary":%s})",
                                name, kNobody, directory, is_temporary ? "true" : "false"));
  }
  void Write(const std::string& name, const std::string& text) {
    ASSERT_TRUE(files.WriteFileAtomically(registry + "/" + name + ".json", text).ok());
  }
  std::unique_ptr<FileLock> Lock(const std::string& name) {
    auto lock = files.Lock(registry + "/" + name + ".lock");
    EXPECT_TRUE(lock.ok()) << lock.status();
    return lock.ok() ? *std::move(lock) : nullptr;
  }
  std::vector<std::string> Names() const {
    const auto clusters = KeptClusters();
    EXPECT_TRUE(clusters.ok()) << clusters.status();
    std::vector<std::string> names;
    for (const KeptCluster& cluster : clusters.value()) names.push_back(cluster.name);
    return names;
  }

  PosixFileSystem files;
  const std::string runtime = testing::TempDir() + "runtime";
  const std::string temporary = testing::TempDir() + "temporary";
  const std::string registry = runtime + "/quorate-clusters";
};

TEST_F(KeptClustersTest, AreThoseWhoseKeepersLive) {
  EXPECT_TRUE(Names().empty());
  Enter("12010", temporary + "/one", true);
  Enter("12000", temporary + "/two", true);
  const auto one = Lock("12010");
  const auto two = Lock("12000");
  const auto clusters = KeptClusters();
  ASSERT_TRUE(clusters.ok()) << clusters.status();
  ASSERT_EQ(clusters->size(), 2u);
  EXPECT_EQ(clusters->at(0).name, "12000");
  EXPECT_EQ(clusters->at(0).bootstrap, "127.0.0.1:1");
  EXPECT_EQ(clusters->at(0).http, "http://127.0.0.1:2");
  EXPECT_EQ(clusters->at(0).directory, temporary + "/two");
  EXPECT_TRUE(clusters->at(0).temporary);
}

TEST_F(KeptClustersTest, LeaveNothingButNamedFilesOnceTheirKeeperIsDead) {
  Enter("12000", temporary + "/gone", true);
  Enter("12010", temporary + "/stays", false);
  EXPECT_TRUE(Names().empty());
  EXPECT_FALSE(files.Exists(temporary + "/gone"));
  EXPECT_TRUE(files.Exists(temporary + "/stays"));
  EXPECT_FALSE(files.Exists(registry + "/12000.json"));
  EXPECT_FALSE(files.Exists(registry + "/12010.json"));
}

TEST_F(KeptClustersTest, PassOverEntriesThatCannotBeRead) {
  Enter("12000", temporary + "/one", true);
  const auto one = Lock("12000");
  const auto damaged = Lock("12010");
  for (const char* text : {"", "[]", R"({"name":7})", R"({"name":"x","keeper":"none"})"}) {
    Write("12010", text);
    EXPECT_EQ(Names(), std::vector<std::string>{"12000"}) << text;
  }
}

TEST_F(KeptClustersTest, AreOnlyBelievedFromADirectoryOfThisUserAlone) {
  ASSERT_EQ(chmod(registry.c_str(), 0777), 0);
  EXPECT_TRUE(absl::IsFailedPrecondition(KeptClusters().status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(StartKeptCluster({}).status()));
}

TEST_F(KeptClustersTest, StandBelowTheTemporaryDirectoryWithoutOneOfTheUser) {
  unsetenv("XDG_RUNTIME_DIR");
  EXPECT_TRUE(Names().empty());
  const auto found = files.List(temporary);
  ASSERT_TRUE(found.ok()) << found.status();
  ASSERT_EQ(found->size(), 1u);
  EXPECT_TRUE(absl::StartsWith(found->at(0), "quorate-clusters-"));
}

TEST_F(KeptClustersTest, EndWithTheirKeeper) {
  ChildProcess keeper({kSleep, "60"}, "");
  ASSERT_TRUE(keeper.Start().ok());
  KeptCluster cluster;
  cluster.keeper = keeper.pid();
  EXPECT_TRUE(EndKeptCluster(cluster).ok());
  EXPECT_TRUE(absl::StartsWith(keeper.Reap().value_or(""), "killed by signal 15"));
  cluster.keeper = kNobody;
  EXPECT_TRUE(EndKeptCluster(cluster).ok());  // it has ended by itself
}

TEST_F(KeptClustersTest, SayWhyTheyDoNotStartAndLeaveNothing) {
  ShellCluster shells;
  shells.SetServer("echo no room; exit 1");
  KeepOptions options;
  options.binary = shells.options.binary;
  options.nodes = 1;
  const absl::Status status = StartKeptCluster(options).status();
  EXPECT_TRUE(absl::IsUnavailable(status)) << status;
  EXPECT_TRUE(absl::StrContains(status.message(), "no room")) << status;
  EXPECT_TRUE(files.List(temporary).value().empty());
  EXPECT_TRUE(Names().empty());
}

TEST_F(KeptClustersTest, AreRefusedWhatALocalClusterIs) {
  ShellCluster shells;
  shells.CreateAnywhere();
  KeepOptions options;
  options.binary = shells.options.binary;
  options.directory = shells.options.directory;
  options.nodes = 2;  // it holds three
  EXPECT_TRUE(absl::IsFailedPrecondition(StartKeptCluster(options).status()));
  options.nodes = 10;
  EXPECT_TRUE(absl::IsInvalidArgument(StartKeptCluster(options).status()));
}

TEST_F(KeptClustersTest, DoNotStartForAnOwnerThatHasEnded) {
  KeepOptions options;
  options.binary = kSleep;
  options.owner = kNobody;
  EXPECT_TRUE(absl::IsNotFound(StartKeptCluster(options).status()));
}

}  // namespace
}  // namespace quorate
