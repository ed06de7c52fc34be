// storage/wal/wal_writer.h
//
// WalWriter owns the files of one log directory's write-ahead log. It writes groups of entries, and
// decides which entries a replay still applies. The first group creates the files.
//
//   StreamFor --> Write ... Write --> the logs sync their segments --> Release
//                           `--> Void, before a log is truncated, renamed or removed
//
// Invariant: only the generations oldest and oldest + 1 have entries that count.
//
// The state notes the size of each data file, which grows in a few large steps ahead of the groups.
// A file that was copied incompletely therefore does not pass for one with fewer groups.
//
// Thread-safe. Only a group that makes its file grow waits for a change of the state file.
// On disk: storage/FORMAT.md#write-ahead-log.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "base/mutex.h"
#include "storage/tail_buffer.h"
#include "storage/wal/wal_format.h"

namespace quorate {

// The write-ahead log of one process in one directory.
class WalWriter {
 public:
  // `files` outlives all calls. `nonce` is random.
  // REQUIRES: the directory has no WAL when the first group is written.
  WalWriter(FileSystem* files, std::string directory, uint64_t nonce);

  // The stream for entries of `log`, a directory name, in `generation`. A log keeps its stream
  // until that is voided or released. The stream keeps the log's `tail`, which may be null.
  uint64_t StreamFor(const std::string& log, int64_t generation,
                     std::shared_ptr<TailBuffer> tail = nullptr);
  // Whether a replay may apply entries of `log`.
  bool HasEntries(const std::string& log) const;
  // Whether nobody has begun to void `stream`, and it is not released.
  bool IsCurrent(const std::string& log, uint64_t stream) const;

  // Appends a group of `entries` to `generation`. REQUIRES: one call at a time; generations rise
  // by one, and only after the one before the last is released. BLOCKS. DURABLE: when OK.
  // ERRORS: kResourceExhausted: the group does not count, and later ones may succeed; else the disk
  // has failed, and so do all later groups.
  absl::Status Write(int64_t generation, std::span<const SharedBytes> entries);

  // No replay applies the present entries of `log`. Unless the caller has flushed the log or gives
  // it up (`needs_sync` false), its tail is written out and they are replayed first, which reads
  // the whole WAL and delays its groups; the log must then be closed. No effect without entries.
  // BLOCKS. DURABLE: when OK. ERRORS: as FileSystem; the entries may then still count.
  absl::Status Void(const std::string& log, bool needs_sync);
  // The same for all entries of `generation`, whose file may then be reused.
  // REQUIRES: it is the oldest, gets no more groups, and its logs have synced their segments.
  absl::Status Release(int64_t generation);
  // Removes the WAL at a clean shutdown, after a replay into the logs that are not `closed`.
  // Later groups fail. BLOCKS. DURABLE: when OK. ERRORS: as FileSystem.
  absl::Status Remove(const std::set<std::string>& closed);

 private:
  // The entries of one log.
  struct Stream {
    uint64_t id = 0;
    int64_t generation = 0;  // the latest that has one
    std::shared_ptr<TailBuffer> tail;
  };

  // Null if the log has no stream, or no tail.
  std::shared_ptr<TailBuffer> TailOf(const std::string& log) const;

  int64_t oldest() const {
    const MutexLock lock(&mu_);
    return oldest_;
  }
  absl::Status WriteGroup(int64_t generation, std::span<const SharedBytes> entries)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(write_mu_);
  absl::Status Create() ABSL_EXCLUSIVE_LOCKS_REQUIRED(write_mu_);
  // Notes the size of a data file. REQUIRES: the file is durably at least that large.
  absl::Status NoteFileBytes(size_t file, int64_t bytes) ABSL_EXCLUSIVE_LOCKS_REQUIRED(write_mu_);
  // Stores the state with `oldest`, and with the voided streams that it still concerns.
  absl::Status StoreState(int64_t oldest) ABSL_EXCLUSIVE_LOCKS_REQUIRED(state_mu_);

  // Constant after construction.
  FileSystem* const files_;
  const std::string directory_;
  const uint64_t nonce_;

  // Locks are taken in this order. The first two are held during I/O.
  Mutex write_mu_;
  std::array<std::shared_ptr<File>, 2> data_ ABSL_GUARDED_BY(write_mu_);  // null until created
  std::array<int64_t, 2> data_bytes_ ABSL_GUARDED_BY(write_mu_) = {0, 0};
  bool is_removed_ ABSL_GUARDED_BY(write_mu_) = false;
  absl::Status failure_ ABSL_GUARDED_BY(write_mu_);

  Mutex state_mu_;
  bool has_state_ ABSL_GUARDED_BY(state_mu_) = false;                       // the file may exist
  std::array<int64_t, 2> noted_bytes_ ABSL_GUARDED_BY(state_mu_) = {0, 0};  // of data_bytes_
  std::map<uint64_t, int64_t> voided_ ABSL_GUARDED_BY(state_mu_);  // with their last generation

  mutable Mutex mu_;
  int64_t oldest_ ABSL_GUARDED_BY(mu_) = 0;
  std::map<int64_t, int64_t> synced_bytes_ ABSL_GUARDED_BY(mu_);  // by generation
  std::map<std::string, Stream> streams_ ABSL_GUARDED_BY(mu_);
  uint64_t last_stream_ ABSL_GUARDED_BY(mu_) = 0;
};

}  // namespace quorate
