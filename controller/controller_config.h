// controller/controller_config.h
//
// ControllerConfig: the configuration of the quorum controller at its start.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "metadata/config/config_table.h"
#include "metadata/metadata_image.h"
#include "security/login/scram_user.h"
#include "security/rights/acl.h"

namespace quorate {

// When the controller copies replicas without a person's word (quorate.balance).
enum class AutoBalance { kOff, kNewBrokers, kAlways };

struct ControllerConfig {
  NodeId node_id{0};
  // Requests that name another cluster are refused; empty = not checked.
  std::string cluster_id;

  // How long a broker whose session broke may take to come back before a refused probe fences it.
  Micros session_grace = Millis(50);
  // A broker without a heartbeat or a new session for this long is fenced. Brokers send heartbeats
  // at least three times as often.
  Micros lease = Millis(1500);
  // How long after this controller became active no other process may register in the place of a
  // broker that has sent no message yet. If the whole lease counted, a cluster that was restarted
  // as a whole would wait for processes that are gone.
  Micros believed_unheard = Millis(150);
  // A live broker whose disk has stalled for this long, or for a longer `lease`, is fenced.
  Micros stall_timeout = std::chrono::seconds(9);
  // How long an automatic unclean election waits for a fenced replica that was in sync.
  Micros unclean_election_delay = std::chrono::seconds(9);
  // How often leadership is given back to preferred replicas; zero = never.
  Micros preferred_leader_interval = Millis(5000);
  // How long a broker that has just started gets none back (restart_turns.h).
  Micros leader_return_delay{0};
  // The same after a start at another address. DNS caches of Java and Kubernetes last 30 s.
  Micros new_address_delay = std::chrono::seconds(35);
  int32_t preferred_leaders_per_round = 1000;
  AutoBalance balance = AutoBalance::kOff;
  // After the last node of an upgrade, nothing that the version before cannot read is written for
  // so long.
  Micros way_back = std::chrono::days(7);

  int32_t default_partitions = 1;          // num.partitions
  int32_t default_replication_factor = 1;  // default.replication.factor
  bool delete_topic_enable = true;         // delete.topic.enable
  // quorate.deleted.topic.retention.ms; 0: deleted topics cannot be restored.
  int64_t deleted_topic_retention_ms = 24 * 3600 * 1000;
  int32_t max_partitions_per_topic = 10000;
  // Partitions that one CreateTopics or CreatePartitions call may create.
  int32_t max_partitions_per_request = 10000;
  int32_t producer_id_block = 1000;

  // The window of controller_mutation_rate.
  int32_t quota_samples = 11;
  Micros quota_sample = std::chrono::seconds(1);
  // Of delegation tokens.
  int64_t token_renew_period_ms = 86'400'000;
  int64_t token_max_lifetime_ms = 604'800'000;
  Micros token_check_interval = std::chrono::hours(1);
  // How many operations may wait for their commit. If there are more, requests of clients are
  // refused with REQUEST_TIMED_OUT, and only those of brokers continue.
  size_t max_waiting = 10000;

  // The users of a cluster that begins under this controller.
  std::vector<ScramUser> first_users;

  // This node's authorizer; empty: it enforces no ACLs.
  std::function<bool(std::string_view principal, std::string_view host, AclOperation, ResourceType,
                     std::string_view name)>
      allows;

  // server.properties, for the broker synonyms of topic configs.
  ConfigMap static_broker;
  // The table of brokers' settings; lives as long as the program.
  const ConfigTable* settings = &ConfigTable::OfTopics();
};

}  // namespace quorate
