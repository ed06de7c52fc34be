// chaos/verify/outage_log.h
//
// OutageLog follows all partitions of a cluster through samples of its metadata, and records when
// one is offline or has fewer in-sync replicas than min.insync.replicas:
//
//   OnMetadata --> TopicsToDescribe --> SetMinIsr ... --> Judge
//
// A cluster without a quorum cannot update its metadata, so brokers that the test knows to be down
// count as out of sync too. The sample may be a little older than that knowledge, so an outage that
// only follows from it must last for kLeastInferred.
//
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "chaos/verify/observation.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate::verify {

// See the top of this file.
class OutageLog {
 public:
  static constexpr Micros kLeastInferred = Millis(2000);
  // A partition that was just created gets so long to become available.
  static constexpr Micros kTimeForNewPartition = Millis(5000);
  static constexpr size_t kMaxEpisodes = 1'000'000;  // Later ones are not recorded.

  // It ignores the topics that match one of these shell patterns. The minimum is at most the
  // number of replicas, among which only Apache Kafka counts those that a reassignment is adding.
  explicit OutageLog(std::vector<std::string> excluded, bool is_kafka = false)
      : excluded_(std::move(excluded)), is_kafka_(is_kafka) {}

  void OnMetadata(const kafka::MetadataResponse& response, MonoTime now);
  // At most `limit` topics whose min.insync.replicas is unknown, old, or older than a smaller ISR.
  std::vector<std::string> TopicsToDescribe(size_t limit, MonoTime now) const;
  // nullopt: the cluster has not told it.
  void SetMinIsr(const std::string& topic, std::optional<size_t> min_isr, MonoTime now);
  void Judge(const std::set<int32_t>& down, MonoTime now);
  // From now on, a partition has an outage if it is worse off than it has been since this call.
  void Begin();

  int64_t partitions() const { return partitions_; }
  int64_t topics() const { return std::ssize(topics_); }
  // For each broker, how many ISRs it has left since Begin although it is still a replica.
  std::map<int32_t, int64_t> Lagging() const;
  // Fills in the outages, the lagging brokers, and what was not checked.
  void Describe(MonoTime now, Observation* observation) const;

 private:
  enum class Health : uint8_t { kAvailable, kUnderMinIsr, kOffline };
  // One outage of one partition.
  struct Episode {
    Outage outage;
    bool counts = false;
  };
  // What is known of one partition.
  struct Partition {
    int32_t leader = kNoBroker;
    int32_t leader_epoch = -1;
    std::vector<int32_t> replicas = {};
    size_t replication_factor = SIZE_MAX;
    std::vector<int32_t> isr = {};
    std::vector<int32_t> isr_at_begin = {};
    Health health = Health::kAvailable;
    Health accepted = Health::kOffline;            // the best that it has had
    MonoTime accepted_until = MonoTime::Max();     // of a new partition
    std::optional<size_t> episode = std::nullopt;  // its latest one
  };
  // What is known of one topic.
  struct Topic {
    Uuid id;
    std::optional<size_t> min_isr;
    bool is_urgent = true;
    MonoTime described_at;
    MonoTime seen_at;
    std::map<int32_t, Partition> partitions;
  };

  Health HealthOf(const Topic& topic, const Partition& partition,
                  const std::set<int32_t>& down) const;
  std::string CauseOf(const Topic& topic, const Partition& partition,
                      const std::set<int32_t>& down) const;
  void Close(Partition& partition, MonoTime now);

  const std::vector<std::string> excluded_;
  const bool is_kafka_;
  std::map<std::string, Topic> topics_;
  std::set<int32_t> listed_;  // the brokers of the last sample
  MonoTime sampled_at_;
  int64_t partitions_ = 0;
  bool has_begun_ = false;
  std::vector<Episode> episodes_;
  std::vector<std::string> unavailable_before_;  // partitions
};

}  // namespace quorate::verify
