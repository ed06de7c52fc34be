#include "node/process_reading.h"

#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <vector>

#include "base/posix/loop_thread.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"

namespace quorate {
namespace {

TEST(ProcessReading, IsOfThisProcess) {
  const PosixClock clock;
  PosixFileSystem files;
  const ProcessReading reading = ReadProcess(files, "data");
  const double now = static_cast<double>(clock.WallNow()) / 1000;
  EXPECT_GT(reading.start_time, now - 600);
  EXPECT_LT(reading.start_time, now + 2);
  EXPECT_GT(reading.resident_bytes, 1 << 20);
  EXPECT_GE(reading.virtual_bytes, reading.resident_bytes);
  EXPECT_GE(reading.threads, 1);
  EXPECT_GT(reading.max_open_files, reading.open_files);
  EXPECT_EQ(reading.data_loop_cpu_seconds, 0);

  std::vector<std::shared_ptr<File>> open;
  for (int i = 0; i < 5; ++i) open.push_back(*files.Open("/proc/self/stat", OpenMode::kRead));
  EXPECT_EQ(ReadProcess(files, "data").open_files, reading.open_files + 5);
}

TEST(ProcessReading, TellsWhatTheDataLoopUses) {
  const PosixClock clock;
  PosixFileSystem files;
  std::atomic<bool> seen = false;
  LoopThread data("data", &clock);
  data.loop()->Post([&seen] {
    while (!seen) {
    }
  });
  data.Start();
  while (ReadProcess(files, "data").data_loop_cpu_seconds < 0.05) {
  }
  seen = true;
}

}  // namespace
}  // namespace quorate
