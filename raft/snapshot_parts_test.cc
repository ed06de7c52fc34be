// The parts of a RaftNode that take and fetch snapshots, each alone.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>

#include "raft/snapshot_receiver.h"
#include "raft/snapshot_taker.h"
#include "raft/testing/part_world.h"

namespace quorate {
namespace {

class State final : public SnapshotState {
 public:
  State(int64_t end, int term) : end_(end), term_(term) {}
  LogIndex end() const override { return end_; }
  Term term() const override { return term_; }
  absl::Status Write(
      size_t, absl::FunctionRef<absl::Status(std::vector<std::string>)> sink) const override {
    return sink({"all there is"});
  }

 private:
  const LogIndex end_;
  const Term term_;
};

// --- Taking ---

struct TakerTest : ::testing::Test {
  // Over a log with 5 records.
  void Open() {
    at.config.snapshot_bytes = 100;
    at.config.snapshot_interval = std::chrono::seconds(60);
    at.config.snapshot_retention = {0, -1};
    at.config.snapshot_state = [this] { return state; };
    at.Open(5);
    taker = std::make_unique<SnapshotTaker>(at.config, at.environment, *at.core, at.lineage, &at,
                                            at.stored.log.get(), at.stored.snapshots.get());
  }
  void Deliver(int64_t bytes) {
    at.Run([&] {
      taker->NoteDelivered(bytes);
      taker->MaybeTake();
    });
  }

  PartWorld at;
  std::shared_ptr<const SnapshotState> state = std::make_shared<State>(3, 1);
  std::unique_ptr<SnapshotTaker> taker;
};

TEST_F(TakerTest, TakesASnapshotOnceTheLogHasGrownEnough) {
  Open();
  Deliver(99);
  EXPECT_TRUE(at.inputs.empty());
  Deliver(1);
  const auto taken = at.Given<raft::SnapshotTaken>();
  ASSERT_EQ(taken.size(), 1u);
  EXPECT_EQ(taken[0].snapshot, (raft::SnapshotId{LogIndex(3), Term(1)}));
  EXPECT_EQ(taken[0].log_start, LogIndex(0));  // the log stays while there is one snapshot only
  EXPECT_EQ(at.stored.snapshots->newest(), taken[0].snapshot);
  EXPECT_EQ(taker->taken(), 1);
  Deliver(99);  // counts anew
  EXPECT_EQ(taker->taken(), 1);
}

TEST_F(TakerTest, TakesOneAfterAWhileIfTheLogHasGrownAtAll) {
  Open();
  at.Run([&] { taker->Start(); }, std::chrono::seconds(61));
  EXPECT_EQ(taker->taken(), 0);
  Deliver(1);
  EXPECT_EQ(taker->taken(), 1);
}

TEST_F(TakerTest, TheLogMayStartAtTheOlderOfTwo) {
  Open();
  Deliver(100);
  state = std::make_shared<State>(5, 1);
  Deliver(100);
  const auto taken = at.Given<raft::SnapshotTaken>();
  ASSERT_EQ(taken.size(), 2u);
  EXPECT_EQ(taken[1].log_start, LogIndex(3));
  at.Run([&] { EXPECT_TRUE(taker->DeleteLogBefore(LogIndex(3)).ok()); });
  EXPECT_EQ(at.stored.log->log_start_offset(), Offset(3));
}

TEST_F(TakerTest, AStateThatTheLogContradictsIsNotWritten) {  // scenario E1
  Open();
  state = std::make_shared<State>(3, 2);
  Deliver(100);
  EXPECT_EQ(taker->taken(), 0);
  state = std::make_shared<State>(3, 1);
  Deliver(0);  // not at once again
  EXPECT_EQ(taker->taken(), 0);
  at.world.RunFor(std::chrono::seconds(11));
  Deliver(0);
  EXPECT_EQ(taker->taken(), 1);
}

TEST_F(TakerTest, ANodeThatLeavesBeginsNone) {
  Open();
  at.node.shutting_down = true;
  Deliver(100);
  EXPECT_TRUE(at.inputs.empty());
}

// --- Fetching ---

struct ReceiverTest : ::testing::Test {
  ReceiverTest() {
    at.Open();
    receiver.emplace(at.config, at.environment, &at, at.stored.snapshots.get());
    EXPECT_TRUE(at.files.CreateDirectories("/leader").ok());
    EXPECT_TRUE(
        SnapshotStore::Write(&at.files, "/leader", {kId, 7, "cluster"}, State(9, 2), 1000).ok());
    bytes = ReadSnapshotPiece(&at.files, "/leader/" + SnapshotFileName(kId), 0, 1 << 20)->bytes;
  }
  // In two pieces.
  void Fetch(uint64_t download) {
    const size_t half = bytes.size() / 2;
    const auto last = static_cast<int64_t>(half);
    at.Run([&] {
      receiver->Write({download, kId, 0, false}, SharedBytes::FromString(bytes.substr(0, half)));
      receiver->Write({download, kId, last, true}, SharedBytes::FromString(bytes.substr(half)));
    });
  }
  bool HasPart() { return at.files.Exists(at.stored.snapshots->PartPathOf(kId, /*fetched=*/true)); }

  static constexpr raft::SnapshotId kId{LogIndex(9), Term(2)};
  PartWorld at;
  std::string bytes;
  std::optional<SnapshotReceiver> receiver;
};

TEST_F(ReceiverTest, AWholeSnapshotCanBePublished) {
  Fetch(4);
  const auto checked = at.Given<raft::SnapshotChecked>();
  ASSERT_EQ(checked.size(), 1u);
  EXPECT_EQ(checked[0].download, 4u);
  EXPECT_TRUE(checked[0].ok);
  EXPECT_EQ(at.stored.snapshots->newest().end, LogIndex(0));
  const auto snapshot = receiver->Publish(kId);
  ASSERT_TRUE(snapshot.ok()) << snapshot.status();
  EXPECT_EQ((*snapshot)->records, std::vector<std::string>{"all there is"});
  EXPECT_EQ(at.stored.snapshots->newest(), kId);
}

TEST_F(ReceiverTest, ADamagedOneIsReported) {
  bytes[bytes.size() / 2] ^= 1;
  Fetch(4);
  ASSERT_EQ(at.Given<raft::SnapshotChecked>().size(), 1u);
  EXPECT_FALSE(at.Given<raft::SnapshotChecked>()[0].ok);
}

TEST_F(ReceiverTest, APieceThatCannotBeKeptEndsTheDownload) {
  at.files.set_hook([](MemoryFileSystem::Op, const std::string&) {
    return absl::ResourceExhaustedError("full");
  });
  at.Run([&] { receiver->Write({4, kId, 0, false}, SharedBytes::FromString(bytes)); });
  ASSERT_EQ(at.Given<raft::SnapshotChecked>().size(), 1u);
  EXPECT_FALSE(at.Given<raft::SnapshotChecked>()[0].ok);
}

TEST_F(ReceiverTest, WhatIsNotWantedAnyMoreIsRemoved) {
  Fetch(4);
  receiver->KeepOnly(4);
  EXPECT_TRUE(HasPart());
  receiver->KeepOnly(5);
  EXPECT_FALSE(HasPart());
}

}  // namespace
}  // namespace quorate
