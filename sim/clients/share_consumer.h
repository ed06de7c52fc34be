// sim/clients/share_consumer.h
//
// ShareConsumer is a member of a share group (KIP-932). It sets the group's configs, sends
// heartbeats, and has a ShareFetcher for each leader of its partitions. Until the group is calm it
// loses responses, pauses beyond its session, and comes back under a new member id.
//
// Everything happens on its client's loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "checking/sim_client.h"
#include "proto/kafka/messages/share_group_heartbeat.h"
#include "sim/clients/share_fetcher.h"
#include "sim/clients/share_group_context.h"

namespace quorate::sim {

// Lives as long as its client runs.
class ShareConsumer {
 public:
  ShareConsumer(SimClient& client, ShareGroupContext& group) : client_(client), group_(group) {}
  void Start();

 private:
  // A failed call leads to the next step, and not to `then`.
  template <typename Request>
  void Call(int16_t version, const Request& request,
            std::function<void(const kafka::ResponseTo<Request>&)> then);
  void Continue(Micros delay);
  // Looks for the coordinator again, and then sends a full heartbeat.
  void Retry();
  void Step();
  void Configure();
  void FindCoordinator();
  void SendHeartbeat();
  void OnHeartbeat(const kafka::ShareGroupHeartbeatResponse& response);
  // Gives each fetcher the assigned partitions that its broker leads.
  void Distribute();
  bool Misbehaves(double chance) { return !group_.is_calm && client_.random().Chance(chance); }

  SimClient& client_;
  ShareGroupContext& group_;
  ShareMembership member_;
  int32_t epoch_ = 0;
  int32_t coordinator_ = -1;
  bool is_configured_ = false;
  bool has_failed_ = false;  // since the last heartbeat was sent
  std::vector<kafka::ShareGroupHeartbeatResponse::TopicPartitions> assigned_;
  std::map<int32_t, ShareFetcher> fetchers_;  // by broker
};

}  // namespace quorate::sim
