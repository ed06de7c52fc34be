// backup/store/object_store.h
//
// ObjectStore is the target of backups: named objects that are replaced as a whole.
//
// Thread-safe, except for the lock. Calls BLOCK.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/bytes.h"

namespace quorate {

// Excludes other writers until it is destroyed.
class StoreLock {
 public:
  virtual ~StoreLock() = default;
  // Call it often, and before each change that relies on the lock.
  // ERRORS: kFailedPrecondition if the lock was lost; as the store.
  virtual absl::Status Renew() { return absl::OkStatus(); }
};

// Names have at most one slash. Transient errors are retried inside.
class ObjectStore {
 public:
  static constexpr char kLockName[] = "lock";
  // Of an object that is being written, or whose writer was killed.
  static constexpr char kPartSuffix[] = ".part";
  static constexpr int64_t kMaxObjectBytes = 512 << 20;
  using Listing = std::map<std::string, int64_t>;  // bytes by name; -1: not known

  virtual ~ObjectStore() = default;

  // `sha256` is that of the pieces. DURABLE: after Sync of its directory.
  virtual absl::Status Put(const std::string& name, std::span<const std::string_view> pieces,
                           const std::string& sha256) = 0;
  // ERRORS: kNotFound; kDataLoss above kMaxObjectBytes.
  virtual absl::StatusOr<SharedBytes> Get(const std::string& name) = 0;
  // `directory` is "" or ends with a slash. A missing one is empty.
  virtual absl::StatusOr<Listing> List(const std::string& directory) = 0;
  // OK if it is missing. DURABLE: as Put.
  virtual absl::Status Delete(const std::string& name) = 0;
  virtual absl::Status Sync(const std::string& directory) = 0;
  // ERRORS: kFailedPrecondition if another process holds it.
  virtual absl::StatusOr<std::unique_ptr<StoreLock>> Lock() = 0;
  // As the user names the target.
  virtual const std::string& location() const = 0;
};

}  // namespace quorate
