// Sets or reverts one config of a topic. The preview warns of lost records and rejected writes.
#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "admin/suggestion.h"
#include "base/printable.h"
#include "console/cluster_health.h"
#include "console/web/topic_actions.h"
#include "console/web/topic_pages.h"
#include "diagnosis/topic_stakes.h"
#include "metadata/cleanup_pause.h"
#include "metadata/config/topic_config.h"
#include "metadata/partition_health.h"

namespace quorate {
namespace {

// The effective value of a config before and after an edit.
struct ConfigTransition {
  std::string key;
  std::string before;
  std::string after;
};

Html ConfigFields(const FormAction::Input& in) {
  const TopicConfigKey* const chosen = FindTopicConfigKey(in.request.Word("key"));
  std::string value = in.request.Word("value");
  if (chosen != nullptr && !in.is_submitted &&
      in.env.Shows(AclOperation::kDescribeConfigs, ResourceType::kTopic, in.topic)) {
    value = ResolveTopicConfigKey(*in.env.cluster->image(), in.topic, in.env.node,
                                  in.env.static_broker, *chosen)
                .value;
  }
  Html out;
  out << "<label class=\"long\">Config<select name=\"key\" required><option value=\"\">Choose one";
  for (const TopicConfigKey& key : TopicConfigKeys()) {
    out << "<option"
        << std::string_view(chosen != nullptr && chosen->name == key.name ? " selected" : "") << ">"
        << key.name;
  }
  return out << "</select></label>" << TextField("New value", "value", value, "")
             << Checkbox("Revert to the default instead", "revert",
                         !in.request.Word("revert").empty());
}

absl::Status AddRetentionWarning(BrokerClients& clients, const TopicImage& topic,
                                 const ConfigTransition& change, bool may_count, ActionPlan* plan) {
  Q_ASSIGN_OR_RETURN(KeepConfigs configs, KeepConfigsOf(clients, topic.name));
  const KeepRules before = KeepRules::Of(configs.values);
  configs.values[change.key] = change.after;
  const KeepRules after = KeepRules::Of(configs.values);
  if (!after.KeepLessThan(before)) return absl::OkStatus();
  std::string& warning = plan->warnings.emplace_back(
      absl::StrFormat("Retention drops from %s to %s, and deleted records cannot be restored.",
                      before.Text(), after.Text()));
  if (!may_count) return absl::OkStatus();
  std::vector<PartitionName> partitions;
  for (const auto& [index, state] : topic.partitions)
    partitions.emplace_back(topic.name, index.value());
  Q_ASSIGN_OR_RETURN(const Excess excess,
                     ExcessOf(clients, partitions, before, after, clients.clock().WallNow()));
  if (excess.any()) warning += " Now, " + excess.Text() + ".";
  for (const std::string& gap : excess.missing) warning += " Not counted: " + gap + ".";
  return absl::OkStatus();
}

// Empty if the change has no such risk.
std::string RiskBesidesRetention(const TopicImage& topic, const ConfigTransition& change) {
  const auto& [key, before, after] = change;
  if (before == after) return "";
  if (key == "cleanup.policy" && before.find("compact") == std::string::npos &&
      after.find("compact") != std::string::npos)
    return "Compaction keeps only the last record of each key, and none without a key.";
  if (key == "unclean.leader.election.enable" && after == "true")
    return "An unclean leader election can lose acknowledged records.";
  if (MayResumeCleanup(key, after))
    return "Retention and compaction resume, and may delete records at once.";
  int32_t min_isr = 0;
  if (key != "min.insync.replicas" || !absl::SimpleAtoi(after, &min_isr)) return "";
  int64_t under = 0;
  int64_t at = 0;
  for (const auto& [index, state] : topic.partitions) {
    const PartitionHealth health = HealthOf(state, min_isr);
    under += health.under_min_isr;
    at += health.at_min_isr;
  }
  if (under > 0) return Counted(under, "partition") + " will reject writes with acks=all at once.";
  return at == 0 ? ""
                 : Counted(at, "partition") +
                       " will reject writes with acks=all if one more replica fails.";
}

absl::StatusOr<ActionPlan> PlanConfigEdit(const FormAction::Input& in, BrokerClients& clients) {
  const ImagePtr image = in.env.cluster->image();
  const TopicImage* const topic = image->FindTopicByName(in.topic);
  if (topic == nullptr) return NoSuchTopic(in.topic);
  const std::string name = in.request.Word("key");
  const TopicConfigKey* const key = FindTopicConfigKey(name);
  if (key == nullptr) return absl::InvalidArgumentError("Choose a config.");
  std::optional<std::string> value;
  if (in.request.Word("revert").empty()) value = in.request.Word("value");
  ConfigEdits edits;
  edits[{kTopicResource, in.topic}].push_back({name, value});
  Q_RETURN_IF_ERROR(ChangeConfigs(clients, edits, /*dry_run=*/true));
  Q_ASSIGN_OR_RETURN(const auto described,
                     DescribeConfigs(clients, kTopicResource, in.topic, std::vector{name}));
  Q_ASSIGN_OR_RETURN(const DescribedConfig current, OnlyResult(described));
  if (!value && (current.config_source != kSourceTopic || current.synonyms.size() < 2))
    return absl::FailedPreconditionError("The topic already uses the default of " + name + ".");
  const ConfigTransition change{
      name, current.value.value_or(""),
      value ? CanonicalTopicConfig(*key, *value) : current.synonyms[1].value.value_or("")};
  ActionPlan plan;
  plan.Add("Config", name);
  plan.facts << "<dt>Meaning<dd>" << key->documentation;
  plan.Add("Current value", change.before);
  plan.Add("New value", change.after + (value ? "" : " (the default)"));
  const bool may_count = in.env.Shows(AclOperation::kDescribe, ResourceType::kTopic, in.topic);
  Q_RETURN_IF_ERROR(AddRetentionWarning(clients, *topic, change, may_count, &plan));
  if (const std::string risk = RiskBesidesRetention(*topic, change); !risk.empty())
    plan.warnings.push_back(risk);
  if (!key->without_effect.empty())
    plan.warnings.push_back("This config has no effect: " + std::string(key->without_effect));
  plan.command =
      value
          ? Suggestion("topic alter {topic} --config {config}", in.topic, name + "=" + change.after)
                .text()
          : Suggestion("topic alter {topic} --delete-config {key}", in.topic, name).text();
  plan.apply = [edits, change, topic = in.topic](BrokerClients& brokers) -> absl::StatusOr<Html> {
    Q_RETURN_IF_ERROR(ChangeConfigs(brokers, edits, /*dry_run=*/false));
    return Html() << "<p class=\"said\"><a href=\"" << UrlOf({"topics", topic, "configs"}) << "\">"
                  << topic << "</a> now has <code>" << change.key << "=" << change.after
                  << "</code>.</p>";
  };
  return plan;
}

}  // namespace

const FormAction kEditConfigAction = {.name = "edit-config",
                                      .title = "Edit a config",
                                      .button = "Apply change",
                                      .tab = "configs",
                                      .needs = AclOperation::kAlterConfigs,
                                      .fields = ConfigFields,
                                      .plan = PlanConfigEdit};

}  // namespace quorate
