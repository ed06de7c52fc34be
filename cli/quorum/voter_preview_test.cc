#include "cli/quorum/voter_preview.h"

#include <gtest/gtest.h>

#include "absl/strings/str_join.h"

namespace quorate {
namespace {

using Kind = VoterChange::Kind;

Uuid Directory(int32_t node) { return Uuid::FromBytes(std::string(16, static_cast<char>(node))); }

// Node 1 leads 1 to `voters`, all up; node 9 follows as an observer.
QuorumView Quorum(int32_t voters) {
  QuorumView view;
  view.leader_id = 1;
  view.dynamic_voters = true;
  for (int32_t id = 1; id <= voters; ++id) {
    view.replicas.push_back({id, Directory(id).ToString(), true, "host:9093", 100, 0, 10, 10});
  }
  view.replicas.push_back({9, Directory(9).ToString(), false, "", 100, 0, 10, 10});
  return view;
}

VoterChange Change(Kind kind, int32_t node) {
  VoterChange change;
  change.kind = kind;
  change.voter.node = NodeId(node);
  if (kind == Kind::kAdd) {
    change.voter.directory = Directory(node);
    change.endpoint = {"host", 9093};
  }
  return change;
}

std::string Said(const QuorumView& view, const VoterChange& change) {
  const absl::StatusOr<VoterPreview> preview = PreviewOf(view, change);
  if (!preview.ok()) return "refused: " + std::string(preview.status().message());
  std::string text = ToString(*preview);
  for (const std::string& risk : preview->risks) text += "; " + risk;
  return text;
}

TEST(VoterPreviewTest, SaysWhoVotesAfterwards) {
  EXPECT_EQ(Said(Quorum(2), Change(Kind::kAdd, 9)),
            "Nodes 1, 2, 9 would vote; 2 of them have to be up");
  EXPECT_EQ(Said(Quorum(4), Change(Kind::kRemove, 4)),
            "Nodes 1, 2, 3 would vote; 2 of them have to be up");
}

TEST(VoterPreviewTest, NamesWhatIsAtRisk) {
  EXPECT_EQ(Said(Quorum(3), Change(Kind::kRemove, 1)),
            "Nodes 2, 3 would vote; 2 of them have to be up; it is the active controller: another "
            "one takes over first; the next controller that fails stops the cluster; 2 voters "
            "survive no more failures than 1");
  QuorumView view = Quorum(3);
  view.replicas[2].last_fetch_age_ms = 60'000;
  EXPECT_EQ(Said(view, Change(Kind::kRemove, 2)),
            "Nodes 1, 3 would vote; 2 of them have to be up; the cluster would stall, as "
            "node 3 is down; 2 voters survive no more failures than 1");
  view = Quorum(2);
  view.replicas[2].last_caught_up_age_ms = 60'000;
  view.replicas[2].lag = 7;
  EXPECT_NE(Said(view, Change(Kind::kAdd, 9)).find("node 9 is 7 records behind"),
            std::string::npos);
  EXPECT_NE(Said(view, Change(Kind::kAdd, 8)).find("node 8 does not follow"), std::string::npos);
}

TEST(VoterPreviewTest, RefusesWhatTheQuorumWould) {
  EXPECT_EQ(Said(Quorum(3), Change(Kind::kAdd, 3)), "refused: node 3 votes already");
  EXPECT_EQ(Said(Quorum(1), Change(Kind::kRemove, 1)), "refused: the last voter cannot be removed");
  EXPECT_EQ(Said(Quorum(3), Change(Kind::kRemove, 9)).substr(0, 19), "refused: no voter 9");
  EXPECT_EQ(Said(Quorum(3), Change(Kind::kUpgrade, -1)),
            "refused: the voters can be changed already (kraft.version 1)");
  QuorumView view = Quorum(3);
  view.dynamic_voters = false;
  EXPECT_NE(Said(view, Change(Kind::kAdd, 9)).find("quorum upgrade"), std::string::npos);
  EXPECT_EQ(Said(view, Change(Kind::kUpgrade, -1)),
            "Nodes 1, 2, 3 would vote; 2 of them have to be up");
  view.leader_id = -1;
  EXPECT_NE(Said(view, Change(Kind::kRemove, 3)).find("no controller is active"),
            std::string::npos);
}

}  // namespace
}  // namespace quorate
