// What the listeners of a RaftNode hear, and when.
#include "raft/announcements.h"

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "raft/testing/part_world.h"

namespace quorate {
namespace {

class Listener final : public MetadataListener {
 public:
  void OnCommit(const std::vector<std::shared_ptr<const MetadataBatch>>& batches) override {
    for (const auto& batch : batches) Hear("commit " + std::to_string(batch->first.value()));
  }
  void OnSnapshot(const std::shared_ptr<const MetadataSnapshot>& snapshot) override {
    Hear("snapshot " + std::to_string(snapshot->end.value()));
  }
  void OnLeaderChange(const QuorumLeader& leader) override {
    Hear("leader " + std::to_string(leader.leader.value()));
  }
  void OnBecomeActive(Term term) override { Hear("active " + std::to_string(term.value())); }

  std::vector<std::string> heard;
  std::function<void()> then;

 private:
  void Hear(std::string what) {
    heard.push_back(std::move(what));
    if (then) then();
  }
};

// Node 1 is the only voter; its log holds two records.
struct AnnouncementsTest : ::testing::Test {
  AnnouncementsTest() {
    at.config.voters = {{NodeId(1), {at.config.endpoint, Uuid()}}};
    at.Open(2);
    taker.emplace(at.config, at.environment, *at.core, at.lineage, &at, at.stored.log.get(),
                  at.stored.snapshots.get());
    Begin(nullptr);
  }
  void Begin(std::shared_ptr<const MetadataSnapshot> newest) {
    announcements.emplace(at.environment, *at.core, *at.stored.log, &at, &*taker,
                          std::move(newest));
    announcements->Add(&listener);
  }
  static std::shared_ptr<const MetadataSnapshot> Snapshot(int end) {
    auto snapshot = std::make_shared<MetadataSnapshot>();
    snapshot->end = LogIndex(end);
    snapshot->term = Term(1);
    return snapshot;
  }
  void Tell() {
    at.Run([&] { announcements->Tell(); });
  }
  using Heard = std::vector<std::string>;

  PartWorld at;
  Listener listener;
  std::optional<SnapshotTaker> taker;
  std::optional<Announcements> announcements;
};

TEST_F(AnnouncementsTest, ComeInOrderAndOnce) {
  announcements->NoteLeader({Term(2), NodeId(1)});
  announcements->NoteLeader({Term(2), NodeId(1)});
  Tell();
  EXPECT_EQ(listener.heard, Heard{"leader 1"});
  at.Append("of the core's term");  // stands for its leader-change record
  at.Lead();
  Tell();
  Tell();
  EXPECT_EQ(listener.heard, (Heard{"leader 1", "commit 0", "commit 1", "commit 2", "active 2"}));
}

TEST_F(AnnouncementsTest, ASnapshotComesBeforeWhatFollowsIt) {
  Begin(Snapshot(1));
  at.Append("of the core's term");
  at.Lead();
  Tell();
  EXPECT_EQ(listener.heard, (Heard{"snapshot 1", "commit 1", "commit 2", "active 2"}));
  announcements->NoteInstalled(Snapshot(2));  // known already
  Tell();
  EXPECT_EQ(listener.heard.size(), 4u);
}

TEST_F(AnnouncementsTest, WhoHasTheStateHearsOfTheRestOnly) {
  Begin(Snapshot(1));
  announcements->StartAt(LogIndex(2));
  at.Append("of the core's term");
  at.Lead();
  Tell();
  EXPECT_EQ(listener.heard, (Heard{"commit 2", "active 2"}));
}

TEST_F(AnnouncementsTest, AStarvedNodeTellsOnlyWhoLeads) {
  announcements->NoteInstalled(Snapshot(9));
  announcements->NoteLeader({Term(2), NodeId(1)});
  at.node.starved = true;
  Tell();
  EXPECT_EQ(listener.heard, Heard{"leader 1"});
  at.node.starved = false;
  Tell();
  EXPECT_EQ(listener.heard.back(), "snapshot 9");
}

TEST_F(AnnouncementsTest, AListenerMayEndThem) {
  listener.then = [&] { announcements.reset(); };
  announcements->NoteLeader({Term(2), NodeId(1)});
  announcements->NoteLeader({Term(3), NodeId(1)});
  Tell();
  EXPECT_EQ(listener.heard, Heard{"leader 1"});
}

}  // namespace
}  // namespace quorate
