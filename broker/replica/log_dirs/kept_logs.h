// broker/replica/log_dirs/kept_logs.h
//
// The directories of logs that are not in their place (broker/replica/FORMAT.md), because their
// topics were deleted and can be restored, or because they move to this disk: their names, and the
// logs' positions.
//
// Calls with a FileSystem BLOCK.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/uuid.h"
#include "broker/replica/log_dirs/log_name.h"
#include "metadata/metadata_image.h"

namespace quorate {

// Of a quarantined log, which stays until an operator deletes it.
inline constexpr std::string_view kStraySuffix = ".stray";
// Of a directory that is being removed; the next start completes that.
inline constexpr std::string_view kDeleteSuffix = ".delete";

// "<topic id>-<n>.kept"
std::string KeptDirectoryName(const TopicPartition& partition);
// nullopt if it is not of that form.
std::optional<TopicPartition> ParseKeptDirectory(std::string_view name);

// "<topic id>-<n>.<id of the log directory that has the log>.moving"
std::string MovingDirectoryName(const TopicPartition& partition, const Uuid& from);
// nullopt if it is not of that form.
std::optional<std::pair<TopicPartition, Uuid>> ParseMovingDirectory(std::string_view name);

// Positions of a log that are only in the checkpoints of its log directory, and not in the log
// itself.
struct KeptPositions {
  Offset high_watermark{0};
  Offset log_start{0};
  bool was_deleted = true;  // false: the log has only changed its disk
  Uuid directory = {};      // the log directory in which it was kept; zero: unknown
};

// Writes the positions into the log's own directory. DURABLE: when OK.
absl::Status WriteKeptPositions(FileSystem* files, const std::string& directory,
                                const KeptPositions& positions);
// Reads the positions from the log's own directory; nullopt if the file is missing, or unreadable,
// which is logged.
std::optional<KeptPositions> ReadKeptPositions(FileSystem* files, const std::string& directory);
// Removes that file, as the positions are in the checkpoints again.
void RemoveKeptPositions(FileSystem* files, const std::string& directory);

// Writes the positions into `parent`/`name`, and renames that directory as above. DURABLE: when OK.
absl::Status KeepLog(FileSystem* files, const std::string& parent, const std::string& name,
                     const TopicPartition& partition, KeptPositions positions);

// The topic id in the log's partition.metadata, if there is one.
std::optional<Uuid> TopicIdIn(FileSystem* files, const std::string& directory);

// How the name of a log begins that was quarantined as corrupt.
inline std::string ReplacedPrefixOf(const LogName& name) {
  return name.DirectoryName().substr(0, 190) + ".replaced";
}
// The same, if it is one of `deleted`.
std::optional<Uuid> DeletedTopicIn(FileSystem* files, const std::string& directory,
                                   const std::set<Uuid>& deleted);

// Renames a directory in `parent`; after an error it has its old name. DURABLE: when OK.
absl::Status RenameIn(FileSystem* files, const std::string& parent, const std::string& from,
                      const std::string& to);

}  // namespace quorate
