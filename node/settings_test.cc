// Finds what each setting does, and keeps docs/settings.md, the list of all settings, in step.
//
// A node's setting fills a field of what a part is told (node/node_settings.h), or makes another
// node of the same file. A topic's setting does something if another value of it changes what
// partitions or elections work with. One that does nothing has to say why, and must do nothing.
//
// To write the page anew: QUORATE_REWRITE=<root of the sources> bazel-bin/node/tests
#include <cstdlib>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "absl/strings/str_format.h"
#include "broker/replica/replica_config.h"
#include "controller/replication_control.h"
#include "gtest/gtest.h"
#include "metadata/testing/records.h"
#include "node/automatic_voters.h"
#include "node/config/config_keys.h"
#include "node/formatting_record.h"
#include "node/node_config.h"
#include "node/node_settings.h"
#include "node/open_directories.h"
#include "node/threads/thread_counts.h"

namespace quorate {
namespace {

constexpr char kPage[] = "docs/settings.md";

// --- Settings of a node ---

absl::StatusOr<ServerConfig> Parse(const std::vector<std::string>& settings) {
  std::vector<std::string> warnings;
  return ParseServerConfig(
      NodeSettings(),
      "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@127.0.0.1:9093\n"
      "listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n",
      "conf/server.properties", settings, &warnings);
}

// All that the parts of a node are told.
using Told =
    std::tuple<RaftConfig, SnapshotRetention, ControllerConfig, BrokerConfig, ReplicaManagerOptions,
               CompactorOptions, GroupLimits, ConsumerGroupOptions, ShareGroupOptions,
               ShareStateOptions, StreamsGroupOptions, GroupCoordinatorOptions,
               TransactionCoordinatorOptions, BrokerOptions, ProcessLimits>;
Told Tell(const ServerConfig& config) {
  // A directory of data, and one of metadata.
  const NodeIdentity identity{"cluster", NodeId(1), {testing::TestUuid(1), testing::TestUuid(2)}};
  const RaftConfig raft = MakeRaftConfig(config, identity);
  const BrokerOptions broker = MakeBrokerOptions(config, identity);
  return {raft,
          raft.snapshot_retention,
          MakeControllerConfig(config, identity),
          broker.broker,
          broker.replicas,
          broker.replicas.compaction,
          broker.groups.limits,
          broker.groups.consumers,
          broker.shares,
          broker.share_state,
          broker.streams,
          broker.groups,
          broker.transactions,
          broker,
          MakeProcessLimits(config)};
}

// A value of `key` other than its default.
std::string OtherValue(const ConfigKey& key) {
  if (key.type == ConfigType::kBoolean) return key.default_value == "true" ? "false" : "true";
  if (key.type == ConfigType::kDouble) return "0.5";
  if (key.type == ConfigType::kString) return "other";
  const int64_t usual = std::stoll(std::string(key.default_value));
  return std::to_string(usual > key.min ? usual - 1 : usual + 1);
}

template <typename Options>
void ExpectToReachItsField(const FieldSetting<Options>& setting) {
  const std::string value = OtherValue(*NodeSettings().Find(setting.name));
  const absl::StatusOr<ServerConfig> config =
      Parse({absl::StrFormat("%s=%s", setting.name, value)});
  ASSERT_TRUE(config.ok()) << config.status();
  const Told told = Tell(*config);
  EXPECT_EQ(TextIn(setting.field, std::get<Options>(told), UnitOf(setting.name)), value)
      << setting.name;
}

TEST(NodeSettingsTest, AValueReachesTheFieldOfItsSetting) {
  const auto expect = [](const auto& settings) {
    for (const auto& setting : settings) ExpectToReachItsField(setting);
  };
  std::apply([&expect](const auto&... tables) { (expect(tables), ...); }, SettingsWithField());
}

// By Broker::TakeSettings; broker_test.cc and others have what the parts do with it.
TEST(NodeSettingsTest, WhatIsSetWhileABrokerRunsReachesTheSameField) {
  const absl::StatusOr<ServerConfig> config = Parse({});
  ASSERT_TRUE(config.ok()) << config.status();
  const auto expect = [&config]<typename Options>(std::span<const FieldSetting<Options>> settings) {
    for (const FieldSetting<Options>& setting : settings) {
      const std::string value = OtherValue(*NodeSettings().Find(setting.name));
      const MetadataImage image =
          testing::ImageOf({testing::BrokerConfigRecord(std::string(setting.name), value)});
      const Told told = Tell(WithDynamicSettings(*config, image));
      const std::string now = TextIn(setting.field, std::get<Options>(told), UnitOf(setting.name));
      EXPECT_EQ(now == value, setting.is_dynamic) << setting.name;
    }
  };
  std::apply([&expect](const auto&... tables) { (expect(tables), ...); }, SettingsWithField());
}

// What a node with these settings is, as far as settings without a field decide; or why there can
// be none.
std::string NodeWith(const std::vector<std::string>& settings) {
  const absl::StatusOr<ServerConfig> config = Parse(settings);
  if (!config.ok()) return std::string(config.status().message());
  const auto told = Tell(*config);
  std::ostringstream out;
  for (const ListenerConfig& listener : config->client_listeners) {
    out << listener.bind.ToString() << " as " << listener.advertised.ToString()
        << listener.advertises_connection_address << "\n";
  }
  for (const auto& place : {config->http_listener, config->metrics_listener,
                            config->internal_listener, config->registry_listener()}) {
    out << (place ? place->ToString() : "none") << "\n";
  }
  out << std::get<BrokerConfig>(told).token_secret_key << config->Text(kConsoleRegistryKey);
  for (const Endpoint& server : config->bootstrap_servers) out << server.ToString() << "\n";
  out << config->voters.size() << " " << config->log_dirs.front() << " " << config->metadata_log_dir
      << " " << std::get<CompactorOptions>(told).threads << " "
      << std::get<ControllerConfig>(told).preferred_leader_interval.count() << " "
      << static_cast<int>(std::get<ControllerConfig>(told).balance) << " "
      << std::get<ReplicaManagerOptions>(told).cordoned_directories.size();
  const auto& consumers = std::get<ConsumerGroupOptions>(told);
  out << " " << consumers.enabled << consumers.may_upgrade << consumers.assignors.size();
  const ThreadCounts threads = ThreadCountsFor(*config, 1);
  out << " " << threads.stream_loops << threads.validation_threads << threads.has_writers;
  out << " " << InitialBrokersOf(*config);
  out << FormattingRecord(*config, "").path();
  out << CheckIsOfCluster(*config, "cluster");
  return out.str();
}

struct Choice {
  std::string value;
  std::vector<std::string> beside = {};  // settings that make it matter
};

const std::map<std::string, Choice, std::less<>>& Choices() {
  static const std::map<std::string, Choice, std::less<>> choices = {
      {"advertised.listeners", {"PLAINTEXT://h:1"}},
      {"auto.leader.rebalance.enable", {"false"}},
      {"cordoned.log.dirs", {"*"}},
      {"broker.id", {"2"}},
      {"delegation.token.master.key", {"k"}},
      {"delegation.token.secret.key", {"k"}},
      {"config.providers", {"env", {"broker.rack=${env:RACK}"}}},
      {"controller.listener.names", {"INSIDE"}},
      {"controller.quorum.bootstrap.servers", {"h:1"}},
      {"controller.quorum.voters", {"1@127.0.0.1:9093,2@h:1"}},
      {"group.consumer.assignors", {"range"}},
      {"group.consumer.migration.policy", {"disabled"}},
      {"group.coordinator.rebalance.protocols", {"classic"}},
      {"inter.broker.listener.name", {"INSIDE"}},
      {"listener.security.protocol.map", {"PLAINTEXT:SSL"}},
      {"listeners", {"PLAINTEXT://127.0.0.1:1,CONTROLLER://127.0.0.1:9093"}},
      {"log.cleaner.enable", {"false"}},
      {"log.dir", {"/d"}},
      {"log.dirs", {"/d"}},
      {"metadata.log.dir", {"/d"}},
      {"node.id", {"2"}},
      {"process.roles", {"broker"}},
      {"quorate.advertise.connection.address", {"true"}},
      {"quorate.allow.insecure.listeners", {"true", {"quorate.http.listener=:1"}}},
      {"quorate.balance", {"always"}},
      {"quorate.cluster.id", {"other"}},
      {"quorate.console.schema.registry.url", {"http://h:1"}},
      {"quorate.format.record.dir", {"/d"}},
      {"quorate.http.listener", {"127.0.0.1:1"}},
      {"quorate.initial.brokers",
       {"1",
        {"controller.quorum.voters=",
         "quorate.initial.controllers=1@127.0.0.1:9093:AAAAAAAAAAEAAAAAAAAAAQ"}}},
      {"quorate.initial.controllers", {"1@h:1"}},
      {"quorate.internal.listener", {"127.0.0.1:1"}},
      {"quorate.log.writers", {"false"}},
      {"quorate.metrics.listener", {"127.0.0.1:1"}},
      {"quorate.relative.paths", {"config-file", {"log.dirs=d"}}},
      {"quorate.schema.registry.listener", {"127.0.0.1:1"}},
      {"quorate.stream.loops", {"1"}},
      {"quorate.validation.threads", {"1"}},
      {"security.inter.broker.protocol", {"PLAINTEXT", {"inter.broker.listener.name=PLAINTEXT"}}},
  };
  return choices;
}

std::set<std::string_view> NamesWithField() {
  std::set<std::string_view> names;
  const auto add = [&names](const auto& settings) {
    for (const auto& setting : settings) names.insert(setting.name);
  };
  std::apply([&add](const auto&... tables) { (add(tables), ...); }, SettingsWithField());
  return names;
}

TEST(NodeSettingsTest, OneWithoutAFieldMakesAnotherNode) {
  const std::set<std::string_view> with_field = NamesWithField();
  for (const ConfigKey& key : NodeSettings().keys()) {
    if (key.use != ConfigUse::kServed || key.topic != nullptr || with_field.contains(key.name)) {
      continue;
    }
    // node_certificates_test.cc and others show what these do.
    const std::vector<ConfigKey> protects = KeysOfSecurity();
    if (std::any_of(protects.begin(), protects.end(),
                    [&key](const ConfigKey& one) { return one.name == key.name; })) {
      continue;
    }
    const auto choice = Choices().find(key.name);
    ASSERT_NE(choice, Choices().end()) << key.name << ": what does it change?";
    std::vector<std::string> settings = choice->second.beside;
    const std::string without = NodeWith(settings);
    settings.push_back(absl::StrFormat("%s=%s", key.name, choice->second.value));
    EXPECT_NE(NodeWith(settings), without) << key.name;
  }
}

// --- Settings of topics ---

// What works with topic settings, as they are in `topic`.
struct Effects {
  ReplicaConfig partition;
  int32_t min_insync_replicas;
  bool unclean;

  bool operator==(const Effects&) const = default;
};

Effects EffectsOf(const ConfigMap& topic) {
  std::vector<std::string> records;
  for (const auto& [key, value] : topic) {
    records.push_back(testing::TopicConfigRecord("t", key, value));
  }
  const MetadataImage image = testing::ImageOf(records);
  const ControllerConfig config;
  const PartitionLookup nothing;
  const ElectionRules rules = ReplicationControl(&config, &nothing).RulesFor(image, "t");
  return {ResolveReplicaConfig(image, "t", NodeId(1), {}, 0), rules.min_insync_replicas,
          rules.unclean};
}

// Values of `key` other than its default.
std::vector<std::string> OtherValues(const TopicConfigKey& key) {
  std::vector<std::string> values;
  for (const char* value : {"true", "false", "7", "1048577", "0.7", "", "compact", "LogAppendTime",
                            "os", "gzip", "lz4", "zstd", "0:1"}) {
    if (ValidateTopicConfig(key.name, value).ok() && value != key.default_value) {
      values.emplace_back(value);
    }
  }
  return values;
}

// Alone, or beside one other setting: the level of gzip counts only where gzip is chosen.
bool DoesSomething(const TopicConfigKey& key) {
  std::vector<ConfigMap> besides = {{}};
  for (const TopicConfigKey& other : TopicConfigKeys()) {
    if (other.name == key.name) continue;
    for (const std::string& value : OtherValues(other)) {
      besides.push_back({{std::string(other.name), value}});
    }
  }
  for (const std::string& value : OtherValues(key)) {
    for (const ConfigMap& beside : besides) {
      ConfigMap changed = beside;
      changed[std::string(key.name)] = value;
      if (EffectsOf(beside) != EffectsOf(changed)) return true;
    }
  }
  return false;
}

TEST(TopicSettingsTest, EachDoesSomethingOrSaysWhyNot) {
  for (const TopicConfigKey& key : TopicConfigKeys()) {
    EXPECT_EQ(key.without_effect.empty(), DoesSomething(key)) << key.name;
  }
}

// --- The page ---

std::string TypeName(ConfigType type, bool of_words) {
  switch (type) {
    case ConfigType::kBoolean:
      return "boolean";
    case ConfigType::kInt:
    case ConfigType::kShort:
    case ConfigType::kLong:
      return "integer";
    case ConfigType::kDouble:
      return "number";
    case ConfigType::kList:
      return "list";
    case ConfigType::kString:
    case ConfigType::kClass:
    case ConfigType::kPassword:
      break;
  }
  return of_words ? "word" : "text";
}

std::string Cell(std::string_view text) {
  return text.empty() ? "" : "`" + std::string(text) + "`";
}

std::string NodeRows(ConfigUse use) {
  const bool served = use == ConfigUse::kServed;
  std::string out =
      served ? "| key | type | default | what it does | a change applies |\n|---|---|---|---|---|\n"
             : "| key | type | default | why |\n|---|---|---|---|\n";
  for (const ConfigKey& key : NodeSettings().keys()) {
    if (key.use != use) continue;
    out += absl::StrFormat("| `%s` | %s | %s | %s |", key.name,
                           TypeName(key.type, key.topic != nullptr || !key.words.empty()),
                           Cell(key.default_value), key.text);
    if (served) out += key.is_dynamic ? " at once |" : " after a restart |";
    out += "\n";
  }
  return out;
}

std::string RowsWithoutEffect() {
  std::map<std::string_view, std::string> by_reason;
  for (const ConfigKey& key : NodeSettings().keys()) {
    if (key.use != ConfigUse::kWithoutEffect) continue;
    std::string& names = by_reason[key.text];
    absl::StrAppendFormat(&names, "%s`%s`", names.empty() ? "" : ", ", key.name);
  }
  std::string out = "| why | keys |\n|---|---|\n";
  for (const auto& [reason, names] : by_reason)
    absl::StrAppendFormat(&out, "| %s | %s |\n", reason, names);
  return out;
}

std::string TopicRows() {
  std::string out = "| key | type | default | what it does |\n|---|---|---|---|\n";
  for (const TopicConfigKey& key : TopicConfigKeys()) {
    std::string synonyms;
    for (const BrokerSynonym& synonym : BrokerSynonymsOf(key)) {
      synonyms += absl::StrFormat("%s`%s`", synonyms.empty() ? " (" : ", ", synonym.name);
    }
    if (!synonyms.empty()) synonyms += ")";
    out += absl::StrFormat("| `%s`%s | %s | %s | %s%s |\n", key.name, synonyms,
                           TypeName(key.type, true), Cell(key.default_value), key.documentation,
                           key.without_effect.empty()
                               ? std::string()
                               : absl::StrFormat(" **No effect:** %s.", key.without_effect));
  }
  return out;
}

std::string Page() {
  return "# Settings\n\n"
         "All settings of a node and of a topic. The names, types and most defaults are those of\n"
         "Apache Kafka 4; a node tells at its start which settings of its file do nothing.\n"
         "`quorate config check FILE` shows what a file comes to without starting a node.\n"
         "This page is written by `node/settings_test.cc`.\n\n"
         "## Of a topic\n\n"
         "Set by `quorate topic create -c` and `topic alter -c`; the key of the broker in brackets "
         "sets the\ndefault of all topics.\n\n" +
         TopicRows() +
         "\n## Of a node\n\nIn `server.properties`, or by `--override key=value`. Where a change "
         "applies at once, it can also be made\nwhile brokers run, for all or for one:\n\n"
         "```sh\n"
         "quorate config set --broker-defaults log.cleaner.threads=2   # or --broker 1\n"
         "```\n\n"
         "A value for one broker overrides the cluster-wide default, which overrides the file. "
         "Dynamic values\nsurvive restarts; once they are removed, the file applies again.\n\n" +
         NodeRows(ConfigUse::kServed) +
         "\nThose that begin with `ssl.` can be set for one listener alone: "
         "`listener.name.external.ssl.client.auth`.\n"
         "\n## Keys of Apache Kafka that do nothing here\n\nThey are checked, and named at the "
         "start. Those that Apache\nKafka changes while a broker runs can be set then, too, and "
         "are "
         "named in its log.\n\n" +
         RowsWithoutEffect() +
         "\n## Keys of Apache Kafka that ask for protection\n\nAny value but the default stops the "
         "start until what they ask for is built.\n\n" +
         NodeRows(ConfigUse::kProtects);
}

TEST(SettingsPageTest, ItListsThemAsTheyAre) {
  const std::string page = Page();
  if (const char* root = std::getenv("QUORATE_REWRITE"); root != nullptr) {
    std::ofstream(std::string(root) + "/" + kPage) << page;
    return;
  }
  std::ifstream file(kPage);
  std::stringstream text;
  text << file.rdbuf();
  EXPECT_TRUE(text.str() == page) << kPage << " is stale: QUORATE_REWRITE=$PWD "
                                  << "bazel-bin/node/tests writes it anew";
}

}  // namespace
}  // namespace quorate
