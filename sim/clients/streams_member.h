// sim/clients/streams_member.h
//
// StreamsMember is a MixedMember that uses StreamsGroupHeartbeat (KIP-1071). Each topic of its
// group is the source of a subtopology with the same name, so the partitions that it owns are its
// active tasks. It gives up standby tasks at once.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

#include "proto/kafka/messages/streams_group_heartbeat.h"
#include "sim/clients/mixed_member.h"

namespace quorate::sim {

// Everything happens on its client's loop.
class StreamsMember final : public MixedMember {
 public:
  using MixedMember::MixedMember;

 private:
  void Poll() override;
  void Leave() override;
  void Reset(kafka::KafkaError /*why*/) override { standby_.clear(); }
  kafka::StreamsGroupHeartbeatRequest RequestAt(int32_t epoch) const;
  kafka::StreamsGroupHeartbeatRequest::Topology MakeTopology() const;
  void OnHeartbeat(const kafka::StreamsGroupHeartbeatResponse& response);

  const int16_t version_ = static_cast<int16_t>(client_.random().Below(2));
  std::set<PartitionName> standby_;
  std::optional<std::set<PartitionName>> reported_;  // active tasks; nullopt: a report is due
};

}  // namespace quorate::sim
