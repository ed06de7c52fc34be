// metadata/stored_image.h
//
// The layout of a metadata image in a StateStore: each entry has a key, whose value has the records
// that rebuild it. One more key has the position of the image.
//
//   key                                     value
//   !position                               StoredPosition as text, see stored_image.cc
//   A <kind:4> <name>                       entry of a flat kind (kinds.h)
//   B <id:4>                                broker
//   C <topic id:16>                         topic
//   D <topic id:16> <partition:4>           partition
//   E <type:1> <length:2> <resource> <key>  one config
//   F                                       producer ids
//
// Numbers are big-endian; a value is a sequence of (length:4, record). Replayed in the order of
// the keys, the records give the image.
//
// All calls BLOCK, as the store does.
#pragma once

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/ids.h"
#include "base/state_store.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

// The position of a stored image.
struct StoredPosition {
  std::string cluster_id;
  LogIndex index;    // the image includes all records before it
  Term term;         // of the last record before it
  std::string hash;  // StateHash of the image, as text
};

// nullopt if the store has no image.
// ERRORS: as StateStore; kFailedPrecondition if the image is of a format that this version does
// not know.
absl::StatusOr<std::optional<StoredPosition>> ReadPosition(StateStore& store);

// The image that is stored at `position`.
// ERRORS: as StateStore; kFailedPrecondition if the hash of the entries is not the one in
// `position`.
absl::StatusOr<MetadataImage> ReadImage(StateStore& store, const StoredPosition& position);

// Stores the whole `image` in several batches, with the position in the last one.
// REQUIRES: the store is empty. ERRORS: as StateStore; the store then holds no image.
absl::Status WriteImage(StateStore& store, const std::string& cluster_id,
                        const MetadataImage& image);

// Changes the stored image from `from` to `to`, in one batch with the changes in `delta`. ERRORS:
// as StateStore.
absl::Status WriteChanges(StateStore& store, const std::string& cluster_id,
                          const MetadataImage& from, const MetadataImage& to,
                          const MetadataDelta& delta);

}  // namespace quorate
