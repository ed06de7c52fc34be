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

// The defences against reverted disks would hide a bug that elects an incomplete log.
auto& Undefended(Scenario* scenario) {
  scenario->raft_bugs.ignore_forks = scenario->raft_bugs.vote_without_probing = true;
  return scenario->raft_bugs;
}

}  // namespace

const std::vector<Mutant>& Mutants() {
  using S = Scenario*;
  static const auto* mutants = new std::vector<Mutant>{
      {"A1", "truncate-to-own-high-watermark", kDense,
       [](S s) { s->broker_bugs.replicas.truncate_to_own_high_watermark = true; }},
      {"A2", "leader-ignores-epochs", kDense,
       [](S s) { s->broker_bugs.replicas.leader_ignores_epochs = true; }},
      {"A5", "skip-check-of-same-leader", kDense,
       [](S s) { s->broker_bugs.replicas.skip_check_of_same_leader = true; }},
      {"A6", "epoch-begins-at-high-watermark", kDense,
       [](S s) { s->broker_bugs.replicas.epoch_begins_at_high_watermark = true; }},
      {"A7", "keep-conflicting-epochs", kDense,
       [](S s) { s->broker_bugs.replicas.storage.keep_conflicting_epochs = true; }},
      {"A10", "believe-high-watermark-of-diverging-answer", kDense,
       [](S s) { s->broker_bugs.replicas.believe_high_watermark_of_diverging_answer = true; }},
      {"A11", "accept-answer-after-leaving", kStormOptions,
       [](S s) { s->broker_bugs.replicas.accept_answer_after_leaving = true; }},
      {"A12", "accept-stale-fetch-answer", "--scenario A12",
       [](S s) { s->broker_bugs.replicas.accept_stale_fetch_answer = true; }},
      {"A14", "forget-epoch-after-empty-answer", kDense,
       [](S s) { s->broker_bugs.replicas.forget_epoch_after_empty_answer = true; }},
      {"A17", "read-above-high-watermark", kDense,
       [](S s) { s->broker_bugs.replicas.read_above_high_watermark = true; }},
      {"A17", "follower-reads-above-high-watermark", kDense,
       [](S s) { s->broker_bugs.replicas.follower_reads_above_high_watermark = true; }},
      {"A17", "follower-reads-above-last-stable-offset", kDense,
       [](S s) { s->broker_bugs.replicas.follower_reads_above_last_stable_offset = true; }},
      {"A24", "stale-follower-serves", "--scenario A24",
       [](S s) { s->broker_bugs.replicas.stale_follower_serves = true; }},
      {"A20", "active-before-first-commit", kDense,
       [](S s) { s->raft_bugs.active_before_first_commit = true; }},
      {"A21", "trust-unverified-fetch", kElections,
       [](S s) { s->raft_bugs.trust_unverified_fetch = true; }},
      {"A23", "reuse-offsets-of-emptied-log", "--scenario A23",
       [](S s) { s->broker_bugs.replicas.storage.reuse_offsets_of_emptied_log = true; }},
      {"B1", "forget-eligible-replicas", "--scenario B1",
       [](S s) {
         s->controller_bugs.forget_eligible_replicas = true;
         s->controller_bugs.elect_last_registered = true;
       }},
      {"B2", "ignore-min-isr", kDense, [](S s) { s->broker_bugs.replicas.ignore_min_isr = true; }},
      {"B3", "join-before-epoch-start", kDense,
       [](S s) { s->broker_bugs.replicas.join_before_epoch_start = true; }},
      {"B4", "admit-fenced-members", "--scenario B4",
       [](S s) {
         s->controller_bugs.admit_fenced_members = true;
         s->broker_bugs.replicas.propose_fenced_members = true;
       }},
      {"B5", "ignore-broker-epochs", "--scenario B5",
       [](S s) {
         s->broker_bugs.replicas.ignore_broker_epochs = true;
         s->controller_bugs.ignore_broker_epochs = true;
       }},
      {"B6", "answer-isr-before-commit", kDense,
       [](S s) { s->controller_bugs.answer_isr_before_commit = true; }},
      {"C1", "commit-earlier-terms-by-counting", kElections,
       [](S s) { Undefended(s).commit_earlier_terms_by_counting = true; }},
      {"C3", "forget-vote-on-step-down", kElections,
       [](S s) { s->raft_bugs.forget_vote_on_step_down = true; }},
      {"C4", "vote-without-persisting", kElections,
       [](S s) { s->raft_bugs.vote_without_persisting = true; }},
      {"C6", "restart-as-leader", kElections, [](S s) { s->raft_bugs.restart_as_leader = true; }},
      {"C8", "vote-ignores-log", kElections, [](S s) { s->raft_bugs.vote_ignores_log = true; }},
      {"C12", "trust-stale-flush", kElections, [](S s) { s->raft_bugs.trust_stale_flush = true; }},
      {"C13", "trust-lost-log", "--scenario C13b",
       [](S s) { s->raft_bugs.trust_lost_log = s->raft_bugs.vote_with_any_disk = true; }},
      {"C13", "vote-with-any-disk", "--scenario C13c",
       [](S s) { s->raft_bugs.vote_with_any_disk = s->raft_bugs.vote_without_probing = true; }},
      {"C13", "vote-without-probing", "--scenario C13d",
       [](S s) { s->raft_bugs.vote_without_probing = true; }},
      {"C13", "ignore-forks", "--scenario C13e", [](S s) { s->raft_bugs.ignore_forks = true; }},
      {"C15", "commit-before-own-fsync", kElections,
       [](S s) { s->raft_bugs.commit_before_own_fsync = true; }},
      {"C16", "match-unknown-terms", kElections,
       [](S s) { s->raft_bugs.match_unknown_terms = true; }},
      {"C17", "confirm-reads-alone", kElections,
       [](S s) { s->raft_bugs.confirm_reads_alone = true; }},
      {"D2", "count-committed-voters", "--minutes 0.6 --faults voters",
       [](S s) { s->raft_bugs.count_committed_voters = true; }},
      {"D11", "ignore-directories", "--scenario C13c",
       [](S s) { Undefended(s).ignore_directories = true; }},
      {"D12", "keep-truncated-voters", kVoters,
       [](S s) { s->raft_bugs.keep_truncated_voters = true; }},
      {"E1", "snapshot-names-last-record", kElections,
       [](S s) { s->raft_bugs.snapshot_names_last_record = true; }},
      {"E9", "store-index-before-image", kDense,
       [](S s) { s->controller_bugs.store_index_before_image = true; }},
      {"F4", "answer-producer-ids-before-commit", kDense,
       [](S s) { s->controller_bugs.answer_producer_ids_before_commit = true; }},
      {"F5", "trust-offsets-by-name", kDense,
       [](S s) { s->broker_bugs.replicas.trust_offsets_by_name = true; }},
      {"F9", "followers-share-memory", "--scenario F9",
       [](S s) { s->broker_bugs.followers_share_memory = true; }},
      {"F16", "reorder-posts", kDense,
       [](S s) { s->broker_bugs.connections.reorder_posts = true; }},
      {"F17", "respond-to-next-connection", kDense,
       [](S s) { s->broker_bugs.connections.respond_to_next_connection = true; }},
      {"F18", "keep-memory-after-close", kDense,
       [](S s) { s->broker_bugs.connections.keep_memory_after_close = true; }},
      {"H5d", "ack-before-write", kDense,
       [](S s) { s->broker_bugs.replicas.ack_before_write = true; }},
      {"H5d", "truncate-during-write", kDense,
       [](S s) { s->broker_bugs.replicas.truncate_during_write = true; }},
      {"F19", "append-before-validation", kDense,
       [](S s) { s->broker_bugs.replicas.append_before_validation = true; }},
      {"G1", "trust-torn-tail", kDense,
       [](S s) { s->broker_bugs.replicas.storage.trust_torn_tail = true; }},
      {"G1", "cut-flushed-damage", "--profile beyond",
       [](S s) { s->broker_bugs.replicas.storage.cut_flushed_damage = true; }},
      {"G2", "leave-what-lies-behind", "--minutes 1 --faults clean-restart,machine-crash",
       [](S s) { s->broker_bugs.replicas.storage.leave_what_lies_behind = true; }},
      {"G11", "keep-clean-mark",
       "--minutes 0.4 --faults clean-restart,machine-crash,crash-in-a-write",
       [](S s) { s->broker_bugs.replicas.keep_clean_mark = true; }},
      {"G13", "trust-text-checkpoints", "--scenario G13c",
       [](S s) { s->broker_bugs.replicas.storage.trust_text_checkpoints = true; }},
      {"G21", "send-unverified", kDense,
       [](S s) { s->broker_bugs.replicas.send_unverified = true; }},
      {"G28", "wal-keeps-truncated", kDense,
       [](S s) { s->broker_bugs.replicas.storage.wal_keeps_truncated = true; }},
      {"G28", "wal-trusts-stale", kDense,
       [](S s) { s->broker_bugs.replicas.storage.wal_trusts_stale = true; }},
      {"G28", "wal-forgets-epochs", kDense,
       [](S s) { s->broker_bugs.replicas.storage.wal_forgets_epochs = true; }},
      {"G28", "wal-releases-unflushed", "--scenario G28b",
       [](S s) { s->broker_bugs.replicas.storage.wal_releases_unflushed = true; }},
      {"G28", "wal-ignores-faults", "--scenario G28c",
       [](S s) { s->broker_bugs.replicas.storage.wal_ignores_faults = true; }},
      {"G21", "never-scrub", "--scenario G21b",
       [](S s) { s->broker_bugs.replicas.never_scrub = true; }},
      {"G25", "copy-ignores-cuts", "--faults disk-move,isolation,slow-disk",
       [](S s) { s->broker_bugs.replicas.copy_ignores_cuts = true; }},
      {"G26", "absent-disk-corrupts-log", "--faults hands,disk-move --minutes 0.4",
       [](S s) { s->broker_bugs.replicas.absent_disk_corrupts_log = true; }},
      {"G26", "begin-anew-at-once", "--scenario G26c",
       [](S s) {
         s->broker_bugs.replicas.begin_anew_at_once = true;
         s->controller_bugs.trust_moved_logs = true;  // Either rule alone keeps the records.
       }},
      {"G26", "trust-stale-copy", "--scenario G26b",
       [](S s) { s->broker_bugs.replicas.trust_stale_copy = true; }},
      {"E13", "reuse-epochs-after-rescue", "--scenario E13",
       [](S s) { s->controller_bugs.reuse_epochs_after_rescue = true; }},
      {"E13", "keep-brokers-after-rescue", "--scenario E13",
       [](S s) { s->controller_bugs.keep_brokers_after_rescue = true; }},
      {"B17", "accept-late-reassignments", "--scenario B17",
       [](S s) { s->controller_bugs.accept_late_reassignments = true; }},
      {"B12", "end-moves-early", "--scenario B12",
       [](S s) { s->controller_bugs.end_moves_early = true; }},
      {"B12", "keep-cancelled-replicas", kDense,
       [](S s) { s->controller_bugs.keep_cancelled_replicas = true; }},
      {"H1", "retry-failed-sync", kDense,
       [](S s) { s->broker_bugs.replicas.storage.retry_failed_sync = true; }},
      {"H5", "one-queue-for-all", "--scenario H5b",
       [](S s) {
         s->one_pool = true;
         s->broker_bugs.replicas.open_all_at_once = true;
       }},
      {"H5", "cut-on-loop", "--scenario H5c",
       [](S s) { s->broker_bugs.replicas.cut_on_loop = true; }},
      {"I17", "ack-before-isr", kDense, [](S s) { s->broker_bugs.replicas.ack_before_isr = true; }},
      {"I2", "compact-uncommitted", kAway,
       [](S s) { s->broker_bugs.replicas.compact_uncommitted = true; }},
      {"I4", "swap-without-note", "--minutes 0.6 --faults crash-at-a-point,process-crash",
       [](S s) { s->broker_bugs.replicas.storage.swap_without_note = true; }},
      {"I6", "ignore-purges", "--scenario I6",
       [](S s) { s->broker_bugs.replicas.storage.ignore_purges = true; }},
      {"I7", "leave-clocks-alone", "--scenario I7",
       [](S s) { s->controller_bugs.leave_clocks_alone = true; }},
      {"I7", "forget-jumps", "--scenario I7b", [](S s) { s->controller_bugs.forget_jumps = true; }},
      {"I8", "followers-delete-by-age", kDense,
       [](S s) { s->broker_bugs.replicas.followers_delete_by_age = true; }},
      {"J2", "producers-not-replicated", kDense,
       [](S s) { s->broker_bugs.replicas.storage.producers_not_replicated = true; }},
      {"J2", "any-first-sequence", kDense,
       [](S s) { s->broker_bugs.replicas.storage.any_first_sequence = true; }},
      {"J2", "duplicates-across-transactions", kDense,
       [](S s) { s->broker_bugs.replicas.storage.duplicates_across_transactions = true; }},
      {"J4", "admit-unverified", kDense,
       [](S s) { s->broker_bugs.transactions.admit_unverified = true; }},
      {"J6", "forget-decisions", kDense,
       [](S s) { s->broker_bugs.transactions.forget_decisions = true; }},
      {"J9", "count-open-offsets", kDense,
       [](S s) { s->broker_bugs.coordinators.count_open_offsets = true; }},
      {"J12", "answer-before-decided", kDense,
       [](S s) { s->broker_bugs.transactions.answer_before_decided = true; }},
      {"J14", "show-open-transactions", kDense,
       [](S s) { s->broker_bugs.replicas.storage.show_open_transactions = true; }},
      {"J14", "forget-aborted", kDense,
       [](S s) { s->broker_bugs.replicas.storage.forget_aborted = true; }},
      {"J14", "forget-open-transactions", kDense,
       [](S s) { s->broker_bugs.replicas.storage.forget_open_transactions = true; }},
      {"J14", "lose-aborted-at-roll", kDense,
       [](S s) { s->broker_bugs.replicas.storage.lose_aborted_at_roll = true; }},
      {"J17", "forget-owed-markers", "--faults deleted-topic-returns --minutes 0.4",
       [](S s) { s->broker_bugs.transactions.forget_owed_markers = true; }},
      {"K1", "keep-groups-when-deposed", "--scenario K1",
       [](S s) { s->broker_bugs.coordinators.keep_groups_when_deposed = true; }},
      {"K21", "hand-over-before-revocation", kDense,
 [](S s) { s->broker_bugs.coordinators.hand_over_before_revocation = true; }},
      {"K22", "accept-any-old-epoch", kDense,
 [](S s) { s->broker_bugs.coordinators.accept_any_old_epoch = true; }},
      {"K23", "respond-before-commit", kFailovers,
 [](S s) { s->broker_bugs.coordinators.respond_before_commit = true; }},
      {"K24", "keep-state-after-failed-append", "--scenario K24",
 [](S s) { s->broker_bugs.coordinators.keep_state_after_failed_append = true; }},
      {"K25", "lose-member-in-conversion", kDense,
 [](S s) { s->broker_bugs.coordinators.lose_member_in_conversion = true; }},
      {"K26", "confirm-before-stored", kFailovers,
       [](S s) { s->broker_bugs.coordinators.confirm_before_stored = true; }},
      // A broker whose disk is full keeps serving clients, but learns of no new leader.
      {"K27", "accept-deposed-leader", "--minutes 0.4 --faults full-disk",
       [](S s) { s->broker_bugs.coordinators.accept_deposed_leader = true; }},
      {"K28", "trim-needed-snapshot", kFailovers,
       [](S s) { s->broker_bugs.coordinators.trim_needed_snapshot = true; }},
      {"K29", "start-passes-open-record", kDense,
       [](S s) { s->broker_bugs.coordinators.start_passes_open_record = true; }},
      {"K30", "keep-state-beyond-log", kRecoveryProfile,
       [](S s) { s->broker_bugs.coordinators.keep_state_beyond_log = true; }},
      {"K31", "activate-before-release", kDense,
       [](S s) { s->broker_bugs.coordinators.activate_before_release = true; }},
      {"K32", "snapshot-forever", kDense,
       [](S s) { s->broker_bugs.coordinators.snapshot_forever = true; }},
      {"L5", "throttle-followers", kDense,
       [](S s) { s->broker_bugs.requests.throttle_followers = true; }},
      {"O1", "accept-metadata-logs-name", kDense,
       [](S s) { s->controller_bugs.accept_metadata_logs_name = true; }},
      {"O2", "open-any-directory", kOneDiskRestarts,
       [](S s) {
         s->controller_bugs.accept_metadata_logs_name = true;
         s->broker_bugs.replicas.open_any_directory = true;
         s->believe_answers = true;
       }},
      {"O3", "accept-long-names", kDense, [](S s) { s->controller_bugs.accept_long_names = true; }},
      {"O4", "believe-replica-ids", kDense,
       [](S s) { s->broker_bugs.requests.believe_replica_ids = true; }},
      {"O5", "ignore-old-replica-ids", kDense,
       [](S s) { s->broker_bugs.requests.ignore_old_replica_ids = true; }},
      {"P1", "write-without-rights", kDense,
       [](S s) { s->broker_bugs.requests.write_without_rights = true; }},
      {"P2", "take-prefixes-for-names", kDense,
       [](S s) { s->broker_bugs.acls.prefixes_are_names = true; }},
      {"P2", "take-names-for-prefixes", kDense,
       [](S s) { s->broker_bugs.acls.names_are_prefixes = true; }},
      {"P3", "let-denials-lose", kDense, [](S s) { s->broker_bugs.acls.denials_lose = true; }},
      {"P4", "sessions-keep-rights", kDense,
       [](S s) { s->broker_bugs.requests.sessions_keep_rights = true; }},
      {"P5", "parked-fetches-keep-rights", kDense,
       [](S s) { s->broker_bugs.requests.parked_fetches_keep_rights = true; }},
      {"P6", "accept-expired-tokens", kDense,
       [](S s) { s->broker_bugs.requests.accept_expired_tokens = true; }},
      {"R1", "elect-without-logs", kRecoveryProfile,
       [](S s) { s->controller_bugs.elect_without_logs = true; }},
      {"R1", "lead-without-log", kRecoveryProfile,
       [](S s) {
         s->broker_bugs.replicas.lead_without_log = true;
         s->controller_bugs.elect_last_registered = true;  // Logs never elect an unreadable one.
       }},
      {"R2", "truncate-without-saving", kRecoveryProfile,
       [](S s) { s->broker_bugs.replicas.truncate_without_saving = true; }},
      {"R2", "delete-unassigned-logs", kRecoveryProfile,
       [](S s) { s->broker_bugs.replicas.delete_unassigned_logs = true; }},
      {"R2", "clean-up-after-rescue", kRecoveryProfile,
       [](S s) { s->controller_bugs.clean_up_after_rescue = true; }},
      {"R3", "reuse-producer-ids", kRecoveryProfile,
       [](S s) { s->controller_bugs.reuse_producer_ids = true; }},
      {"R3", "reuse-leader-epochs", kRecoveryProfile,
       [](S s) { s->controller_bugs.reuse_epochs_after_rescue = true; }},
      {"R4", "keep-first-rescue", kRecoveryProfile,
       [](S s) { s->controller_bugs.keep_first_rescue = true; }},
      {"R5", "distrust-for-good", kRecoveryProfile,
       [](S s) { s->controller_bugs.distrust_for_good = true; }},
      {"R7", "hide-skipped-epochs", "--scenario R7",
       [](S s) { s->broker_bugs.replicas.hide_skipped_epochs = true; }},
      {"R6", "elect-last-registered", kReverts,
       [](S s) { s->controller_bugs.elect_last_registered = true; }},
      {"R6", "elect-first-reporter", kReverts,
       [](S s) { s->controller_bugs.elect_first_reporter = true; }},
      {"S1", "cut-without-pause", kBackupProfile,
       [](S s) { s->broker_bugs.requests.cut_without_pause = true; }},
      {"S2", "cut-ignores-epochs", kBackupProfile,
       [](S s) { s->broker_bugs.requests.cut_ignores_epochs = true; }},
      {"S3", "ignore-gaps-beyond-cut", kBackupProfile,
       [](S s) { s->backup_bugs.ignore_gaps_beyond_cut = true; }},
      {"S4", "ignore-purged-tombstones", kBackupProfile,
       [](S s) { s->backup_bugs.ignore_purged_tombstones = true; }},
      {"S5", "report-false-leaderless", kBackupProfile,
       [](S s) { s->backup_bugs.report_false_leaderless = true; }},
      {"T1", "fixed-election-timeout", kSlowProfile,
       [](S s) { s->raft_bugs.fixed_election_timeout = true; }},
      {"T2", "lose-records-in-stall", kSlowProfile,
       [](S s) {
         s->broker_bugs.renew_lease_on_data_loop = true;
         s->broker_bugs.ack_without_lease = true;
       }},
      {"T2", "renew-lease-on-data-loop", kSlowProfile,
       [](S s) { s->broker_bugs.renew_lease_on_data_loop = true; }},
      {"T3", "ack-without-lease", kSlowProfile,
       [](S s) { s->broker_bugs.ack_without_lease = true; }},
      {"T4", "fence-without-probe", kSlowProfile,
       [](S s) { s->controller_bugs.fence_without_probe = true; }},
      {"T5", "skip-handovers", kSlowProfile,
       [](S s) { s->controller_bugs.skip_handovers = true; }},
      {"U1", "schema-before-commit", kRegistryProfile,
       [](S s) { s->broker_bugs.schemas.respond_before_commit = true; }},
      {"U2", "reuse-lost-schema-ids", "--scenario U2",
       [](S s) { s->broker_bugs.schemas.reuse_lost_ids = true; }},
  };
  return *mutants;
}

bool ApplyMutant(const std::string& name, Scenario* scenario) {
  for (const Mutant& mutant : Mutants()) {
    if (mutant.name != name) continue;
    mutant.apply(scenario);
    return true;
  }
  return false;
}

}  // namespace quorate::sim
