#include "raft/stored_state.h"

#include <glog/logging.h>

#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "raft/metadata_copy.h"
#include "raft/quorum_state_file.h"
#include "raft/term_table.h"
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
    return absl::DataLossError(state +
                               ". Put the snapshot file back; or, if a majority of the other "
                               "voters is healthy, remove this directory and let the node rejoin");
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
  raft::VoterHistory base(CoreConfigOf(config).voters);
  if (formatted) base = raft::VoterHistory(*formatted, /*dynamic=*/true);
  // The newest snapshot, read just now, comes after the formatting. Records of the log from before
  // its end follow below and end in the same set.
  if (stored.newest && stored.newest->voters) {
    base = raft::VoterHistory(*stored.newest->voters, /*dynamic=*/true);
  }
  Q_ASSIGN_OR_RETURN(raft::VoterHistory history, VoterTableOf(*stored.log, std::move(base)));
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
  options.config.bugs = config.storage_bugs;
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
      config.bugs.trust_lost_log) {
    return absl::OkStatus();  // else it waits for another controller that has more
  }
  return absl::FailedPreconditionError(absl::StrFormat(
      "the metadata log in %s ends at %d, and the partitions in %s rest on it up to %d. %s",
      directory, stored.initial.log_end.value(), seen.directory, seen.committed.end.value(),
      WhatHelps(config)));
}

}  // namespace

absl::StatusOr<StoredState> OpenStoredState(const RaftConfig& config,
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
  Q_ASSIGN_OR_RETURN(stored.log,
                     OpenLog(config, file_system, directory, stored.recovery_point->point()));
  Q_ASSIGN_OR_RETURN(stored.snapshots,
                     SnapshotStore::Open(file_system, directory, config.cluster_id));
  Q_RETURN_IF_ERROR(LoadSnapshots(config, environment, &stored));
  Q_ASSIGN_OR_RETURN(stored.initial, InitialStateOf(stored, hard_state));
  Q_ASSIGN_OR_RETURN(stored.initial.voters, StoredVoters(config, file_system, stored));
  Q_RETURN_IF_ERROR(CheckSeen(config, file_system, stored));
  return stored;
}

}  // namespace quorate
