// node/node_directory.h
//
// What a log directory says of its owner: the file meta.properties, in Kafka's format, names the
// cluster, the node and the directory. `quorate format` writes it; a node starts only on
// directories that are its own.
//
// Blocking; used before the loops start and by tools.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/random.h"
#include "base/uuid.h"
#include "metadata/directory_note.h"
#include "raft/core/voter_set.h"
#include "security/login/scram_user.h"

namespace quorate {

// This file marks a directory while a restore fills it. No node starts on it.
inline constexpr char kRestoreMarkName[] = ".restoring";

// Contents of one meta.properties.
struct DirectoryIdentity {
  std::string cluster_id;
  NodeId node_id;
  Uuid directory_id;
};

// What a node knows of itself once its directories are read.
struct NodeIdentity {
  std::string cluster_id;
  NodeId node_id;
  std::vector<Uuid> directory_ids;  // in the order of the directories
  // Under which the node's replica of the metadata log votes; zero: that of its directory.
  Uuid metadata_replica = {};
  // By directory: what each remembers of the metadata; those without a note have an empty one.
  std::map<std::string, DirectoryNote> notes = {};
  std::set<std::string> hanging = {};        // log directories that the start must not write to
  std::vector<std::string> unreadable = {};  // log directories that the start has left out
  bool has_new_address = false;              // see last_addresses.h
};

// ERRORS: kNotFound if the directory is not formatted; kDataLoss if the file is damaged, with what
// is missing or malformed.
absl::StatusOr<DirectoryIdentity> ReadDirectoryIdentity(FileSystem& files,
                                                        const std::string& directory);

// ERRORS: the I/O error with which the directory or its meta.properties cannot be read. A missing
// file or permission is none, because the disk is not at fault.
absl::Status CheckDiskIsReadable(FileSystem& files, const std::string& directory);

// DURABLE: when OK.
absl::Status WriteDirectoryIdentity(FileSystem& files, const std::string& directory,
                                    const DirectoryIdentity& identity);
// Rewrites the file if a bit has flipped, or if it lacks a valid checksum
// (storage/verify/checksum_line.h). REQUIRES: the directory is locked. DURABLE: when OK.
absl::Status RepairDirectoryIdentity(FileSystem& files, const std::string& directory);

// ERRORS: kInvalidArgument: no cluster can have this id.
absl::Status CheckClusterId(const std::string& id);

struct FormatOptions {
  std::string cluster_id;
  NodeId node_id;
  bool ignore_formatted = false;  // leave directories that are formatted (for this node) alone
  bool dry_run = false;           // only say which would be formatted
  // One of the directories gets this id; a zero one: all get fresh ones.
  std::string metadata_directory = {};
  Uuid metadata_directory_id = {};
  // The first voters of the metadata quorum, left in the metadata directory before anything says
  // that it is formatted; empty: none, they are configured, or found once this node runs.
  raft::VoterSet first_voters = {};
  // Left there in the same way (first_users.h).
  std::vector<ScramUser> first_users = {};
  bool completes_restore = false;
};

// Formats all directories; none is touched if any is refused. Returns those that were formatted
// now (with ignore_formatted perhaps none).
// ERRORS: kAlreadyExists if one is formatted; kFailedPrecondition if it belongs to another cluster
// or node (says both ids); kInvalidArgument for a malformed cluster id.
// DURABLE: when OK.
absl::StatusOr<std::vector<std::string>> FormatDirectories(
    FileSystem& files, const std::vector<std::string>& directories, const FormatOptions& options,
    Random& random);

// Reads all directories and checks that they are formatted, agree on the cluster and belong to
// `node_id`.
// ERRORS: kNotFound naming the format command; kFailedPrecondition naming both ids; kDataLoss.
absl::StatusOr<NodeIdentity> CheckDirectories(FileSystem& files,
                                              const std::vector<std::string>& directories,
                                              NodeId node_id);

// Locks every directory (file .lock) for this process.
// ERRORS: kFailedPrecondition if another process has one (scenario G20).
absl::StatusOr<std::vector<std::unique_ptr<FileLock>>> LockDirectories(
    FileSystem& files, const std::vector<std::string>& directories);

}  // namespace quorate
