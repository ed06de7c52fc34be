// sim/clients/heartbeat_member.h
//
// HeartbeatMember is a MixedMember that uses ConsumerGroupHeartbeat (KIP-848). It subscribes by
// names or by a pattern, may name an assignor, and returns with the same id after it was fenced.
// After a revocation it sends a late commit with its former epoch, which must be rejected.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

#include "proto/kafka/messages/consumer_group_heartbeat.h"
#include "sim/clients/mixed_member.h"

namespace quorate::sim {

// Everything happens on its client's loop.
class HeartbeatMember final : public MixedMember {
 public:
  using MixedMember::MixedMember;

 private:
  // A partition that the member was told to revoke, and an epoch in which it had it.
  struct Revoked {
    PartitionName partition;
    int32_t epoch = 0;
    bool is_certain = true;  // no deposed coordinator has demanded it
  };

  void Poll() override;
  void Leave() override;
  void Reset(kafka::KafkaError why) override;
  kafka::ConsumerGroupHeartbeatRequest RequestAt(int32_t epoch) const;
  void OnHeartbeat(const kafka::ConsumerGroupHeartbeatResponse& response);
  void CommitLate(const Revoked& revoked);
  void CompareWithTarget();

  const bool uses_pattern_ = client_.random().Chance(0.3);
  const uint64_t assignor_ = client_.random().Below(3);  // none, uniform or range
  std::optional<std::set<PartitionName>> reported_;      // nullopt: a report is due
  std::optional<Revoked> revoked_;
};

}  // namespace quorate::sim
