// Logs that write to a write-ahead log, lose power, and are replayed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/fault_point.h"
#include "storage/log.h"
#include "storage/log_test_util.h"
#include "storage/wal/wal_mark.h"
#include "storage/wal/wal_replay.h"
#include "storage/wal/wal_writer.h"

namespace quorate {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

// One log "t-0" in the directory "data", whose appends all go to the pending group.
class WalWorld final : public AppendListener {
 public:
  using Records = std::vector<std::pair<int64_t, std::string>>;
  static constexpr char kIdentity[] = "version=1\nnode.id=1\n";

  explicit WalWorld(uint64_t seed = 1) : random(seed) {
    QCHECK(files.CreateDirectories("data").ok());
    QCHECK(files.SyncDirectory(".").ok());
    QCHECK(files.WriteFileAtomically("data/meta.properties", kIdentity).ok());
    QCHECK(Open().ok());
  }

  absl::Status Open() {
    writer = std::make_unique<WalWriter>(&files, "data", random.Next());
    generation = 0;
    group_.clear();
    LogOpenOptions options;
    options.config.flush_mark = true;
    options.config.segment_bytes = 400;
    options.topic_id = topic_id_;
    auto opened = Log::Open(&files, "data/t-0", options);
    if (!opened.ok()) return opened.status();
    log = *std::move(opened);
    log->state().listener = this;
    return absl::OkStatus();
  }
  void OnSegmentWritten(const SegmentWrite& write) override {
    const Offset segment = log->state().segments.active().base();
    const WalEntry entry{writer->StreamFor("t-0", generation),
                         "t-0",
                         topic_id_,
                         segment,
                         segment == log->state().segments.begin()->first,
                         write.position,
                         log->flushed_end_offset()};
    std::string bytes(WalEntryBytes(entry, static_cast<size_t>(write.bytes)), '\0');
    StoreWalEntry(entry, write.pieces, bytes.data());
    group_.push_back(SharedBytes::FromString(std::move(bytes)));
  }
  // Appends a record, and syncs its entry.
  absl::Status Append(const std::string& value, int32_t epoch = 1) {
    const auto appended = AppendAt(*log, BatchOf({value}), epoch);
    if (!appended.ok()) return appended.status();
    return writer->Write(generation, std::exchange(group_, {}));
  }
  absl::Status Checkpoint() {
    ++generation;
    const absl::Status flushed = log->Flush();
    return flushed.ok() ? writer->Release(generation - 1) : flushed;
  }
  absl::Status Truncate(Offset end) {
    absl::Status status = log->Flush();
    if (status.ok()) status = writer->Void("t-0", /*needs_sync=*/false);
    return status.ok() ? log->TruncateTo(end) : status;
  }
  void LosePower() {
    log.reset();
    files.Crash(random);
  }
  // The change after the next `count` ones fails, and so do all later ones.
  void DieAfter(int64_t count) {
    files.set_hook([count](MemoryFileSystem::Op, const std::string&) mutable {
      return count-- > 0 ? absl::OkStatus() : absl::DataLossError("no power");
    });
  }
  void FlipByte(const std::string& path, size_t at) {
    files.CorruptByte(path, static_cast<int64_t>(at),
                      static_cast<char>((*files.ReadFile(path))[at] ^ 1));
  }
  std::string Fault() { return ReplayWal(files, "data")->fault; }

  SeededRandom random;
  MemoryFileSystem files;
  std::unique_ptr<WalWriter> writer;
  std::unique_ptr<Log> log;
  int64_t generation = 0;

 private:
  const Uuid topic_id_ = Uuid::FromBytes("0123456789abcdef");
  std::vector<SharedBytes> group_;
};

// Runs operations until the disk dies. `acked` has the records that must survive.
void RunWalHistory(WalWorld& world, WalWorld::Records* acked, int32_t* epoch) {
  world.DieAfter(world.random.Between(0, 150));
  for (absl::Status status; status.ok();) {
    const uint64_t lot = world.random.Below(20);
    const int64_t start = world.log->log_start_offset().value();
    const int64_t end = world.log->end_offset().value();
    const Offset offset(world.random.Between(start, end));
    if (lot == 0) {
      status = world.Checkpoint();
    } else if (lot == 1) {
      std::erase_if(*acked, [&](const auto& record) { return record.first >= offset.value(); });
      status = world.Truncate(offset);
      ++*epoch;
    } else if (lot == 2) {
      std::erase_if(*acked, [&](const auto& record) { return record.first < offset.value(); });
      status = world.log->IncrementLogStartOffset(offset).status();
      if (status.ok()) status = world.log->DeleteOldSegments({}, 0).status();
    } else {
      if (lot < 6) ++*epoch;
      const std::string value = std::to_string(world.random.Next());
      status = world.Append(value, *epoch);
      if (status.ok()) acked->emplace_back(end, value);
    }
  }
}

TEST(WalTest, NoGroupIsWrittenAfterOneThatWasLost) {
  WalWorld world;
  ASSERT_TRUE(world.Append("a").ok());
  world.files.set_hook([](MemoryFileSystem::Op, const std::string& path) {
    return IsWalDataFile(path) ? absl::DataLossError("I/O error") : absl::OkStatus();
  });
  ASSERT_FALSE(world.Append("b").ok());
  world.files.set_hook(nullptr);
  EXPECT_TRUE(absl::IsDataLoss(world.Append("c")));
}

TEST(WalTest, NoPowerLossTakesASyncedEntryEvenDuringTheReplay) {
  for (uint64_t seed = 1; seed <= 150; ++seed) {
    SCOPED_TRACE(seed);
    WalWorld world(seed);
    WalWorld::Records acked;
    int32_t epoch = 1;
    for (int life = 0; life < 3; ++life) {
      RunWalHistory(world, &acked, &epoch);
      world.LosePower();
      world.DieAfter(world.random.Between(0, 12));
      IgnoreError(EmptyWal(world.files, "data"), "the power fails again");
      world.LosePower();
      ASSERT_EQ(EmptyWal(world.files, "data"), absl::OkStatus());
      ASSERT_EQ(world.Open(), absl::OkStatus());
      ASSERT_THAT(RecordsOf(*world.log), ::testing::IsSupersetOf(acked));
      ++epoch;
    }
  }
}

TEST(WalTest, EntriesBelowTheLogStartDoNotOverruleLaterEpochs) {
  WalWorld world;
  ASSERT_TRUE(world.Append("deleted", /*epoch=*/1).ok());
  ASSERT_TRUE(world.log->IncrementLogStartOffset(Offset(1)).ok());
  world.log->state().listener = nullptr;
  ASSERT_TRUE(AppendAt(*world.log, BatchOf({"not in the WAL"}), /*epoch=*/2).ok());
  world.log.reset();
  world.files.Kill();
  ASSERT_TRUE(EmptyWal(world.files, "data").ok());
  ASSERT_TRUE(world.Open().ok());
  EXPECT_EQ(world.log->end_offset(), Offset(2));
}

TEST(WalTest, ReplayedRecordsSurviveATornEpochNote) {
  WalWorld world;
  ASSERT_TRUE(world.Append("a", /*epoch=*/1).ok() && world.Checkpoint().ok());
  ASSERT_TRUE(world.Append("b", /*epoch=*/2).ok());
  world.LosePower();
  ASSERT_TRUE(EmptyWal(world.files, "data").ok());
  world.FlipByte("data/t-0/flush-mark", 1540);
  ASSERT_TRUE(world.Open().ok());
  EXPECT_EQ(world.log->end_offset(), Offset(2));
}

TEST(WalTest, AReplayBringsBackNoTruncatedRecord) {
  WalWorld world;
  for (const char* value : {"kept", "truncated"}) ASSERT_TRUE(world.Append(value).ok());
  ASSERT_TRUE(world.Truncate(Offset(1)).ok());
  world.LosePower();
  ASSERT_TRUE(EmptyWal(world.files, "data").ok());
  ASSERT_TRUE(world.Open().ok());
  EXPECT_EQ(RecordsOf(*world.log), (WalWorld::Records{{0, "kept"}}));
}

TEST(WalTest, AReplayCreatesALogThatWasNeverSyncedButNoneThatWasRemoved) {
  for (const bool is_voided : {false, true}) {
    WalWorld world;
    ASSERT_TRUE(world.Append("a").ok());
    ASSERT_TRUE(!is_voided || world.writer->Void("t-0", /*needs_sync=*/false).ok());
    world.LosePower();
    ASSERT_TRUE(world.files.RemoveTree("data/t-0").ok());
    EXPECT_THAT(world.Fault(), IsEmpty());
    EXPECT_EQ(world.files.Exists("data/t-0/partition.metadata"), !is_voided);
    EXPECT_FALSE(world.files.Exists("data/t-0/flush-mark"));
  }
}

TEST(WalTest, TheStaleGroupsOfAReusedFileAreNeitherEntriesNorAFault) {
  WalWorld world;
  for (const int count : {3, 1, 1}) {
    if (!world.log->empty()) ++world.generation;
    for (int i = 0; i < count; ++i) ASSERT_TRUE(world.Append("a").ok());
    if (world.generation == 0) continue;
    ASSERT_TRUE(world.log->Flush().ok());
    ASSERT_TRUE(world.writer->Release(world.generation - 1).ok());
  }
  const std::string reused = *world.files.ReadFile("data/wal.0");
  ASSERT_TRUE(ParseWalGroupHeader(reused.substr(2 * kWalBlockBytes)).has_value());
  world.LosePower();
  const WalReplay replay = *ReplayWal(world.files, "data");
  EXPECT_EQ(replay.bytes, std::ssize(BatchOf({"a"})));
  EXPECT_THAT(replay.fault, IsEmpty());
}

TEST(WalTest, OnlyTheLastGroupCanPassForTorn) {
  for (size_t group = 0; group < 3; ++group) {
    for (const size_t byte : {0, 5, 12, 20, 30, 60}) {
      WalWorld world;
      for (int i = 0; i < 3; ++i) ASSERT_TRUE(world.Append("a").ok());
      world.LosePower();
      world.FlipByte("data/wal.0", group * kWalBlockBytes + byte);
      EXPECT_EQ(world.Fault().empty(), group == 2) << group << ", byte " << byte;
    }
  }
}

TEST(WalTest, TheNextGenerationVouchesForTheEndOfTheOneBefore) {
  WalWorld world;
  ASSERT_TRUE(world.Append("a").ok());
  ++world.generation;
  ASSERT_TRUE(world.Append("b").ok());
  world.LosePower();
  world.FlipByte("data/wal.0", 60);
  EXPECT_THAT(world.Fault(), HasSubstr("wal.0"));
  const ScopedMutants mutant("wal-ignores-faults");
  EXPECT_THAT(world.Fault(), IsEmpty());
}

TEST(WalTest, EachFileThatIsMissingOrOutdatedIsAFault) {
  for (const char* path : {"data/wal.0", "data/wal.state"}) {
    for (const bool is_missing : {false, true}) {
      WalWorld world;
      ASSERT_TRUE(world.Append("a").ok());
      const std::string early = *world.files.ReadFile(path);
      for (int i = 0; i < 2; ++i) ASSERT_TRUE(world.Checkpoint().ok() && world.Append("b").ok());
      ASSERT_TRUE(world.writer->Void("t-0", /*needs_sync=*/true).ok());
      world.LosePower();
      ASSERT_THAT(world.Fault(), IsEmpty());
      ASSERT_TRUE(
          (is_missing ? world.files.Remove(path) : world.files.WriteFileAtomically(path, early))
              .ok());
      EXPECT_FALSE(world.Fault().empty()) << path << ", missing " << is_missing;
      EXPECT_TRUE(absl::IsDataLoss(EmptyWal(world.files, "data")));
    }
  }
}

// The files of a WAL, which an operator takes away and puts back.
class SavedWal {
 public:
  explicit SavedWal(MemoryFileSystem& files) {
    for (const char* path : {"data/wal.0", "data/wal.1", "data/wal.state"})
      saved_.emplace_back(path, *files.ReadFile(path));
  }
  void PutBack(MemoryFileSystem& files) const {
    for (const auto& [path, bytes] : saved_) QCHECK(files.WriteFileAtomically(path, bytes).ok());
  }

 private:
  std::vector<std::pair<std::string, std::string>> saved_;
};

// A later run writes "later" at offset 1, where the returned WAL has one of three other records.
SavedWal OutdateWal(WalWorld& world) {
  QCHECK(world.Append("a").ok() && world.Checkpoint().ok());
  for (int i = 0; i < 3; ++i) QCHECK(world.Append("b").ok());
  SavedWal saved(world.files);
  QCHECK(world.Truncate(Offset(1)).ok() && world.writer->Remove({}).ok());
  world.LosePower();
  QCHECK(world.Open().ok() && world.Append("later", /*epoch=*/2).ok() && world.Checkpoint().ok());
  return saved;
}

TEST(WalTest, TheWalOfAnEarlierRunOverwritesNothing) {
  for (const bool has_stopped_cleanly : {false, true}) {
    WalWorld world;
    const SavedWal saved = OutdateWal(world);
    ASSERT_TRUE(!has_stopped_cleanly || world.writer->Remove({}).ok());
    world.LosePower();
    saved.PutBack(world.files);
    // After a crash, it has replaced a WAL that was needed.
    EXPECT_EQ(world.Fault().empty(), has_stopped_cleanly);
    ASSERT_TRUE(world.Open().ok());
    EXPECT_EQ(RecordsOf(*world.log, Offset(0)), WalWorld::Records({{0, "a"}, {1, "later"}}));
  }
}

TEST(WalTest, AReplayFollowsALogThatWasMovedToAnotherDirectory) {
  WalWorld world;
  ASSERT_TRUE(world.Append("a").ok() && world.Checkpoint().ok() && world.Append("b").ok());
  world.LosePower();
  ASSERT_TRUE(world.files.CreateDirectories("other").ok());
  ASSERT_TRUE(world.files.Rename("data/t-0", "other/t-0").ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(EmptyWal(world.files, "data")));
  const auto find = [](const std::string&) { return std::string("other"); };
  EXPECT_EQ(ReplayWal(world.files, "data", find)->logs, 1);
  ASSERT_TRUE(world.files.Rename("other/t-0", "data/t-0").ok());
  ASSERT_TRUE(world.Open().ok());
  EXPECT_EQ(RecordsOf(*world.log, Offset(0)), WalWorld::Records({{0, "a"}, {1, "b"}}));
}

TEST(WalTest, AWalThatReturnsWithItsMarkOverwritesNoLaterBatch) {
  for (const bool is_flushed : {false, true}) {
    WalWorld world;
    ASSERT_TRUE(world.Append("a").ok() && world.Checkpoint().ok());
    for (int i = 0; i < 3; ++i) ASSERT_TRUE(world.Append("b").ok());
    const SavedWal saved(world.files);
    const std::string identity = *world.files.ReadFile("data/meta.properties");
    ASSERT_TRUE(world.Truncate(Offset(1)).ok() && world.Append("later", /*epoch=*/2).ok());
    ASSERT_TRUE(!is_flushed || world.log->Flush().ok());
    world.log.reset();
    world.files.Kill();
    saved.PutBack(world.files);
    ASSERT_TRUE(world.files.WriteFileAtomically("data/meta.properties", identity).ok());
    EXPECT_TRUE(ReplayWal(world.files, "data")->is_outdated);
    ASSERT_TRUE(world.Open().ok());
    EXPECT_EQ(RecordsOf(*world.log, Offset(0)), WalWorld::Records({{0, "a"}, {1, "later"}}));
  }
}

TEST(WalTest, ADataFileThatIsTruncatedOrOfAnotherWalIsAFault) {
  WalWorld other(/*seed=*/2);
  ASSERT_TRUE(other.Append("other").ok());
  for (const int64_t kept : {int64_t{0}, kWalBlockBytes, int64_t{-1}}) {
    WalWorld world;
    for (int i = 0; i < 3; ++i) ASSERT_TRUE(world.Append("a").ok());
    world.LosePower();
    const std::string bytes = kept < 0 ? *other.files.ReadFile("data/wal.0")
                                       : world.files.ReadFile("data/wal.0")->substr(0, kept);
    ASSERT_TRUE(world.files.WriteFileAtomically("data/wal.0", bytes).ok());
    EXPECT_THAT(world.Fault(), HasSubstr(kept < 0 ? "another run" : "truncated"));
  }
}

TEST(WalTest, ItIsKeptUntilAMissingLogReturns) {
  WalWorld world;
  ASSERT_TRUE(world.Append("a").ok() && world.Checkpoint().ok() && world.Append("b").ok());
  world.LosePower();
  ASSERT_TRUE(world.files.Rename("data/t-0", "away").ok());
  const WalReplay replay = *ReplayWal(world.files, "data");
  EXPECT_EQ(replay.flushed.at("t-0").end, Offset(1));
  ASSERT_TRUE(RetireWal(world.files, "data", replay).ok());
  EXPECT_FALSE(HasWal(world.files, "data"));
  EXPECT_THAT(*ReplayKeptWals(world.files, "data", nullptr), ::testing::ElementsAre("t-0"));
  ASSERT_TRUE(world.files.Rename("away", "data/t-0").ok());
  EXPECT_THAT(*ReplayKeptWals(world.files, "data", nullptr), IsEmpty());
  EXPECT_THAT(*world.files.List("data"), ::testing::UnorderedElementsAre("meta.properties", "t-0"));
  ASSERT_TRUE(world.Open().ok());
  EXPECT_EQ(RecordsOf(*world.log, Offset(0)), WalWorld::Records({{0, "a"}, {1, "b"}}));
}

TEST(WalTest, AToolCreatesNoLog) {
  WalWorld world;
  ASSERT_TRUE(world.Append("a").ok());
  world.LosePower();
  ASSERT_TRUE(world.files.RemoveTree("data/t-0").ok());
  EXPECT_TRUE(ReplayWalIntoPresentLogs(world.files, "data")->has_unapplied);
  EXPECT_FALSE(world.files.Exists("data/t-0"));
}

TEST(WalTest, TheDirectoryIsMarkedFromTheFirstGroupUntilTheRemoval) {
  WalWorld world;
  EXPECT_FALSE(HasWal(world.files, "data"));
  ASSERT_TRUE(world.Append("a").ok());
  EXPECT_THAT(*world.files.ReadFile("data/meta.properties"), HasSubstr("version=2"));
  ASSERT_TRUE(world.writer->Remove({}).ok());
  world.LosePower();
  EXPECT_THAT(*world.files.ReadFile("data/meta.properties"), HasSubstr(WalWorld::kIdentity));
  EXPECT_FALSE(HasWal(world.files, "data"));
  ASSERT_TRUE(world.Open().ok());
  EXPECT_EQ(world.log->end_offset(), Offset(1));
}

// Each kind of file in turn cannot be written during a replay.
TEST(WalTest, ItStaysUntilEachFileOfAReplayIsSynced) {
  for (const char* suffix : {".log", "flush-mark", "partition.metadata"}) {
    for (uint64_t seed = 1; seed <= 20; ++seed) {
      SCOPED_TRACE(std::string(suffix) + " " + std::to_string(seed));
      WalWorld world(seed);
      ASSERT_TRUE(world.Append("a", /*epoch=*/1).ok() && world.Append("b", /*epoch=*/2).ok());
      world.log.reset();
      world.files.Kill();
      world.files.faults().is_unwritable = [suffix](auto path) { return path.ends_with(suffix); };
      EXPECT_TRUE(absl::IsDataLoss(EmptyWal(world.files, "data")));
      ASSERT_TRUE(HasWal(world.files, "data"));
      world.files.faults().is_unwritable = nullptr;
      world.files.Kill();
      ASSERT_EQ(EmptyWal(world.files, "data"), absl::OkStatus());
      world.LosePower();
      ASSERT_EQ(world.Open(), absl::OkStatus());
      EXPECT_EQ(RecordsOf(*world.log), (WalWorld::Records{{0, "a"}, {1, "b"}}));
    }
  }
}

TEST(WalTest, AReplayWritesOnlyTheSegmentUnlessAnEpochHasBegunSinceTheLastFlush) {
  for (const int32_t epoch : {1, 2}) {
    WalWorld world;
    ASSERT_TRUE(world.Append("a").ok() && world.Checkpoint().ok() && world.Append("b", epoch).ok());
    world.log.reset();
    world.files.Kill();
    bool has_written_note = false;
    world.files.set_hook([&](MemoryFileSystem::Op op, const std::string& path) {
      has_written_note |= op == MemoryFileSystem::Op::kWrite && path.ends_with("flush-mark");
      return absl::OkStatus();
    });
    ASSERT_EQ(EmptyWal(world.files, "data"), absl::OkStatus());
    EXPECT_EQ(has_written_note, epoch == 2);
    world.LosePower();
    ASSERT_EQ(world.Open(), absl::OkStatus());
    EXPECT_EQ(RecordsOf(*world.log), (WalWorld::Records{{0, "a"}, {1, "b"}}));
  }
}

TEST(WalTest, AReplayNoticesPagesThatWereDroppedWithTheirError) {
  WalWorld world;
  ASSERT_TRUE(world.Append(std::string(200, 'a')).ok());
  world.log.reset();
  world.files.Kill();
  const std::string segment = "data/t-0/00000000000000000000.log";
  world.files.set_hook([&](MemoryFileSystem::Op op, const std::string& path) {
    if (op == MemoryFileSystem::Op::kSync && path == segment)
      world.files.CorruptByte(segment, 100, '\0');
    return absl::OkStatus();
  });
  EXPECT_TRUE(absl::IsDataLoss(EmptyWal(world.files, "data")));
  EXPECT_TRUE(HasWal(world.files, "data"));
}

TEST(WalTest, TheEntriesOfALogWhoseSyncHasFailedAreReplayedBeforeTheyAreGivenUp) {
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    SCOPED_TRACE(seed);
    WalWorld world(seed);
    ASSERT_TRUE(world.Append("a").ok() && world.Checkpoint().ok() && world.Append("b").ok());
    world.files.faults().failing_syncs = 1;
    ASSERT_FALSE(world.log->Flush().ok());
    world.log.reset();
    world.files.DropPages();
    ASSERT_EQ(seed % 2 == 0 ? world.writer->Void("t-0", /*needs_sync=*/true)
                            : world.writer->Remove(/*closed=*/{}),
              absl::OkStatus());
    world.LosePower();
    ASSERT_TRUE(EmptyWal(world.files, "data").ok() && world.Open().ok());
    EXPECT_EQ(RecordsOf(*world.log), (WalWorld::Records{{0, "a"}, {1, "b"}}));
  }
}

}  // namespace
}  // namespace quorate
