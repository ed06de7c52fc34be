// chaos/lingering_brokers.h
//
// Kafka notices a crash only when the broker's session expires, and Quorate at once.
// LingeringBrokers shows clients Kafka's timing. For a while, the metadata still names the crashed
// broker as leader and coordinator, and writes with acks=all wait for it wherever it has a replica.
//
// It knows the roles from the responses that passed before the crash. A partition or a group that
// no client has asked about is shown as it is.
//
// Thread-compatible; time is an argument.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/clock.h"
#include "chaos/evidence.h"
#include "proto/kafka/messages/find_coordinator.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate::chaos {

// See the top of this file.
class LingeringBrokers {
 public:
  // Of more partitions, and of more coordinators, it remembers none.
  static constexpr size_t kMaxRoles = 100'000;

  void Add(int32_t broker, MonoTime until) { until_[broker] = until; }
  bool IsAnyLingering(MonoTime now) const;

  // These remember a response, and put the lingering brokers back into it. Addresses are those of
  // the brokers. `key` is that of a request before version 4, whose response does not repeat it.
  void Pass(MonoTime now, kafka::MetadataResponse* response);
  void Pass(MonoTime now, const std::string& key, kafka::FindCoordinatorResponse* response);

  // Until when a write with acks=all waits; a time in the past if it does not.
  MonoTime AcknowledgementTime(const PartitionKey& partition) const;

 private:
  bool Lingers(int32_t broker, MonoTime now) const;
  // `Found` is a response or one of its coordinators.
  template <typename Found>
  void PassCoordinator(MonoTime now, const std::string& key, Found* found);

  std::map<int32_t, MonoTime> until_;  // by broker
  std::map<int32_t, kafka::MetadataResponse::MetadataResponseBroker> brokers_;
  std::map<PartitionKey, kafka::MetadataResponse::MetadataResponsePartition> partitions_;
  std::map<std::string, int32_t> coordinators_;  // by group or transactional ID
};

}  // namespace quorate::chaos
