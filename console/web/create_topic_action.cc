// Creates a topic. The controller validates it for the preview.
#include "absl/strings/str_format.h"
#include "admin/suggestion.h"
#include "admin/topics.h"
#include "base/printable.h"
#include "console/web/topic_actions.h"

namespace quorate {
namespace {

Html CreationFields(const FormAction::Input& in) {
  return TextField("Name", "topic", in.topic, "")
         << TextField("Partitions", "partitions", in.request.Word("partitions"), "cluster default")
         << TextField("Replication factor", "replicas", in.request.Word("replicas"),
                      "cluster default")
         << TextArea("Configs, one name=value per line", "configs", in.request.Exact("configs"),
                     "retention.ms=86400000", 4);
}

// -1 for an empty field, which asks for the cluster's default.
absl::StatusOr<int32_t> CountField(const WebRequest& request, std::string_view name, int32_t max) {
  if (request.Word(name).empty()) return -1;
  const int64_t count = request.Number(name).value_or(0);
  if (count >= 1 && count <= max) return static_cast<int32_t>(count);
  return absl::InvalidArgumentError(
      absl::StrFormat("The number of %s must be an integer from 1 to %d.", name, max));
}

absl::StatusOr<ActionPlan> PlanCreation(const FormAction::Input& in, BrokerClients& clients) {
  NewTopic topic;
  topic.name = in.topic;
  Q_ASSIGN_OR_RETURN(topic.num_partitions, CountField(in.request, "partitions", INT32_MAX));
  Q_ASSIGN_OR_RETURN(topic.replication_factor, CountField(in.request, "replicas", INT16_MAX));
  Q_ASSIGN_OR_RETURN(const FormPairs configs, ParsePairs(in.request.Exact("configs"), '='));
  for (const auto& [name, value] : configs) topic.configs.push_back({name, value});
  Q_ASSIGN_OR_RETURN(const CreatedTopic checked, CreateTopic(clients, topic, /*dry_run=*/true));
  ActionPlan plan;
  plan.Add("Topic", in.topic);
  plan.command = Suggestion("topic create {topic}", in.topic).text();
  // The broker reports its defaults only to a user who may describe the topic's configs.
  const auto add_count = [&plan](std::string_view name, std::string_view option, int asked,
                                 int reported) {
    const int count = asked > 0 ? asked : reported;
    plan.Add(name, count > 0 ? std::to_string(count) : "cluster default");
    if (asked > 0) plan.command += absl::StrFormat(" %s %d", option, asked);
  };
  add_count("Partitions", "-p", topic.num_partitions, checked.num_partitions);
  add_count("Replication factor", "-r", topic.replication_factor, checked.replication_factor);
  for (const auto& [name, value] : configs) {
    plan.Add("Config", name + "=" + value);
    plan.command += " -c " + ShellWord(name + "=" + value);
  }
  if (topic.replication_factor == 1 || checked.replication_factor == 1)
    plan.warnings.push_back("With one replica, a partition is offline while its broker is down.");
  plan.apply = [topic](BrokerClients& brokers) -> absl::StatusOr<Html> {
    Q_RETURN_IF_ERROR(CreateTopic(brokers, topic).status());
    return Html() << "<p class=\"said\">Created the topic <a href=\""
                  << UrlOf({"topics", topic.name}) << "\">" << topic.name << "</a>.</p>";
  };
  return plan;
}

}  // namespace

const FormAction kCreateTopicAction = {.name = "create-topic",
                                       .title = "Create a topic",
                                       .button = "Create topic",
                                       .tab = "",
                                       .needs = AclOperation::kCreate,
                                       .fields = CreationFields,
                                       .plan = PlanCreation};

}  // namespace quorate
