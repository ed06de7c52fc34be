#include "sim/cluster/mutants.h"

namespace quorate::sim {
namespace {

constexpr char kDense[] = "";
constexpr char kElections[] = "--profile elections";
constexpr char kBackupProfile[] = "--profile backup";
constexpr char kRegistryProfile[] = "--profile registry";
constexpr char kRecoveryProfile[] = "--profile recovery";
constexpr char kSlowProfile[] = "--profile slow";
// Leaders change while answers are on their way.
// Replicas miss records, and what happens to them.
constexpr char kAway[] = "--minutes 0.4 --faults isolation";
constexpr char kStormOptions[] = "--minutes 0.4 --faults storm,isolation,slow-disk,pause";
// Coordinators change within a session, and some of their appends fail.
constexpr char kFailovers[] = "--minutes 0.6 --faults clean-restart,isolation,process-crash";
// Voters come, go and lose their disks, while leaders fall.
constexpr char kVoters[] = "--minutes 0.6 --faults voters,isolation,process-crash,machine-crash";
// The metadata log lies among the partitions, and is read again.
constexpr char kOneDiskRestarts[] = "--minutes 0.4 --faults machine-crash";
constexpr char kReverts[] = "--minutes 0.4 --faults reverted-machine";

}  // namespace

// raft/core/bug_switches.h describes the mutants of Raft's state machine.
const std::vector<Mutant>& Mutants() {
  static const auto* mutants = new std::vector<Mutant>{
      // A new follower cuts its log to its own high watermark instead of asking the leader.
      {"A1", "truncate-to-own-high-watermark", kDense},
      // A leader compares a follower's log end with its own, but not the epochs of the records.
      {"A2", "leader-ignores-epochs", kDense},
      // A follower whose next leader is the broker that led before does not compare logs again.
      {"A5", "skip-check-of-same-leader", kDense},
      // A new leader's epoch begins, in its cache, at the high watermark instead of the log end.
      {"A6", "epoch-begins-at-high-watermark", kDense},
      // Epochs without records at the end of the log survive a truncation to that offset, although
      // the leader sends records of other epochs.
      {"A7", "keep-conflicting-epochs", kDense},
      // A follower takes the high watermark from an answer that says that the logs diverge.
      {"A10", "believe-high-watermark-of-diverging-answer", kDense},
      // An answer that comes after the partition left a fetcher counts as the answer to its latest
      // fetch.
      {"A11", "accept-answer-after-leaving", kStormOptions},
      // A follower applies the answer to a fetch from an older leader epoch.
      {"A12", "accept-stale-fetch-answer", "--scenario A12"},
      // An answer without records makes the follower forget its latest epoch.
      {"A14", "forget-epoch-after-empty-answer", kDense},
      // Consumers get records above the high watermark.
      {"A17", "read-above-high-watermark", kDense},
      // Consumers get records above the high watermark, from followers only.
      {"A17", "follower-reads-above-high-watermark", kDense},
      // A follower gives read_committed consumers the records of open transactions.
      {"A17", "follower-reads-above-last-stable-offset", kDense},
      // A follower serves consumers although it is out of sync, or cut off from its leader.
      {"A24", "stale-follower-serves", "--scenario A24"},
      {"A20", "active-before-first-commit", kDense},
      {"A21", "trust-unverified-fetch", kElections},
      // After retention has emptied a log, its offsets are assigned a second time.
      {"A23", "reuse-offsets-of-emptied-log", "--scenario A23"},
      // A replica that leaves an ISR that gets too small does not become an eligible leader (no
      // ELR).
      {"B1",
       "forget-eligible-replicas",
       "--scenario B1",
       {"forget-eligible-replicas", "elect-last-registered"}},
      // The high watermark moves, and acks=all is answered, below min.insync.replicas.
      {"B2", "ignore-min-isr", kDense},
      // A replica may join the ISR before it holds all that the leader had at its election.
      {"B3", "join-before-epoch-start", kDense},
      // Leaders propose fenced and stopping brokers for the ISR, and the controller admits them.
      {"B4", "admit-fenced-members", "--scenario B4"},
      // Fetches of a broker's earlier process count for its present one, and the controller does
      // not check the broker epochs in a proposal.
      {"B5", "ignore-broker-epochs", "--scenario B5"},
      // AlterPartition is answered when it is proposed, by a controller that may be deposed.
      {"B6", "answer-isr-before-commit", kDense},
      // The defences against reverted disks would hide a bug that elects an incomplete log.
      {"C1",
       "commit-earlier-terms-by-counting",
       kElections,
       {"commit-earlier-terms-by-counting", "ignore-forks", "vote-without-probing"}},
      {"C3", "forget-vote-on-step-down", kElections},
      {"C4", "vote-without-persisting", kElections},
      {"C6", "restart-as-leader", kElections},
      {"C8", "vote-ignores-log", kElections},
      {"C12", "trust-stale-flush", kElections},
      {"C13", "trust-lost-log", "--scenario C13b", {"trust-lost-log", "vote-with-any-disk"}},
      {"C13",
       "vote-with-any-disk",
       "--scenario C13c",
       {"vote-with-any-disk", "vote-without-probing"}},
      // A voter that starts does not ask the others what is committed.
      {"C13", "vote-without-probing", "--scenario C13d"},
      // Logs are compared by terms and indexes alone, and the commit index is not stored.
      {"C13", "ignore-forks", "--scenario C13e"},
      {"C15", "commit-before-own-fsync", kElections},
      {"C16", "match-unknown-terms", kElections},
      {"C17", "confirm-reads-alone", kElections},
      {"D2", "count-committed-voters", "--minutes 0.6 --faults voters"},
      // The defences against reverted disks are off here, too.
      {"D11",
       "ignore-directories",
       "--scenario C13c",
       {"ignore-directories", "ignore-forks", "vote-without-probing"}},
      {"D12", "keep-truncated-voters", kVoters},
      {"D16", "trust-changed-voters", "--scenario D16"},
      // A snapshot is named by the index of its last record, not by the index after it.
      {"E1", "snapshot-names-last-record", kElections},
      // The stored image's index is written before the image itself, and its hash is not compared.
      {"E9", "store-index-before-image", kDense},
      // A block of producer ids follows the one before, and is given out when it is proposed.
      {"F4", "answer-producer-ids-before-commit", kDense},
      // Checkpointed offsets count for any topic of their name, and a follower joins the ISR with
      // any log start offset.
      {"F5", "trust-offsets-by-name",
       "--minutes 0.4 --faults crash-at-a-point,crash-in-a-write,full-disk,admin-storm"},
      // Followers' requests wait for the memory that clients' requests have taken.
      {"F9", "followers-share-memory", "--scenario F9"},
      // A post to a stream loop can overtake an earlier one.
      {"F16", "reorder-posts", kDense},
      // The last response of a closed connection reaches the next one on its stream loop.
      {"F17", "respond-to-next-connection", kDense},
      // The request memory of a closed connection is not released.
      {"F18", "keep-memory-after-close", kDense},
      // An append is acknowledged when its write begins.
      {"H5d", "ack-before-write", kDense},
      // A follower fetches, and cuts its log, while a write to it is in progress.
      {"H5d", "truncate-during-write", kDense},
      // A batch is appended before the pool has validated it.
      {"F19", "append-before-validation", kDense},
      // Recovery does not check the CRC of the batches that it finds.
      {"G1", "trust-torn-tail", kDense},
      // Recovery treats damage in flushed records as a torn tail.
      {"G1", "cut-flushed-damage", "--profile beyond"},
      // Recovery stops at the first bad batch and leaves the bytes after it in the file.
      {"G2", "leave-what-lies-behind", "--minutes 1 --faults clean-restart,machine-crash"},
      // The mark of a clean shutdown stays when the next run begins.
      {"G11", "keep-clean-mark",
       "--minutes 0.4 --faults clean-restart,machine-crash,crash-in-a-write"},
      // Checkpoints, batch headers and indexes are believed without a checksum.
      {"G13", "trust-text-checkpoints", "--scenario G13c"},
      // Stored batches are sent without being verified.
      {"G21", "send-unverified", kDense},
      // A truncation leaves the log's entries in the write-ahead log.
      {"G28", "wal-keeps-truncated", kDense},
      // A replay takes the groups of a released generation for new ones.
      {"G28", "wal-trusts-stale", kDense},
      // A replay leaves the note of leader epochs as the power loss has left it.
      {"G28", "wal-forgets-epochs", kDense},
      // A checkpoint releases entries although their log's flush has failed.
      {"G28", "wal-releases-unflushed", "--scenario G28b"},
      // A corrupt write-ahead log counts as one with a torn last group.
      {"G28", "wal-ignores-faults", "--scenario G28c"},
      // A replay removes the write-ahead log after a sync of the whole disk, which hides errors.
      {"G28", "wal-trusts-syncfs", "--scenario G28e"},
      // A flush leaves the log's tail in memory.
      {"G29", "tail-stays-at-flush", "--scenario G29a"},
      // A tail counts as written although its write has failed.
      {"G29", "tail-dropped-after-error", "--scenario G29a"},
      // A log changes its disk although its tail could not be written.
      {"G29", "tail-left-by-move", "--scenario G29b"},
      // A log is opened again without the tail that it had.
      {"G29", "tail-forgotten-by-void", "--scenario G29b"},
      // The write of a record with acks=1 is deferred.
      {"G29", "tail-takes-acks-one", "--scenario G29c"},
      // No scrub reads logs back.
      {"G21", "never-scrub", "--scenario G21b"},
      // A copy on another disk keeps what was cut off the log while it was made.
      {"G25", "copy-ignores-cuts", "--faults disk-move,isolation,slow-disk"},
      // Once a log directory is found absent, the next intact log is reported as corrupt.
      {"G26", "absent-disk-corrupts-log", "--faults hands,disk-move --minutes 0.4"},
      // While a log's directory is absent, the replica begins an empty log at once, and the
      // controller takes that log for complete. Either rule alone keeps the records.
      {"G26", "begin-anew-at-once", "--scenario G26c"},
      // Of two copies of a log the first in log.dirs counts.
      {"G26", "trust-stale-copy", "--scenario G26b"},
      // A rescue leaves the epochs of partitions as its copy has them.
      {"E13", "reuse-epochs-after-rescue", "--scenario E13"},
      // A rescue leaves the brokers of its copy unfenced, with their old broker epochs.
      {"E13", "keep-brokers-after-rescue", "--scenario E13"},
      // A reassignment request that was delayed replaces a later one.
      {"B17", "accept-late-reassignments", "--scenario B17"},
      // A node that has been told to stop does not hold the turn.
      {"B18", "forget-restart-turns", "--scenario B18"},
      // A move ends although the replicas that come are not in sync.
      {"B12", "end-moves-early", "--scenario B12"},
      // The replicas that were coming stay when a move is cancelled.
      {"B12", "keep-cancelled-replicas", kDense},
      // A failed fsync is tried again, and believed if it succeeds then.
      {"H1", "retry-failed-sync", kDense},
      // Recovery syncs the unflushed batches that it can read, without writing them again.
      {"H1", "trust-readable-pages", "--scenario H1b"},
      // All logs are opened at once, on the pool that also syncs the metadata log.
      {"H5", "one-queue-for-all", "--scenario H5b"},
      // A follower that diverges cuts its log on its loop.
      {"H5", "cut-on-loop", "--scenario H5c"},
      // acks=all is answered at the append, before any follower has the records.
      {"I17", "ack-before-isr", kDense},
      // A leader counts the records that a follower is still flushing.
      {"B19", "ack-by-fetch-offset", "--scenario B19"},
      // A log is compacted up to its end, including records that are not committed and transactions
      // that are not decided.
      {"I2", "compact-uncommitted", kAway},
      // Compacted segments are replaced without a note, so a start cannot finish a replacement that
      // a crash has interrupted.
      {"I4", "swap-without-note", "--minutes 0.6 --faults crash-at-a-point,process-crash"},
      // A replica continues at its log end, although deletion markers after it were removed in the
      // meantime.
      {"I6", "ignore-purges", "--scenario I6"},
      // Each broker gets the time of its own machine's clock, instead of the cluster's.
      {"I7", "leave-clocks-alone", "--scenario I7"},
      // A step of the clocks is followed without being noted as a jump.
      {"I7", "forget-jumps", "--scenario I7b"},
      // Retention runs on every replica, by itself.
      {"I8", "followers-delete-by-age", kDense},
      // A follower does not update its producer state from its leader's batches.
      {"J2", "producers-not-replicated", kDense},
      // The log accepts the first batch of an unknown producer at any sequence, although an earlier
      // batch may still arrive.
      {"J2", "any-first-sequence", kDense},
      // A transactional batch counts as a retry of one whose transaction has ended.
      {"J2", "duplicates-across-transactions", kDense},
      // A transactional batch is rejected because an earlier epoch has used its sequence numbers.
      {"J2", "sequences-across-epochs", kRecoveryProfile},
      // A partition accepts records although their transaction's coordinator does not know that it
      // takes part.
      {"J4", "admit-unverified", kDense},
      // A new coordinator does not send the markers that its predecessor had not sent yet.
      {"J6", "forget-decisions", kDense},
      // A group's offsets count before their transaction is committed.
      {"J9", "count-open-offsets", kDense},
      // The end of a transaction is answered before it is durable.
      {"J12", "answer-before-decided", kDense},
      // Readers of committed records do not wait for open transactions.
      {"J14", "show-open-transactions", kDense},
      // Readers of committed records are not told which transactions were aborted.
      {"J14", "forget-aborted", kDense},
      // After a restart, a log has forgotten its open transactions.
      {"J14", "forget-open-transactions", kDense},
      // An aborted transaction is noted only if it began in the segment of its marker.
      {"J14", "lose-aborted-at-roll", kDense},
      // A topic that is restored does not hear how transactions ended while it was deleted.
      {"J17", "forget-owed-markers", "--faults deleted-topic-returns --minutes 0.4"},
      // A coordinator keeps what it knows of groups while another broker leads, and goes on with it
      // when it leads again.
      {"K1", "keep-groups-when-deposed", "--scenario K1"},
      // A consumer gets a partition before its previous owner has revoked it.
      {"K21", "hand-over-before-revocation", kDense},
      // An offset commit is accepted with any old member epoch.
      {"K22", "accept-any-old-epoch", kDense},
      // A consumer group responds to a heartbeat before its records are committed.
      {"K23", "respond-before-commit", kFailovers},
      // A group keeps a change whose append has failed.
      {"K24", "keep-state-after-failed-append", "--scenario K24"},
      // The conversion of a classic group drops a member.
      {"K25", "lose-member-in-conversion", kDense},
      // A share consumer's acknowledgement is confirmed before it is stored.
      {"K26", "confirm-before-stored", kFailovers},
      // The share coordinator checks no leader epoch. A broker whose disk is full keeps serving
      // clients, but learns of no new leader.
      {"K27", "accept-deposed-leader", "--minutes 0.4 --faults full-disk"},
      // The share coordinator trims a snapshot that it still needs.
      {"K28", "trim-needed-snapshot", kFailovers},
      // A share partition's start offset passes a record that is not acknowledged.
      {"K29", "start-passes-open-record", kDense},
      // Share state beyond the log end survives an unclean election.
      {"K30", "keep-state-beyond-log", kRecoveryProfile},
      // A member of a streams group gets a task before its previous owner has released it.
      {"K31", "activate-before-release", kDense},
      // The share coordinator writes snapshots although no record is redundant.
      {"K32", "snapshot-forever", kDense},
      // Client quotas apply to the replication listener.
      {"L5", "throttle-followers", kDense},
      // A topic may have the name of the metadata log.
      {"O1", "accept-metadata-logs-name", kDense},
      // A log may be opened in a directory that does not belong to a partition. Strange clients
      // check no response, so the bug has to show by its damage.
      {"O2",
       "open-any-directory",
       kOneDiskRestarts,
       {"open-any-directory", "accept-metadata-logs-name"}},
      // A topic's name may have any length.
      {"O3", "accept-long-names", kDense},
      // Whoever says to be a replica is one.
      {"O4", "believe-replica-ids", kDense},
      // The replica id is looked for where newer requests have it, and there alone.
      {"O5", "ignore-old-replica-ids", kDense},
      // Produce asks for no right.
      {"P1", "write-without-rights", kDense},
      // A prefixed ACL counts for its own name alone.
      {"P2", "take-prefixes-for-names", kDense},
      // A literal ACL counts for all names that begin so.
      {"P2", "take-names-for-prefixes", kDense},
      // An ALLOW wins over a DENY.
      {"P3", "let-denials-lose", kDense},
      // A fetch session may read for ever what it was allowed once.
      {"P4", "sessions-keep-rights", kDense},
      // A fetch that waited for records is not authorized again.
      {"P5", "parked-fetches-keep-rights", kDense},
      // A delegation token authenticates until the controller removes it.
      {"P6", "accept-expired-tokens", kDense},
      // An unclean election takes the first replica that is up, without comparing logs.
      {"R1", "elect-without-logs", kRecoveryProfile},
      // A leader that cannot open its log does not report that. An election by logs would never
      // choose it.
      {"R1", "lead-without-log", kRecoveryProfile, {"lead-without-log", "elect-last-registered"}},
      // A follower truncates records that an unclean election has lost, without saving them.
      {"R2", "truncate-without-saving", kRecoveryProfile},
      // A log that the metadata does not assign is deleted, also after a rescue or an unclean
      // election.
      {"R2", "delete-unassigned-logs", kRecoveryProfile},
      // Retention and compaction go on after a rescue, with the settings of its copy.
      {"R2", "clean-up-after-rescue", kRecoveryProfile},
      // A block of producer ids follows the one before, also after a restore.
      {"R3", "reuse-producer-ids", kRecoveryProfile},
      // The same bug as reuse-epochs-after-rescue, under random faults.
      {"R3", "reuse-leader-epochs", kRecoveryProfile, {"reuse-epochs-after-rescue"}},
      // A second rescue keeps the result of the first, although it is given a newer copy.
      {"R4", "keep-first-rescue", kRecoveryProfile},
      // A replica stays ineligible when its right disk is back.
      {"R5", "distrust-for-good", kRecoveryProfile},
      // A leader commits inherited records without reporting the epochs that they skip.
      {"R7", "hide-skipped-epochs", "--scenario R7"},
      // No candidates are kept, so the replica that registers last after a crash leads.
      {"R6", "elect-last-registered", kReverts},
      // One candidate's report decides an election.
      {"R6", "elect-first-reporter", kReverts},
      // High watermarks advance while a cut is taken.
      {"S1", "cut-without-pause", kBackupProfile},
      // A cut accepts the offsets of a deposed leader, and of one that has committed nothing yet.
      {"S2", "cut-ignores-epochs", kBackupProfile},
      // Records are copied after newer ones, from beyond the cut, have replaced some of them.
      {"S3", "ignore-gaps-beyond-cut", kBackupProfile},
      // A copy continues although tombstones beyond its position were purged.
      {"S4", "ignore-purged-tombstones", kBackupProfile},
      // The first partition always seems to have no leader, so no backup finishes.
      {"S5", "report-false-leaderless", kBackupProfile},
      {"T1", "fixed-election-timeout", kSlowProfile},
      // A stalled broker is fenced, and still acknowledges with acks=1.
      {"T2",
       "lose-records-in-stall",
       kSlowProfile,
       {"renew-lease-on-data-loop", "ack-without-lease"}},
      // Only the data loop renews the broker's lease, so a stalled write gets the broker fenced.
      {"T2", "renew-lease-on-data-loop", kSlowProfile},
      // acks=1 is acknowledged although the broker's lease has lapsed.
      {"T3", "ack-without-lease", kSlowProfile},
      // A broker whose session breaks is fenced without a probe.
      {"T4", "fence-without-probe", kSlowProfile},
      // A planned change moves a leadership without asking the leader.
      {"T5", "skip-handovers", kSlowProfile},
      // The schema registry responds before its record is committed.
      {"U1", "schema-before-commit", kRegistryProfile},
      // New IDs follow the highest one in the log, even if the log has lost records.
      {"U2", "reuse-lost-schema-ids", "--scenario U2"},
  };
  return *mutants;
}

std::vector<std::string_view> SitesOfMutant(std::string_view name) {
  for (const Mutant& mutant : Mutants()) {
    if (mutant.name != name) continue;
    return mutant.sites.empty() ? std::vector<std::string_view>{mutant.name} : mutant.sites;
  }
  return {};
}

}  // namespace quorate::sim
