// broker/handlers/stuck_clients.h
//
// StuckClients finds librdkafka clients that stay with the wrong broker although their metadata
// names the right leader. librdkafka moves a partition only when its leader changes. So the next
// Metadata response on such a connection reports the partition without a leader, once, and the
// client follows the response after that.
//
//   a producer gets NOT_LEADER_OR_FOLLOWER for 2 s in one leader epoch    --> that partition
//   a consumer's follower is fenced, and it does not return within 2 s    --> all with that replica
//
// A producer gets stuck if two Metadata responses name the leaders B and A before its thread for A
// has released the partition: it then takes B for a preferred replica. A consumer of librdkafka 2.0
// leaves a dead follower only after five minutes. It asks one broker for the metadata of all its
// partitions, so that broker also frees those that other leaders have redirected.
//
// Pure. Source: rd_kafka_toppar_leader_update in librdkafka's rdkafka_topic.c.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/clock.h"
#include "base/ids.h"
#include "metadata/metadata_image.h"

namespace quorate {

// The partitions that one Metadata response reports without a leader.
struct HiddenLeaders {
  std::set<TopicPartition> partitions;
  std::set<NodeId> dead_followers;

  bool Contains(const TopicPartition& partition, const PartitionState& state) const;
};

// The rejections and redirects that one broker has sent on its open connections.
class StuckClients {
 public:
  // Other clients have found the leader by then.
  static constexpr Micros kStuckAfter = std::chrono::seconds(2);
  // At this size all entries of a kind are dropped. A stuck producer soon gets a new one.
  static constexpr size_t kMaxEntries = 100'000;

  // A Produce got NOT_LEADER_OR_FOLLOWER.
  void OnNotLeader(uint64_t connection, const TopicPartition& partition, const MetadataImage& image,
                   MonoTime now);
  // A consumer that names its rack got a response for the partition. `preferred_replica`: kNoNode
  // if the response sends it to no other broker.
  void OnFetched(uint64_t connection, const TopicPartition& partition, NodeId preferred_replica,
                 const MetadataImage& image);
  void OnClosed(uint64_t connection);

  // For a Metadata response of the broker `self`. ENSURES: what it returns is forgotten.
  HiddenLeaders Take(uint64_t connection, const MetadataImage& image, NodeId self, MonoTime now);

  size_t size() const { return rejections_.size() + redirects_.size(); }

 private:
  using Key = std::pair<uint64_t, TopicPartition>;
  struct Rejections {
    LeaderEpoch epoch = kNoLeaderEpoch;
    MonoTime first;
    MonoTime last;
  };
  struct Redirect {
    NodeId follower = kNoNode;
    std::optional<MonoTime> fenced_since;  // the first Take that found the follower fenced
  };

  std::map<Key, Rejections> rejections_;
  std::map<Key, Redirect> redirects_;
};

}  // namespace quorate
