#include "base/posix/child_process.h"

#include <gtest/gtest.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <optional>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "base/posix/posix_file_system.h"

namespace quorate {
namespace {

constexpr int kTimeoutMs = 20'000;
constexpr int kNoTimeMs = 0;

std::vector<std::string> Shell(const std::string& command) { return {"/bin/sh", "-c", command}; }

std::string LogPath(const std::string& name) { return testing::TempDir() + name + ".log"; }

std::string TextOf(const std::string& path) {
  return PosixFileSystem().ReadFile(path).value_or("");
}

// Whether `process` ends in time. One that ended is no process any more, or a dead one.
bool Ends(pid_t process) {
  const absl::StatusOr<int> descriptor = OpenProcess(process);
  if (!descriptor.ok()) return absl::IsNotFound(descriptor.status());
  pollfd entry{*descriptor, POLLIN, 0};
  const bool ended = poll(&entry, 1, kTimeoutMs) == 1;
  close(*descriptor);
  return ended;
}

// The process id that a program wrote as a line of its log, once it is there.
pid_t PidIn(const std::string& path) {
  std::string text;
  for (; !text.ends_with('\n'); text = TextOf(path)) poll(nullptr, 0, 1);
  int pid = 0;
  EXPECT_TRUE(absl::SimpleAtoi(text, &pid)) << text;
  return pid;
}

TEST(ChildProcess, TellsOnceHowItEnded) {
  ChildProcess process(Shell("exit 3"), LogPath("once"));
  EXPECT_FALSE(process.running());
  EXPECT_EQ(process.Reap(), std::nullopt);
  ASSERT_TRUE(process.Start().ok());
  EXPECT_TRUE(process.running());
  ASSERT_TRUE(Ends(process.pid()));
  EXPECT_EQ(process.Reap(), "exited with 3");
  EXPECT_FALSE(process.running());
  EXPECT_EQ(process.Reap(), std::nullopt);
  EXPECT_EQ(process.WaitOrKill(kTimeoutMs), "not running");
}

TEST(ChildProcess, IsStartedAgainButNotTwiceAtOnce) {
  ChildProcess process(Shell("echo $0 said; exec sleep 60"), LogPath("again"));
  ASSERT_TRUE(process.Start().ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(process.Start()));
  EXPECT_EQ(process.Reap(), std::nullopt);
  process.Signal(SIGTERM);
  EXPECT_TRUE(absl::StartsWith(process.WaitOrKill(kTimeoutMs), "killed by signal 15"));
  ASSERT_TRUE(process.Start().ok());
}

TEST(ChildProcess, AppendsItsOutputToTheLog) {
  const std::string log = LogPath("output");
  PosixFileSystem().Remove(log).IgnoreError();
  ChildProcess process(Shell("echo out; echo err >&2"), log);
  EXPECT_EQ(process.log_path(), log);
  for (int i = 0; i < 2; ++i) {
    ASSERT_TRUE(process.Start().ok());
    EXPECT_EQ(process.WaitOrKill(kTimeoutMs), "exited with 0");
  }
  EXPECT_EQ(TextOf(log), "out\nerr\nout\nerr\n");
}

TEST(ChildProcess, WritesToStandardErrorWithoutALog) {
  testing::internal::CaptureStderr();
  ChildProcess process(Shell("echo seen"), "");
  ASSERT_TRUE(process.Start().ok());
  EXPECT_EQ(process.WaitOrKill(kTimeoutMs), "exited with 0");
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "seen\n");
}

TEST(ChildProcess, SaysWhyItCannotStart) {
  ChildProcess no_log(Shell("true"), LogPath("no/such/directory/log"));
  const absl::Status status = no_log.Start();
  EXPECT_TRUE(absl::IsInternal(status)) << status;
  EXPECT_TRUE(absl::StrContains(status.message(), "No such file")) << status;
  EXPECT_FALSE(no_log.running());
  ChildProcess no_program({"/no/such/program"}, LogPath("missing"));
  ASSERT_TRUE(no_program.Start().ok());
  EXPECT_EQ(no_program.WaitOrKill(kTimeoutMs), "exited with 127");
}

TEST(ChildProcess, IsKilledIfItDoesNotEndInTime) {
  ChildProcess process(Shell("exec sleep 60"), LogPath("slow"));
  ASSERT_TRUE(process.Start().ok());
  EXPECT_TRUE(absl::StartsWith(process.WaitOrKill(kNoTimeMs), "killed by signal 9"));
  EXPECT_FALSE(process.running());
}

TEST(ChildProcess, IsKilledWithItsObject) {
  pid_t pid = 0;
  {
    ChildProcess process(Shell("exec sleep 60"), LogPath("object"));
    ASSERT_TRUE(process.Start().ok());
    pid = process.pid();
  }
  EXPECT_TRUE(absl::IsNotFound(OpenProcess(pid).status()));
}

TEST(ChildProcess, SignalsAllThatItStarted) {
  const std::string log = LogPath("all");
  PosixFileSystem().Remove(log).IgnoreError();
  ChildProcess process(Shell("sleep 60 & echo $!; wait"), log);
  ASSERT_TRUE(process.Start().ok());
  const pid_t grandchild = PidIn(log);
  process.SignalAll(SIGKILL);
  EXPECT_TRUE(absl::StartsWith(process.WaitOrKill(kTimeoutMs), "killed by signal 9"));
  EXPECT_TRUE(Ends(grandchild));
}

TEST(ChildProcess, HearsASignalToAllRightAfterItsStart) {
  for (int i = 0; i < 50; ++i) {
    ChildProcess process(Shell("exec sleep 60"), LogPath("early"));
    ASSERT_TRUE(process.Start().ok());
    process.SignalAll(SIGTERM);
    ASSERT_TRUE(absl::StartsWith(process.WaitOrKill(2000), "killed by signal 15"));
  }
}

TEST(ChildProcess, DiesWithThisProcess) {
  const std::string log = LogPath("orphan");
  PosixFileSystem().Remove(log).IgnoreError();
  const pid_t parent = fork();
  if (parent == 0) {
    ChildProcess process(Shell("echo $$; exec sleep 60"), log);
    if (process.Start().ok()) pause();
    _exit(1);
  }
  const pid_t process = PidIn(log);
  kill(parent, SIGKILL);
  EXPECT_EQ(waitpid(parent, nullptr, 0), parent);
  EXPECT_TRUE(Ends(process));
}

TEST(ChildProcessTest, AProgramWhosePreparationFailsNeverRuns) {
  ChildProcess child(Shell("echo ran"), LogPath("unprepared"));
  const absl::Status started = child.Start([](pid_t process) {
    const int descriptor = *OpenProcess(process);
    pollfd entry{descriptor, POLLIN, 0};
    EXPECT_EQ(poll(&entry, 1, /*timeout=*/100), 0) << "it would have ended by now";
    close(descriptor);
    return absl::InternalError("no guard");
  });
  EXPECT_TRUE(absl::IsInternal(started));
  EXPECT_FALSE(child.running());
  EXPECT_EQ(TextOf(LogPath("unprepared")), "");
}

}  // namespace
}  // namespace quorate
