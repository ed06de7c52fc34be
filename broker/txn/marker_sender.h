// broker/txn/marker_sender.h
//
// MarkerSender has the markers of a decided transaction written into all its partitions: it asks
// their leaders again and again, until each has answered that the marker is committed.
//
// A marker that comes late must not end the producer's next transaction, which may have the same
// epoch. So a leader accepts a marker only in the leader epoch for which it was sent, and only from
// the coordinator's latest connection that the leader knows (MarkerOrder).
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "base/guard.h"
#include "base/ids.h"
#include "base/task.h"
#include "broker/control/broker_links.h"
#include "broker/control/image_view.h"
#include "broker/txn/marker_writer.h"

namespace quorate {

class EventLoop;
class OwedMarkers;

class MarkerSender {
 public:
  struct Env {
    EventLoop* loop = nullptr;
    ImageView* images = nullptr;
    BrokerLinks* links = nullptr;
    MarkerWriter* writer = nullptr;  // for partitions led here
    NodeId self = kNoNode;
    std::function<BrokerEpoch()> broker_epoch;
    OwedMarkers* owed = nullptr;  // for deleted topics
  };
  // All pointers outlive this object.
  explicit MarkerSender(Env env) : env_(std::move(env)) {}
  MarkerSender(const MarkerSender&) = delete;
  MarkerSender& operator=(const MarkerSender&) = delete;

  // Runs `done` once, later, when every partition has the marker, is owed it, or was deleted for
  // good; never after `owner` is gone. `coordinator`: the partition of the transaction's state.
  void Send(const TransactionMarker& marker, PartitionIndex coordinator,
            TransactionPartitions partitions, Guard::Watch owner, Task done);

 private:
  static constexpr Micros kRetry = std::chrono::milliseconds(100);

  struct Job {
    TransactionMarker marker;
    PartitionIndex coordinator;
    TransactionPartitions left;
    Guard::Watch owner;
    Task done;  // null once it ran
    // The second of two equal requests on one connection might arrive after the next transaction
    // has begun, so there is one request at a time for each leader epoch.
    std::set<MarkerTarget> on_way = {};
    TransactionPartitions displaced = {};  // that were added to `left`
  };
  using JobPtr = std::shared_ptr<Job>;

  // Asks the leaders of the partitions that are left and not being asked, and checks again later.
  void Ask(const JobPtr& job);
  // Adds the partitions that a restore has renamed.
  void AddDisplaced(Job& job, const MetadataImage& image) const;
  void AskRemote(const JobPtr& job, NodeId leader, const std::vector<MarkerTarget>& targets);
  void OnAnswer(const JobPtr& job, const std::vector<MarkerTarget>& targets,
                const std::vector<kafka::KafkaError>& errors);
  static void FinishIfDone(const JobPtr& job);

  const Env env_;
  Guard guard_;
};

// What a leader remembers about each coordinator's connections.
class MarkerOrder {
 public:
  // False if markers have already come on a later connection of this broker, or of a later process
  // of it.
  bool Admit(NodeId sender, BrokerEpoch epoch, int64_t connection) {
    auto& latest = latest_[sender];
    const auto now = std::make_pair(epoch, connection);
    if (now < latest) return false;
    latest = now;
    return true;
  }

 private:
  std::map<NodeId, std::pair<BrokerEpoch, int64_t>> latest_;
};

}  // namespace quorate
