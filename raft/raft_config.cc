#include "raft/raft_config.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"

namespace quorate {
namespace {

raft::BugSwitches EnabledBugs() {
  raft::BugSwitches bugs;
  bugs.vote_without_persisting = MUTANT("vote-without-persisting");
  bugs.commit_earlier_terms_by_counting = MUTANT("commit-earlier-terms-by-counting");
  bugs.trust_unverified_fetch = MUTANT("trust-unverified-fetch");
  bugs.commit_before_own_fsync = MUTANT("commit-before-own-fsync");
  bugs.forget_vote_on_step_down = MUTANT("forget-vote-on-step-down");
  bugs.vote_ignores_log = MUTANT("vote-ignores-log");
  bugs.active_before_first_commit = MUTANT("active-before-first-commit");
  bugs.restart_as_leader = MUTANT("restart-as-leader");
  bugs.trust_stale_flush = MUTANT("trust-stale-flush");
  bugs.confirm_reads_alone = MUTANT("confirm-reads-alone");
  bugs.match_unknown_terms = MUTANT("match-unknown-terms");
  bugs.count_committed_voters = MUTANT("count-committed-voters");
  bugs.ignore_directories = MUTANT("ignore-directories");
  bugs.keep_truncated_voters = MUTANT("keep-truncated-voters");
  bugs.trust_lost_log = MUTANT("trust-lost-log");
  bugs.vote_with_any_disk = MUTANT("vote-with-any-disk");
  bugs.fixed_election_timeout = MUTANT("fixed-election-timeout");
  return bugs;
}

}  // namespace

absl::Status CheckRaftConfig(const RaftConfig& config) {
  if (config.node_id < NodeId(0)) return absl::InvalidArgumentError("raft: no node id");
  if (config.directory_id.is_zero()) return absl::InvalidArgumentError("raft: no directory id");
  if (!config.voters.empty() && config.bootstrap_servers.empty() &&
      config.voters.contains(config.node_id) != config.is_controller) {
    return absl::InvalidArgumentError(
        absl::StrFormat("raft: node %d is %s the voters", config.node_id.value(),
                        config.is_controller ? "to vote but not among" : "no voter but among"));
  }
  if (config.fetch_wait >= config.fetch_timeout || config.election_timeout < Millis(1)) {
    return absl::InvalidArgumentError("raft: impossible timeouts");
  }
  if (config.max_batch_bytes < 1024) {
    return absl::InvalidArgumentError("raft: max_batch_bytes is below 1024");
  }
  return absl::OkStatus();
}

raft::CoreConfig CoreConfigOf(const RaftConfig& config) {
  raft::CoreConfig core;
  core.self = {config.node_id, config.directory_id};
  std::map<NodeId, Uuid> voters;
  for (const auto& [node, voter] : config.voters) voters[node] = voter.directory_id;
  core.voters = raft::VoterSet(voters);
  core.electable = config.is_controller;
  for (size_t i = 0; i < config.bootstrap_servers.size(); ++i) {
    if (config.bootstrap_servers[i] == config.endpoint) continue;
    core.bootstrap.push_back(kNoNode - 1 - static_cast<int32_t>(i));
  }
  core.election_timeout = config.election_timeout;
  core.fetch_timeout = config.fetch_timeout;
  core.check_quorum_timeout = config.check_quorum_timeout;
  core.fetch_wait = config.fetch_wait;
  // An observer whose fetch waits for news is not silent.
  core.add_voter_silence = std::max(core.add_voter_silence, config.fetch_timeout);
  core.unreachable_delay_max = std::min(core.unreachable_delay_max, config.election_timeout);
  core.unreachable_delay_min = std::min(core.unreachable_delay_min, core.unreachable_delay_max);
  core.fetch_bytes = config.max_batch_bytes;
  core.metadata_level = config.metadata_level;
  core.seen = config.seen.committed;
  core.bugs = EnabledBugs();
  return core;
}

}  // namespace quorate
