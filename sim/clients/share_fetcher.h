// sim/clients/share_fetcher.h
//
// ShareFetcher is a ShareConsumer's session with one leader. It has one request in flight, and
// acknowledges records with the next ShareFetch or with ShareAcknowledge. It accepts most records,
// rejects some, and always releases a few, which reach the delivery limit. Until the group is calm
// it also releases others, renews locks or lets them expire, loses responses, and closes its
// session or its connection.
//
// Everything happens on its client's loop.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "checking/sim_client.h"
#include "proto/kafka/messages/share_acknowledge.h"
#include "proto/kafka/messages/share_fetch.h"
#include "sim/clients/share_group_context.h"

namespace quorate::sim {

// What a ShareConsumer tells its fetchers.
struct ShareMembership {
  std::string id;  // empty between leaving and joining
  MonoTime paused_until;
};

// The arguments of the constructor outlive it.
class ShareFetcher {
 public:
  ShareFetcher(SimClient& client, ShareGroupContext& group, const ShareMembership& member,
               int32_t broker)
      : client_(client), group_(group), member_(member), broker_(broker) {}

  // Replaces the partitions to fetch. Without any, it closes its session.
  void Assign(std::set<ConsumedPartition> partitions);

 private:
  // As in the protocol.
  enum class AckType : int8_t { kGap = 0, kAccept = 1, kRelease = 2, kReject = 3, kRenew = 4 };
  // An acquired offset.
  struct Lock {
    std::optional<ConsumedRecord> record;  // nullopt for a gap
    ShareDelivery delivery;
    MonoTime until;                // it cannot expire earlier
    AckType type = AckType::kGap;  // in the request in flight
  };
  using Locks = std::map<ConsumedPartition, std::map<int64_t, Lock>>;  // by offset

  void Continue(Micros delay);
  void Step();
  // Moves `held_` to `acknowledged_`, except for locks that are left to expire.
  void Decide(bool renews);
  AckType TypeFor(const Lock& lock);
  // Fills in the session and the acknowledgements, and lists `partitions` in any case.
  template <typename Request>
  Request RequestFor(const std::set<ConsumedPartition>& partitions, bool renews);
  void Fetch(KafkaPeer* peer, bool renews);
  void Acknowledge(KafkaPeer* peer, bool renews, bool closes);
  void OnFetched(const kafka::ShareFetchResponse& response);
  void OnAcknowledged(const ConsumedPartition& partition, int16_t error_code);
  void OnAcquired(const ConsumedPartition& partition,
                  const kafka::ShareFetchResponse::PartitionData& acquired);
  // Returns whether the session has survived the request, and starts again if it has not.
  template <typename Response>
  bool Survived(const absl::StatusOr<Response>& response);
  // Ends a request that the session has survived.
  void Proceed();
  void Reset();
  MonoTime LockEnd() const;
  bool Misbehaves(double chance) { return !group_.is_calm && client_.random().Chance(chance); }

  SimClient& client_;
  ShareGroupContext& group_;
  const ShareMembership& member_;
  const int32_t broker_;
  const int16_t version_ = client_.random().Chance(0.7) ? 2 : 1;
  std::set<ConsumedPartition> wanted_;
  bool is_running_ = false;  // a step is scheduled, or a request is in flight

  // The session.
  std::string member_id_;
  int32_t epoch_ = 0;                                     // of the next request
  std::map<ConsumedPartition, LeaderTenure> partitions_;  // with their leader at the last fetch
  Locks held_;

  // The request in flight.
  MonoTime sent_;
  Locks acknowledged_;
  bool has_failed_ = false;  // for some partition
};

}  // namespace quorate::sim
