// Produces one message that the user typed, with acks=all.
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "admin/partitioner.h"
#include "admin/records.h"
#include "admin/suggestion.h"
#include "base/printable.h"
#include "console/cluster_health.h"
#include "console/web/message_reader.h"
#include "console/web/topic_actions.h"
#include "console/web/topic_pages.h"
#include "metadata/config/topic_config.h"
#include "metadata/internal_topics.h"
#include "metadata/partition_health.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

// The message that the form describes.
struct DraftMessage {
  std::optional<std::string> key;
  std::optional<std::string> value;
  FormPairs headers;
};

Html MessageFields(const FormAction::Input& in) {
  return TextField("Key", "key", in.request.Exact("key"), "null")
         << TextField("Partition", "partition", in.request.Word("partition"), "by key")
         << TextArea("Value", "value", in.request.Exact("value"), "", 7)
         << TextArea("Headers, one name:value per line", "headers", in.request.Exact("headers"), "",
                     2)
         << Checkbox("Send a tombstone (null)", "tombstone", !in.request.Word("tombstone").empty());
}

absl::StatusOr<DraftMessage> DraftIn(const WebRequest& request) {
  DraftMessage draft;
  if (!request.Exact("key").empty()) draft.key = request.Exact("key");
  if (request.Word("tombstone").empty()) {
    // Browsers send each line break as CR LF.
    draft.value = absl::StrReplaceAll(request.Exact("value"), {{"\r\n", "\n"}});
  } else if (!request.Exact("value").empty()) {
    return absl::InvalidArgumentError("A tombstone has no value. Clear the value or the checkbox.");
  }
  Q_ASSIGN_OR_RETURN(draft.headers, ParsePairs(request.Exact("headers"), ':'));
  return draft;
}

absl::StatusOr<int32_t> ChoosePartition(const WebRequest& request, const TopicImage& topic,
                                        const DraftMessage& draft) {
  const auto count = static_cast<int32_t>(topic.partitions.size());
  if (count == 0) return NoSuchTopic(topic.name);
  if (!request.Word("partition").empty()) {
    const int64_t partition = request.Number("partition").value_or(-1);
    if (partition >= 0 && partition < count) return static_cast<int32_t>(partition);
    return absl::InvalidArgumentError(
        absl::StrFormat("The partition must be an integer from 0 to %d.", count - 1));
  }
  if (draft.key) return PartitionForKey(*draft.key, count);
  for (const auto& [index, state] : topic.partitions) {
    if (state.leader != kNoNode) return index.value();
  }
  return 0;
}

// Empty unless the message is one line of text.
std::string ProduceCommand(const std::string& topic, const DraftMessage& draft) {
  if (!draft.value || draft.value->empty() || !FitsInLine(*draft.value, "") ||
      !FitsInLine(draft.key.value_or(""), ""))
    return "";
  for (const auto& [name, value] : draft.headers) {
    if (!FitsInLine(name + value, ",")) return "";
  }
  std::string format;
  std::string words;
  std::string command = Suggestion("produce {topic}", topic).text();
  const auto add = [&](const std::string& part, const std::string& text) {
    format += "%s\\t";
    words += ShellWord(text) + " ";
    command += " --property parse." + part + "=true";
  };
  if (!draft.headers.empty())
    add("headers", absl::StrJoin(draft.headers, ",", absl::PairFormatter(":")));
  if (draft.key) add("key", *draft.key);
  return "printf '" + format + "%s\\n' " + words + ShellWord(*draft.value) + " | " + command;
}

std::string BatchOfDraft(const DraftMessage& draft, WallMillis now) {
  std::vector<RecordHeader> headers;
  for (const auto& [name, value] : draft.headers) headers.push_back({name, value});
  RecordBatchBuilder batch;
  batch.Add(now, draft.key, draft.value, headers);
  return batch.Build();
}

absl::StatusOr<Html> SendDraft(BrokerChannel& leader, const PartitionName& to,
                               const DraftMessage& draft) {
  Q_ASSIGN_OR_RETURN(const int64_t offset,
                     ProduceBatch(leader, to, BatchOfDraft(draft, leader.clock().WallNow())));
  const std::string url = UrlOf(
      {"topics", to.first, "messages"},
      {{"partition", std::to_string(to.second)}, {"from", std::to_string(offset)}, {"one", "1"}});
  return Html() << "<p>The message is in <a href=\"" << url << "\">partition " << to.second
                << " at offset " << offset << "</a>.</p><p><a href=\""
                << UrlOf({"topics", to.first, "produce"}) << "\">Produce another</a></p>";
}

absl::StatusOr<ActionPlan> PlanMessage(const FormAction::Input& in, BrokerClients&) {
  const MetadataImage& image = *in.env.cluster->image();
  const TopicImage* const topic = image.FindTopicByName(in.topic);
  if (topic == nullptr) return NoSuchTopic(in.topic);
  if (IsInternalTopic(in.topic))
    return absl::InvalidArgumentError("Only the cluster itself writes to an internal topic.");
  Q_ASSIGN_OR_RETURN(const DraftMessage draft, DraftIn(in.request));
  Q_ASSIGN_OR_RETURN(const int32_t partition, ChoosePartition(in.request, *topic, draft));
  const PartitionState& state = *topic->FindPartition(PartitionIndex(partition));
  if (state.leader == kNoNode)
    return absl::UnavailableError(
        absl::StrFormat("Partition %d has %s.", partition, WhyOffline(state)));
  if (HealthOf(state, MinInsyncReplicas(image, in.topic, in.env.static_broker)).under_min_isr) {
    return absl::UnavailableError(
        absl::StrFormat("Partition %d is below min.insync.replicas. Out of sync: broker %s.",
                        partition, BrokerListText(Without(state.replicas, state.isr))));
  }
  const bool is_compacted =
      ResolveTopicConfig(image, in.topic, state.leader, in.env.static_broker).cleanup_compact;
  if (is_compacted && !draft.key)
    return absl::InvalidArgumentError("A message for a compacted topic needs a key.");
  const int64_t limit =
      ResolveTopicConfig(image, in.topic, state.leader, in.env.static_broker).max_message_bytes;
  if (std::ssize(BatchOfDraft(draft, 0)) > limit)
    return absl::InvalidArgumentError(
        absl::StrFormat("The message exceeds max.message.bytes=%d.", limit));
  ActionPlan plan;
  const auto add_nullable = [&plan](std::string_view name, const std::optional<std::string>& text) {
    if (text && !text->empty()) return plan.Add(name, *text);
    plan.facts << "<dt>" << name << "<dd><i>" << std::string_view(text ? "empty" : "null")
               << "</i>";
  };
  plan.Add("Partition", std::to_string(partition));
  add_nullable("Key", draft.key);
  add_nullable("Value", draft.value);
  for (const auto& [name, value] : draft.headers) plan.Add("Header", name + ": " + value);
  if (is_compacted && !draft.value)
    plan.warnings.push_back("Compaction will delete the earlier records with this key.");
  if (in.request.Word("partition").empty()) plan.command = ProduceCommand(in.topic, draft);
  plan.apply = [draft, to = PartitionName(in.topic, partition),
                leader = state.leader](BrokerClients& brokers) {
    return SendDraft(brokers.At(leader.value()), to, draft);
  };
  return plan;
}

}  // namespace

const FormAction kProduceMessageAction = {.name = "produce-message",
                                          .title = "Produce a message",
                                          .button = "Produce message",
                                          .tab = "produce",
                                          .needs = AclOperation::kWrite,
                                          .fields = MessageFields,
                                          .plan = PlanMessage};

}  // namespace quorate
