// A test per promise of LogHandle.
#include "broker/replica/partition/log_handle.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "broker/replica/testing/handle_world.h"

namespace quorate {
namespace {

using Access = LogHandle::Access;
using Job = LogHandle::Job;
using TruncationMode = LogHandle::TruncationMode;

struct LogHandleTest : ::testing::Test, testing::HandleWorld {
  // Lets the pool end what it was held up with.
  void Release() {
    pool.Release();
    loop.Run();
  }
  absl::Status CutTo(int64_t end, TruncationMode mode) {
    absl::Status status = absl::UnknownError("not cut yet");
    handle.Truncate(Offset(end), mode, [&status](const absl::Status& cut) { status = cut; });
    loop.Run();
    EXPECT_EQ(handle.log()->end_offset() == Offset(end), status.ok());
    return status;
  }
  const LogName other_name{"u", PartitionIndex(0), Uuid({8})};
  Offset flushed() const { return handle.log()->flushed_end_offset(); }
};

TEST_F(LogHandleTest, AFlushCoversWhatWasAppendedBeforeIt) {
  Append(2);
  pool.hold = true;
  Flush();
  EXPECT_EQ(handle.job(), Job::kFlush);
  Append(1);
  Release();
  EXPECT_EQ(handle.job(), Job::kNone);
  EXPECT_EQ(flushed(), Offset(2));
  ASSERT_EQ(flushes.size(), 1u);
  EXPECT_TRUE(flushes[0].ok());
}

TEST_F(LogHandleTest, OneFlushRunsAtATime) {
  Append(1);
  pool.hold = true;
  Flush();
  Append(1);
  Flush();
  EXPECT_EQ(pool.held.size(), 1u);
}

TEST_F(LogHandleTest, NothingIsFlushedWithoutNeed) {
  Flush();
  EXPECT_EQ(handle.job(), Job::kNone);
  EXPECT_TRUE(flushes.empty());
}

TEST_F(LogHandleTest, AFlushThatIsAskedForDuringAnotherFollowsIt) {
  Append(1);
  pool.hold = true;
  Flush();
  Append(1);
  Flush();
  Release();
  EXPECT_EQ(flushed(), Offset(2));
}

TEST_F(LogHandleTest, AJobOutlivesItsHandle) {
  auto other = std::make_unique<LogHandle>(env, other_name, config, current, this);
  other->Open(Uuid(), [](const auto&) {});
  loop.Run();
  pool.hold = true;
  bool is_done = false;
  other->Truncate(Offset(7), TruncationMode::kFully, [&](const absl::Status&) { is_done = true; });
  other.reset();
  Release();
  EXPECT_FALSE(is_done);
  EXPECT_FALSE(handle.directory()->has_jobs());
}

TEST_F(LogHandleTest, TheLogIsAwayWhileItIsCut) {
  Append(3);
  Flush();
  pool.hold = true;
  absl::Status status = absl::UnknownError("not cut yet");
  handle.Truncate(Offset(1), TruncationMode::kDiscard,
                  [&](const absl::Status& cut) { status = cut; });
  EXPECT_EQ(handle.job(), Job::kTruncate);
  EXPECT_EQ(handle.log(), nullptr);
  Release();
  EXPECT_TRUE(status.ok()) << status;
  EXPECT_EQ(handle.log()->end_offset(), Offset(1));
}

TEST_F(LogHandleTest, CommittedRecordsAreSavedBeforeTheyAreCut) {
  Append(3);
  const std::string tail =
      handle.log()->Read(Offset(1), Offset(3), 1 << 20, true).value().ToBytes().value();
  EXPECT_TRUE(CutTo(1, TruncationMode::kSave).ok());
  const std::string saved = "/d/t-0." + name.topic_id.ToString() + ".offsets-1-2.epoch-1.stray";
  EXPECT_EQ(files.ReadFile(saved + "/00000000000000000001.log", 1 << 20).value_or(""), tail);
}

TEST_F(LogHandleTest, UncommittedRecordsAreNotSaved) {
  Append(3);
  const std::vector<std::string> before = files.List("/d").value();
  EXPECT_TRUE(CutTo(1, TruncationMode::kDiscard).ok());
  EXPECT_EQ(files.List("/d").value(), before);
}

TEST_F(LogHandleTest, ATailThatDoesNotFitIsNotCut) {
  Append(3);
  const std::vector<std::string> before = files.List("/d").value();
  files.set_hook([](MemoryFileSystem::Op, const std::string& path) {
    const bool is_copy = path.find(".delete/") != std::string::npos;
    return is_copy ? absl::ResourceExhaustedError("no space") : absl::OkStatus();
  });
  EXPECT_TRUE(absl::IsAborted(CutTo(1, TruncationMode::kSave)));
  EXPECT_EQ(files.List("/d").value(), before);
}

TEST_F(LogHandleTest, ALogThatIsCutFullyStartsAndEndsAtTheOffset) {
  Append(3);
  handle.Truncate(Offset(7), TruncationMode::kFully,
                  [](const absl::Status& cut) { EXPECT_TRUE(cut.ok()); });
  loop.Run();
  EXPECT_EQ(handle.log()->log_start_offset(), Offset(7));
  EXPECT_EQ(handle.log()->end_offset(), Offset(7));
}

TEST_F(LogHandleTest, AWritePassesTheTurnsThatWaitForARunningFlush) {
  Append(1);
  pool.hold = true;
  Flush();
  std::string order;
  handle.Run(Access::kExclusive, [&](Log*) { order += 'a'; });
  handle.Run(Access::kExclusive, [&](Log*) { order += 'b'; });
  handle.Run(Access::kWrite, [&](Log*) { order += 'w'; });
  EXPECT_EQ(order, "w");
  Release();
  EXPECT_EQ(order, "wab");
}

TEST_F(LogHandleTest, TurnsWaitInOrderWhileThePoolHasTheLog) {
  Append(3);
  pool.hold = true;
  std::string order;
  handle.Truncate(Offset(1), TruncationMode::kDiscard, [&](const absl::Status&) {
    handle.Run(Access::kWrite, [&](Log*) { order += 'c'; });
    order += 't';
  });
  handle.Run(Access::kExclusive, [&](Log* log) { order += log != nullptr ? 'a' : '?'; });
  handle.Run(Access::kWrite, [&](Log* log) { order += log != nullptr ? 'b' : '?'; });
  EXPECT_EQ(order, "");
  Release();
  EXPECT_EQ(order, "tabc");
}

TEST_F(LogHandleTest, ATransitionCancelsTheWaitingTurnsButNoFlush) {
  Append(1);
  pool.hold = true;
  Flush();
  Append(1);
  Flush();
  std::vector<Log*> turns;
  handle.Run(Access::kExclusive, [&](Log* log) { turns.push_back(log); });
  handle.CancelTurns();
  EXPECT_TRUE(turns.empty());
  loop.Run();
  EXPECT_EQ(turns, std::vector<Log*>{nullptr});
  Release();
  EXPECT_EQ(turns.size(), 1U);
  EXPECT_EQ(flushed(), Offset(2));
}

TEST_F(LogHandleTest, ARetiredLogIsGivenAwayAfterTheJobUnderWay) {
  Append(1);
  pool.hold = true;
  std::vector<std::string> told;
  Flush();
  current.TransitionTo(replica::Leaving{
      [&](std::unique_ptr<Log> log) { told.emplace_back(log == nullptr ? "no log" : "log"); }});
  handle.MaybeGiveAway();
  EXPECT_TRUE(told.empty());
  Release();
  EXPECT_EQ(told, (std::vector<std::string>{"log"}));
  EXPECT_TRUE(flushes.empty());  // nobody is there to go on
}

TEST_F(LogHandleTest, AFlushThatLacksSpaceIsRepeated) {
  Append(1);
  files.set_hook([](MemoryFileSystem::Op, const std::string& path) {
    return path.ends_with(".tmp") ? absl::ResourceExhaustedError("no space") : absl::OkStatus();
  });
  Flush();
  ASSERT_TRUE(handle.lacks_space());
  EXPECT_TRUE(handle.log()->failure().ok());
  EXPECT_EQ(flushed(), Offset(0));
  files.set_hook(nullptr);
  loop.Advance(kShortageRetry);
  EXPECT_FALSE(handle.lacks_space());
  EXPECT_EQ(flushed(), Offset(1));
}

TEST_F(LogHandleTest, AtFlushBeforeAckEachAppendWaitsForAFlush) {
  Append(1);
  EXPECT_TRUE(handle.MustFlush(Offset(1)));
  EXPECT_EQ(handle.held_end(), Offset(0));
  Flush();
  EXPECT_EQ(handle.held_end(), Offset(1));
}

TEST_F(LogHandleTest, AtOsAnAppendWaitsOnlyWhereTooManyRecordsAreNotFlushed) {
  config.flush_before_ack = false;
  config.flush_messages = 3;
  Append(2);
  EXPECT_FALSE(handle.MustFlush(Offset(2)));
  EXPECT_EQ(handle.held_end(), Offset(2));
  Append(1);
  EXPECT_TRUE(handle.MustFlush(Offset(3)));
  EXPECT_EQ(handle.held_end(), Offset(0));
}

TEST_F(LogHandleTest, NoRecordStaysUnflushedForLongerThanFlushMs) {
  config.flush_before_ack = false;
  config.flush_ms = 100;
  Append(1);
  handle.FlushInTime();
  loop.Advance(Millis(99));
  EXPECT_EQ(flushed(), Offset(0));
  loop.Advance(Millis(1));
  EXPECT_EQ(flushed(), Offset(1));
}

TEST_F(LogHandleTest, AnExclusiveTurnComesBeforeTheNextFlush) {
  Append(1);
  pool.hold = true;
  Flush();
  Job then = Job::kOpen;
  Offset flushed_then(0);
  handle.Run(Access::kExclusive, [&](Log*) {
    then = handle.job();
    flushed_then = flushed();
  });
  Append(1);
  Flush();
  Release();
  EXPECT_EQ(then, Job::kNone);
  EXPECT_EQ(flushed_then, Offset(1));
  EXPECT_EQ(flushed(), Offset(2));
}

TEST_F(LogHandleTest, AFailedSyncFailsTheDirectory) {
  EXPECT_FALSE(handle.directory()->has_failed());
  Append(1);
  files.set_hook([](MemoryFileSystem::Op op, const std::string&) {
    return op == MemoryFileSystem::Op::kSync ? absl::DataLossError("EIO") : absl::OkStatus();
  });
  Flush();
  EXPECT_FALSE(flushes.at(0).ok());
  EXPECT_FALSE(handle.lacks_space());
  EXPECT_TRUE(handle.directory()->has_failed());
}

}  // namespace
}  // namespace quorate
