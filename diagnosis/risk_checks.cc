// quorate doctor: what is not wrong yet, and will be: with the first failure, or for the next
// client.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "admin/nodes.h"
#include "admin/suggestion.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "diagnosis/checks.h"
#include "diagnosis/deletion_findings.h"
#include "diagnosis/first_use_findings.h"
#include "diagnosis/open_files_findings.h"
#include "diagnosis/service_checks.h"
#include "diagnosis/topic_stakes.h"
#include "history/metadata_past.h"
#include "metadata/config/topic_config.h"
#include "metadata/drains.h"
#include "metadata/features.h"
#include "metadata/internal_topics.h"
#include "metadata/kinds.h"
#include "metadata/levels.h"
#include "metadata/partition_health.h"
#include "proto/kafka/messages/upgrade.h"

namespace quorate {
namespace {

// As the alerts have it.
constexpr WallMillis kClocksApart = 500;
constexpr int64_t kSlowSyncMicros = 50'000;
// No disk makes anything durable that fast; memory says that it does.
constexpr int64_t kUnbelievableMicros = 15;
// Settings of this age may not do what was meant.
constexpr WallMillis kNewMs = 24 * 60 * 60 * 1000;
// That are asked what new settings take; each costs some requests.
constexpr size_t kMostTopics = 100;
// Of one broker: fewer need not be spread evenly.
constexpr int64_t kFewReplicas = 20;

// What decides how long a topic keeps records, by key.
std::map<std::string, std::string> RulesIn(const MetadataImage& image, const std::string& topic) {
  std::map<std::string, std::string> rules;
  for (const std::string key : {"cleanup.policy", "retention.bytes", "retention.ms"}) {
    rules[key] = ResolveTopicConfigKey(image, topic, kNoNode, {}, *FindTopicConfigKey(key)).value;
  }
  return rules;
}

struct NodeClock {
  int32_t node;
  WallMillis ahead;  // of this machine's
};

void CompareClocks(std::vector<NodeClock> clocks, WhyFindings* findings) {
  if (clocks.size() < 2) return;
  const auto [slowest, fastest] =
      std::minmax_element(clocks.begin(), clocks.end(),
                          [](const NodeClock& a, const NodeClock& b) { return a.ahead < b.ahead; });
  const WallMillis apart = fastest->ahead - slowest->ahead;
  if (apart < kClocksApart) return;
  findings->push_back(
      {Problem::kClocksApart,
       {.brokers = {fastest->node, slowest->node}},
       {{"fastest", fastest->node}, {"slowest", slowest->node}, {"apart_ms", apart}}});
}

void JudgeSyncs(int32_t node, const pb::SyncTimes& times, WhyFindings* findings) {
  for (const auto& directory : times.directories()) {
    std::vector<int64_t> micros(directory.micros().begin(), directory.micros().end());
    if (micros.empty()) continue;
    std::sort(micros.begin(), micros.end());
    const int64_t median = micros[micros.size() / 2];
    if (median > kSlowSyncMicros) {
      findings->push_back({Problem::kSlowDisk,
                           {.brokers = {node}},
                           {{"path", directory.path()}, {"sync_ms", median / 1000}}});
    } else if (median < kUnbelievableMicros) {
      findings->push_back({Problem::kFalseSync,
                           {.brokers = {node}},
                           {{"path", directory.path()}, {"sync_us", median}}});
    }
  }
}

void LookAtNodes(BrokerClients& clients, WhyFindings* findings, std::vector<std::string>* missing) {
  std::vector<NodeClock> clocks;
  for (const auto& [id, address] : clients.brokers()) {
    if (!clients.Reach(id).ok()) continue;  // said already
    pb::NodeQuestion question;
    question.mutable_measure_syncs();
    // The first call may connect.
    auto answer = AskNode(clients.At(id), question);
    if (answer.ok()) JudgeSyncs(id, answer->sync_times(), findings);
    question.mutable_describe_disks()->set_below_percent(1);  // so that partitions are not measured
    if (answer.ok()) answer = AskNode(clients.At(id), question);
    if (answer.ok()) AddFindings(ScarceOpenFiles(id, answer->disks().open_files()), findings);
    const WallMillis asked = clients.clock().WallNow();
    question.mutable_list_metadata_files();
    if (answer.ok()) answer = AskNode(clients.At(id), question);
    if (!answer.ok()) {
      missing->push_back(absl::StrFormat("clock and syncs of broker %d: %s", id,
                                         std::string(answer.status().message())));
      continue;
    }
    clocks.push_back({id, answer->time_ms() + answer->machine_ahead_ms() -
                              (asked + clients.clock().WallNow()) / 2});
  }
  CompareClocks(std::move(clocks), findings);
}

std::set<std::string> RacksOf(const MetadataImage& image, const PartitionState& partition) {
  std::set<std::string> racks;
  for (NodeId id : partition.replicas) {
    const BrokerImage* broker = image.FindBroker(id);
    if (broker != nullptr) racks.insert(broker->rack);
  }
  return racks;
}

// So many commands are given in one advice.
constexpr size_t kMostCommands = 3;

// A topic that stops with its first broker, and how many replicas in sync would prevent that.
struct StrictTopic {
  std::string name;
  int32_t enough;
};

Remedies StepsToRelax(const std::vector<StrictTopic>& topics) {
  Remedies steps;
  for (size_t i = 0; i < std::min(topics.size(), kMostCommands); ++i)
    steps.push_back(
        {Remedy::kLowerMinIsr, {{"topic", topics[i].name}, {"value", topics[i].enough}}});
  if (steps.size() < topics.size()) steps.back().facts["more"] = topics.size() - steps.size();
  return steps;
}

// Topics that the failure of one broker, or of one rack, stops.
void LookAtTopics(const MetadataImage& image, WhyFindings* findings) {
  std::set<std::string> racks;
  for (const auto& [id, broker] : image.brokers()) racks.insert(broker.rack);
  const bool has_racks = racks.size() > 1 && !racks.contains("");
  std::vector<std::string> single;
  std::vector<StrictTopic> all_needed;
  std::vector<std::string> one_rack;
  for (const auto& [id, topic] : image.topics()) {
    const PartitionState* first = topic.FindPartition(PartitionIndex(0));
    if (first == nullptr) continue;
    const auto replicas = static_cast<int32_t>(first->Target().size());
    if (replicas == 1 && HoldsCoordinatorState(topic.name)) {
      findings->push_back(OneCopy(*FirstUseOf(topic.name)));
      continue;
    }
    if (replicas == 1) {
      single.push_back(topic.name);
      continue;
    }
    if (MinInsyncReplicas(image, topic.name, {}) >= replicas) {
      all_needed.push_back({topic.name, replicas - 1});
    }
    const bool together = std::ranges::any_of(
        topic.partitions, [&](const auto& one) { return RacksOf(image, one.second).size() == 1; });
    if (has_racks && together && !HoldsCoordinatorState(topic.name)) one_rack.push_back(topic.name);
  }
  const auto add = [findings](Problem problem, std::vector<std::string> topics, Remedies remedies) {
    if (topics.empty()) return;
    std::sort(topics.begin(), topics.end());
    findings->emplace_back(problem, FindingScope{.topics = std::move(topics)}).remedies =
        std::move(remedies);
  };
  add(Problem::kOneReplica, std::move(single),
      {{image.brokers().size() > 1 ? Remedy::kUsual : Remedy::kAddBrokers}});
  std::ranges::sort(all_needed, {}, &StrictTopic::name);
  std::vector<std::string> strict;
  for (const StrictTopic& topic : all_needed) strict.push_back(topic.name);
  add(Problem::kNoSpareReplica, std::move(strict), StepsToRelax(all_needed));
  add(Problem::kOneRack, std::move(one_rack), {RemedyStep()});
}

// Replicated topics whose leader may be any replica, by their own config or by a default.
void LookAtUncleanElections(const MetadataImage& image, BrokerClients& clients,
                            WhyFindings* findings, std::vector<std::string>* missing) {
  const std::string key = "unclean.leader.election.enable";
  ConfigMap defaults;
  BrokerSettings settings =
      SettingsOfBrokers(clients, {key}).Take(missing).value_or(BrokerSettings());
  for (const auto& [broker, value] : settings[key]) {
    if (value == "true") defaults[key] = value;
  }
  std::vector<std::string> topics;
  std::vector<std::string> by_own_config;
  for (const auto& [id, topic] : image.topics()) {
    const PartitionState* const first = topic.FindPartition(PartitionIndex(0));
    const ResolvedConfig config =
        ResolveTopicConfigKey(image, topic.name, kNoNode, defaults, *FindTopicConfigKey(key));
    if (first == nullptr || first->Target().size() == 1 || config.value != "true") continue;
    topics.push_back(topic.name);
    if (config.source == ConfigSource::kTopic) by_own_config.push_back(topic.name);
  }
  if (topics.empty()) return;
  std::ranges::sort(topics);
  std::ranges::sort(by_own_config);
  Remedies steps;
  if (by_own_config.size() < topics.size()) steps.push_back({Remedy::kDisableUncleanDefault});
  for (size_t i = 0; i < std::min(by_own_config.size(), kMostCommands); ++i)
    steps.push_back({Remedy::kDisableUnclean, {{"topic", by_own_config[i]}}});
  if (by_own_config.size() > kMostCommands)
    steps.back().facts["more"] = by_own_config.size() - kMostCommands;
  findings->emplace_back(Problem::kUncleanEnabled, FindingScope{.topics = std::move(topics)})
      .remedies = std::move(steps);
}

void LookAtUpgrade(BrokerClients& clients, WhyFindings* findings,
                   std::vector<std::string>* missing) {
  const auto upgrade = RequestUpgrade(clients, /*finish=*/false, /*dry_run=*/false);
  if (!upgrade.ok()) {
    missing->push_back("the state of an upgrade: " + std::string(upgrade.status().message()));
  } else if (upgrade->way_back_ms >= 0) {
    findings->push_back({Problem::kUpgradeUnfinished,
                         {},
                         {{"last_time_ms", clients.clock().WallNow() + upgrade->way_back_ms}}});
  }
}

// A broker that has joined later has replicas of new partitions only.
void LookAtBalance(const MetadataImage& image, WhyFindings* findings) {
  std::map<NodeId, int64_t> counts;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.IsActive() && !IsDrained(image, id)) counts[id] = 0;
  }
  for (const auto& [id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      for (const NodeId replica : state.Target()) {
        if (const auto count = counts.find(replica); count != counts.end()) ++count->second;
      }
    }
  }
  if (counts.empty()) return;
  const auto [fewest, most] =
      std::minmax_element(counts.begin(), counts.end(),
                          [](const auto& a, const auto& b) { return a.second < b.second; });
  if (most->second < kFewReplicas || 2 * fewest->second >= most->second) return;
  findings->push_back({Problem::kUnbalanced,
                       {.brokers = {most->first.value(), fewest->first.value()}},
                       {{"fullest", most->first.value()},
                        {"most", most->second},
                        {"emptiest", fewest->first.value()},
                        {"fewest", fewest->second}}});
}

// What is made with defaults would depend on which node a client or the lead comes to.
void LookAtDefaults(BrokerClients& clients, WhyFindings* findings,
                    std::vector<std::string>* missing) {
  const auto settings =
      SettingsOfBrokers(
          clients, {"default.replication.factor", "min.insync.replicas", "num.partitions",
                    "offsets.topic.replication.factor", "transaction.state.log.replication.factor"})
          .Take(missing);
  if (!settings.ok()) {
    missing->push_back("the nodes' defaults: " + std::string(settings.status().message()));
    return;
  }
  for (const auto& [key, values] : *settings) {
    if (const std::string differing = DifferingValues(values); !differing.empty())
      findings->push_back({Problem::kDefaultsDiffer, {}, {{"key", key}, {"values", differing}}});
  }
}

void LookAtQuorum(const QuorumView& quorum, size_t brokers, WhyFindings* findings) {
  const auto voters = std::ranges::count_if(quorum.replicas,
                                            [](const QuorumReplicaView& one) { return one.voter; });
  if (voters > 2 || brokers < 3) return;
  findings->push_back({Problem::kFewControllers, {}, {{"voters", voters}}});
}

// Topics whose own or cluster-wide rules of deletion changed within the last day, with the settings
// as they were before, or as a younger topic had them at first.
absl::StatusOr<std::map<std::string, std::map<std::string, std::string>>> NewRules(
    MetadataPast* past, const MetadataImage& image, WallMillis now) {
  Moment yesterday;
  if (const WallMillis time = now - kNewMs; time > past->known_since().time) {
    yesterday.time = time;
  } else {
    yesterday.index = past->known_since().index;
  }
  Q_ASSIGN_OR_RETURN(const auto from, past->Find(yesterday));
  std::map<std::string, std::map<std::string, std::string>> before;
  if (!from) return before;
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(from, RecordFocus(StatePath())));
  std::map<Uuid, std::map<std::string, std::string>> first;
  for (const auto& [id, topic] : walk.image().topics()) {
    first[id] = RulesIn(walk.image(), topic.name);
  }
  Q_RETURN_IF_ERROR(walk.GoTo(std::nullopt, [&](const PastChange& change) {
    for (const Uuid& id : change.delta.topics_created) {
      const TopicImage* const topic = change.after.FindTopic(id);
      if (topic != nullptr) first[id] = RulesIn(change.after, topic->name);
    }
    return absl::OkStatus();
  }));
  for (const auto& [id, topic] : image.topics()) {
    const auto was = first.find(id);
    if (IsInternalTopic(topic.name) || was == first.end()) continue;
    if (KeepRules::Of(RulesIn(image, topic.name)).KeepLessThan(KeepRules::Of(was->second))) {
      before[topic.name] = was->second;
    }
  }
  return before;
}

// Settings that will delete records which stayed until now: before they do.
absl::Status LookAtRules(MetadataPast* past, const MetadataImage& image, BrokerClients& clients,
                         WhyFindings* findings, std::vector<std::string>* missing) {
  Q_ASSIGN_OR_RETURN(const auto changed, NewRules(past, image, clients.clock().WallNow()));
  size_t looked_at = 0;
  for (const auto& [name, was] : changed) {
    if (++looked_at > kMostTopics) {
      missing->push_back(absl::StrFormat("what %d more topics lose by new settings",
                                         changed.size() - kMostTopics));
      break;
    }
    std::vector<PartitionName> partitions;
    for (size_t i = 0; i < image.FindTopicByName(name)->partitions.size(); ++i) {
      partitions.emplace_back(name, static_cast<int32_t>(i));
    }
    const KeepRules before = KeepRules::Of(was);
    const KeepRules now = KeepRules::Of(RulesIn(image, name));
    Q_ASSIGN_OR_RETURN(const Excess excess,
                       ExcessOf(clients, partitions, before, now, clients.clock().WallNow()));
    if (!excess.any()) continue;
    findings->push_back({Problem::kRetentionWillDelete,
                         {.topics = {name}},
                         {{"retention", now.Text()},
                          {"retention_before", before.Text()},
                          {"excess", excess.Text()}}});
  }
  return ExplainDeletions(past, clients.clock().WallNow(), findings);
}

// Only Apache Kafka registers controllers.
void LookAtRegistrations(const MetadataImage& image, const QuorumView& quorum,
                         WhyFindings* findings) {
  for (const pb::MetadataRecord& entry :
       EntriesOfKind(image, pb::MetadataRecord::kKafkaController)) {
    const int32_t id = entry.kafka_controller().controller_id();
    if (std::ranges::count(quorum.replicas, id, &QuorumReplicaView::node_id) == 0)
      findings->push_back({Problem::kControllerRegistrationStale, {.brokers = {id}}});
  }
}

absl::Status LookAtMetadata(MetadataPast* past, BrokerClients& clients,
                            const std::optional<QuorumView>& quorum, WhyFindings* findings,
                            std::vector<std::string>* missing) {
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(std::nullopt, RecordFocus(StatePath())));
  if (quorum) LookAtRegistrations(walk.image(), *quorum, findings);
  LookAtTopics(walk.image(), findings);
  LookAtUncleanElections(walk.image(), clients, findings, missing);
  LookAtBalance(walk.image(), findings);
  // Only then can an upgrade be unfinished, so a finished one costs no call to the controller.
  if (!clients.is_kafka() && FeatureLevel(walk.image(), kMetadataLevelFeature, 0) < MetadataLevel())
    LookAtUpgrade(clients, findings, missing);
  return LookAtRules(past, walk.image(), clients, findings, missing);
}

}  // namespace

WhyFindings WithoutPast(WhyFindings findings) {
  for (WhyFinding& finding : findings) {
    if (finding.problem == Problem::kCleanupPaused ||
        finding.problem == Problem::kThrottleLeftOver ||
        finding.problem == Problem::kAclIneffective)
      finding.weight = FindingWeight::kNext;
  }
  std::erase_if(findings, [](const WhyFinding& one) {
    return one.weight == FindingWeight::kWas && one.problem != Problem::kLogQuarantined &&
           one.problem != Problem::kTailQuarantined;
  });
  return findings;
}

CheckResults CheckRisks(BrokerClients& clients, const absl::StatusOr<MetadataPast*>& past,
                        const std::optional<QuorumView>& quorum) {
  CheckResults out;
  if (!clients.is_kafka()) LookAtNodes(clients, &out.findings, &out.missing);
  if (quorum) LookAtQuorum(*quorum, clients.brokers().size(), &out.findings);
  LookAtDefaults(clients, &out.findings, &out.missing);
  const absl::Status looked =
      past.ok() ? LookAtMetadata(*past, clients, quorum, &out.findings, &out.missing)
                : past.status();
  if (!looked.ok()) out.missing.push_back("topics: " + std::string(looked.message()));
  return out;
}

}  // namespace quorate
