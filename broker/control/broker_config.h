// broker/control/broker_config.h
//
// BrokerConfig: the settings of a broker as a whole, of its listeners and its handlers, typed. Its
// other parts declare their own (broker/broker_options.h). node/node_config.cc fills it from
// server.properties, tests directly. The defaults are those of the keys named beside them.
//
// A value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "base/network.h"
#include "base/uuid.h"
#include "broker/auth/authorizer_settings.h"
#include "broker/auth/login_settings.h"
#include "broker/control/connection_address.h"
#include "metadata/config/config_table.h"
#include "metadata/config/replica_selector.h"
#include "metadata/metadata_image.h"
#include "security/keys/principal_rules.h"

namespace quorate {

// A client listener.
struct BrokerListenerConfig {
  std::string name = "PLAINTEXT";
  std::string security_protocol = "PLAINTEXT";
  Endpoint bind;        // port 0: any free one
  Endpoint advertised;  // port 0: the bound one
  // Who shows a certificate is called by these rules (ssl.principal.mapping.rules).
  PrincipalRules principals;
  LoginSettings logins;                     // of SASL listeners
  size_t max_connections = SIZE_MAX;        // the broker's limit applies too
  int32_t max_connection_rate = INT32_MAX;  // the same
  std::optional<ConnectionAddress> connection_address = {};
};

struct BrokerConfig {
  NodeId node_id{0};
  std::string cluster_id;
  std::string rack;              // broker.rack; empty = none
  std::string replica_selector;  // replica.selector.class; only kRackAwareSelector has an effect

  std::vector<BrokerListenerConfig> listeners;
  // Where the internal replication listener is (quorate.internal.listener). Port 0: any free one.
  Endpoint internal_bind;
  // Nobody asked for that port, and no firewall has to know it: if it is taken, any free one does.
  bool internal_port_is_default = false;
  // Where this node's own controller listens; none without one.
  std::optional<Endpoint> own_controller;
  // Clients may have cached another address for this broker's host name (node/last_addresses.h).
  bool has_new_address = false;
  // Nodes prove themselves to each other there, and encrypt.
  bool internal_tls = false;
  // A dedicated controller does not know whether a password needs a certificate here.
  bool admits_controller_consoles = true;
  AuthorizerSettings authorizer;
  // The host followers are told; empty = internal_bind's, and if that is empty too, the host of
  // the first client listener.
  std::string internal_advertised_host;

  std::vector<Uuid> log_directory_ids;  // of ReplicaManagerOptions::log_directories, in order
  // The metadata log's index up to which the partitions on the disks rest on it. Below it this
  // broker knows less than its disks, and takes no part.
  LogIndex metadata_seen{0};

  // server.properties as read: keys that were set. Static part of topic configs and
  // DescribeConfigs.
  ConfigMap static_configs;
  ConfigMap references;  // of those that a config provider has filled in
  // What is known of a broker's settings; lives as long as the program.
  const ConfigTable* settings = &ConfigTable::OfTopics();

  // Network.
  int32_t socket_request_max_bytes = 100 << 20;            // socket.request.max.bytes
  int64_t queued_max_request_bytes = 256 << 20;            // queued.max.request.bytes
  Micros connections_max_idle = std::chrono::minutes(10);  // connections.max.idle.ms
  size_t max_connections = INT32_MAX;                      // max.connections, per listener
  size_t max_connections_per_ip = INT32_MAX;               // max.connections.per.ip
  std::string connection_overrides;                        // max.connections.per.ip.overrides
  int32_t max_connection_rate = INT32_MAX;                 // max.connection.creation.rate
  int32_t quota_samples = 11;                              // quota.window.num
  Micros quota_sample = std::chrono::seconds(1);           // quota.window.size.seconds
  std::string token_secret_key;                            // delegation.token.secret.key

  // Topics.
  bool auto_create_topics = true;           // auto.create.topics.enable
  bool delete_topics_enabled = true;        // delete.topic.enable
  int32_t fetch_max_bytes = 57671680;       // fetch.max.bytes
  size_t max_fetch_sessions = 1000;         // max.incremental.fetch.session.cache.slots
  int32_t max_described_partitions = 2000;  // max.request.partition.size.limit

  // Controller.
  std::string controller_listener_name = "CONTROLLER";  // controller.listener.names, the first
  Micros heartbeat_interval = std::chrono::milliseconds(500);  // broker.heartbeat.interval.ms
  // controller.quorum.voters and controller.quorum.bootstrap.servers.
  std::vector<Endpoint> configured_controllers;
  // broker.session.timeout.ms, until the active controller has told its own.
  Micros session_timeout = std::chrono::milliseconds(1500);
  // How long a backup may stop commits (quorate.backup.pause.max.ms).
  Micros backup_pause_max = std::chrono::seconds(10);
  // How long another process may hold this broker's id before this one gives up: longer than a dead
  // one is taken for alive (initial.broker.registration.timeout.ms).
  Micros registration_patience = std::chrono::seconds(10);
  Micros controlled_shutdown_max = std::chrono::seconds(30);
  // Time the connections get to finish what is outstanding at shutdown.
  Micros drain_max = std::chrono::seconds(2);
};

}  // namespace quorate
