#include "chaos/lingering_brokers.h"

#include <algorithm>

namespace quorate::chaos {

bool LingeringBrokers::IsAnyLingering(MonoTime now) const {
  return std::ranges::any_of(until_, [now](const auto& one) { return now < one.second; });
}

bool LingeringBrokers::Lingers(int32_t broker, MonoTime now) const {
  const auto until = until_.find(broker);
  return until != until_.end() && now < until->second && brokers_.contains(broker);
}

void LingeringBrokers::Pass(MonoTime now, kafka::MetadataResponse* response) {
  auto& listed = response->brokers;
  for (const auto& broker : listed) brokers_[broker.node_id] = broker;
  for (const auto& [id, broker] : brokers_) {
    const auto is_it = [id = id](const auto& one) { return one.node_id == id; };
    if (Lingers(id, now) && std::ranges::none_of(listed, is_it)) listed.push_back(broker);
  }
  for (auto& topic : response->topics) {
    for (auto& partition : topic.partitions) {
      const PartitionKey key{topic.name.value_or(""), partition.partition_index};
      const auto known = partitions_.find(key);
      if (known != partitions_.end() && Lingers(known->second.leader_id, now)) {
        partition = known->second;
      } else if (known != partitions_.end() || partitions_.size() < kMaxRoles) {
        partitions_[key] = partition;
      }
    }
  }
}

template <typename Found>
void LingeringBrokers::PassCoordinator(MonoTime now, const std::string& key, Found* found) {
  const auto known = coordinators_.find(key);
  if (known != coordinators_.end() && Lingers(known->second, now)) {
    found->error_code = 0;
    found->error_message.reset();
    found->node_id = known->second;
    found->host = brokers_.at(known->second).host;
    found->port = brokers_.at(known->second).port;
  } else if (found->error_code == 0 &&
             (known != coordinators_.end() || coordinators_.size() < kMaxRoles)) {
    coordinators_[key] = found->node_id;
  }
}

void LingeringBrokers::Pass(MonoTime now, const std::string& key,
                            kafka::FindCoordinatorResponse* response) {
  if (response->coordinators.empty()) PassCoordinator(now, key, response);
  for (auto& one : response->coordinators) PassCoordinator(now, one.key, &one);
}

MonoTime LingeringBrokers::AcknowledgementTime(const PartitionKey& partition) const {
  MonoTime time;
  const auto known = partitions_.find(partition);
  if (known == partitions_.end()) return time;
  // Not its ISR: a client has no reason to ask again when a follower has returned.
  for (const int32_t replica : known->second.replica_nodes) {
    if (until_.contains(replica)) time = std::max(time, until_.at(replica));
  }
  return time;
}

}  // namespace quorate::chaos
