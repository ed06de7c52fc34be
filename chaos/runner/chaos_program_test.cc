#include "chaos/runner/chaos_program.h"

#include <gtest/gtest.h>
#include <poll.h>

#include <fstream>
#include <functional>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "base/posix/posix_file_system.h"

namespace quorate {
namespace {

class ChaosProgramTest : public testing::Test {
 protected:
  ChaosProgramTest() {
    cluster.bootstrap = "127.0.0.1:9092";
    cluster.chaos_url = "http://127.0.0.1:1";
    files.Remove(path).IgnoreError();
  }

  // A shell that runs `command`, in which $0 is the path of a file.
  ChaosProgram Shell(const std::string& command) {
    return ChaosProgram({"/bin/sh", "-c", command, path}, cluster,
                        [this](const std::string& line) { said.push_back(line); });
  }
  std::string Written() const { return files.ReadFile(path).value_or(""); }

  // Keeps `program` running until `condition` holds.
  static void KeepUntil(ChaosProgram& program, const std::function<bool()>& condition) {
    while (!condition()) {
      const absl::Status kept = program.Keep();
      ASSERT_TRUE(kept.ok()) << kept;
      poll(nullptr, 0, 5);
    }
  }
  // Keeps it until it has ended so often, by itself or not.
  void KeepThroughEnds(ChaosProgram& program, size_t ends) {
    KeepUntil(program, [&] { return said.size() >= ends; });
  }

  mutable PosixFileSystem files;
  const std::string path =
      testing::TempDir() + testing::UnitTest::GetInstance()->current_test_info()->name();
  KeptCluster cluster;
  std::vector<std::string> said;
};

TEST_F(ChaosProgramTest, FindsTheClusterInItsEnvironmentAndArguments) {
  const std::string command =
      "echo $BOOTSTRAP_SERVERS $QUORATE_BOOTSTRAP_SERVER $QUORATE_CHAOS at:{bootstrap} > $0";
  ChaosProgram program = Shell(command);
  EXPECT_TRUE(program.exists());
  ASSERT_TRUE(program.Start().ok());
  KeepThroughEnds(program, 1);
  EXPECT_EQ(Written(), "127.0.0.1:9092 127.0.0.1:9092 http://127.0.0.1:1 at:127.0.0.1:9092\n");
}

TEST_F(ChaosProgramTest, StartsNothingWithoutWords) {
  ChaosProgram program({}, cluster, [this](const std::string& line) { said.push_back(line); });
  EXPECT_FALSE(program.exists());
  EXPECT_TRUE(program.Start().ok());
  EXPECT_TRUE(program.Keep().ok());
  program.Kill();
  program.End();
  EXPECT_EQ(program.Failure(), "");
  EXPECT_TRUE(said.empty());
}

TEST_F(ChaosProgramTest, IsStartedAgainOnceASecondAtMost) {
  const PosixClock clock;
  const MonoTime begin = clock.Now();
  ChaosProgram program = Shell("echo run >> $0");
  ASSERT_TRUE(program.Start().ok());
  KeepThroughEnds(program, 2);
  EXPECT_GE(clock.Now() - begin, std::chrono::seconds(1));
  EXPECT_EQ(Written(), "run\nrun\n");
  EXPECT_EQ(said[0], "  the application exited with 0; restarting it");
  program.End();
  EXPECT_EQ(program.Failure(), "");  // it ended well each time
}

TEST_F(ChaosProgramTest, SaysThatThereIsNoSuchProgram) {
  ChaosProgram program({"/no/such/program"}, cluster, [](const std::string&) {});
  ASSERT_TRUE(program.Start().ok());
  absl::Status kept;
  while (kept.ok()) kept = program.Keep();
  EXPECT_TRUE(absl::IsNotFound(kept)) << kept;
}

TEST_F(ChaosProgramTest, TellsAFailureThatIsTheSameEachTimeAndItsLastWords) {
  ChaosProgram program = Shell("echo first; echo no brokers; echo; exit 4");
  ASSERT_TRUE(program.Start().ok());
  KeepThroughEnds(program, 2);
  program.End();
  EXPECT_EQ(
      program.Failure(),
      "the application failed on its own 2 times (exited with 4); its last output: no brokers");
}

TEST_F(ChaosProgramTest, TellsNoFailureThatChanges) {
  ChaosProgram program = Shell("test -e $0 && exit 5; touch $0; exit 4");
  ASSERT_TRUE(program.Start().ok());
  KeepThroughEnds(program, 2);
  program.End();
  EXPECT_EQ(program.Failure(), "");
}

TEST_F(ChaosProgramTest, DoesNotCountAsAFailureThatItWasKilled) {
  ChaosProgram program = Shell("echo run >> $0; exec sleep 60");
  ASSERT_TRUE(program.Start().ok());
  for (const char* runs : {"run\n", "run\nrun\n"}) {
    KeepUntil(program, [&] { return Written() == runs; });
    program.Kill();
    KeepThroughEnds(program, said.size() + 1);
    EXPECT_TRUE(absl::StrContains(said.back(), "was killed by the test")) << said.back();
  }
  program.End();
  EXPECT_EQ(program.Failure(), "");
}

TEST_F(ChaosProgramTest, StandsStillUntilItGoesOn) {
  ChaosProgram program = Shell("echo $$ > $0; exec sleep 60");
  ASSERT_TRUE(program.Start().ok());
  KeepUntil(program, [&] { return Written().ends_with('\n'); });
  const std::string status = "/proc/" + Written().substr(0, Written().size() - 1) + "/status";
  const auto stands_still = [&status] {
    std::ifstream lines(status);  // its size is told as 0
    std::string line;
    while (std::getline(lines, line) && !line.starts_with("State:")) {
    }
    return absl::StrContains(line, "\tT");
  };
  program.Pause();
  KeepUntil(program, stands_still);
  program.Resume();
  KeepUntil(program, [&] { return !stands_still(); });
  EXPECT_TRUE(said.empty());  // it is the same process
}

TEST_F(ChaosProgramTest, EndsWithAllThatItStarted) {
  // What it started holds a lock, and does not hear SIGTERM.
  ChaosProgram program = Shell(
      "trap 'exit 0' TERM; flock $0.lock sh -c 'trap \"\" TERM; echo run > $0; sleep 60' $0 & "
      "wait");
  ASSERT_TRUE(program.Start().ok());
  KeepUntil(program, [&] { return Written() == "run\n"; });
  EXPECT_FALSE(files.Lock(path + ".lock").ok());
  program.End();
  while (!files.Lock(path + ".lock").ok()) poll(nullptr, 0, 5);
  EXPECT_TRUE(said.empty());
}

TEST_F(ChaosProgramTest, SetupRunsToItsEnd) {
  EXPECT_TRUE(RunChaosSetup("test $BOOTSTRAP_SERVERS = {bootstrap}", cluster).ok());
  const absl::Status failed = RunChaosSetup("exit 7", cluster);
  EXPECT_TRUE(absl::IsAborted(failed)) << failed;
  EXPECT_TRUE(absl::StrContains(failed.message(), "exited with 7")) << failed;
}

}  // namespace
}  // namespace quorate
