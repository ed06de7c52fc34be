// cli/config/config_options.h
//
// What the commands under `quorate config` that ask a cluster have in common: whose settings they
// are about, as people and kafka-configs.sh say it.
//
//   --topic orders      --entity-type topics --entity-name orders
//   --group billing     --entity-type groups --entity-name billing
//   --broker 1          --entity-type brokers --entity-name 1
//   --broker-defaults   --entity-type brokers --entity-default
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/configs.h"
#include "cli/terminal/terminal.h"

namespace quorate {

struct ConfigOptions {
  ClientOptions client;
  std::string topic;
  std::string group;
  std::string broker;
  bool broker_defaults = false;
  std::string entity_type;
  std::string entity_name;
  bool entity_default = false;
  std::vector<std::string> quota_entity;  // "users=alice", "clients:default", "ips"
  std::vector<std::string> settings;  // "retention.ms=1000" of `set`; "retention.ms" of the others
  std::string add;                    // as ParseAddConfig takes it
  std::string add_file;
  std::vector<std::string> remove;  // names with commas between them
  bool all = false;
  bool dry_run = false;
  bool kafka_output = false;
};

// Who has settings.
struct ConfigOwner {
  int8_t type = kTopicResource;  // or kBrokerResource, kGroupResource
  std::string name;              // of a broker its id; empty: all brokers
  bool operator==(const ConfigOwner&) const = default;

  bool is_all_brokers() const { return type == kBrokerResource && name.empty(); }
  // "topic orders", "broker 1", "all brokers".
  std::string Text() const;
};

// Pure. nullopt: all of options.entity_type. ERRORS: kInvalidArgument: nobody is named, or several
// are, or one whose settings are not served.
absl::StatusOr<std::optional<ConfigOwner>> OwnerOf(const ConfigOptions& options);

// What is set for `owner`, and what else counts there; asks a broker about itself.
// ERRORS: as DescribeConfigs; kNotFound: there is no such topic or broker.
absl::StatusOr<std::vector<DescribedConfig>> SettingsOf(BrokerClients& clients,
                                                        const ConfigOwner& owner);
// Whether `config` was set for `owner` itself while the cluster ran.
bool IsOwn(const ConfigOwner& owner, const DescribedConfig& config);

// Reports `status`, in Kafka's way where that is asked for, and returns the exit code.
int ReportConfigError(const ConfigOptions& options, std::string_view what,
                      const absl::Status& status);

// Each returns the exit code.
int ListConfigs(const ConfigOptions& options);
int DescribeOwners(const ConfigOptions& options);
int SetConfigs(const ConfigOptions& options);
int UnsetConfigs(const ConfigOptions& options);

}  // namespace quorate
