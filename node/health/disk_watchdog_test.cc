#include "node/health/disk_watchdog.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "base/testing/test_loop.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

// /a has the metadata, /b has a writer, and the loop itself writes to /c. The timeout is
// set explicitly, unless a test says otherwise.
class DiskWatchdogTest : public ::testing::Test {
 protected:
  static constexpr Micros kLimit = std::chrono::seconds(10);

  absl::Status LookTwiceAfterTheLimit() {
    loop_.Advance(kLimit);
    EXPECT_TRUE(watchdog_.Look(limits_).ok()) << "the process itself may have been paused";
    return watchdog_.Look(limits_);
  }

  ProcessLimits limits_{.disk_stall = kLimit, .exits_on_stall = true};
  TestLoop loop_;
  TestPool thread_{&loop_};
  SyncWatch syncs_{&loop_.clock()};
  DiskWriter a_{&loop_.clock(), &thread_};
  DiskWriter b_{&loop_.clock(), &thread_};
  DiskWriter c_{&loop_.clock(), nullptr};
  std::vector<std::string> given_up_;
  Task on_failed_;
  DiskWatchdog watchdog_{
      &syncs_,
      {{"/a", &a_}, {"/b", &b_}, {"/c", &c_}},
      "/a",
      [this](const std::string& directory, const absl::Status&, Task on_failed) {
        given_up_.push_back(directory);
        on_failed_ = std::move(on_failed);
      },
      [this](const std::string& directory) { std::erase(given_up_, directory); }};
};

TEST_F(DiskWatchdogTest, ASlowWriteThatEndsIsHarmless) {
  b_.Begin();
  loop_.Advance(kLimit);
  EXPECT_EQ(watchdog_.Oldest(), std::pair(std::string("/b"), kLimit));
  EXPECT_TRUE(watchdog_.Look(limits_).ok());
  b_.End();
  EXPECT_TRUE(watchdog_.Look(limits_).ok());
  EXPECT_FALSE(watchdog_.has_given_up());
}

TEST_F(DiskWatchdogTest, AHangingDirectoryIsGivenUpOnceAndTheNodeGoesOn) {
  b_.Begin();
  const SyncWatch::Scope sync(&syncs_, "/b/t-0/0.log");
  EXPECT_TRUE(LookTwiceAfterTheLimit().ok());
  on_failed_();
  for (int i = 0; i < 30; ++i) EXPECT_TRUE(watchdog_.Look(limits_).ok());
  EXPECT_EQ(given_up_, std::vector<std::string>({"/b"}));
  EXPECT_EQ(watchdog_.Oldest().second, Micros(0));
}

TEST_F(DiskWatchdogTest, TheNodeExitsIfItsMetadataIsThere) {
  a_.Begin();
  EXPECT_FALSE(LookTwiceAfterTheLimit().ok());
  EXPECT_TRUE(given_up_.empty());
}

TEST_F(DiskWatchdogTest, TheNodeExitsIfItsLoopHangsInAWrite) {
  c_.Begin();
  EXPECT_FALSE(LookTwiceAfterTheLimit().ok());
}

TEST_F(DiskWatchdogTest, TheNodeExitsIfItsLoopDoesNotGiveTheDirectoryUp) {
  const SyncWatch::Scope sync(&syncs_, "/c/t-0/0.log");
  EXPECT_TRUE(LookTwiceAfterTheLimit().ok());
  EXPECT_EQ(given_up_, std::vector<std::string>({"/c"}));
  loop_.Advance(kLimit);
  EXPECT_FALSE(watchdog_.Look(limits_).ok());
}

TEST_F(DiskWatchdogTest, ByDefaultTheNodeWaitsForAllItsDirectoriesAndReportsTheStall) {
  limits_.exits_on_stall = false;
  for (DiskWriter* writer : {&a_, &b_, &c_}) writer->Begin();
  for (int i = 0; i < 5; ++i) EXPECT_TRUE(LookTwiceAfterTheLimit().ok());
  EXPECT_EQ(given_up_, std::vector<std::string>({"/a", "/b", "/c"}));
  const PendingIo io = watchdog_.Measure(
      {{"/a", testing::TestUuid(1)}, {"/b", testing::TestUuid(2)}, {"/c", testing::TestUuid(3)}});
  EXPECT_EQ(io.essential_age, 5 * kLimit);
  for (DiskWriter* writer : {&a_, &b_, &c_}) writer->End();
  EXPECT_TRUE(watchdog_.Look(limits_).ok());
  EXPECT_TRUE(given_up_.empty());
  EXPECT_FALSE(watchdog_.is_waiting());
}

TEST_F(DiskWatchdogTest, AHangingMetadataDiskHidesNoLogDirectory) {
  limits_.exits_on_stall = false;
  DiskWatchdog watchdog(
      &syncs_, {{"/b", &b_}}, "/m",
      [this](const std::string& one, const absl::Status&, Task) { given_up_.push_back(one); },
      nullptr);
  const SyncWatch::Scope metadata(&syncs_, "/m/quorum-state");
  const SyncWatch::Scope data(&syncs_, "/b/t-0/0.log");
  loop_.Advance(kLimit);
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(watchdog.Look(limits_).ok());
  EXPECT_EQ(given_up_, std::vector<std::string>({"/b"}));
  EXPECT_EQ(watchdog.Oldest().second, kLimit);
}

TEST_F(DiskWatchdogTest, TheNodeExitsIfASyncBesideItsMetadataHangsAndThenFails) {
  limits_.exits_on_stall = false;
  const SyncWatch::Scope sync(&syncs_, "/a/t-0/0.log");
  EXPECT_TRUE(LookTwiceAfterTheLimit().ok());
  sync.NoteError();
  EXPECT_TRUE(absl::IsDataLoss(watchdog_.Look(limits_)));
}

TEST_F(DiskWatchdogTest, ADirectoryIsTakenBackOnceItsCallEndsWithoutAnError) {
  for (const bool fails : {false, true}) {
    {
      const SyncWatch::Scope sync(&syncs_, "/b/t-0/0.log");
      EXPECT_TRUE(LookTwiceAfterTheLimit().ok());
      EXPECT_EQ(given_up_.size(), 1U);
      if (fails) sync.NoteError();
    }
    EXPECT_TRUE(watchdog_.Look(limits_).ok());
    EXPECT_EQ(given_up_.empty(), !fails);
  }
}

TEST_F(DiskWatchdogTest, OnlyTheDirectoryWithTheMetadataStallsTheWholeBroker) {
  const std::map<std::string, Uuid> ids = {
      {"/a", testing::TestUuid(1)}, {"/b", testing::TestUuid(2)}, {"/c", testing::TestUuid(3)}};
  const SyncWatch::Scope data(&syncs_, "/b/t-0/0.log");
  loop_.Advance(Millis(7));
  const SyncWatch::Scope metadata(&syncs_, "/a/t-1/0.log");
  loop_.Advance(Millis(2));
  const PendingIo io = watchdog_.Measure(ids);
  EXPECT_EQ(io.essential_age, Millis(2));
  EXPECT_EQ(io.directories.at(ids.at("/b")), Millis(9));
}

}  // namespace
}  // namespace quorate
