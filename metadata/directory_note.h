// metadata/directory_note.h
//
// A note in each data directory of a node names the metadata on which its partitions are based.
// Without this note, a node whose metadata disk is gone, or looked for in another place, would
// treat its partitions as those of topics that do not exist.
//
//   metadata log  [0 ........ end)       the node knows that so much of it is committed
//   partitions    a-0  a-1  b-0          made by records before `end`
//
// Format: broker/replica/FORMAT.md.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/ids.h"
#include "base/mutex.h"
#include "base/uuid.h"

namespace quorate {

inline constexpr char kDirectoryNoteName[] = ".metadata-note";

// A committed prefix of the metadata log.
struct MetadataPosition {
  Term term{0};     // of the record before `end`; 0 if there is none
  LogIndex end{0};  // exclusive
  auto operator<=>(const MetadataPosition&) const = default;
};

struct DirectoryNote {
  uint64_t first_batch = 0;   // names the metadata log (raft/FORMAT.md#first-batch); 0: not known
  std::string metadata_path;  // the log directory with that log; empty: not known
  MetadataPosition committed;
  Uuid directory_id;  // as in meta.properties, which may get deleted; zero: not known
  Uuid served_by;     // the last process that used it (BrokerImage::incarnation), or zero

  bool operator==(const DirectoryNote&) const = default;
};

// Pure. ERRORS of the second: kDataLoss.
std::string EncodeDirectoryNote(const DirectoryNote& note);
absl::StatusOr<DirectoryNote> DecodeDirectoryNote(std::string_view text);

// nullopt if `directory` has none. BLOCKS. ERRORS: kDataLoss with the path; as FileSystem.
absl::StatusOr<std::optional<DirectoryNote>> ReadDirectoryNote(FileSystem& files,
                                                               const std::string& directory);

// Keeps the notes of all data directories of one node. The position in a note never goes back.
//
// Thread-safe.
class DirectoryNotes {
 public:
  // `directories`: the data directories, each with its present note.
  DirectoryNotes(FileSystem* files, std::string metadata_path,
                 const std::map<std::string, DirectoryNote>& directories);

  // Sets the name and the committed position of the metadata log, as far as this node knows them.
  // Call it before the records are applied. The next note that is written has these values.
  void SetMetadata(uint64_t first_batch, MetadataPosition committed);

  // Makes sure that the note of `directory` is at index `applied` or later, and names `served_by`,
  // unless that is zero. Cheap if it already does. No effect for a directory that is not in
  // `directories`.
  // BLOCKS: a small file. DURABLE: when OK. ERRORS: as FileSystem; the note is then unchanged.
  absl::Status Raise(const std::string& directory, LogIndex applied, const Uuid& served_by = {});
  // Updates the notes of all directories. Tries all, and returns the first error.
  absl::Status RaiseAll();

  // The note of `directory` as it is on the disk.
  DirectoryNote Of(const std::string& directory) const;

 private:
  struct Place {
    mutable Mutex mu;  // held while the file is written
    DirectoryNote note ABSL_GUARDED_BY(mu);
  };

  FileSystem* const files_;
  const std::string metadata_path_;
  std::map<std::string, std::unique_ptr<Place>> places_;  // constant after construction
  Mutex mu_;
  uint64_t first_batch_ ABSL_GUARDED_BY(mu_) = 0;
  MetadataPosition committed_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
