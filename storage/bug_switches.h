// storage/bug_switches.h
//
// StorageBugSwitches turn single rules of the log off, one by one, so that tests can show that the
// simulation finds the damage ("mutants", tests/sim/mutants). All are off in a real node.
//
// A value.
#pragma once

namespace quorate {

struct StorageBugSwitches {
  // A7: epochs without records at the end of the log survive a truncation to that offset, although
  // the leader sends records of other epochs.
  bool keep_conflicting_epochs = false;
  // A23: after retention has emptied a log, its offsets are assigned a second time.
  bool reuse_offsets_of_emptied_log = false;
  // G1: recovery does not check the CRC of the batches that it finds.
  bool trust_torn_tail = false;
  // G2: recovery stops at the first bad batch and leaves the bytes after it in the file.
  bool leave_what_lies_behind = false;
  // G1: recovery treats damage in flushed records as a torn tail.
  bool cut_flushed_damage = false;
  // G13: checkpoints, batch headers and indexes are believed without a checksum.
  bool trust_text_checkpoints = false;
  // H1: a failed fsync is tried again, and believed if it succeeds then.
  bool retry_failed_sync = false;
  // J2: a follower does not update its producer state from its leader's batches.
  bool producers_not_replicated = false;
  // J2: the log accepts the first batch of an unknown producer at any sequence, although an earlier
  // batch may still arrive.
  bool any_first_sequence = false;
  // J2: a transactional batch counts as a retry of one whose transaction has ended.
  bool duplicates_across_transactions = false;
  // J14: readers of committed records do not wait for open transactions.
  bool show_open_transactions = false;
  // Scenario I2: records of an aborted transaction replace older records with the same keys.
  bool compact_aborted = false;
  // Scenario I4: compacted segments are replaced without a note, so a start cannot finish a
  // replacement that a crash has interrupted.
  bool swap_without_note = false;
  // Scenario I6: a replica continues at its log end, although deletion markers after it were
  // removed in the meantime.
  bool ignore_purges = false;
  // J14: readers of committed records are not told which transactions were aborted.
  bool forget_aborted = false;
  // J14: after a restart, a log has forgotten its open transactions.
  bool forget_open_transactions = false;
  // J14: an aborted transaction is noted only if it began in the segment of its marker.
  bool lose_aborted_at_roll = false;
  // G28: a truncation leaves the log's entries in the write-ahead log.
  bool wal_keeps_truncated = false;
  // G28: a replay takes the groups of a released generation for new ones.
  bool wal_trusts_stale = false;
  // G28: a replay leaves the note of leader epochs as the power loss has left it.
  bool wal_forgets_epochs = false;
  // G28: a checkpoint releases entries although their log's flush has failed.
  bool wal_releases_unflushed = false;
  // G28: a corrupt write-ahead log counts as one with a torn last group.
  bool wal_ignores_faults = false;

  bool operator==(const StorageBugSwitches&) const = default;
};

}  // namespace quorate
