// backup/repository.h
//
// BackupRepository is the layout of a target: its format file, chunks, manifests and progress.
// A manifest is written after its chunks are durable, and depends on no other manifest.
//
// Thread-safe, except for Claim. Calls BLOCK. Files: backup/FORMAT.md.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/manifest.h"
#include "backup/store/object_store.h"

namespace quorate {

// The short form of a manifest's name, which users see: its time and eight digits of its hash.
std::string BackupIdOf(const std::string& name);

// All calls also fail as the store does.
class BackupRepository {
 public:
  static constexpr char kChunks[] = "data/";
  static constexpr char kManifests[] = "backups/";
  static constexpr char kProgress[] = "progress";

  // Changes nothing. ERRORS: kFailedPrecondition if the target holds other files or a newer format;
  // kNotFound if it is empty, unless `may_be_new`.
  static absl::StatusOr<std::unique_ptr<BackupRepository>> Open(std::unique_ptr<ObjectStore> store,
                                                                bool may_be_new);

  // Dedicates a new target to the cluster. REQUIRES: the store's lock.
  // ERRORS: kFailedPrecondition if it belongs to another cluster.
  absl::Status Claim(const std::string& cluster_id);

  // The names of all manifests, oldest first.
  absl::StatusOr<std::vector<std::string>> Names() const;
  // The name that begins with `id`, or the newest one if `id` is empty. ERRORS: kNotFound.
  absl::StatusOr<std::string> Find(const std::string& id) const;
  // ERRORS: as DecodeManifest, with the backup's id.
  absl::StatusOr<pb::BackupManifest> Read(const std::string& name) const;
  // Returns the new name, and removes the progress. DURABLE: when OK.
  absl::StatusOr<std::string> Commit(const pb::BackupManifest& manifest) const;

  // nullopt if there is none, or it is corrupt.
  absl::StatusOr<std::optional<pb::BackupManifest>> ReadProgress() const;
  absl::Status WriteProgress(const pb::BackupManifest& manifest) const;

  // Returns the hash. An object of that name is replaced, because it may be corrupt.
  absl::StatusOr<std::string> PutChunk(std::span<const std::string_view> pieces,
                                       const std::function<void()>& after_piece = nullptr) const;
  // ERRORS: kDataLoss saying whether it is missing, has another size or was altered.
  absl::StatusOr<SharedBytes> GetChunk(const pb::BackupChunk& chunk) const;

  ObjectStore& store() const { return *store_; }

 private:
  explicit BackupRepository(std::unique_ptr<ObjectStore> store) : store_(std::move(store)) {}
  // Empty for a new target.
  absl::StatusOr<std::string> ReadClusterId() const;
  absl::Status PutDurably(const std::string& directory, const std::string& name,
                          std::string_view bytes) const;

  const std::unique_ptr<ObjectStore> store_;
};

// The same errors as GetChunk, as far as a listing of data/ shows them.
absl::Status CheckListed(const ObjectStore::Listing& listing, const pb::BackupChunk& chunk);

}  // namespace quorate
