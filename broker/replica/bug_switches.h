// broker/replica/bug_switches.h
//
// Known bugs of replication that the simulator can switch on, to show that its checkers find them
// ("mutants", tests/sim/mutants). All are off in a real node. A1 and the like are scenarios.
//
// A value.
#pragma once

#include "storage/bug_switches.h"

namespace quorate {

struct ReplicaBugSwitches {
  // A1: a new follower cuts its log to its own high watermark instead of asking the leader.
  bool truncate_to_own_high_watermark = false;
  // A2: a leader compares a follower's log end with its own, but not the epochs of the records.
  bool leader_ignores_epochs = false;
  // A5: a follower whose next leader is the broker that led before does not compare logs again.
  bool skip_check_of_same_leader = false;
  // A6: a new leader's epoch begins, in its cache, at the high watermark instead of the log end.
  bool epoch_begins_at_high_watermark = false;
  // A10: a follower takes the high watermark from an answer that says that the logs diverge.
  bool believe_high_watermark_of_diverging_answer = false;
  // A11: an answer that comes after the partition left a fetcher counts as the answer to its latest
  // fetch.
  bool accept_answer_after_leaving = false;
  // A12: a follower applies the answer to a fetch from an older leader epoch.
  bool accept_stale_fetch_answer = false;
  // A14: an answer without records makes the follower forget its latest epoch.
  bool forget_epoch_after_empty_answer = false;
  // A17: consumers get records above the high watermark.
  bool read_above_high_watermark = false;
  // A17: the same on followers only.
  bool follower_reads_above_high_watermark = false;
  // A17: a follower gives read_committed consumers the records of open transactions.
  bool follower_reads_above_last_stable_offset = false;
  // A24: a follower serves consumers although it is out of sync, or cut off from its leader.
  bool stale_follower_serves = false;
  // B2: the high watermark moves, and acks=all is answered, below min.insync.replicas.
  bool ignore_min_isr = false;
  // B3: a replica may join the ISR before it holds all that the leader had at its election.
  bool join_before_epoch_start = false;
  // B4: fenced and stopping brokers are proposed for the ISR.
  bool propose_fenced_members = false;
  // B5: fetches of a broker's earlier process count for its present one.
  bool ignore_broker_epochs = false;
  // F19: a batch is appended before the pool has validated it.
  bool append_before_validation = false;
  // G21: stored batches are sent without being verified.
  bool send_unverified = false;
  // F5: checkpointed offsets count for any topic of their name, and a follower joins the ISR with
  // any log start offset.
  bool trust_offsets_by_name = false;
  // G21: no scrub reads logs back.
  bool never_scrub = false;
  // Scenario I2: a log is compacted up to its end, including records that are not committed and
  // transactions that are not decided.
  bool compact_uncommitted = false;
  // G11: the mark of a clean shutdown stays when the next run begins.
  bool keep_clean_mark = false;
  // G26: while a log's directory is absent, the replica begins an empty log at once.
  bool begin_anew_at_once = false;
  // G26: of two copies of a log the first in log.dirs counts.
  bool trust_stale_copy = false;
  // G26: once a log directory is found absent, the next intact log is reported as corrupt.
  bool absent_disk_corrupts_log = false;
  // G25: a copy on another disk keeps what was cut off the log while it was made.
  bool copy_ignores_cuts = false;
  // H5: all logs are opened at once, whatever else waits for a thread.
  bool open_all_at_once = false;
  // H5: a follower that diverges cuts its log on its loop.
  bool cut_on_loop = false;
  // H5: an append is acknowledged when its write begins.
  bool ack_before_write = false;
  // H5: a follower fetches, and cuts its log, while a write to it is in progress.
  bool truncate_during_write = false;
  // O2: a log may be opened in a directory that does not belong to a partition.
  bool open_any_directory = false;
  // acks=all is answered at the append, before any follower has the records.
  bool ack_before_isr = false;
  // Scenario I8: retention runs on every replica, by itself.
  bool followers_delete_by_age = false;
  // R1: a leader that cannot open its log does not report that.
  bool lead_without_log = false;
  // R2: a follower truncates records that an unclean election has lost, without saving them.
  bool truncate_without_saving = false;
  // R2: a log that the metadata does not assign is deleted, also after a rescue or an unclean
  // election.
  bool delete_unassigned_logs = false;
  // R7: a leader commits inherited records without reporting the epochs that they skip.
  bool hide_skipped_epochs = false;
  StorageBugSwitches storage;
};

}  // namespace quorate
