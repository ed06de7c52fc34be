#include "broker/replica/log_dirs/disk_jobs.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "base/testing/test_loop.h"

namespace quorate {
namespace {

// Two disks, whose pool is held up.
struct DiskJobsTest : ::testing::Test {
  DiskJobsTest() { pool.hold = true; }

  void Submit(DiskJob kind, DiskJobs* also = nullptr) {
    disk.Submit(
        kind, [this] { return ++runs; },
        [this](const absl::StatusOr<int>& result) { results.push_back(result.status().code()); },
        also);
  }
  void Release() {
    pool.Release();
    loop.Run();
  }
  LogDirsEnv Env() { return LogDirsEnv{{&loop, &pool}}; }

  using Codes = std::vector<absl::StatusCode>;
  TestLoop loop;
  TestPool pool{&loop};
  Codes late;
  DiskJobs disk{Env(), 2, [this](const absl::Status& why) { late.push_back(why.code()); }};
  DiskJobs other{Env(), 2, nullptr};
  int runs = 0;
  Codes results;
};

TEST_F(DiskJobsTest, ADiskTakesOnlyItsShareOfThePool) {
  pool.threads = 6;
  for (int i = 0; i < 5; ++i) Submit(DiskJob::kFiles);
  EXPECT_EQ(pool.held.size(), 2U);
  Submit(DiskJob::kCommon);
  EXPECT_EQ(pool.held.size(), 3U);
  Release();
  EXPECT_EQ(results, Codes(6, absl::StatusCode::kOk));
  EXPECT_TRUE(disk.empty());
}

TEST_F(DiskJobsTest, AHangCompletesAJobOnceAndSkipsItsWorkButStillCountsIt) {
  Submit(DiskJob::kRead);
  disk.Hang();
  disk.Hang();
  Submit(DiskJob::kFiles);
  EXPECT_TRUE(results.empty());
  loop.Run();
  EXPECT_EQ(results, Codes(2, absl::StatusCode::kUnavailable));
  EXPECT_FALSE(disk.empty());
  Release();
  EXPECT_EQ(results.size(), 2U);
  EXPECT_EQ(runs, 0);
  EXPECT_TRUE(disk.empty());
}

TEST_F(DiskJobsTest, TheJobOfAnOpenLogWaitsForADiskThatHangs) {
  Submit(DiskJob::kLog);
  disk.Hang();
  loop.Run();
  EXPECT_TRUE(results.empty());
  Release();
  EXPECT_EQ(results, Codes{absl::StatusCode::kOk});
}

TEST_F(DiskJobsTest, AJobOnTwoDisksCountsForBothAndEndsIfEitherHangs) {
  Submit(DiskJob::kCommon, &other);
  other.Hang();
  loop.Run();
  EXPECT_EQ(results, Codes{absl::StatusCode::kUnavailable});
  EXPECT_FALSE(other.empty());
  Release();
  EXPECT_TRUE(disk.empty());
  EXPECT_TRUE(other.empty());
}

TEST_F(DiskJobsTest, ATargetThatHangsDoesNotKeepTheSourceBusy) {
  Submit(DiskJob::kCommon, &other);
  disk.Hang();
  EXPECT_TRUE(other.empty());
  EXPECT_FALSE(disk.empty());
  Release();
  EXPECT_TRUE(disk.empty());
}

TEST_F(DiskJobsTest, AnErrorAfterTheHangIsStillReported) {
  const auto hang_and_fail = [this] {
    disk.Hang();
    return absl::DataLossError("EIO");
  };
  disk.Submit(DiskJob::kFiles, hang_and_fail,
              [this](const absl::Status& status) { results.push_back(status.code()); });
  Release();
  EXPECT_EQ(results, Codes{absl::StatusCode::kUnavailable});
  EXPECT_EQ(late, Codes{absl::StatusCode::kDataLoss});
}

TEST_F(DiskJobsTest, BothFunctionsAreDestroyedOnTheLoop) {
  int on_loop = 0;
  const auto witness = [&] {
    return std::shared_ptr<void>(this, [&](void*) { on_loop += static_cast<int>(loop.OnLoop()); });
  };
  for (const DiskJob kind : {DiskJob::kLog, DiskJob::kFiles})
    disk.Submit(
        kind, [held = witness()] { return true; }, [held = witness()](const auto&) {});
  disk.Hang();
  Release();
  EXPECT_EQ(on_loop, 4);
}

}  // namespace
}  // namespace quorate
