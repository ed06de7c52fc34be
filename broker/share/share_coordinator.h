// broker/share/share_coordinator.h
//
// ShareCoordinator stores the states of the share partitions whose partition of
// __share_group_state this broker leads. The calls for one key run one after the other, so each is
// decided on committed state.
//
//   Call --> ShareShard::Decide --> CoordinatorLog --> ShareShard::Apply --> done
//
// It also prunes the topic: it writes old snapshots again, deletes the states of topics that cannot
// be restored, and trims the log below the oldest snapshot.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/timer_id.h"
#include "broker/control/image_view.h"
#include "broker/coordinator/coordinator_log.h"
#include "broker/readings/broker_readings.h"
#include "broker/share/log_history_reader.h"
#include "broker/share/share_options.h"
#include "broker/share/share_shard.h"

namespace quorate {

// The store of the keys that this broker coordinates.
class ShareCoordinator final : public ShareStore {
 public:
  // All pointers outlive the coordinator.
  struct Env {
    EventLoop* loop = nullptr;
    TopicLog* log = nullptr;  // of kShareStateTopic
    ImageView* images = nullptr;
    // As ReadLogHistory. Without it, a reset stores only the current leader epoch.
    std::function<void(const TopicImage&, PartitionIndex, LogHistoryDone)> read_history = nullptr;
  };

  ShareCoordinator(Env env, const ShareStateOptions& options);
  ~ShareCoordinator() override;

  // Begins to follow the log. Call once, on the loop.
  void Start() { log_.Start(); }

  void Call(StateCall call, Done done) override;
  void Post(absl::AnyInvocable<void()> task) override;

  const ShareStateOptions& options() const { return options_; }
  // `key` is that of ShareKey::ToString.
  PartitionIndex PartitionFor(std::string_view key) const;
  // Adds a reading for each group, with `count` positions in total at most.
  void Read(size_t count, std::vector<GroupReading>* groups, int64_t* left_out) const;

 private:
  void CallWithHistory(StateCall call, Done done);
  void Run(ShareShard& shard, StateCall call, Done done);
  void RunWaiting(ShareShard& shard, const ShareKey& key);
  void ArmPruning();
  // `is_periodic`: the prune interval has passed; otherwise the log has grown enough.
  void Prune(ShareShard& shard, bool is_periodic);

  const Env env_;
  const ShareStateOptions options_;
  CoordinatorLog log_;
  TimerId prune_timer_ = TimerId::kNone;
  Guard guard_;
};

}  // namespace quorate
