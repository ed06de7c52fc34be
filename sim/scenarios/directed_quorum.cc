// The metadata quorum and broken networks: groups C and L.
#include <algorithm>

#include "raft/raft_node.h"
#include "raft/voter_change.h"
#include "sim/scenarios/directed.h"

namespace quorate::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using End = SimNode::End;

void FiveNodes(Scenario* scenario) {
  scenario->nodes = 5;
  scenario->controllers = 5;
}

void WithQuotaChanger(Scenario* scenario) { scenario->quota_samples = 11; }

void FiveVotersThatChange(Scenario* scenario) {
  FiveNodes(scenario);
  scenario->dynamic_voters = true;
  scenario->two_disks = true;
}

void AndManySnapshots(Scenario* scenario) {
  FiveVotersThatChange(scenario);
  scenario->snapshot_bytes = 2'000;
  scenario->snapshot_piece_bytes = 256;
}

// Asks for `node` to vote, or to vote no more.
void ChangeVoter(SimNode& leader, const SimNode& node, VoterChange::Kind kind) {
  VoterChange change;
  change.kind = kind;
  change.voter = node.replica_key();
  if (kind == VoterChange::Kind::kAdd) change.endpoint = {node.host(), 9093};
  leader.Do([&] { leader.raft().ChangeVoters(change, [](const absl::Status&) {}); });
}

bool AllAgreeOnVoters(Stage& stage) {
  const auto& nodes = stage.nodes();
  return std::all_of(nodes.begin(), nodes.end(), [&](const auto& node) {
    return node->up() && node->voters() == nodes.front()->voters();
  });
}

// The last node that is not the active controller.
SimNode* NotTheController(Stage& stage) {
  SimNode* last = nullptr;
  for (const auto& node : stage.nodes()) {
    if (node.get() != stage.ActiveController()) last = node.get();
  }
  return last;
}

bool HasController(Stage& stage) { return stage.ActiveController() != nullptr; }

// A leader serves nothing before it has committed a record of its own term: it takes over while a
// follower's disk holds the commit up, and inherits a record that it does not know to be committed.
void A20(Stage& stage) {
  for (int round = 0; round < 4 && stage.ok(); ++round) {
    SimNode* const old = stage.ActiveController();
    for (const auto& node : stage.nodes()) node->SlowDown({Micros(30'000), Micros(150'000)});
    QuotaValues change = {};
    change[kFetchQuota] = 1e9 + round;
    stage.quotas().Set({{std::nullopt, "nobody", std::nullopt}}, change);
    stage.Wait("a follower has an uncommitted record", [&] {
      return std::ranges::any_of(stage.nodes(), [&](const auto& node) {
        return node.get() != old &&
               node->raft().core().log_end() > node->raft().core().commit_index();
      });
    });
    stage.Restart(*old, End::kProcess, milliseconds(600));
    stage.WaitForAnotherController(old);
    SimNode* const next = stage.ActiveController();
    stage.Wait("it serves", [&] { return next->raft().core().is_active_leader(); });
    for (const auto& node : stage.nodes()) node->SlowDown(stage.scenario().pool);
    stage.WaitForAllInSync();
  }
}

void C5(Stage& stage) {
  for (int round = 0; round < 4 && stage.ok(); ++round) {
    const int32_t term = stage.QuorumTerm();
    for (const auto& node : stage.nodes()) {
      node->Crash(round % 2 == 0 ? End::kProcess : End::kMachine);
    }
    for (const auto& node : stage.nodes()) node->StartLater(Millis(5));
    stage.Wait("a controller", [&] { return HasController(stage); });
    stage.Expect(stage.QuorumTerm() >= term, "terms survive a restart of all");
    stage.WaitForAllInSync();
  }
}

void C6(Stage& stage) {
  for (int round = 0; round < 5 && stage.ok(); ++round) {
    stage.RunFor(milliseconds(400));
    SimNode* const active = stage.ActiveController();
    const int32_t term = stage.QuorumTerm();
    stage.Restart(*active, round % 2 == 0 ? End::kMachine : End::kProcess, Millis(1));
    stage.Wait("a leader of a later term", [&] {
      SimNode* const now = stage.ActiveController();
      if (now == active) {
        stage.Expect(now->raft().leader().term.value() > term, "never again in the same term");
      }
      return now != nullptr && now->raft().leader().term.value() > term;
    });
    stage.WaitForAllInSync();
  }
}

// The leader leaves in order while a change of voters is in its log and not committed: whoever
// follows it finishes the change or takes it back, for all nodes alike.
void C18(Stage& stage) {
  for (int round = 0; round < 6 && stage.ok(); ++round) {
    SimNode* const leader = stage.ActiveController();
    const SimNode* const other = NotTheController(stage);
    for (const auto& node : stage.nodes()) node->SlowDown({Micros(30'000), Micros(150'000)});
    const bool votes = leader->voters().ContainsNode(other->id());
    ChangeVoter(*leader, *other, votes ? VoterChange::Kind::kRemove : VoterChange::Kind::kAdd);
    leader->ShutDown(seconds(6));
    leader->StartLater(seconds(7));
    stage.WaitForAnotherController(leader);
    for (const auto& node : stage.nodes()) node->SlowDown(stage.scenario().pool);
    stage.WaitForAllInSync();
    stage.Wait("all know the same voters", [&] { return AllAgreeOnVoters(stage); });
  }
}

// Writes to a disk take longer than elections may: no election storm.
void C19(Stage& stage) {
  const int32_t term = stage.QuorumTerm();
  for (const auto& node : stage.nodes()) node->SlowDown({Micros(350'000), Micros(700'000)});
  stage.RunFor(seconds(20));
  stage.Expect(stage.QuorumTerm() <= term + 12, "slow disks cause no election storm");
  for (const auto& node : stage.nodes()) node->SlowDown(stage.scenario().pool);
  stage.WaitForAllInSync();
}

// Cloudflare's: node 4 reaches 2 only, node 5 reaches 3 only; 1, 2 and 3 reach each other.
void C21(Stage& stage) {
  for (int32_t a = 1; a <= 5; ++a) {
    for (int32_t b = a + 1; b <= 5; ++b) {
      const bool linked = b <= 3 || (a == 2 && b == 4) || (a == 3 && b == 5);
      if (!linked) stage.CutBoth(stage.node(a), stage.node(b));
    }
  }
  stage.RunFor(seconds(5));
  stage.Wait("a controller among those that reach a majority",
             [&] { return HasController(stage); });
  const int32_t term = stage.QuorumTerm();
  stage.RunFor(seconds(20));
  stage.Expect(stage.QuorumTerm() <= term + 2, "a leader that reaches a majority stays");
  stage.HealLinks();
  stage.WaitForAllInSync();
}

// A node that was away for long comes back: the leader stays (pre-vote).
void C22(Stage& stage) {
  SimNode* const away = NotTheController(stage);
  stage.Isolate(*away);
  stage.RunFor(seconds(10));
  const int32_t term = stage.QuorumTerm();
  stage.HealLinks();
  stage.RunFor(seconds(3));
  stage.Expect(stage.QuorumTerm() == term, "who returns does not depose the leader");
  stage.WaitForAllInSync();
}

// Followers' links are slow when a leader begins: it goes on, no step-down loop.
void C24(Stage& stage) {
  stage.Weather({.low = Micros(20'000), .high = Micros(90'000)});
  SimNode* const old = stage.ActiveController();
  stage.Restart(*old, End::kProcess, seconds(1));
  stage.WaitForAnotherController(old);
  stage.RunFor(seconds(3));
  const int32_t term = stage.QuorumTerm();
  stage.RunFor(seconds(10));
  stage.Expect(stage.QuorumTerm() <= term + 1, "no step-down loop");
  stage.Weather({});
  stage.WaitForAllInSync();
}

// A voter that lags behind the log's start is removed while it fetches a snapshot: it gets the rest
// as an observer, and can vote again.
void D8(Stage& stage) {
  SimNode* const lagging = NotTheController(stage);
  stage.Isolate(*lagging);
  const LogIndex end = lagging->raft().core().log_end();
  SimNode* const busy = stage.nodes()[0].get() == stage.ActiveController() ? stage.nodes()[1].get()
                                                                           : stage.nodes()[0].get();
  while (stage.ok() && stage.ActiveController()->raft().core().log_start() <= end) {
    stage.Restart(*busy, End::kProcess, milliseconds(50));  // fills the metadata log
    stage.RunFor(seconds(2));
  }
  stage.Weather({.low = Micros(20'000), .high = Micros(40'000)});
  stage.HealLinks();
  stage.Wait("a snapshot is being fetched",
             [&] { return lagging->raft().core().snapshot_download().has_value(); });
  ChangeVoter(*stage.ActiveController(), *lagging, VoterChange::Kind::kRemove);
  stage.Wait("it votes no more", [&] {
    const SimNode* const leader = stage.ActiveController();
    return leader != nullptr && !leader->voters().ContainsNode(lagging->id());
  });
  stage.Weather(stage.scenario().links);
  stage.Wait("all know the same voters", [&] { return AllAgreeOnVoters(stage); });
  stage.Expect(lagging->raft().snapshots_installed() > 0, "it has installed a snapshot");
  stage.Wait("it votes again", [&] {
    SimNode* const leader = stage.ActiveController();
    if (leader == nullptr) return false;
    if (leader->voters().ContainsNode(lagging->id())) return true;
    ChangeVoter(*leader, *lagging, VoterChange::Kind::kAdd);
    return false;
  });
  stage.WaitForAllInSync();
}

// Rings, bridges, one-way cuts, flapping.
void L1(Stage& stage) {
  for (int round = 0; round < 3 && stage.ok(); ++round) {
    for (int32_t i = 1; i <= 5; ++i) {  // each reaches its neighbours only
      for (int32_t j = i + 2; j <= 5; ++j) {
        if (!(i == 1 && j == 5)) stage.CutBoth(stage.node(i), stage.node(j));
      }
    }
    stage.RunFor(seconds(5));
    stage.HealLinks();
    for (int32_t i = 1; i <= 5; ++i) {  // two halves that share node 3
      for (int32_t j = i + 1; j <= 5; ++j) {
        if (i < 3 && j > 3) stage.CutBoth(stage.node(i), stage.node(j));
      }
    }
    stage.RunFor(seconds(5));
    stage.HealLinks();
    for (int flap = 0; flap < 6; ++flap) {
      stage.CutOneWay(stage.node(1 + flap % 5), stage.node(1 + (flap + 2) % 5));
      stage.RunFor(seconds(1));
      stage.HealLinks();
    }
    stage.WaitForAllInSync();
  }
}

// SIGSTOP of leaders, controllers and followers for half to five session timeouts.
void L10(Stage& stage) {
  for (int round = 0; round < 6 && stage.ok(); ++round) {
    SimNode* const victim = round % 3 == 0   ? stage.LeaderOf()
                            : round % 3 == 1 ? stage.ActiveController()
                                             : stage.Follower();
    if (victim == nullptr) continue;
    stage.Hang(*victim, milliseconds(750) * (1 + round * 2));
    stage.WaitForAllInSync();
  }
}

}  // namespace

std::vector<DirectedScenario> QuorumScenarios() {
  return {
      {"A20", "a new leader serves nothing before it has committed in its term", A20,
       WithQuotaChanger},
      {"C5", "all restart at once", C5},
      {"C6", "a leader restarts at once: never again in the same term", C6},
      {"C18", "a leader leaves while a change of voters is under way", C18, FiveVotersThatChange},
      {"C19", "disks slower than the election timeout", C19},
      {"C21", "partial connectivity of five nodes", C21, FiveNodes},
      {"C22", "an isolated node returns", C22},
      {"C24", "slow followers during the leader's first record", C24},
      {"D8", "a voter is removed while it fetches a snapshot", D8, AndManySnapshots},
      {"L1", "rings, bridges and flapping one-way cuts", L1, FiveNodes},
      {"L10", "processes pause and resume", L10},
  };
}

}  // namespace quorate::sim
