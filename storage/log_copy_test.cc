#include "storage/log_copy.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>

#include "base/random.h"
#include "storage/log.h"
#include "storage/records/record_batch_builder.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

std::map<std::string, std::string> FilesOf(FileSystem& files, const std::string& directory) {
  std::map<std::string, std::string> all;
  for (const std::string& name : files.List(directory).value_or(std::vector<std::string>())) {
    if (!name.ends_with(".deleted")) all[name] = *files.ReadFile(directory + "/" + name);
  }
  return all;
}

TEST(LogCopyTest, WhateverTheLogDoesMeanwhileTheCopyHasTheSameFilesDurably) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    SeededRandom random(seed);
    MemoryFileSystem files;
    ASSERT_TRUE(files.CreateDirectories("/a").ok() && files.CreateDirectories("/b").ok() &&
                files.SyncDirectory("/").ok());
    LogOpenOptions options;
    options.topic_id = Uuid::Generate(random);
    options.config.segment_bytes = 700;
    options.config.index_interval_bytes = 100;
    options.config.flush_mark = true;
    const std::unique_ptr<Log> log = *Log::Open(&files, "/a/t-0", options);
    LogCopy copy(&files, "/a/t-0", "/b/copy", options.topic_id);
    for (int step = 0; step < 80; ++step) {
      const uint64_t what = step == 0 ? 0 : random.Below(20);
      const Offset some(random.Between(log->log_start_offset().value(), log->end_offset().value()));
      if (what < 10) {
        RecordBatchBuilder batch;
        batch.Add(1000 + step, std::nullopt,
                  std::string(random.Below(3) * 50, char('a' + step % 26)));
        ASSERT_TRUE(
            log->AppendAsLeader({SharedBytes::FromString(batch.Build())}, LeaderEpoch(step / 9), 0)
                .ok());
      } else if (what < 12) {
        ASSERT_TRUE(log->Flush().ok());
      } else if (what < 13) {
        ASSERT_TRUE(log->TruncateTo(some).ok());
        copy.Forget(log->end_offset());
      } else if (what < 14) {
        ASSERT_TRUE(log->IncrementLogStartOffset(some).ok());
        ASSERT_TRUE(log->DeleteOldSegments({.bound = some}, 0)->Run().ok());
      } else {
        const int64_t most = random.Between(1, 900);
        const auto progress = copy.Step(log->SegmentSizes(), log->flushed_end_offset(), most);
        ASSERT_TRUE(progress.ok()) << progress.status();
        EXPECT_TRUE(progress->left == 0 || progress->copied >= most) << seed;
      }
    }
    ASSERT_TRUE(log->Close(true).ok() && copy.Finish().ok());
    const auto wanted = FilesOf(files, "/a/t-0");
    files.Crash(random);
    auto copied = FilesOf(files, "/b/copy");
    EXPECT_EQ(copied.size(), wanted.size()) << seed;
    for (const auto& [name, bytes] : wanted) ASSERT_TRUE(copied[name] == bytes) << seed << name;
  }
}

}  // namespace
}  // namespace quorate
