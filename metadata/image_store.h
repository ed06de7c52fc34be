// metadata/image_store.h
//
// ImageStore keeps the node's metadata image in a StateStore, so that a restart reads only the
// newest part of the metadata log, and not its whole history.
//
//   OnImage --changes gather--> one write at a time on the pool: changed entries + position
//
// One atomic batch has the changed entries and their position (index, term, hash), so after any
// crash the stored image is the state after a prefix of the log (scenario E9). Writes come shortly
// after an image is published, and contain only the changes. Nothing waits for them: the store may
// be behind the log, and may be deleted at any time.
//
// Thread-compatible: owned by the controller loop.
// On disk: <directory>, a StateStore; its keys are described in image_store.cc. A damaged store is
// kept as <directory>.damaged; only the latest one is kept.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "base/blocking_pool.h"
#include "base/clock.h"
#include "base/file_system.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/state_store.h"
#include "base/task.h"
#include "base/timer_id.h"
#include "metadata/image_loader.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;

// The environment of an ImageStore. All pointers outlive it; `files` and `stores` also outlive its
// work on the pool.
struct ImageStoreEnv {
  EventLoop* loop = nullptr;
  BlockingPool* pool = nullptr;
  FileSystem* files = nullptr;
  StateStores* stores = nullptr;
};

struct ImageStoreOptions {
  std::string directory;
  std::string cluster_id;
  // The time from the first change that is not stored yet to the write, which includes all changes
  // until then. A change of thousands of partitions waits up to 10 s longer, and so does the first
  // change of a loaded image with that many.
  Micros delay = Millis(200);
  // After a failed write.
  Micros retry_delay = std::chrono::seconds(5);
};

class ImageStore final : public ImagePublisher {
 public:
  // The result of Load.
  enum class Found {
    kNothing,      // no store, or one without an image
    kImage,        // an image that can be used
    kForeign,      // of another format or cluster: deleted
    kUnjustified,  // the log does not confirm it: deleted
    kUnreadable,   // cannot be opened, or reports damage: set aside
    kMismatch,     // readable, but its hash is wrong: set aside
  };

  // What follows "the image": "none", "loaded", ...
  static std::string_view NameOf(Found found);

  // Returns OK if the last record of the log's prefix [0, index) has `term`: then the image was
  // made from that prefix. If not, returns the reason.
  using Justify = absl::FunctionRef<absl::Status(LogIndex index, Term term)>;

  ImageStore(const ImageStoreEnv& env, ImageStoreOptions options);
  ~ImageStore() override;

  // The stored image, or null if there is none that can be used; then the store begins anew with
  // the first image that is published. Never fails: errors are logged. Call at most once, before
  // anything is published.
  // BLOCKS: O(size of the image).
  ImagePtr Load(Justify justify);

  // ImagePublisher. Stores nothing if `image` is the loaded one.
  void OnImage(const ImagePtr& image, const std::shared_ptr<const MetadataDelta>& delta) override;

  // Tries to store the published changes that are not stored yet, and flushes a large image; then
  // `done` runs on the loop. Call at most once, when nothing more is published.
  void Finish(Task done);

  Found found() const { return found_; }
  // All records before this index are in the stored image, as far as this process knows.
  LogIndex stored_index() const;
  // Number of failed writes.
  uint64_t failures() const { return failures_; }

 private:
  struct Core;  // what the work on the pool uses; it may outlive this

  void Schedule(Micros delay);
  void StartWrite();
  void WriteTheRest();
  void OnWritten(const ImagePtr& image, const absl::Status& status);

  const ImageStoreEnv env_;
  const ImageStoreOptions options_;
  const std::shared_ptr<Core> core_;
  Found found_ = Found::kNothing;
  ImagePtr latest_;               // published last
  ImagePtr stored_;               // the image in the store; null = none, or unknown
  MetadataDelta pending_;         // changes since the image that is stored, or being written
  size_t loaded_partitions_ = 0;  // which the start will change; 0 once that has delayed a write
  bool writing_ = false;
  uint64_t failures_ = 0;
  TimerId timer_ = TimerId::kNone;
  Task finished_;  // set by Finish
  Guard guard_;
};

}  // namespace quorate
