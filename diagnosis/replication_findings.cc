#include "diagnosis/replication_findings.h"

#include "absl/strings/str_format.h"
#include "admin/suggestion.h"
#include "diagnosis/disk_findings.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

std::string DynamicValue(const MetadataImage& image, const ConfigResource& resource,
                         const std::string& key) {
  const std::string* const value = image.FindConfig(resource.type, resource.name, key);
  return value == nullptr ? "" : *value;
}

// A throttle needs both a rate on the broker and the replica in the topic's list (KIP-73).
void AddThrottle(const MetadataImage& image, const PartitionTrouble& partition,
                 const std::string& side, NodeId broker, ThrottleCause* cause) {
  std::string list = "," +
                     DynamicValue(image, {ConfigResourceType::kTopic, partition.topic},
                                  side + ".replication.throttled.replicas") +
                     ",";
  std::erase(list, ' ');
  const std::string replica =
      absl::StrFormat(",%d:%d,", partition.id.partition.value(), broker.value());
  if (list != ",*," && list.find(replica) == std::string::npos) return;
  const std::string key = side + ".replication.throttled.rate";
  const std::string own =
      DynamicValue(image, {ConfigResourceType::kBroker, std::to_string(broker.value())}, key);
  const std::string rate =
      own.empty() ? DynamicValue(image, {ConfigResourceType::kBroker, ""}, key) : own;
  const int64_t bytes = ParseInteger(rate).value_or(INT64_MAX);
  if (bytes == INT64_MAX) return;
  cause->bytes_per_second = std::min(cause->bytes_per_second, bytes);
  const std::string separator = cause->text.empty() ? "" : "; ";
  cause->text +=
      absl::StrFormat("%sbroker %d is throttled by %s=%s", separator, broker.value(), key, rate);
  const Suggestion unset = own.empty()
                               ? Suggestion("config unset --broker-defaults {key}", key)
                               : Suggestion("config unset --broker {n} {key}", broker.value(), key);
  cause->remedy += separator + unset.text();
}

}  // namespace

std::optional<ThrottleCause> ThrottleOf(const MetadataImage& image,
                                        const PartitionTrouble& partition,
                                        const std::vector<NodeId>& followers) {
  if (partition.state.leader == kNoNode) return std::nullopt;
  for (const NodeId follower : followers) {
    ThrottleCause cause;
    AddThrottle(image, partition, "leader", partition.state.leader, &cause);
    AddThrottle(image, partition, "follower", follower, &cause);
    if (!cause.text.empty()) return cause;
  }
  return std::nullopt;
}

WhyFindings StalledReassignments(const Troubles& troubles, const std::string& subject) {
  std::map<NodeId, std::vector<std::string>> waiting;
  for (const PartitionTrouble& one : troubles.reassigning) {
    if (!one.IsOf(subject)) continue;
    const PartitionState& state = one.state;
    ReplicaList needed = Without(state.move.adding, state.isr);
    if (needed.empty()) needed = Without(state.Target(), state.isr);
    if (state.leader == kNoNode) needed = state.replicas;
    for (const NodeId id : needed) {
      const BrokerImage* const broker = troubles.image.FindBroker(id);
      if (broker == nullptr || !broker->IsActive()) waiting[id].push_back(one.Name());
    }
  }
  WhyFindings findings;
  for (const auto& [id, names] : waiting) {
    findings.push_back(
        {.weight = WhyFinding::Weight::kNext,
         .kind = "reassignment-stalled",
         .what = absl::StrFormat(
             "the reassignment of %s waits for broker %d, which is %s", SomeOf(names), id.value(),
             troubles.image.FindBroker(id) == nullptr ? "not registered" : "down"),
         .next = absl::StrFormat(
             "start broker %d again; if it is gone: %s", id.value(),
             Suggestion("broker drain {n}", id.value()).text("reassigns all its replicas"))});
  }
  return findings;
}

std::vector<std::string> ReassignmentNotes(const Troubles& troubles, const std::string& subject) {
  std::map<std::string, std::vector<std::string>> by_limit;
  for (const PartitionTrouble& one : troubles.reassigning) {
    if (!one.IsOf(subject)) continue;
    const auto& move = one.state.move;
    std::string limit;
    if (move.bytes_per_second > 0)
      limit = "; throttled to " + SizeText(move.bytes_per_second) + "/s by --speed";
    if (const auto throttle =
            ThrottleOf(troubles.image, one, {move.adding.begin(), move.adding.end()}))
      limit += "; " + throttle->text;
    by_limit[limit].push_back(one.Name());
  }
  std::vector<std::string> notes;
  notes.reserve(by_limit.size());
  for (const auto& [limit, names] : by_limit)
    notes.push_back("reassignment in progress: " + SomeOf(names) + limit);
  return notes;
}

std::string AdviceForDrained(const MetadataImage& image, NodeId broker) {
  for (const auto& [id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      if (!Contains(state.replicas, broker)) continue;
      return "it still has replicas: start it if it has the only copy of one, and finish with: " +
             Suggestion("broker drain {n}", broker.value()).text();
    }
  }
  return Suggestion("broker remove {n}", broker.value()).text("it has no replicas");
}

}  // namespace quorate
