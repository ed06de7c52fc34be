// metadata/image_loader.h
//
// ImageLoader follows the committed metadata log on every node: it builds the next image and
// publishes it, with the delta, to the parts of the node that act on it. `node` passes it the
// batches that Raft has committed.
//
//   Apply --at once--> CommitFollower (the controller)
//         `--in a task of its own, much as one--> ImagePublisher (broker, image store)
#pragma once

#include <memory>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/metadata_batch.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;

// Gets new images, on the loader's loop. A publisher of another loop posts the parts that it needs.
class ImagePublisher {
 public:
  virtual ~ImagePublisher() = default;
  // `image` follows *delta->previous, which is the image of the call before. The first call after
  // AddPublisher has the image of that time as delta->previous, and its whole content in the delta.
  virtual void OnImage(const ImagePtr& image,
                       const std::shared_ptr<const MetadataDelta>& delta) = 0;
};

// Gets each committed state at once, within the call to the loader. The last action of a callback
// may be to destroy the loader.
class CommitFollower {
 public:
  virtual ~CommitFollower() = default;
  // `image` follows that of the previous call. `delta` has the changes and each batch; its
  // `previous` is not set.
  virtual void OnCommitted(const MetadataImage& image, const MetadataDelta& delta) = 0;
  // The state is now `image`, which is newer than all earlier ones.
  virtual void OnReplaced(const MetadataImage& image) = 0;
  // The next committed record cannot be read: the state stays as it is until OnReplaced.
  virtual void OnStuck(const absl::Status& why) = 0;
};

// Thread-compatible: owned by the controller loop.
class ImageLoader {
 public:
  // `begin` is the image that the first batch follows: one that was loaded from a store, or the
  // empty one (null).
  explicit ImageLoader(EventLoop* loop, ImagePtr begin = nullptr);

  // From now on `publisher`, which outlives the loader, gets every image. If there already is a
  // non-empty image, it gets that within this call, with its whole content in the delta.
  void AddPublisher(ImagePublisher* publisher);

  // From now on `follower` gets every commit. It has to outlive the loader, or all calls of Apply.
  // Earlier commits are in applied(). REQUIRES: there is no follower yet.
  void SetFollower(CommitFollower* follower);

  // Applies committed batches, in log order and without gaps. A task on the loop publishes them as
  // one image, together with all batches that come until then.
  // ERRORS: the error of Replay for the first record that cannot be replayed. The loader then stays
  // at the batch before it for good (`failure()`), publishes that state, and refuses all later
  // batches with the same status: an operator has to act.
  absl::Status Apply(const std::vector<std::shared_ptr<const MetadataBatch>>& batches);

  // Replaces the state by `image`, which is newer: entries that it lacks are in the delta as
  // removed. It is published as batches are, and in one image with them. An error, from an
  // unreadable snapshot, has the same effect as one of Apply.
  // REQUIRES: image is newer than applied().
  void LoadSnapshot(absl::StatusOr<MetadataImage> image);

  // Publishes all applied batches now.
  void Flush();

  // The last published image, never null.
  const ImagePtr& image() const { return published_; }
  // The state with all applied batches, which is published next.
  const MetadataImage& applied() const { return next_; }
  const absl::Status& failure() const { return failure_; }

 private:
  // Adds the changes to `news`.
  absl::Status ApplyOne(const MetadataBatch& batch, MetadataDelta* news);
  void Fail(const absl::Status& status);
  void SchedulePublish();

  EventLoop* const loop_;
  std::vector<ImagePublisher*> publishers_;
  MetadataImage next_;   // what `published_` will be after the next Flush
  MetadataDelta delta_;  // from published_ to next_
  ImagePtr published_;
  absl::Status failure_;
  bool publish_posted_ = false;
  CommitFollower* follower_ = nullptr;
  Guard guard_;
};

// The whole content of `image` as a delta from the empty image.
MetadataDelta WholeAsDelta(const MetadataImage& image);

}  // namespace quorate
