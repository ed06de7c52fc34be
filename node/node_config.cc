#include "node/node_config.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "metadata/config/config_text.h"
#include "metadata/kinds.h"
#include "node/config/stock_assignors.h"
#include "node/node_settings.h"
#include "node/protection.h"

namespace quorate {
namespace {

// The note that says most.
SeenMetadata SeenBy(const NodeIdentity& identity) {
  SeenMetadata seen;
  for (const auto& [directory, note] : identity.notes) {
    const std::pair committed(note.committed.term, note.committed.end);
    if (committed <= std::pair(seen.committed.term, seen.committed.end)) continue;
    seen = {
        note.first_batch, {note.committed.term, note.committed.end}, directory, note.metadata_path};
  }
  return seen;
}

}  // namespace

ConfigMap StaticConfigs(const ServerConfig& config) {
  ConfigMap map;
  for (const auto& [key, value] : config.values) {
    if (value.second) map[key] = value.first;
  }
  return map;
}

RaftConfig MakeRaftConfig(const ServerConfig& config, const NodeIdentity& identity) {
  RaftConfig raft;
  Fill(config, &raft);
  Fill(config, &raft.snapshot_retention);
  raft.node_id = config.node_id;
  raft.cluster_id = identity.cluster_id;
  raft.metadata_directory = config.metadata_log_dir;
  raft.metadata_level = MetadataLevel();
  raft.binding_level = kCandidatesLevel;
  const auto at =
      std::find(config.log_dirs.begin(), config.log_dirs.end(), config.metadata_log_dir);
  raft.directory_id = identity.metadata_replica;
  if (raft.directory_id.is_zero()) {
    raft.directory_id = identity.directory_ids[static_cast<size_t>(at - config.log_dirs.begin())];
  }
  raft.seen = SeenBy(identity);
  for (const VoterConfig& voter : config.voters) raft.voters[voter.id] = {voter.endpoint, Uuid()};
  raft.bootstrap_servers = config.bootstrap_servers;
  const char* const key =
      config.voters.empty() ? "controller.quorum.bootstrap.servers" : "controller.quorum.voters";
  raft.controllers_from = config.Where(key) + ", " + key;
  raft.is_controller = config.is_controller;
  if (config.is_controller) raft.endpoint = config.controller_listener->advertised;
  raft.check_quorum_timeout = raft.fetch_timeout;
  raft.fetch_wait = raft.fetch_timeout / 2;
  if (raft.snapshot_interval == Micros(0)) raft.snapshot_interval = Micros::max();
  return raft;
}

ControllerConfig MakeControllerConfig(const ServerConfig& config, const NodeIdentity& identity) {
  ControllerConfig controller;
  Fill(config, &controller);
  controller.node_id = config.node_id;
  controller.cluster_id = identity.cluster_id;
  if (!config.Bool("auto.leader.rebalance.enable"))
    controller.preferred_leader_interval = Micros(0);
  if (config.origins.contains("quorate.leader.return.delay.ms"))
    controller.new_address_delay = controller.leader_return_delay;
  const std::string& balance = config.Text("quorate.balance");
  controller.balance = balance == "always"        ? AutoBalance::kAlways
                       : balance == "new-brokers" ? AutoBalance::kNewBrokers
                                                  : AutoBalance::kOff;
  controller.static_broker = StaticConfigs(config);
  controller.settings = &NodeSettings();
  return controller;
}

namespace {

// Followers fetch where no client does, at the host that inter.broker.listener.name says.
void FillInternalListener(const ServerConfig& config, BrokerConfig* broker) {
  if (config.client_listeners.empty()) return;
  const ListenerConfig& known = config.client_listeners[config.inter_broker_listener];
  broker->internal_bind = FollowersPlace(config);
  if (config.internal_listener) {
    if (!IsAnyHost(config.internal_listener->host)) return;  // followers are told the same
  } else {
    broker->internal_port_is_default = !IsOpenHost(broker->internal_bind.host);
  }
  broker->internal_advertised_host = known.advertised.host;
}

// The ids of log.dirs, without that of a separate directory for the metadata log.
std::vector<Uuid> LogDirectoryIds(const ServerConfig& config, const NodeIdentity& identity) {
  const auto first = identity.directory_ids.begin();
  return {first, first + static_cast<ptrdiff_t>(config.log_dirs.size())};
}

void FillReplicas(const ServerConfig& config, const NodeIdentity& identity,
                  ReplicaManagerOptions* replicas) {
  Fill(config, replicas);
  Fill(config, &replicas->compaction);
  if (!config.Bool("log.cleaner.enable")) replicas->compaction.threads = 0;
  replicas->broker = config.node_id;
  replicas->log_directories = config.log_dirs;
  replicas->hanging_directories = identity.hanging;
  replicas->log_directory_ids = LogDirectoryIds(config, identity);
  for (std::string directory : SplitList(config.Text("cordoned.log.dirs"))) {
    if (directory == "*") {
      replicas->cordoned_directories = config.log_dirs;
      break;
    }
    while (directory.size() > 1 && directory.ends_with('/')) directory.pop_back();
    replicas->cordoned_directories.push_back(std::move(directory));
  }
  replicas->static_config = StaticConfigs(config);
}

void FillConsumerGroups(const ServerConfig& config, ConsumerGroupOptions* options) {
  Fill(config, options);
  options->enabled =
      std::ranges::count(SplitList(config.Text("group.coordinator.rebalance.protocols")),
                         "consumer") > 0;
  const std::string policy = absl::AsciiStrToLower(config.Text("group.consumer.migration.policy"));
  options->may_upgrade = policy == "upgrade" || policy == "bidirectional";
  options->may_downgrade = policy == "downgrade" || policy == "bidirectional";
  std::vector<std::string> assignors;
  for (const std::string& name : SplitList(config.Text("group.consumer.assignors"))) {
    if (!StockAssignorNamed(name).empty()) assignors.emplace_back(StockAssignorNamed(name));
  }
  if (!assignors.empty()) options->assignors = std::move(assignors);
}

void FillBroker(const ServerConfig& config, const NodeIdentity& identity, BrokerConfig* broker) {
  Fill(config, broker);
  constexpr Millis kLongestSession = std::chrono::years(100);  // longer ones overflow a time
  broker->node_id = config.node_id;
  broker->cluster_id = identity.cluster_id;
  for (const ListenerConfig& listener : config.client_listeners) {
    const std::string& rules = config.TextFor(listener.name, "ssl.principal.mapping.rules");
    const auto session =
        ParseInteger(config.TextFor(listener.name, "connections.max.reauth.ms")).value_or(0);
    broker->listeners.push_back(
        {listener.name,
         listener.security_protocol,
         listener.bind,
         listener.advertised,
         PrincipalRules::Parse(rules).value(),
         {listener.mechanisms, listener.plain_users, std::min(Millis(session), kLongestSession),
          Millis(config.Int("connection.failed.authentication.delay.ms"))}});
    BrokerListenerConfig& added = broker->listeners.back();
    added.logins.plain_accepts_scram_users = PlainAcceptsScramUsers(config, listener);
    if (listener.advertises_connection_address)
      added.connection_address = ConnectionAddress{{}, listener.has_configured_host};
    added.logins.oauth = listener.oauth;
    if (listener.kerberos) {
      added.logins.kerberos = listener.kerberos->acceptor;
      added.logins.kerberos_rules = listener.kerberos->rules;
      added.logins.kerberos_frame_bytes_max = listener.kerberos->frame_bytes_max;
    }
    for (const std::string& mechanism : listener.mechanisms) {
      const std::string key = absl::AsciiStrToLower(mechanism) + ".connections.max.reauth.ms";
      if (const auto own = ParseInteger(config.TextFor(listener.name, key)))
        added.logins.sessions[mechanism] = std::min(Millis(*own), kLongestSession);
    }
    added.max_connections = ParseInteger(config.TextFor(listener.name, "max.connections")).value();
    added.max_connection_rate = static_cast<int32_t>(
        ParseInteger(config.TextFor(listener.name, "max.connection.creation.rate")).value());
  }
  broker->authorizer = MakeAuthorizerSettings(config);
  FillInternalListener(config, broker);
  broker->has_new_address = identity.has_new_address;
  if (config.controller_listener) {
    const Endpoint& bind = config.controller_listener->bind;
    broker->own_controller = {IsAnyHost(bind.host) ? "127.0.0.1" : bind.host, bind.port};
  }
  broker->admits_controller_consoles = AdmitsControllerConsoles(config);
  broker->internal_tls = config.node_has_certificate();
  broker->log_directory_ids = LogDirectoryIds(config, identity);
  broker->metadata_seen = SeenBy(identity).committed.end;
  broker->static_configs = StaticConfigs(config);
  broker->configured_controllers = config.bootstrap_servers;
  for (const VoterConfig& voter : config.voters)
    broker->configured_controllers.push_back(voter.endpoint);
  broker->references = {config.references.begin(), config.references.end()};
  broker->token_secret_key = config.Text("delegation.token.secret.key");
  if (broker->token_secret_key.empty())
    broker->token_secret_key = config.Text("delegation.token.master.key");
  broker->settings = &NodeSettings();
  if (broker->queued_max_request_bytes <= 0) broker->queued_max_request_bytes = INT64_MAX;
  if (broker->connections_max_idle <= Micros(0)) broker->connections_max_idle = kForEver;
  broker->max_connections = std::min(broker->max_connections, config.connections_possible);
  broker->delete_topics_enabled = config.Bool("delete.topic.enable");
  if (!config.controller_listener_names.empty()) {
    broker->controller_listener_name = config.controller_listener_names.front();
  }
  broker->session_timeout = Millis(config.Int("broker.session.timeout.ms"));
  // The lease of a process that died may be as long as the controllers' session timeout.
  broker->registration_patience =
      std::max<Micros>(broker->registration_patience, 2 * broker->session_timeout);
}

}  // namespace

BrokerOptions MakeBrokerOptions(const ServerConfig& config, const NodeIdentity& identity) {
  BrokerOptions options;
  Fill(config, &options);
  FillBroker(config, identity, &options.broker);
  FillReplicas(config, identity, &options.replicas);
  Fill(config, &options.groups);
  Fill(config, &options.groups.limits);
  FillConsumerGroups(config, &options.groups.consumers);
  Fill(config, &options.shares);
  Fill(config, &options.share_state);
  // A cluster of one or two brokers has said so for the offsets topic already.
  if (!config.values.find("share.coordinator.state.topic.replication.factor")->second.second) {
    options.share_state.topic_replication_factor = std::min(
        options.share_state.topic_replication_factor, options.groups.topic_replication_factor);
  }
  Fill(config, &options.streams);
  options.streams.enabled =
      std::ranges::count(SplitList(config.Text("group.coordinator.rebalance.protocols")),
                         "streams") > 0;
  Fill(config, &options.transactions);
  options.claims_schemas_topic = config.registry_listener().has_value();
  return options;
}

ServerConfig WithDynamicSettings(ServerConfig config, const MetadataImage& image) {
  // What this node has of its own counts before what all have.
  for (const std::string& broker : {std::string(), std::to_string(config.node_id.value())}) {
    const ConfigMap* const set = image.FindConfigs(ConfigResourceType::kBroker, broker);
    if (set == nullptr) continue;
    for (const auto& [name, value] : *set) {
      const ConfigKey* const key = config.table->Find(name);
      if (key == nullptr || !key->is_dynamic || key->topic != nullptr) continue;
      if (!CheckConfigValue(*key, value).ok()) continue;
      config.values[name] = {CanonicalConfigValue(*key, value), true};
    }
  }
  return config;
}

AuthorizerSettings MakeAuthorizerSettings(const ServerConfig& config) {
  AuthorizerSettings settings;
  settings.enabled = !config.Text("authorizer.class.name").empty();
  settings.allows_without_acl =
      absl::EqualsIgnoreCase(config.Text("allow.everyone.if.no.acl.found"), "true");
  settings.report_only = config.Bool("quorate.authorizer.report.only");
  for (const absl::string_view user :
       absl::StrSplit(config.Text("super.users"), ';', absl::SkipWhitespace())) {
    settings.super_users.emplace(absl::StripAsciiWhitespace(user));
  }
  return settings;
}

ProcessLimits MakeProcessLimits(const ServerConfig& config) {
  ProcessLimits limits;
  Fill(config, &limits);
  limits.exits_on_stall = config.origins.contains("quorate.disk.stall.timeout.ms");
  return limits;
}

}  // namespace quorate
