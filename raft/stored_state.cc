#include "raft/stored_state.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "raft/metadata_copy.h"
#include "raft/quorum_state_file.h"
#include "raft/static_voters.h"
#include "raft/term_table.h"
#include "raft/verified_batches.h"
#include "raft/voter_table.h"
#include "raft/voters_record.h"

namespace quorate {
namespace {

// There is no snapshot of what came before the log's start.
absl::Status BeginWithoutSnapshot(const RaftConfig& config, const RaftEnvironment& environment,
                                  StoredState* stored) {
  const std::vector<std::string>& set_aside = stored->snapshots->set_aside();
  const std::string state = absl::StrFormat(
      "%s: the log starts at %d and there is no readable snapshot of what came before%s",
      stored->log->directory(), stored->log->log_start_offset().value(),
      set_aside.empty() ? "" : " (quarantined: " + set_aside.front() + ")");
  if (config.is_controller) {
    // Its log may be what makes a majority, now or in a voter set to come: it is not for the node
    // to forget it.
    return absl::DataLossError(state + ". Put the snapshot file back if you have it");
  }
  LOG(ERROR) << state << ". This broker is not a voter, so it fetches all metadata again";
  stored->newest.reset();
  stored->snapshots->RemoveOn(environment.pool, stored->snapshots->TakeBefore(LogIndex(INT64_MAX)));
  return stored->log->TruncateFullyAndStartAt(Offset(0));
}

absl::Status LoadSnapshots(const RaftConfig& config, const RaftEnvironment& environment,
                           StoredState* stored) {
  Log& log = *stored->log;
  SnapshotStore& snapshots = *stored->snapshots;
  Q_ASSIGN_OR_RETURN(stored->newest, snapshots.LoadNewest());
  const Offset log_start = log.log_start_offset();
  if (!stored->newest || Offset(stored->newest->end.value()) < log_start) {
    if (log_start > Offset(0)) return BeginWithoutSnapshot(config, environment, stored);
    return absl::OkStatus();
  }
  const Offset end(stored->newest->end.value());
  const LeaderEpoch epoch(stored->newest->term.value());
  const bool in_log =
      end <= log.end_offset() && (end == log_start || log.EpochAt(end - 1) == epoch);
  if (!in_log) {
    // A corrupt term must not make the log give way. The scan verifies every batch.
    if (end <= log.end_offset()) Q_RETURN_IF_ERROR(VoterTableOf(log, {}).status());
    // An install was cut short, or the snapshot became durable before the records it stands for.
    LOG(WARNING) << log.directory() << ": the log from " << log_start << " to " << log.end_offset()
                 << " gives way to the snapshot at " << end;
    snapshots.RemoveOn(environment.pool, snapshots.TakeBefore(stored->newest->end));
    return log.TruncateFullyAndStartAt(end);
  }
  if (log_start == Offset(0)) return absl::OkStatus();
  // Segments are deleted whole: the log starts at the oldest snapshot that it reaches down to.
  snapshots.RemoveOn(environment.pool, snapshots.TakeBefore(LogIndex(log_start.value())));
  const Offset oldest(snapshots.snapshots().front().end.value());
  return log.IncrementLogStartOffset(oldest).status();
}

// Who votes: by the log, or by the newest snapshot, by what was formatted, or by the configuration.
absl::StatusOr<raft::VoterHistory> StoredVoters(const RaftConfig& config, FileSystem* file_system,
                                                const StoredState& stored) {
  Q_ASSIGN_OR_RETURN(const auto formatted,
                     ReadBootstrapVoters(file_system, stored.log->directory()));
  const auto in_snapshot = stored.newest ? stored.newest->voters : nullptr;
  std::vector<NodeId> recorded = in_snapshot ? in_snapshot->nodes() : std::vector<NodeId>();
  const auto read = [&](const raft::VoterSet& configured) {
    raft::VoterHistory base(configured);
    if (formatted) base = raft::VoterHistory(*formatted, /*dynamic=*/true);
    // The newest snapshot, read just now, comes after the formatting. Records of the log from
    // before its end follow below and end in the same set.
    if (in_snapshot) base = raft::VoterHistory::FromSnapshot(*in_snapshot, configured);
    return VoterTableOf(*stored.log, std::move(base), &recorded);
  };
  const raft::VoterSet configured = CoreConfigOf(config).voters;
  Q_ASSIGN_OR_RETURN(raft::VoterHistory history, read(configured));
  if (config.is_controller && !history.dynamic()) {
    Q_ASSIGN_OR_RETURN(const raft::VoterSet members, SettleStaticVoters(configured, recorded));
    if (members.size() != configured.size()) {
      LOG(ERROR) << "The nodes that were added to controller.quorum.voters do not vote: "
                 << kHowToChangeVoters;
      Q_ASSIGN_OR_RETURN(history, read(members));
    }
  }
  const raft::VoterSet& voters = history.latest();
  if (!config.is_controller && voters.Contains({config.node_id, config.directory_id}) &&
      history.dynamic()) {
    return absl::FailedPreconditionError(absl::StrFormat(
        "raft: node %d is one of the voters (%s), but process.roles has no controller: remove it "
        "from the voters first",
        config.node_id.value(), voters.ToString()));
  }
  if (voters.empty() && config.bootstrap_servers.empty()) {
    return absl::InvalidArgumentError(
        "raft: no voters: set controller.quorum.voters or controller.quorum.bootstrap.servers");
  }
  return history;
}

absl::StatusOr<std::unique_ptr<Log>> OpenLog(const RaftConfig& config, FileSystem* file_system,
                                             const std::string& directory, Offset recovery_point) {
  LogOpenOptions options;
  options.config.segment_bytes = config.segment_bytes;
  options.config.preallocate_bytes = 1 << 20;
  options.recovery_point = recovery_point;
  Q_ASSIGN_OR_RETURN(std::unique_ptr<Log> log, Log::Open(file_system, directory, options));
  if (!log->recovery().cut_reason.empty()) {
    LOG(WARNING) << directory << ": cut " << log->recovery().bytes_cut
                 << " bytes of a torn tail: " << log->recovery().cut_reason;
  }
  return log;
}

// What the core starts with. `hard_state`: of quorum-state; nullopt: the file is missing.
absl::StatusOr<raft::InitialState> InitialStateOf(
    const StoredState& stored, const std::optional<raft::HardState>& hard_state) {
  const Log& log = *stored.log;
  if (!hard_state && (!log.empty() || log.log_start_offset() > Offset(0))) {
    return absl::DataLossError(absl::StrFormat(
        "%s/quorum-state is missing beside a log that ends at %d: this node could vote twice",
        log.directory(), log.end_offset().value()));
  }
  raft::InitialState initial;
  if (hard_state) initial.hard_state = *hard_state;
  initial.log_start = LogIndex(log.log_start_offset().value());
  initial.log_end = LogIndex(log.end_offset().value());
  initial.durable_end = std::max(initial.log_start, LogIndex(log.flushed_end_offset().value()));
  initial.snapshot = stored.snapshots->newest();
  Term before_start(0);
  for (const raft::SnapshotId& snapshot : stored.snapshots->snapshots()) {
    if (snapshot.end == initial.log_start) before_start = snapshot.term;
  }
  Q_ASSIGN_OR_RETURN(initial.term_starts, TermTableOf(log, before_start));
  if (initial.term_starts.last_term() > initial.hard_state.term) {
    // A term is durable before its first record: one of the two files is not what was written.
    return absl::DataLossError(absl::StrFormat(
        "%s: the log holds records of term %d, quorum-state knows of term %d: votes may be lost",
        log.directory(), initial.term_starts.last_term().value(), initial.hard_state.term.value()));
  }
  return initial;
}

std::string WhatHelps(const RaftConfig& config) {
  return absl::StrFormat(
      "Restore the disk or the directory that has it%s. If it is permanently lost, `quorate format "
      "--forget-metadata` lists the affected partitions and quarantines them",
      config.seen.place.empty() ? "" : absl::StrFormat(" (it was in %s)", config.seen.place));
}

// The partitions on this node's disks rest on this metadata log, and not on another one or on
// records that it lacks.
absl::Status CheckSeen(const RaftConfig& config, FileSystem* file_system,
                       const StoredState& stored) {
  const SeenMetadata& seen = config.seen;
  const std::string& directory = stored.log->directory();
  const uint64_t first_batch = ReadFirstBatchFile(*file_system, directory);
  if (seen.first_batch != 0 && first_batch != 0 && seen.first_batch != first_batch) {
    return absl::FailedPreconditionError(
        absl::StrFormat("%s is another metadata log than the one on which the partitions in %s "
                        "rest. %s",
                        directory, seen.directory, WhatHelps(config)));
  }
  const raft::VoterSet& voters = stored.initial.voters->latest();
  const bool alone = voters.size() == 1 && voters.Contains({config.node_id, config.directory_id});
  const std::pair has(stored.initial.term_starts.last_term(), stored.initial.log_end);
  if (!alone || has >= std::pair(seen.committed.term, seen.committed.end) ||
      MUTANT("trust-lost-log")) {
    return absl::OkStatus();  // else it waits for another controller that has more
  }
  return absl::FailedPreconditionError(absl::StrFormat(
      "the metadata log in %s ends at %d, and the partitions in %s rest on it up to %d. %s",
      directory, stored.initial.log_end.value(), seen.directory, seen.committed.end.value(),
      WhatHelps(config)));
}

absl::Status CheckCommitPoint(const RaftConfig& config, const StoredState& stored) {
  const Offset committed = stored.commit_point->point();
  if (committed <= stored.log->end_offset()) {
    // If an earlier sync of the file has failed, the next one would write nothing.
    if (committed > Offset(0))
      IgnoreError(stored.commit_point->Write(committed), "the next commit writes it");
    return absl::OkStatus();
  }
  if (config.is_controller) {
    return absl::DataLossError(absl::StrFormat(
        "%s: the log ends at %d, but had committed records up to %d", stored.log->directory(),
        stored.log->end_offset().value(), committed.value()));
  }
  // A broker fetches them again.
  Q_RETURN_IF_ERROR(stored.commit_point->Write(Offset(0)));
  return stored.commit_point->file()->Sync();
}

// The first batch has no predecessor in the log, so a snapshot has to confirm its term.
absl::Status CheckFirstTerm(const StoredState& stored) {
  const Log& log = *stored.log;
  const LogIndex start = stored.initial.log_start;
  const raft::TermStarts& terms = stored.initial.term_starts;
  if (start == LogIndex(0) || terms.TermAt(start - 1) == terms.TermAt(start))
    return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const VerifiedBatches first,
                     ReadVerifiedBatches(log, log.log_start_offset(), log.end_offset(), 1));
  if (IsLeaderChange(first.views.front())) return absl::OkStatus();
  return absl::DataLossError(absl::StrFormat("%s: the batch at index %d has a wrong term",
                                             log.directory(), start.value()));
}

// The name of the log according to checksummed data; 0 if there is none.
uint64_t VerifiedFirstBatch(const RaftConfig& config, const StoredState& stored) {
  const Log& log = *stored.log;
  if (log.log_start_offset() == Offset(0) && !log.empty()) {
    const auto first = ReadVerifiedBatches(log, Offset(0), log.end_offset(), 1);
    if (first.ok()) return StampOfBatch(first->views.front());
  }
  const raft::Lineage first_term =
      stored.newest ? stored.newest->lineage.Before(LogIndex(1)) : raft::Lineage();
  return first_term.origins().empty() ? config.seen.first_batch : first_term.origins()[0].stamp;
}

absl::Status RepairFirstBatchFile(const RaftConfig& config, FileSystem* file_system,
                                  const StoredState& stored) {
  const std::string& directory = stored.log->directory();
  const uint64_t verified = VerifiedFirstBatch(config, stored);
  if (!IsCorruptCopyOf(absl::StrFormat("%016x", ReadFirstBatchFile(*file_system, directory)),
                       absl::StrFormat("%016x", verified))) {
    return absl::OkStatus();
  }
  LOG(WARNING) << directory << "/" << kFirstBatchFileName << " is corrupt, and is rewritten";
  return WriteFirstBatchFile(*file_system, directory, verified);
}

absl::StatusOr<StoredState> OpenAndVerify(const RaftConfig& config,
                                          const RaftEnvironment& environment) {
  FileSystem* const file_system = environment.file_system;
  const std::string directory = MetadataLogIn(config.metadata_directory);
  if (!file_system->IsDirectory(directory)) {
    Q_RETURN_IF_ERROR(file_system->CreateDirectories(directory));
  }
  // Durable before the first vote, whoever made it: without the directory the vote would be
  // forgotten.
  Q_RETURN_IF_ERROR(file_system->SyncDirectory(config.metadata_directory));
  Q_ASSIGN_OR_RETURN(const auto hard_state,
                     ReadQuorumState(file_system, directory + "/quorum-state"));
  StoredState stored;
  Q_ASSIGN_OR_RETURN(stored.recovery_point,
                     RecoveryPointFile::Open(file_system, directory + "/recovery-point"));
  Q_ASSIGN_OR_RETURN(stored.commit_point,
                     RecoveryPointFile::Open(file_system, directory + "/commit-point"));
  // The commit point is synced more often, so it may be the only proof that a batch is not torn.
  const Offset flushed = std::max(stored.recovery_point->point(),
                                  config.is_controller ? stored.commit_point->point() : Offset(0));
  Q_ASSIGN_OR_RETURN(stored.log, OpenLog(config, file_system, directory, flushed));
  Q_ASSIGN_OR_RETURN(stored.snapshots,
                     SnapshotStore::Open(file_system, directory, config.cluster_id));
  Q_RETURN_IF_ERROR(LoadSnapshots(config, environment, &stored));
  Q_ASSIGN_OR_RETURN(stored.initial, InitialStateOf(stored, hard_state));
  Q_ASSIGN_OR_RETURN(stored.initial.voters, StoredVoters(config, file_system, stored));
  Q_RETURN_IF_ERROR(CheckFirstTerm(stored));
  Q_RETURN_IF_ERROR(CheckCommitPoint(config, stored));
  Q_RETURN_IF_ERROR(RepairFirstBatchFile(config, file_system, stored));
  Q_RETURN_IF_ERROR(CheckSeen(config, file_system, stored));
  return stored;
}

}  // namespace

absl::StatusOr<StoredState> OpenStoredState(const RaftConfig& config,
                                            const RaftEnvironment& environment) {
  absl::StatusOr<StoredState> stored = OpenAndVerify(config, environment);
  if (stored.ok()) return stored;
  return WithCorruptLogRemedy(stored.status(), *environment.file_system, config.metadata_directory);
}

}  // namespace quorate
