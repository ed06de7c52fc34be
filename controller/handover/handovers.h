// controller/handover/handovers.h
//
// Handovers has the leaderships that the controller plans to move while their leaders are healthy.
// Such a leader may have acknowledged records that no follower has yet (acks=1), so it is asked
// first. broker/replica/leader/handover.h is its side.
//
//   Request --> named in heartbeat responses --> confirmed, or timed out --> ready --> End
//
// The leader holds its acknowledgements for as long as the responses name the partition. Nothing is
// in the metadata log: the next controller finds the same reasons, and asks again.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <set>
#include <vector>

#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/task.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;

namespace pb {
class HeartbeatRequest;
class HeartbeatResponse;
}  // namespace pb

// Bounded by the partitions, and by the operations that the controller admits.
class Handovers {
 public:
  // After this time a leadership moves without its leader's confirmation.
  static constexpr Micros kTimeout = Millis(8000);

  // `on_ready` runs as a task of its own when handovers have become ready.
  Handovers(EventLoop* loop, std::function<void()> on_ready);

  void BeginTerm(Term term);
  // Drops all handovers, and runs the operations that wait.
  void EndTerm();

  // True if `leader` may lose the partition now. Otherwise it is asked to prepare.
  // `is_election`: the controller then elects the preferred replica by itself.
  bool Request(const TopicPartition& partition, NodeId leader, bool is_election);
  // `operation` waits until all of `partitions` are ready. REQUIRES: they were requested.
  void Await(std::vector<TopicPartition> partitions, Task operation);
  size_t waiting() const { return waiters_.size(); }

  void OnHeartbeat(NodeId broker, const pb::HeartbeatRequest& request);
  void AddTo(NodeId broker, pb::HeartbeatResponse* response) const;
  // Nothing waits for this broker's confirmations any longer.
  void StopWaitingFor(NodeId broker);

  // An operation whose wait is over; null if there is none.
  Task TakeOperation();
  // At most `limit` ready partitions that no operation waits for.
  std::vector<TopicPartition> Ready(bool is_election, size_t limit) const;
  // The change is proposed, or no longer applies. No effect if another leader has been asked since.
  void End(const TopicPartition& partition);

 private:
  struct Entry {
    NodeId leader = kNoNode;
    int64_t ticket = 0;
    MonoTime deadline;
    bool is_election = false;
    bool is_ready = false;
  };
  struct Waiter {
    std::vector<TopicPartition> partitions;
    Task operation;
  };
  void MarkReady(const std::function<bool(const Entry&)>& is_ready);
  void ArmTimer(MonoTime due);

  EventLoop* const loop_;
  const std::function<void()> on_ready_;
  std::map<TopicPartition, Entry> entries_;
  std::list<Waiter> waiters_;
  std::set<NodeId> older_brokers_;  // whose version cannot prepare
  int64_t last_ticket_ = 0;
  bool has_timer_ = false;
  Guard guard_;
};

}  // namespace quorate
