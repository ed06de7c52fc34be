// The parts of a RaftNode that know, and change, who votes and where; each alone.
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <optional>

#include "proto/quorate/raft.pb.h"
#include "raft/own_voter_entry.h"
#include "raft/peer_addresses.h"
#include "raft/read_barriers.h"
#include "raft/testing/part_world.h"
#include "raft/voter_changer.h"

namespace quorate {
namespace {

const Endpoint kOld{"old", 1}, kNew{"new", 2};

raft::VoterHistory Dynamic(std::map<NodeId, raft::Voter> voters) {
  return raft::VoterHistory(raft::VoterSet(std::move(voters)), /*dynamic=*/true);
}

raft::Request<raft::BeginTermRequest> BeginTerm(int term, int leader) {
  raft::BeginTermRequest begin;
  begin.term = Term(term);
  begin.leader = NodeId(leader);
  return {raft::RequestId{1}, begin};
}

// --- PeerAddresses ---

TEST(PeerAddresses, AreThoseOfTheConfigurationWhileThatNamesTheVoters) {
  PartWorld at;
  at.config.bootstrap_servers = {kOld, kNew};
  at.Open();
  PeerAddresses addresses(at.config, *at.core);
  addresses.Learn(NodeId(2), Term(9), kNew);
  EXPECT_EQ(addresses.Of(NodeId(1)), at.config.endpoint);
  EXPECT_EQ(addresses.Of(NodeId(2)), (Endpoint{"node", 9002}));
  EXPECT_EQ(addresses.Of(kNoNode - 2), kNew);  // the second bootstrap server
  EXPECT_EQ(addresses.Of(NodeId(7)).host, "");
  EXPECT_EQ(addresses.OfQuorum().size(), 3u);
}

TEST(PeerAddresses, ALeadersWordCountsBeforeTheVoterSetWhileItsTermLasts) {
  PartWorld at;
  at.Open();
  at.OpenCore(Dynamic({{NodeId(2), {Uuid({2}), kOld}}, {NodeId(3), {Uuid({3}), kOld}}}));
  PeerAddresses addresses(at.config, *at.core);
  EXPECT_EQ(addresses.Of(NodeId(2)), kOld);
  at.Feed(BeginTerm(2, 2));
  addresses.Learn(NodeId(2), Term(2), kNew);
  EXPECT_EQ(addresses.Of(NodeId(2)), kNew);
  at.Feed(BeginTerm(3, 3));
  EXPECT_EQ(addresses.Of(NodeId(2)), kOld);
}

// --- ReadBarriers ---

TEST(ReadBarriers, TellEachItsOutcomeOnce) {
  ReadBarriers reads;
  std::vector<absl::StatusCode> told;
  const auto note = [&](const absl::Status& status) { told.push_back(status.code()); };
  const uint64_t first = reads.Add(note);
  const uint64_t second = reads.Add(note);
  reads.Note({{second, true}, {first, false}});
  EXPECT_TRUE(told.empty());
  reads.Announce();
  reads.Note({{first, true}});
  reads.Announce();
  EXPECT_EQ(told, (std::vector{absl::StatusCode::kOk, absl::StatusCode::kFailedPrecondition}));
}

TEST(ReadBarriers, WhoIsToldMayEndThem) {
  auto reads = std::make_unique<ReadBarriers>();
  const uint64_t first = reads->Add([&](const absl::Status&) { reads.reset(); });
  const uint64_t second = reads->Add([](const absl::Status&) { FAIL(); });
  reads->Note({{first, true}, {second, true}});
  reads->Announce();
  EXPECT_EQ(reads, nullptr);
}

// --- VoterChanger ---

struct ChangerTest : ::testing::Test {
  // Node 1 is the only voter, and leads; or there is another one, and no leader yet.
  void Open(bool leads) {
    std::map<NodeId, raft::Voter> voters = {{NodeId(1), {Uuid({1}), kOld}}};
    if (!leads) voters[NodeId(2)] = {Uuid({2}), kOld};
    at.Open();
    at.OpenCore(Dynamic(voters));
    if (leads) at.Lead();
    changer = std::make_unique<VoterChanger>(at.config, at.environment, *at.core, addresses(), &at);
  }
  PeerAddresses& addresses() {
    known = std::make_unique<PeerAddresses>(at.config, *at.core);
    return *known;
  }
  // Node 1 moves to kNew.
  void Change(bool passed_on = false) {
    VoterChange change;
    change.kind = VoterChange::Kind::kUpdate;
    change.voter = {NodeId(1), Uuid({1})};
    change.endpoint = kNew;
    change.passed_on = passed_on;
    at.Run([&] { changer->Change(change, [&](const absl::Status& status) { outcome = status; }); });
  }

  PartWorld at;
  std::unique_ptr<PeerAddresses> known;
  std::unique_ptr<VoterChanger> changer;
  std::optional<absl::Status> outcome;
};

TEST_F(ChangerTest, AnswersOnceTheChangeIsCommitted) {
  Open(/*leads=*/true);
  Change();
  ASSERT_EQ(at.Given<raft::ChangeVoters>().size(), 1u);
  EXPECT_EQ(at.Given<raft::ChangeVoters>()[0].next.Find(NodeId(1))->endpoint, kNew);
  EXPECT_EQ(outcome, std::nullopt);
  at.Feed(at.inputs.back().event);
  changer->MaybeFinish();
  EXPECT_EQ(outcome, absl::OkStatus());
}

TEST_F(ChangerTest, DoesNotWaitForEver) {
  Open(/*leads=*/true);
  Change();
  at.world.RunFor(std::chrono::seconds(11));
  ASSERT_TRUE(outcome.has_value());
  EXPECT_EQ(outcome->code(), absl::StatusCode::kDeadlineExceeded);
}

TEST_F(ChangerTest, RefusesWhatCannotBeSteppedAtOnce) {
  Open(/*leads=*/true);
  at.node.persisting = true;
  Change();
  ASSERT_TRUE(outcome.has_value());
  EXPECT_EQ(outcome->code(), absl::StatusCode::kUnavailable);
  EXPECT_TRUE(at.inputs.empty());
}

TEST_F(ChangerTest, PassesOnToTheLeaderOnce) {
  Open(/*leads=*/false);
  Change();
  ASSERT_TRUE(outcome.has_value());  // nobody leads
  EXPECT_EQ(outcome->code(), absl::StatusCode::kUnavailable);

  at.Feed(BeginTerm(2, 2));
  known->Learn(NodeId(2), Term(2), kNew);
  TestRpcServer leader(&at.world);
  pb::ChangeVotersRequest request;
  leader.Register("Raft.ChangeVoters", &at.loop, [&](std::unique_ptr<RpcCall> call) {
    EXPECT_TRUE(request.ParseFromString(std::string(call->request())));
    call->Reply("");
  });
  ASSERT_TRUE(leader.Start(kNew).ok());
  outcome.reset();
  Change();
  EXPECT_EQ(outcome, absl::OkStatus());
  EXPECT_EQ(request.cluster_id(), "cluster");
  Change(/*passed_on=*/true);
  EXPECT_EQ(outcome->code(), absl::StatusCode::kUnavailable);
}

// --- OwnVoterEntry ---

TEST_F(ChangerTest, AWrongAddressOfItsOwnIsPutRight) {
  Open(/*leads=*/true);
  OwnVoterEntry entry(at.config, &at.loop, *at.core, at, changer.get());
  at.Run([&] { entry.MaybeChange(); }, Millis(900));
  EXPECT_TRUE(at.inputs.empty());
  at.world.RunFor(Millis(200));
  ASSERT_EQ(at.Given<raft::ChangeVoters>().size(), 1u);
  EXPECT_EQ(at.Given<raft::ChangeVoters>()[0].next.Find(NodeId(1))->endpoint, at.config.endpoint);
  at.Feed(at.inputs.back().event);
  EXPECT_EQ(WantedOwnChange(at.config, *at.core), std::nullopt);
}

TEST_F(ChangerTest, ANodeThatLeavesAsksForNothing) {
  Open(/*leads=*/true);
  OwnVoterEntry entry(at.config, &at.loop, *at.core, at, changer.get());
  at.node.shutting_down = true;
  at.Run([&] { entry.MaybeChange(); }, Millis(2000));
  EXPECT_TRUE(at.inputs.empty());
}

}  // namespace
}  // namespace quorate
