// broker/group/group_writer.h
//
// GroupWriter has the steps that consumer, share and streams groups have in common: it appends the
// records of a GroupJournal, and runs assignors.
//
//   ConsumerOutput --> Take --> GroupWriteQueue --> MaybeAppend --> CoordinatorLog --> waiters
//
// After any failed append the shard is loaded again, and the waiting responses get its error.
//
// Thread-compatible: owned by the data loop. Appends start in a turn of their own, so no call
// destroys the shard that it was given.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/event_loop.h"
#include "broker/coordinator/coordinator_log.h"
#include "broker/group/group_coordinator_options.h"
#include "broker/group/group_shard.h"
#include "metadata/features.h"
#include "metadata/metadata_delta.h"

namespace quorate {

// Whether a group protocol is served. It evaluates each image once.
class ProtocolCheck {
 public:
  // `is_listed`: in group.coordinator.rebalance.protocols. `feature` outlives it.
  ProtocolCheck(const Feature* feature, GroupType type, bool is_listed)
      : feature_(*feature), type_(type), is_listed_(is_listed) {}

  // Why the protocol's APIs must not be called: UNSUPPORTED_VERSION, or
  // COORDINATOR_LOAD_IN_PROGRESS in a new cluster.
  const GroupError& ErrorAt(const ImagePtr& image) const;

 private:
  const Feature& feature_;
  const GroupType type_;
  const bool is_listed_;
  mutable std::weak_ptr<const MetadataImage> checked_image_;
  mutable GroupError error_;  // at that image
};

// The part of GroupCoordinator that writes for groups whose state runs ahead of the log.
class GroupWriter {
 public:
  // As GroupCoordinator::Locate.
  using Locator = std::function<kafka::KafkaError(const std::string& group_id, GroupShard** shard)>;

  // The pointers outlive it.
  GroupWriter(const GroupCoordinatorEnv* env, CoordinatorLog* log, Locator locate)
      : env_(*env), log_(*log), locate_(std::move(locate)) {}

  kafka::KafkaError Locate(const std::string& group_id, GroupShard** shard) const {
    return locate_(group_id, shard);
  }
  // False if an append would fail, and so reload the other groups of the shard too.
  bool CanWrite(const GroupShard& shard);
  // Reports the events, and queues the records. REQUIRES for both: the slot has a journal.
  void Take(GroupSlot& slot, ConsumerOutput output) const;
  void MaybeAppend(GroupShard& shard, GroupSlot& slot);

  // Runs `work`, on the pool if `offload`, and then `done(result)` in a later turn of the loop.
  template <typename Work, typename Done>
  void RunJob(bool offload, Work work, Done done) const {
    if (offload) return env_.pool->RunThen(env_.loop, std::move(work), std::move(done));
    env_.loop->Post([work = std::move(work), done = std::move(done)]() mutable { done(work()); });
  }

  void OnImage(const MetadataImage& image, const MetadataDelta& delta);
  // See ConsumerContext.
  uint64_t topics_version() const { return topics_version_; }
  size_t BatchBytesMax();
  const GroupCoordinatorEnv& env() const { return env_; }

 private:
  void RefreshSettings();
  void Append(GroupShard& shard, GroupSlot& slot);
  void OnAppended(GroupShard& shard, GroupSlot& slot, const absl::Status& status);

  const GroupCoordinatorEnv& env_;
  CoordinatorLog& log_;
  const Locator locate_;
  uint64_t topics_version_ = 1;
  // After a failed append, so that retries do not keep a shard loading.
  std::map<PartitionIndex, MonoTime> paused_until_;

  // The rest follows from this image.
  std::weak_ptr<const MetadataImage> settings_image_;
  size_t batch_bytes_max_ = 0;
  std::set<PartitionIndex> below_min_isr_;
};

}  // namespace quorate
