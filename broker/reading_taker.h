// broker/reading_taker.h
//
// ReadingTaker puts together what a broker tells of itself, BrokerReadings. What is there once is
// read at once. Replicas and positions of groups, if they are asked for, come in pieces of a few
// hundred: requests are served between two of them.
//
//   replicas here ----------------------> ReplicaReading
//   groups here: committed offsets -----> GroupPosition <--- ListOffsets at the partitions' leaders
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

#include "absl/functional/any_invocable.h"
#include "base/guard.h"
#include "base/ids.h"
#include "broker/control/broker_links.h"
#include "broker/control/image_view.h"
#include "broker/group/group_coordinator.h"
#include "broker/readings/broker_readings.h"
#include "broker/replica/replica_manager.h"

namespace quorate {

class ShareCoordinator;
class EventLoop;

class ReadingTaker {
 public:
  // All outlive it.
  struct Env {
    EventLoop* loop = nullptr;
    const ReplicaManager* replicas = nullptr;
    const GroupCoordinator* groups = nullptr;
    BrokerLinks* links = nullptr;
    const ImageView* images = nullptr;
    NodeId self;
    // Fills in what neither replicas nor groups know.
    std::function<void(BrokerReadings*)> read_rest;
    const ShareCoordinator* share_state = nullptr;
  };
  using Done = absl::AnyInvocable<void(BrokerReadings)>;

  explicit ReadingTaker(Env env) : env_(std::move(env)) {}

  // `done` runs on the loop, within the call or up to kLeadersPatience later.
  void Take(const ReadingLimits& limits, Done done);

 private:
  static constexpr size_t kPiece = 500;  // replicas that one task looks at
  static constexpr Micros kLeadersPatience = Millis(500);

  struct Pass {
    ReadingLimits limits;
    BrokerReadings readings;
    Done done;                // null once it was called
    size_t answers_owed = 0;  // by leaders
    TimerId timer = TimerId::kNone;
  };
  using PassPtr = std::shared_ptr<Pass>;

  void ReadReplicas(const PassPtr& pass, const TopicPartition& from);
  void ReadGroups(const PassPtr& pass);
  void Finish(const PassPtr& pass);

  const Env env_;
  Guard guard_;
};

}  // namespace quorate
