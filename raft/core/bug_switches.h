// raft/core/bug_switches.h
//
// BugSwitches turn single rules of the protocol off, one by one, so that tests can show that the
// simulation finds the damage (tests/sim/mutants). All are off by default. The core is pure, so it
// reads no mutants: its tests set the switches, and raft/raft_config.cc fills them for a node.
#pragma once

namespace quorate::raft {

struct BugSwitches {
  // A vote is granted, but (term, vote) is not written first: two leaders in one term after a
  // crash (scenario C4).
  bool vote_without_persisting = false;
  // Entries of earlier terms are committed by counting replicas (scenario C1).
  bool commit_earlier_terms_by_counting = false;
  // A fetch counts as an acknowledgement before its (term, index) was compared (scenario A21).
  bool trust_unverified_fetch = false;
  // The leader counts its own log up to the end, not up to what is fsynced (scenario C15).
  bool commit_before_own_fsync = false;
  // Stepping down within a term forgets the vote (scenario C3).
  bool forget_vote_on_step_down = false;
  // A vote is granted to a candidate with a shorter log (scenario C8).
  bool vote_ignores_log = false;
  // A20: the leader serves before it has committed a record of its own term.
  bool active_before_first_commit = false;
  // C6: a leader that restarts still leads its term, although it may have lost records.
  bool restart_as_leader = false;
  // A completed flush counts although the log was cut in between (scenario C12).
  bool trust_stale_flush = false;
  // C17: a leader answers readers without asking a majority whether it still leads.
  bool confirm_reads_alone = false;
  // C16: a term from before the start of the leader's log counts as a match.
  bool match_unknown_terms = false;
  // D2: majorities are counted with the last committed voters, not with the last voters in the log.
  bool count_committed_voters = false;
  // D11: a voter is identified by its node id alone, whatever disk it has.
  bool ignore_directories = false;
  // D12: voters still count after their record was truncated away.
  bool keep_truncated_voters = false;
  // A restarted node truncates records that it knew to be committed.
  bool forget_commits = false;
  // A voter whose log is lost votes for candidates that lack the same records.
  bool trust_lost_log = false;
  // The voters of a static quorum are not bound to disks, so an empty one votes at once.
  bool vote_with_any_disk = false;
  // An election has the same deadline however long votes take to store.
  bool fixed_election_timeout = false;
};

}  // namespace quorate::raft
