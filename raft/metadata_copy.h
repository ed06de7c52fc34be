// raft/metadata_copy.h
//
// Reads what a directory has of a metadata log, without opening the log. A node needs this before
// it starts, when it does not know yet which directory has its metadata, or which of two copies
// counts.
//
// Only WriteFirstBatchFile and KeepReplicaId write. All calls BLOCK.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/uuid.h"
#include "raft/core/messages.h"
#include "raft/core/voter_set.h"

namespace quorate {

// The path of the metadata log of `directory`: <directory>/__cluster_metadata-0.
std::string MetadataLogIn(const std::string& directory);

// The path of a metadata log that was set aside in `directory`; `number` counts from 1.
std::string AsideLogIn(const std::string& directory, int number);
// The first of those paths that is free.
std::string FreeAsideLogIn(FileSystem& files, const std::string& directory);

// Adds to a kDataLoss about the metadata log of `directory` what the operator has to do.
absl::Status WithCorruptLogRemedy(const absl::Status& status, FileSystem& files,
                                  const std::string& directory);

// True if exactly one byte differs. Two random ids are never that similar.
bool IsCorruptCopyOf(std::string_view text, std::string_view original);

enum class MetadataTrace {
  kNone,
  kFormatted,  // at most the first voters: no node has run with it
  kLog         // records, a snapshot, or a vote
};
// The trace of a metadata log in <directory>/__cluster_metadata-0.
MetadataTrace FindMetadataTrace(FileSystem& files, const std::string& directory);

// The file of a metadata log that names it (raft/FORMAT.md#first-batch).
inline constexpr std::string_view kFirstBatchFileName = "first-batch";
// The name in that file; 0 if the file is missing or cannot be read.
uint64_t ReadFirstBatchFile(FileSystem& files, const std::string& log_directory);
// DURABLE: when OK.
absl::Status WriteFirstBatchFile(FileSystem& files, const std::string& log_directory,
                                 uint64_t first_batch);

struct MetadataCopy {
  uint64_t first_batch = 0;  // 0: not known
  Term last_term;            // 0: no record
  LogIndex end;
  WallMillis last_append = 0;  // when its leader appended the last batch; 0: not known
  raft::HardState vote;
  std::optional<raft::VoterSet> voters;  // nullopt: those of the configuration
};
// Reads the log of <directory>/__cluster_metadata-0 from end to end. If the log is damaged, it
// counts up to the damage.
// ERRORS: as FileSystem; kDataLoss: quorum-state is damaged.
absl::StatusOr<MetadataCopy> ReadMetadataCopy(FileSystem& files, const std::string& directory);

inline constexpr char kReplicaIdName[] = "/replica-id";
// The id by which the replica of the metadata log in `log_directory` votes. The file with this id
// is beside the log, so that it moves with the log. If the file is missing, the id is the one by
// which `node` voted for itself, or else `directory_id`, that of the surrounding log directory.
// A corrupt copy of `directory_id` counts as that id.
// ERRORS: kDataLoss with the path; as FileSystem.
absl::StatusOr<Uuid> ReadReplicaId(FileSystem& files, const std::string& log_directory, NodeId node,
                                   const Uuid& directory_id);
// Writes that id, unless the file already has it. DURABLE: when OK.
absl::Status KeepReplicaId(FileSystem& files, const std::string& log_directory, const Uuid& id);

}  // namespace quorate
