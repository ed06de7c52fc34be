// chaos/verify/cluster_timeline.h
//
// ClusterTimeline joins the Metadata responses of all brokers into one view of the cluster, and
// records each change of that view.
//
// Brokers learn of a change at different times, and one that is cut off never does. A response
// therefore counts only where it has a higher leader epoch, or differs from the same broker's
// previous response.
//
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/network.h"
#include "chaos/verify/observation.h"
#include "chaos/verify/topic_deletions.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate::verify {

// See the top of this file.
class ClusterTimeline {
 public:
  // Later events still change the view, but are not recorded.
  static constexpr size_t kMaxEvents = 200'000;

  // What is known of one broker.
  struct Broker {
    Endpoint address;
    bool is_listed = true;
    std::optional<ClusterEvent::Kind> failure = std::nullopt;  // kUnreachable or kSilent
    // From when on that failure shows that it is down, even if the metadata does not.
    MonoTime down_from = MonoTime::Max();
  };
  // What is known of one partition.
  struct Partition {
    int32_t leader = kNoBroker;
    int32_t leader_epoch = -1;
    std::vector<int32_t> replicas = {};
    std::vector<int32_t> isr = {};  // ascending
    bool operator==(const Partition&) const = default;
  };

  // Only the changes of the partitions in `recorded` become events.
  explicit ClusterTimeline(std::vector<PartitionName> recorded) : recorded_(std::move(recorded)) {}

  // `source` has sent it; kNoBroker is a bootstrap server.
  void OnMetadata(int32_t source, const kafka::MetadataResponse& response, MonoTime now);
  // `kind` is kUnreachable or kSilent. `since` may be earlier than the last event.
  void OnFailure(int32_t broker, ClusterEvent::Kind kind, MonoTime since);
  // Forgets the events so far.
  void Begin();

  const std::map<int32_t, Broker>& brokers() const { return brokers_; }
  const std::map<PartitionName, Partition>& partitions() const { return partitions_; }
  const TopicDeletions& deletions() const { return deletions_; }
  // In the order in which they were noticed.
  const std::vector<ClusterEvent>& events() const { return events_; }
  // Fills in the brokers, the partitions at Begin, and the events.
  void Describe(Observation* observation) const;

 private:
  // What one source said last.
  struct View {
    std::map<int32_t, Endpoint> brokers;
    std::map<PartitionName, Partition> partitions;
  };

  // Null if no response has had it.
  const Partition* Find(const PartitionName& name) const;
  void Record(ClusterEvent event);
  void SetListed(int32_t id, bool is_listed, MonoTime now);
  void TakeBrokers(const View& before, const View& after, MonoTime now);
  void TakePartition(const PartitionName& name, const Partition& said, MonoTime now);

  const std::vector<PartitionName> recorded_;
  std::map<int32_t, View> views_;  // by source
  std::map<int32_t, Broker> brokers_;
  std::map<PartitionName, Partition> partitions_;
  std::vector<PartitionStart> starts_;
  std::vector<ClusterEvent> events_;
  TopicDeletions deletions_;
};

}  // namespace quorate::verify
