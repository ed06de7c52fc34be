// sim/clients/classic_member.h
//
// ClassicMember is a MixedMember that uses JoinGroup and SyncGroup with the payloads of Kafka's
// consumers, so that its group can be converted. An eager one revokes everything before it joins.
// A cooperative one reports what it owns, revokes what its assignment lacks, and joins again.
#pragma once

#include <optional>

#include "proto/kafka/messages/join_group.h"
#include "sim/clients/mixed_member.h"

namespace quorate::sim {

// Everything happens on its client's loop.
class ClassicMember final : public MixedMember {
 public:
  using MixedMember::MixedMember;

 private:
  void Poll() override;
  void Leave() override;
  void Reset(kafka::KafkaError why) override;
  void Join();
  void Sync(const kafka::JoinGroupResponse& joined);

  // A static member restarts without a rebalance, which would drop a cooperative second round.
  const bool is_cooperative_ = !instance_id_ && client_.random().Chance(0.6);
  bool must_join_ = true;
  std::optional<bool> had_leader_;  // at its last join; a converted group has none
};

}  // namespace quorate::sim
