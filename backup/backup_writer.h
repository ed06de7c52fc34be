// backup/backup_writer.h
//
// BackupWriter builds the next manifest of a target. It starts from the newest backup, or from the
// progress of an unfinished run, so incremental and resumed backups are the same code.
//
//   batches -> pending chunk -> JobGroup (hash, upload) -> progress every 10 s -> manifest
//
// Thread-compatible; calls BLOCK.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/job_group.h"
#include "backup/portable_metadata.h"
#include "backup/repository.h"

namespace quorate {

// The pointers outlive the writer.
struct BackupOptions {
  const Clock* clock = nullptr;
  BlockingPool* pool = nullptr;  // may be null
  bool is_full = false;
  std::string credentials_key = {};  // empty: the backup has no credentials
  int64_t free_bytes = -1;           // of the target; -1: not known
  int32_t fetch_bytes = 2 << 20;
  int64_t chunk_bytes = 8 << 20;
  // Called with the size of each piece. It may wait, and its error ends the run.
  std::function<absl::Status(int64_t bytes)> pace = nullptr;
  std::function<void()> on_throttled = nullptr;  // by a quota
  std::function<void()> after_piece = nullptr;   // is hashed; called on the pool
};

// After an error, failure() says whether the writer can continue.
class BackupWriter {
 public:
  // Takes the target's lock, and holds it until it is destroyed.
  static absl::StatusOr<std::unique_ptr<BackupWriter>> Open(BackupRepository* repository,
                                                            BackupOptions options);

  // The manifest gets the identity and the partitions of `wanted`, in its order. Each keeps what
  // was copied of it; its size_bytes is the size of its log.
  // ERRORS: as BackupRepository::Claim; kResourceExhausted.
  absl::Status Begin(pb::BackupManifest wanted, const PortableMetadata& metadata);
  // Of the source's nodes, for the next Commit.
  void SetSettings(SourceSettings settings) { settings_ = std::move(settings); }
  const SourceSettings& settings() const { return settings_; }
  // Valid until the next Begin.
  pb::BackupPartition* partition(int index) { return manifest_.mutable_partitions(index); }

  // `batches` continue the partition, and `after` has checked them.
  absl::Status Append(pb::BackupPartition* partition, SharedBytes batches,
                      const BatchSequence& after);
  // Waits for all uploads. Chunks may be dropped only after it.
  absl::Status Flush();
  // Renews the lock, saves the progress when that is due, and paces.
  absl::Status Tick(int64_t bytes);
  absl::Status SaveProgress();
  // `ends` has an offset for each partition. Returns the name of the new backup.
  absl::StatusOr<std::string> Commit(const PortableMetadata& metadata,
                                     const std::vector<int64_t>& ends);

  const BackupOptions& options() const { return options_; }
  const pb::BackupManifest& manifest() const { return manifest_; }
  const absl::Status& failure() const { return failure_; }
  int64_t new_bytes() const { return new_bytes_; }
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  BackupWriter(BackupRepository* repository, BackupOptions options)
      : repository_(*repository), options_(std::move(options)), jobs_(options_.pool) {}
  absl::Status LoadBase();
  absl::Status CheckRelated(const pb::BackupManifest& wanted) const;
  absl::Status DropLostChunks();
  absl::Status UploadPending();
  // Remembers an error as permanent.
  absl::Status Note(const absl::Status& status);

  BackupRepository& repository_;
  const BackupOptions options_;
  std::unique_ptr<StoreLock> lock_;
  pb::BackupManifest manifest_;
  int64_t newest_order_ms_ = 0;
  pb::BackupManifest newest_;  // only what identifies that backup's cluster
  std::set<std::string> newest_topic_ids_;
  bool has_begun_ = false;
  // The last chunk of pending_partition_, which is not uploaded yet.
  pb::BackupPartition* pending_partition_ = nullptr;
  std::vector<SharedBytes> pending_;
  MonoTime saved_at_;
  int64_t new_bytes_ = 0;
  SourceSettings settings_;
  std::vector<std::string> warnings_;
  absl::Status failure_;
  JobGroup jobs_;  // last: its jobs write the hashes into manifest_
};

// Forgets all that was copied, so that the copy begins again at `log_start`.
void RestartCopy(pb::BackupPartition* partition, int64_t log_start);

}  // namespace quorate
