// What a log may be after one of its files is lost or corrupted (scenario G13).
#include "storage/verify/log_verifier.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/damage.h"
#include "storage/log_test_util.h"

namespace quorate {
namespace {

class LogVerifierTest : public testing::Test {
 protected:
  LogVerifierTest() {
    options_.topic_id = Uuid({1});
    options_.config.flush_mark = true;
    options_.config.preallocate_bytes = 0;
    EXPECT_TRUE(Open(false).ok());
  }

  absl::Status Open(bool clean) {
    log_.reset();
    options_.clean_shutdown = clean;
    Q_ASSIGN_OR_RETURN(log_, Log::Open(&files_, "/t-0", options_));
    return absl::OkStatus();
  }
  void Append(int epoch, WallMillis time = 1000) {
    ASSERT_TRUE(AppendAt(*log_, BatchOf({"a", "b"}, time), epoch).ok());
  }
  void Abort(int64_t producer, int epoch) {
    ASSERT_TRUE(AppendAt(*log_, ProducerBatchOf(producer, 0, 0, 1, true), epoch).ok());
    const std::string marker =
        BuildEndTransactionMarker(ProducerId(producer), ProducerEpoch(0), false, 0, 1000);
    ASSERT_TRUE(AppendAt(*log_, marker, epoch, AppendOrigin::kCoordinator).ok());
  }
  // Segments at 10, 14 and 18, each with an aborted transaction. The log starts at 11, offsets from
  // 22 on are unflushed, and a transaction is open at 24.
  void Fill() {
    ASSERT_TRUE(log_->TruncateFullyAndStartAt(Offset(10)).ok());
    ASSERT_TRUE(log_->FollowCompaction(Offset(11), Offset(5)).ok());
    for (const int epoch : {1, 4, 8}) {
      ASSERT_TRUE(log_->Roll(0).ok());
      Append(epoch);
      Abort(epoch, epoch);
    }
    ASSERT_TRUE(log_->IncrementLogStartOffset(Offset(11)).ok());
    ASSERT_TRUE(log_->Flush().ok());
    options_.recovery_point = log_->flushed_end_offset();
    Append(9);
    ASSERT_TRUE(AppendAt(*log_, ProducerBatchOf(77, 0, 0, 1, true), 12).ok());
  }
  std::map<std::string, std::string> Files() {
    std::map<std::string, std::string> all;
    const std::vector<std::string> names = *files_.List("/t-0");
    for (const std::string& name : names) all["/t-0/" + name] = *files_.ReadFile("/t-0/" + name);
    return all;
  }
  void Restore(const std::map<std::string, std::string>& all) {
    log_.reset();
    files_.Wipe();
    ASSERT_TRUE(files_.CreateDirectories("/t-0").ok());
    for (const auto& [path, bytes] : all) ASSERT_TRUE(ReplaceUnsynced(&files_, path, bytes).ok());
  }
  static std::string PathOf(int64_t base, const char* suffix) {
    return "/t-0/" + SegmentFileName(Offset(base), suffix);
  }

  // Opens the log of Fill after `path` was damaged.
  void ExpectTruthOrCorruption(bool clean, const std::string& path) {
    const bool is_segment = path.ends_with(".log");
    if (const absl::Status opened = Open(clean); !opened.ok()) {
      EXPECT_TRUE(absl::IsDataLoss(opened)) << opened;
      EXPECT_TRUE(is_segment || path.ends_with(kTruncationMarkName)) << opened;
      return;
    }
    const Offset end = log_->end_offset();
    const bool may_lose_tail = !clean && (is_segment || path.ends_with(kFlushMarkName));
    EXPECT_GE(end, Offset(may_lose_tail ? 22 : 25));
    EXPECT_LE(end, Offset(25));
    // This test passes no checkpoint, which is the other copy of the log start offset.
    EXPECT_EQ(log_->log_start_offset(), Offset(path.ends_with(kStartMarkerSuffix) ? 10 : 11));
    LeaderEpochCache epochs = *LeaderEpochCache::Parse("0\n5\n1 10\n4 14\n8 18\n9 22\n12 24\n");
    epochs.TruncateFromStart(log_->log_start_offset());
    epochs.TruncateFromEnd(end);
    EXPECT_EQ(log_->epochs().Serialize(), epochs.Serialize());
    const std::vector<AbortedTransaction> aborted = {
        {ProducerId(1), Offset(12), Offset(13), Offset(14)},
        {ProducerId(4), Offset(16), Offset(17), Offset(18)},
        {ProducerId(8), Offset(20), Offset(21), Offset(22)}};
    EXPECT_EQ(log_->AbortedTransactions(Offset(11), end).value(), aborted);
    EXPECT_EQ(log_->producers().LastStableOffset(end), std::min(end, Offset(24)));
    EXPECT_EQ(log_->compaction().gaps_to, Offset(11));
    EXPECT_EQ(log_->compaction().purged_to, Offset(5));
    const auto removal = log_->DeleteOldSegments({.retention_ms = 10, .bound = end}, 1011);
    EXPECT_EQ(removal.value_or(RemovalJob()).deleted.too_old, 0);
  }
  void DamageEveryFile(bool clean) {
    const std::map<std::string, std::string> intact = Files();
    for (const auto& [path, bytes] : intact) {
      SCOPED_TRACE(path);
      Restore(intact);
      ASSERT_TRUE(files_.Remove(path).ok());
      ExpectTruthOrCorruption(clean, path);
      for (size_t at = 0; at < bytes.size() && !HasFailure(); ++at) {
        if (bytes.size() > 512 && bytes[at] == '\0') continue;  // padding
        for (const int bit : {1, 8}) {
          SCOPED_TRACE(testing::Message() << "byte " << at << " ^ " << bit);
          Restore(intact);
          files_.CorruptByte(path, static_cast<int64_t>(at), static_cast<char>(bytes[at] ^ bit));
          ExpectTruthOrCorruption(clean, path);
        }
      }
    }
  }

  MemoryFileSystem files_;
  LogOpenOptions options_;
  std::unique_ptr<Log> log_;
};

TEST_F(LogVerifierTest, AFirstSegmentThatIsLostWithItsStartMarkerIsMissed) {
  Fill();
  ASSERT_TRUE(log_->Close(/*clean=*/true).ok());
  for (const auto& [path, bytes] : Files()) {
    if (path.starts_with(PathOf(10, "")) || path.ends_with(kStartMarkerSuffix)) {
      ASSERT_TRUE(files_.Remove(path).ok());
    }
  }
  for (const bool clean : {true, false}) EXPECT_TRUE(IsDamage(Open(clean))) << clean;
}

TEST_F(LogVerifierTest, AStartOffsetThatMayBeAnotherTopicsCountsOnlyUpToTheMarker) {
  Fill();
  ASSERT_TRUE(log_->Close(/*clean=*/true).ok());
  options_.log_start_offset = Offset(20);
  for (const bool is_proven : {false, true}) {
    options_.start_proof = is_proven ? StartProof::kLowerBound : StartProof::kNone;
    ASSERT_TRUE(Open(/*clean=*/true).ok());
    EXPECT_EQ(log_->log_start_offset(), Offset(is_proven ? 20 : 11));
  }
}

TEST_F(LogVerifierTest, ACorruptTimestampMisleadsNeitherRetentionNorLookups) {
  Append(1, 1000);
  const int64_t second = log_->size_bytes();
  Append(1, 0x10000);
  ASSERT_TRUE(log_->Close(/*clean=*/true).ok());
  constexpr int64_t kMaxTimestampByte = 40;
  files_.CorruptByte(PathOf(0, ".log"), second + kMaxTimestampByte, '\0');
  ASSERT_TRUE(Open(/*clean=*/true).ok());
  const auto deleted = [this] {
    return log_->DeleteOldSegments({.retention_ms = 100, .bound = Offset(4)}, 0x10010)->deleted;
  };
  EXPECT_EQ(deleted().too_old, 0);
  files_.CorruptByte(PathOf(0, ".log"), second + kMaxTimestampByte, '\1');  // a repair
  EXPECT_EQ(deleted().too_old, 0);
  Append(1, 0x10005);
  files_.CorruptByte(PathOf(0, ".log"), second + kMaxTimestampByte, '\0');
  EXPECT_TRUE(IsDamage(log_->OffsetForTimestamp(2000, log_->end_offset()).status()));
}

TEST_F(LogVerifierTest, AnExactStartOffsetOverrulesTheMarker) {
  Fill();
  ASSERT_TRUE(log_->Close(/*clean=*/true).ok());
  options_.log_start_offset = Offset(11);
  options_.start_proof = StartProof::kExact;
  for (const int64_t wrong : {20, 999}) {
    ASSERT_TRUE(ReplaceUnsynced(&files_, PathOf(wrong, kStartMarkerSuffix), "").ok());
    ASSERT_TRUE(Open(/*clean=*/true).ok());
    EXPECT_EQ(log_->log_start_offset(), Offset(11));
    EXPECT_FALSE(files_.Exists(PathOf(wrong, kStartMarkerSuffix)));
  }
}

TEST_F(LogVerifierTest, FilesThatAreLostWithTheManifestAreRebuiltOrMissed) {
  Fill();
  ASSERT_TRUE(log_->Close(/*clean=*/true).ok());
  options_.log_start_offset = Offset(11);
  options_.expects_manifest = true;
  const std::map<std::string, std::string> intact = Files();
  const auto lose = [&](const std::string& part) {
    std::map<std::string, std::string> left = intact;
    std::erase_if(left, [&](const auto& file) {
      return file.first.ends_with(".tmp") || file.first.find(part) != std::string::npos;
    });
    Restore(left);
  };
  for (const bool clean : {true, false}) {
    lose(".txnindex");
    ASSERT_TRUE(Open(clean).ok());
    EXPECT_EQ(log_->AbortedTransactions(Offset(11), Offset(25)).value().size(), 3U);
    lose(PathOf(10, ""));
    EXPECT_TRUE(IsDamage(Open(clean))) << clean;
  }
}

TEST_F(LogVerifierTest, WhatRetentionDeletedOnAFullDiskIsNotMissed) {
  Append(1);
  ASSERT_TRUE(log_->Roll(0).ok());
  Append(1, 5000);
  ASSERT_TRUE(log_->Flush().ok());
  // The checkpoints cannot be written either, so they keep the old log start offset.
  options_.recovery_point = log_->flushed_end_offset();
  options_.expects_manifest = true;
  files_.faults().full = files_.faults().names_need_space = true;
  // btrfs keeps its last metadata space for removals.
  files_.set_hook([](MemoryFileSystem::Op op, const std::string&) {
    return op == MemoryFileSystem::Op::kTruncate ? absl::ResourceExhaustedError("full")
                                                 : absl::OkStatus();
  });
  const auto removal = log_->DeleteOldSegments({.retention_ms = 100, .bound = Offset(4)}, 5000);
  ASSERT_TRUE(removal.ok()) << removal.status();
  ASSERT_TRUE(removal->Run().ok());
  ASSERT_FALSE(files_.Exists(PathOf(0, ".log")));
  SeededRandom random(1);
  for (const bool is_full : {true, true, false}) {
    files_.Crash(random);
    files_.faults().full = is_full;
    ASSERT_EQ(Open(/*clean=*/false), absl::OkStatus());
    EXPECT_EQ(log_->log_start_offset(), Offset(2));
    EXPECT_EQ(log_->end_offset(), Offset(4));
  }
}

TEST_F(LogVerifierTest, ATimeIndexThatIsCutShortHidesNoRecord) {
  options_.config.index_interval_bytes = 1;
  ASSERT_TRUE(Open(/*clean=*/false).ok());
  for (const WallMillis time : {1000, 2000, 3000, 4000}) Append(1, time);
  ASSERT_TRUE(log_->Roll(0).ok());
  Append(1, 5000);
  ASSERT_TRUE(log_->Close(/*clean=*/true).ok());
  const std::string index = PathOf(0, ".timeindex");
  ASSERT_TRUE(ReplaceUnsynced(&files_, index, files_.ReadFile(index)->substr(0, 12)).ok());
  ASSERT_TRUE(Open(/*clean=*/true).ok());
  EXPECT_EQ(log_->OffsetForTimestamp(3000, Offset(10))->value_or(TimestampedOffset()).offset,
            Offset(4));
}

TEST_F(LogVerifierTest, AfterACrashOnlyTheLogsOwnMarkerCounts) {
  Fill();
  const std::map<std::string, std::string> intact = Files();
  const std::string plain = SegmentFileName(Offset(20), kStartMarkerSuffix);
  std::string renamed = StartMarkerName(Uuid({1}), "0", Offset(11));
  renamed.replace(0, 20, plain, 0, 20);
  options_.expects_manifest = true;
  for (const std::string& name : {plain, renamed, StartMarkerName(Uuid({2}), "0", Offset(20)),
                                  StartMarkerName(Uuid({1}), "1", Offset(20))}) {
    Restore(intact);
    ASSERT_TRUE(ReplaceUnsynced(&files_, "/t-0/" + name, "").ok());
    ASSERT_TRUE(Open(/*clean=*/false).ok());
    EXPECT_EQ(log_->log_start_offset(), Offset(11)) << name;
  }
  // That of an earlier release is adopted, and gets its checksum.
  ASSERT_TRUE(ReplaceUnsynced(&files_, "/t-0/" + plain, "").ok());
  for (const bool is_upgraded : {false, true}) {
    options_.expects_manifest = is_upgraded;
    ASSERT_TRUE(Open(/*clean=*/false).ok());
    EXPECT_EQ(log_->log_start_offset(), Offset(20));
  }
}

TEST_F(LogVerifierTest, TheDirectoryOfAnotherPartitionIsNotOpened) {
  Fill();
  ASSERT_TRUE(log_->Close(/*clean=*/true).ok());
  ASSERT_TRUE(files_.Rename("/t-0", "/t-1").ok());
  EXPECT_TRUE(IsDamage(Log::Open(&files_, "/t-1", options_).status()));
}

TEST_F(LogVerifierTest, AfterACleanStopALogIsCompleteOrCorrupt) {
  Fill();
  ASSERT_TRUE(log_->Close(true).ok());
  options_.recovery_point = log_->end_offset();
  DamageEveryFile(/*clean=*/true);
}

TEST_F(LogVerifierTest, AfterACrashALogIsATruePrefixOrCorrupt) {
  Fill();
  DamageEveryFile(/*clean=*/false);
}

TEST_F(LogVerifierTest, ASegmentThatIsLostWithItsIndexesIsCorruption) {
  Fill();
  ASSERT_TRUE(log_->FollowCompaction(Offset(100), Offset(5)).ok());  // Gaps are no excuse.
  ASSERT_TRUE(log_->Close(true).ok());
  const std::map<std::string, std::string> intact = Files();
  for (const bool clean : {true, false}) {
    for (const int64_t base : {10, 14, 18}) {
      std::map<std::string, std::string> left = intact;
      std::erase_if(left,
                    [&](const auto& file) { return file.first.starts_with(PathOf(base, "")); });
      Restore(left);
      EXPECT_TRUE(absl::IsDataLoss(Open(clean))) << base << " " << clean;
    }
  }
}

TEST_F(LogVerifierTest, ATransactionIndexThatIsLostWhileTheLogIsOpenIsCorruption) {
  Fill();
  ASSERT_TRUE(files_.Remove(PathOf(14, ".txnindex")).ok());
  EXPECT_TRUE(IsDamage(log_->AbortedTransactions(Offset(11), Offset(22)).status()));
}

TEST_F(LogVerifierTest, ACorruptSlotDoesNotBringBackTheFlushMarkOfATruncatedLog) {
  Fill();
  ASSERT_TRUE(log_->TruncateTo(Offset(20)).ok());
  const std::map<std::string, std::string> intact = Files();
  for (const int64_t slot : {0, 512}) {
    Restore(intact);
    files_.CorruptByte("/t-0/flush-mark", slot, '!');
    EXPECT_TRUE(Open(false).ok()) << slot;
  }
}

TEST_F(LogVerifierTest, AKillLosesNothingOfMoreEpochsThanANoteHolds) {
  Append(0);
  ASSERT_TRUE(log_->Flush().ok());
  for (size_t epoch = 1; epoch < 2 * EpochNote::kMaxEpochs; ++epoch)
    Append(static_cast<int>(epoch));
  const std::string epochs = log_->epochs().Serialize();
  ASSERT_TRUE(Open(false).ok());
  EXPECT_EQ(log_->epochs().Serialize(), epochs);
}

TEST_F(LogVerifierTest, ALogThatAnEarlierReleaseHasChangedOpensWhole) {
  Fill();
  std::optional<ScopedMutants> earlier_release("trust-text-checkpoints");
  ASSERT_TRUE(Open(false).ok());
  ASSERT_TRUE(log_->TruncateTo(Offset(20)).ok());
  for (const int epoch : {13, 14, 15}) Append(epoch);
  ASSERT_TRUE(log_->IncrementLogStartOffset(Offset(14)).ok());
  ASSERT_TRUE(log_->DeleteOldSegments({}, 0)->Run().ok());
  const auto records = RecordsOf(*log_);
  earlier_release.reset();
  for (int start = 0; start < 2; ++start) {
    ASSERT_TRUE(Open(false).ok());
    EXPECT_EQ(RecordsOf(*log_), records);
  }
}

TEST_F(LogVerifierTest, VerificationAddsNoSyncToAStartAFailoverOrAStop) {
  std::map<bool, std::vector<int>> syncs;
  for (const bool verifies : {false, true}) {
    Restore({});
    std::optional<ScopedMutants> mutant;
    if (!verifies) mutant.emplace("trust-text-checkpoints");
    ASSERT_TRUE(Open(false).ok());
    std::vector<int>& counts = syncs[verifies] = {0};
    files_.set_hook([&counts](MemoryFileSystem::Op op, const std::string&) {
      counts.back() += op == MemoryFileSystem::Op::kSync || op == MemoryFileSystem::Op::kSyncDir;
      return absl::OkStatus();
    });
    const auto end_step = [&counts](const absl::Status& status) {
      EXPECT_TRUE(status.ok()) << status;
      counts.push_back(0);
    };
    for (const int epoch : {1, 1, 2}) {
      Append(epoch);
      end_step(log_->Flush());
    }
    log_->AssignEpoch(LeaderEpoch(3));
    end_step(log_->Flush());
    Append(3);
    end_step(log_->Flush());
    ASSERT_TRUE(log_->Close(true).ok());
    // The segment, and at most two syncs each for two indexes and the producer snapshot.
    EXPECT_LE(std::exchange(counts.back(), 0), 7);
    for (const bool clean : {true, false}) {
      end_step(Open(clean));
      end_step(log_->Close(true));
    }
    files_.set_hook(nullptr);
  }
  EXPECT_EQ(syncs[true], syncs[false]);
}

}  // namespace
}  // namespace quorate
