// Compaction: what stays, what goes, and that a crash, a follower or a damaged batch never changes
// what a reader ends with.
#include "storage/compaction.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "absl/strings/str_format.h"
#include "base/random.h"
#include "storage/log.h"
#include "storage/log_test_util.h"

namespace quorate {
namespace {

constexpr char kDir[] = "data/t-0";
constexpr int64_t kHour = 3600 * 1000;

struct Write {
  std::string key;
  std::optional<std::string> value;
};

std::string KeyedBatch(const std::vector<Write>& writes, const BatchOptions& options = {},
                       WallMillis timestamp = 1000) {
  RecordBatchBuilder builder(options);
  for (const Write& write : writes) {
    std::optional<std::string_view> value;
    if (write.value.has_value()) value = *write.value;
    builder.Add(timestamp++, write.key, value);
  }
  return builder.Build();
}

BatchOptions InTransaction(int64_t producer, int32_t sequence) {
  BatchOptions options;
  options.producer_id = ProducerId(producer);
  options.producer_epoch = ProducerEpoch(0);
  options.base_sequence = sequence;
  options.transactional = true;
  return options;
}

std::string Marker(int64_t producer, bool commit) {
  return BuildEndTransactionMarker(ProducerId(producer), ProducerEpoch(0), commit, 1, 1000);
}

BatchViews BatchesOf(const Log& log, std::string* bytes) {
  for (Offset from = log.log_start_offset(); from < log.end_offset();) {
    const auto read = log.Read(from, log.end_offset(), 300, /*at_least_one=*/true);
    QCHECK(read.ok());
    QCHECK_GT(read->next_offset.value(), from.value());
    *bytes += *read->ToBytes();
    from = read->next_offset;
  }
  if (bytes->empty()) return {};
  return *ValidateBatches(*bytes, BatchLimits{}, BatchOrigin{true});
}

// What a reader of committed records ends with.
std::map<std::string, std::string> LastValues(const Log& log) {
  std::map<std::string, std::string> values;
  std::string bytes;
  const auto aborted = *log.AbortedTransactions(log.log_start_offset(), log.end_offset());
  for (const RecordBatchView& batch : BatchesOf(log, &bytes)) {
    if (batch.is_control()) continue;
    const bool gone = std::any_of(aborted.begin(), aborted.end(), [&](const auto& t) {
      return batch.is_transactional() && t.producer_id == batch.producer_id() &&
             t.first_offset <= batch.base_offset() && batch.base_offset() < t.last_offset;
    });
    if (gone) continue;
    auto records = *RecordIterator::Open(batch);
    while (const auto record = *records.Next()) {
      const std::string key(record->key.value_or("null"));
      if (record->value.has_value()) {
        values[key] = std::string(*record->value);
      } else {
        values.erase(key);
      }
    }
  }
  return values;
}

// Offsets of all records.
std::vector<int64_t> OffsetsOf(const Log& log) {
  std::vector<int64_t> offsets;
  for (const auto& [offset, value] : RecordsOf(log)) offsets.push_back(offset);
  return offsets;
}

class CompactionTest : public testing::Test {
 protected:
  void SetUp() override {
    options_.topic_id = Uuid::FromBytes("0123456789abcdef");
    options_.config.flush_mark = true;
    Open();
  }
  void Open() {
    auto log = Log::Open(&files_, kDir, options_);
    ASSERT_TRUE(log.ok()) << log.status();
    log_ = *std::move(log);
  }
  // As after the death of the process.
  void Reopen() {
    log_.reset();
    files_.Kill();
    Open();
  }

  void Put(const std::vector<Write>& writes, const BatchOptions& options = {}, int epoch = 1) {
    Append(KeyedBatch(writes, options), epoch);
  }
  void Append(std::string batch, int epoch = 1) {
    const auto appended = AppendAt(*log_, std::move(batch), epoch, AppendOrigin::kCoordinator);
    ASSERT_TRUE(appended.ok()) << appended.status();
    ASSERT_EQ(appended->verdict, ProducerVerdict::kAccept);
  }
  // What was appended so far may be compacted from now on.
  void Seal() {
    ASSERT_TRUE(log_->Roll(now_).ok());
    ASSERT_TRUE(log_->Flush().ok());
  }

  absl::Status Compact() {
    policy_.bound = log_->producers().LastStableOffset(log_->end_offset());
    auto job = log_->PrepareCompaction(policy_, keys_, now_);
    if (!job.ok() || *job == nullptr) return job.status();
    while (true) {
      const auto outcome = (*job)->Run(piece_);
      if (!outcome.ok()) return outcome.status();
      if (*outcome == CompactionJob::Outcome::kDone) break;
      if (*outcome == CompactionJob::Outcome::kMore) continue;
      const auto swap = log_->PrepareSwap(job->get());
      if (!swap.ok()) return swap.status();
      const absl::Status swapped = (*swap)->Run();
      const RemovalJob removal = log_->CompleteSwap(swap->get(), swapped);
      if (!swapped.ok()) return swapped;
      if (const absl::Status removed = removal.Run(); !removed.ok()) return removed;
    }
    tally_ = (*job)->tally();
    log_->EndCompaction(**job, now_);
    return log_->Flush();
  }

  MemoryFileSystem files_;
  LogOpenOptions options_;
  std::unique_ptr<Log> log_;
  CompactionPolicy policy_;
  KeyTableOptions keys_;
  CompactionTally tally_;
  WallMillis now_ = 100 * kHour;
  int64_t piece_ = 150;  // about a batch
};

TEST_F(CompactionTest, TheLastRecordOfEachKeyStaysAtItsOffset) {
  Put({{"a", "1"}, {"b", "1"}});
  Put({{"a", "2"}, {"c", "1"}});
  Seal();
  Put({{"b", "2"}, {"a", "3"}});
  Seal();
  Put({{"c", "2"}});  // in the active segment
  const auto before = LastValues(*log_);
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{3, 4, 5, 6}));
  EXPECT_EQ(LastValues(*log_), before);
  EXPECT_EQ(log_->end_offset(), Offset(7));
  EXPECT_EQ(log_->segment_count(), 2u);  // the small ones became one
  EXPECT_EQ(tally_.records_read, 6);
  EXPECT_EQ(tally_.records_written, 3);
  EXPECT_FALSE(log_->NeedsCompaction(policy_, now_).due);
  Reopen();
  EXPECT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{3, 4, 5, 6}));
  EXPECT_EQ(log_->compaction().clean_to, Offset(6));
}

TEST_F(CompactionTest, CompressedBatchesStayCompressed) {
  for (const auto codec : {CompressionCodec::kGzip, CompressionCodec::kSnappy,
                           CompressionCodec::kLz4, CompressionCodec::kZstd}) {
    BatchOptions options;
    options.codec = codec;
    Put({{"a", "1"}, {"b", "1"}, {"a", "2"}}, options);
  }
  Seal();
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{10, 11}));
  std::string bytes;
  EXPECT_EQ(BatchesOf(*log_, &bytes).back().codec(), CompressionCodec::kZstd);
}

TEST_F(CompactionTest, DeletionsStayForTheirRetention) {
  Put({{"a", "1"}, {"b", "1"}});
  Put({{"a", std::nullopt}});
  Seal();
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{1, 2}));
  EXPECT_EQ(log_->compaction().purged_to, Offset(0));
  now_ += 23 * kHour;
  Put({{"c", "1"}});
  Seal();
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{1, 2, 3}));
  now_ += 2 * kHour;
  Put({{"d", "1"}});
  Seal();
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{1, 3, 4}));
  EXPECT_EQ(log_->compaction().purged_to, Offset(3));
}

TEST_F(CompactionTest, WhatWasAbortedGoesAndReplacesNothing) {
  Put({{"a", "1"}, {"b", "1"}});
  Put({{"a", "aborted"}}, InTransaction(7, 0));
  Put({{"b", "2"}}, InTransaction(8, 0));
  Append(Marker(7, /*commit=*/false));
  Append(Marker(8, /*commit=*/true));
  Seal();
  const std::map<std::string, std::string> expected = {{"a", "1"}, {"b", "2"}};
  EXPECT_EQ(LastValues(*log_), expected);
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(LastValues(*log_), expected);
  EXPECT_TRUE(log_->AbortedTransactions(Offset(0), log_->end_offset())->empty());
  std::string bytes;
  for (const RecordBatchView& batch : BatchesOf(*log_, &bytes)) {
    EXPECT_EQ(batch.is_transactional(), batch.is_control());  // only the markers are left of them
  }
}

TEST_F(CompactionTest, WhatNobodyCanReadStaysAndReplacesNothing) {
  Put({{"a", "1"}});
  std::string bad = KeyedBatch({{"a", "2"}}).substr(0, kBatchHeaderBytes);
  StampPayload(bad.data(), "no record", CompressionCodec::kNone);
  Append(bad + "no record");
  Seal();
  ASSERT_TRUE(Compact().ok());
  std::string bytes;
  const auto batches = BatchesOf(*log_, &bytes);
  ASSERT_EQ(batches.size(), 2u);
  EXPECT_EQ(batches[0].record_count(), 1);
  EXPECT_EQ(batches[1].payload(), "no record");
}

TEST_F(CompactionTest, AnOpenTransactionHoldsItBack) {
  Put({{"a", "1"}});
  Put({{"a", "2"}}, InTransaction(7, 0));
  Seal();
  Put({{"a", "3"}});
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{0, 1, 2}));
  Append(Marker(7, /*commit=*/true));
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(LastValues(*log_), (std::map<std::string, std::string>{{"a", "3"}}));
  EXPECT_EQ(OffsetsOf(*log_).front(), 1);
}

TEST_F(CompactionTest, MarkersGoWhenNobodyNeedsThem) {
  for (int i = 0; i < 3; ++i) {
    Put({{"a", "1"}}, InTransaction(7, i));
    Append(Marker(7, /*commit=*/true));
  }
  Seal();
  ASSERT_TRUE(Compact().ok());
  const auto markers = [this] {
    std::string bytes;
    const auto batches = BatchesOf(*log_, &bytes);
    return std::count_if(batches.begin(), batches.end(),
                         [](const RecordBatchView& batch) { return batch.is_control(); });
  };
  EXPECT_EQ(markers(), 3);
  now_ += 25 * kHour;
  Put({{"b", "1"}}, InTransaction(7, 3));
  Append(Marker(7, /*commit=*/true));
  Seal();
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(markers(), 1);  // the producer's last
  EXPECT_EQ(log_->compaction().purged_to, Offset(6));
}

// Whoever reads the batches finds the epochs and the sequences that were there.
TEST_F(CompactionTest, EpochsAndSequencesCanBeToldFromWhatIsLeft) {
  for (int32_t epoch = 1; epoch <= 4; ++epoch) {
    for (int32_t i = 0; i < 3; ++i) {
      BatchOptions options = InTransaction(epoch, i);
      options.transactional = false;
      Put({{"a", "1"}}, options, epoch);
    }
    if (epoch % 2 == 0) Seal();
  }
  const auto epochs = log_->epochs().entries();
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{11}));
  std::string bytes;
  LeaderEpochCache found;
  ProducerStateTable producers;
  for (const RecordBatchView& batch : BatchesOf(*log_, &bytes)) {
    found.Assign(batch.leader_epoch(), batch.base_offset());
    producers.Update(batch, batch.base_offset(), batch.max_timestamp());
  }
  EXPECT_EQ(found.entries(), epochs);
  ASSERT_EQ(producers.size(), 4u);
  for (const auto& [id, producer] : producers.entries()) {
    EXPECT_EQ(producer.last_sequence(), 2);
    EXPECT_EQ(producer.batches, log_->producers().table().Find(id)->batches);
  }
}

TEST_F(CompactionTest, MoreKeysThanTheTableHoldsTakeSeveralJobs) {
  keys_.max_bytes = 24 * 11;
  for (int i = 0; i < 40; ++i) Put({{absl::StrFormat("%d", i % 20), absl::StrFormat("%d", i)}});
  Seal();
  const auto before = LastValues(*log_);
  int jobs = 0;
  for (; log_->compaction().clean_to < Offset(40) && jobs < 100; ++jobs) {
    ASSERT_TRUE(Compact().ok());
    ASSERT_EQ(LastValues(*log_), before);
  }
  EXPECT_GT(jobs, 3);
  EXPECT_LT(jobs, 10);
  EXPECT_EQ(OffsetsOf(*log_).size(), 20u);
}

TEST_F(CompactionTest, ABatchWithMoreKeysThanTheTableHoldsIsNamed) {
  keys_.max_bytes = 24 * 4;
  Put({{"a", "1"}, {"b", "1"}, {"c", "1"}, {"d", "1"}, {"e", "1"}});
  Seal();
  const absl::Status status = Compact();
  EXPECT_TRUE(absl::IsResourceExhausted(status)) << status;
  EXPECT_NE(status.message().find("log.cleaner.dedupe.buffer.size"), std::string::npos) << status;
  EXPECT_EQ(OffsetsOf(*log_).size(), 5u);
}

TEST_F(CompactionTest, DamageIsNotCopied) {
  Put({{"a", "1"}});
  Put({{"a", "2"}});
  Seal();
  files_.CorruptByte("data/t-0/00000000000000000000.log", 65, '~');
  EXPECT_TRUE(absl::IsDataLoss(Compact()));
  EXPECT_EQ(log_->compaction().clean_to, Offset(0));
  EXPECT_EQ(log_->segment_count(), 2u);
}

TEST_F(CompactionTest, RecordsYoungerThanTheLagStay) {
  policy_.min_lag_ms = kHour;
  Append(KeyedBatch({{"a", "1"}}, {}, now_ - 2 * kHour));
  Seal();
  Append(KeyedBatch({{"a", "2"}}, {}, now_));
  Seal();
  Append(KeyedBatch({{"a", "3"}}, {}, now_));
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{0, 1, 2}));
  now_ += 2 * kHour;
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{1, 2}));
}

TEST_F(CompactionTest, ItIsDueByShareOrByAge) {
  EXPECT_FALSE(log_->NeedsCompaction(policy_, now_).due);
  for (int i = 0; i < 4; ++i) Append(KeyedBatch({{"a", "1"}, {std::to_string(i), "1"}}, {}, now_));
  Seal();
  policy_.bound = log_->end_offset();
  EXPECT_EQ(log_->NeedsCompaction(policy_, now_).dirty_ratio, 1.0);
  EXPECT_TRUE(log_->NeedsCompaction(policy_, now_).due);
  ASSERT_TRUE(Compact().ok());
  Append(KeyedBatch({{"a", "1"}}, {}, now_));
  Seal();
  policy_.bound = log_->end_offset();
  EXPECT_LT(log_->NeedsCompaction(policy_, now_).dirty_ratio, 0.5);
  EXPECT_FALSE(log_->NeedsCompaction(policy_, now_).due);
  policy_.max_lag_ms = kHour;
  EXPECT_FALSE(log_->NeedsCompaction(policy_, now_).due);
  EXPECT_TRUE(log_->NeedsCompaction(policy_, now_ + 2 * kHour).due);
}

TEST_F(CompactionTest, RetentionMayComeBetween) {
  for (int i = 0; i < 3; ++i) {
    Put({{"a", "1"}, {"b", "1"}});
    Seal();
  }
  policy_.bound = log_->end_offset();
  const auto job = *log_->PrepareCompaction(policy_, keys_, now_);
  while (*job->Run(1000) != CompactionJob::Outcome::kRewritten) continue;
  ASSERT_TRUE(log_->IncrementLogStartOffset(Offset(2)).ok());
  ASSERT_TRUE(log_->DeleteOldSegments({}, now_)->Run().ok());
  EXPECT_TRUE(absl::IsAborted(log_->PrepareSwap(job.get()).status()));
  EXPECT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{2, 3, 4, 5}));
}

// --- Followers ---

class FollowerTest : public CompactionTest {
 protected:
  void SetUp() override {
    CompactionTest::SetUp();
    follower_ = *Log::Open(&files_, "data/follower-0", options_);
  }
  // Fetches once; false if the follower has to begin anew.
  bool Fetch(int64_t bytes = 100) {
    const CompactionMarks& marks = log_->compaction();
    if (!*follower_->FollowCompaction(marks.gaps_to, marks.purged_to)) return false;
    const auto read = *log_->Read(follower_->end_offset(), log_->end_offset(), bytes, true);
    const auto appended =
        follower_->AppendAsFollower(SharedBytes::FromString(*read.ToBytes()), now_);
    EXPECT_TRUE(appended.ok()) << appended.status();
    return true;
  }
  void PurgeATombstoneThatTheFollowerLacks() {
    Put({{"a", "1"}});
    ASSERT_TRUE(Fetch());
    Put({{"a", std::nullopt}});
    Put({{"b", "1"}});
    Seal();
    ASSERT_TRUE(Compact().ok());
    now_ += 25 * kHour;
    Put({{"c", "1"}});
    Seal();
    ASSERT_TRUE(Compact().ok());
  }
  std::unique_ptr<Log> follower_;
};

TEST_F(FollowerTest, CopiesWhatIsLeft) {
  for (int i = 0; i < 10; ++i) Put({{"a", "1"}, {i < 5 ? "b" : "c", "1"}}, {}, 1 + i / 3);
  Seal();
  Put({{"d", "1"}}, {}, 4);
  ASSERT_TRUE(Compact().ok());
  while (follower_->end_offset() < log_->end_offset()) ASSERT_TRUE(Fetch());
  EXPECT_EQ(OffsetsOf(*follower_), OffsetsOf(*log_));
  EXPECT_EQ(follower_->epochs().entries(), log_->epochs().entries());
  EXPECT_EQ(follower_->compaction().gaps_to, Offset(20));
  // Read back after the death of the process, before anything was flushed and after.
  for (int i = 0; i < 2; ++i) {
    follower_.reset();
    files_.Kill();
    follower_ = *Log::Open(&files_, "data/follower-0", options_);
    EXPECT_EQ(follower_->end_offset(), Offset(21));
    EXPECT_EQ(follower_->recovery().bytes_cut, 0);
    EXPECT_EQ(OffsetsOf(*follower_), (std::vector<int64_t>{9, 18, 19, 20}));
  }
}

// A retry that was taken for a new batch would bring an old value back as the last one.
TEST_F(FollowerTest, ARetryOfWhatWasCompactedIsKnown) {
  BatchOptions options = InTransaction(7, 0);
  options.transactional = false;
  for (; options.base_sequence < 9; ++options.base_sequence) Put({{"a", "1"}}, options);
  Seal();
  ASSERT_TRUE(Compact().ok());
  ASSERT_EQ(OffsetsOf(*log_), (std::vector<int64_t>{8}));
  while (follower_->end_offset() < log_->end_offset()) ASSERT_TRUE(Fetch());
  const auto retry = [&](int32_t sequence) {
    options.base_sequence = sequence;
    const std::string batch = KeyedBatch({{"a", "1"}}, options);
    return follower_->producers().table().Check(*RecordBatchView::Parse(batch)).verdict;
  };
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(retry(4), ProducerVerdict::kDuplicate) << "one of the last five";
    EXPECT_EQ(retry(1), ProducerVerdict::kOutOfOrderSequence);
    follower_.reset();
    files_.Kill();
    follower_ = *Log::Open(&files_, "data/follower-0", options_);
  }
}

TEST_F(FollowerTest, AGapThatNobodyAnnouncedIsRefused) {
  Put({{"a", "1"}});
  Put({{"a", "2"}});
  Put({{"a", "3"}});
  const auto third = *log_->Read(Offset(2), Offset(3), 1, true);
  const auto appended =
      follower_->AppendAsFollower(SharedBytes::FromString(*third.ToBytes()), now_);
  EXPECT_TRUE(absl::IsOutOfRange(appended.status()));
}

TEST_F(FollowerTest, WhoMissedADeletionBeginsAnew) {
  PurgeATombstoneThatTheFollowerLacks();
  EXPECT_FALSE(Fetch());
  ASSERT_TRUE(follower_->TruncateFullyAndStartAt(Offset(0)).ok());
  // What it copies from now on lacks the deletion, and what that ended.
  while (follower_->end_offset() < log_->end_offset()) ASSERT_TRUE(Fetch(1));
  EXPECT_EQ(LastValues(*follower_), LastValues(*log_));
  EXPECT_EQ(follower_->compaction().purged_to, Offset(2));
}

TEST_F(FollowerTest, AReplicaRemembersThatItPurgedBeforeItsLeader) {
  PurgeATombstoneThatTheFollowerLacks();
  // It follows a leader that still has the tombstone, and then leads.
  ASSERT_TRUE(*log_->FollowCompaction(Offset(0), /*purged_to=*/Offset(0), /*begun_since=*/true));
  EXPECT_EQ(log_->compaction().purged_to, Offset(2));
  EXPECT_FALSE(Fetch());
}

TEST_F(CompactionTest, ACutBelowWhatWasCompactedTakesEverything) {
  Put({{"a", "1"}, {"b", "1"}});
  Put({{"a", "2"}});
  Seal();
  Put({{"c", "1"}});
  Put({{"c", "2"}});
  ASSERT_TRUE(Compact().ok());
  ASSERT_TRUE(log_->TruncateTo(Offset(4)).ok());
  EXPECT_EQ(log_->end_offset(), Offset(4));
  ASSERT_TRUE(log_->TruncateTo(Offset(2)).ok());
  EXPECT_EQ(log_->end_offset(), Offset(0));
  EXPECT_EQ(log_->compaction(), CompactionMarks());
}

// --- Crashes ---

// Fills a log with random writes of few keys: transactions that end either way, deletions, epochs.
void Fill(Log* log, Random& random, int batches) {
  std::map<int64_t, int32_t> sequences;
  std::set<int64_t> open;
  int32_t epoch = log->latest_epoch().value_or(LeaderEpoch(1)).value();
  for (int i = 0; i < batches; ++i) {
    epoch += random.Chance(0.1);
    const auto producer = static_cast<int64_t>(random.Below(3));
    std::string batch;
    if (open.contains(producer) && random.Chance(0.5)) {
      batch = Marker(producer, random.Chance(0.5));
      open.erase(producer);
    } else {
      std::vector<Write> writes;
      for (uint64_t n = random.Below(4); n < 4; ++n) {
        Write& write = writes.emplace_back();
        write.key = std::string(1, static_cast<char>('a' + random.Below(6)));
        if (!random.Chance(0.2)) write.value = std::to_string(i);
      }
      BatchOptions options;
      if (random.Chance(0.6)) {
        options = InTransaction(producer, sequences[producer]);
        sequences[producer] += static_cast<int32_t>(writes.size());
        open.insert(producer);
      }
      if (random.Chance(0.3)) options.codec = CompressionCodec::kLz4;
      batch = KeyedBatch(writes, options);
    }
    const auto appended = AppendAt(*log, std::move(batch), epoch, AppendOrigin::kCoordinator);
    QCHECK(appended.ok());
    if (random.Chance(0.15)) QCHECK(log->Roll(0).ok());
  }
  for (const int64_t producer : open) {
    QCHECK(AppendAt(*log, Marker(producer, random.Chance(0.5)), epoch, AppendOrigin::kCoordinator)
               .ok());
  }
  QCHECK(log->Roll(0).ok());
  QCHECK(log->Flush().ok());
}

// A compaction that ends at any of its operations, by a failure, by the death of the process or of
// the machine, leaves what readers see.
TEST_F(CompactionTest, ReadersSeeTheSameWhereverItEnds) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    for (int64_t survived = seed % 7; survived < 100; survived += 7) {
      SCOPED_TRACE(absl::StrFormat("seed %d, %d operations", seed, survived));
      SeededRandom random(seed);
      files_.Wipe();
      ASSERT_TRUE(files_.CreateDirectories("data").ok());
      ASSERT_TRUE(files_.SyncDirectory(".").ok());
      Open();
      Fill(log_.get(), random, 25);
      if (random.Chance(0.5)) {
        ASSERT_TRUE(Compact().ok());
        now_ += random.Chance(0.5) ? 25 * kHour : 0;
        Fill(log_.get(), random, 10);
      }
      const auto before = LastValues(*log_);
      const Offset end = log_->end_offset();
      const int64_t last = files_.operations() + survived;
      const bool dies = random.Chance(0.7);
      files_.set_hook([&](MemoryFileSystem::Op, const std::string&) {
        return files_.operations() <= last ? absl::OkStatus() : absl::DataLossError("the end");
      });
      const bool done = Compact().ok();
      if (dies) {
        options_.recovery_point = end;
        log_.reset();
        if (random.Chance(0.5)) {
          files_.Crash(random);
        } else {
          files_.Kill();
        }
        files_.set_hook({});
        Open();
        options_.recovery_point = Offset(0);
      }
      files_.set_hook({});
      ASSERT_EQ(log_->end_offset(), end);
      ASSERT_EQ(LastValues(*log_), before);
      if (dies) {
        ASSERT_TRUE(Compact().ok());
        ASSERT_EQ(LastValues(*log_), before);
      }
      log_.reset();
      if (done) break;
    }
  }
}

}  // namespace
}  // namespace quorate
