#include "cli/broker/move_cancel.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "cli/broker/move_calls.h"
#include "cli/shared/metadata_source.h"
#include "cli/terminal/output.h"
#include "controller/balance.h"
#include "history/metadata_past.h"
#include "metadata/drains.h"

namespace quorate {
namespace {

// What is cancelled, and what continues.
struct Cancellation {
  bool was_drained = false;
  ReplicaTargets targets;
  std::set<int32_t> other_drains;
};

int64_t SpeedOfMove(const MetadataImage& image, const PartitionName& name) {
  const TopicImage* const topic = image.FindTopicByName(name.first);
  const PartitionState* const state =
      topic == nullptr ? nullptr : topic->FindPartition(PartitionIndex(name.second));
  return state == nullptr ? kUsualMoveSpeed : state->move.bytes_per_second;
}

// The reassignments away from `broker` that have been running since before its drain. None if the
// metadata log no longer has the beginning of that drain.
absl::StatusOr<std::set<PartitionName>> MovesBeforeDrain(const ClientOptions& client,
                                                         NodeId broker) {
  Q_ASSIGN_OR_RETURN(const auto past,
                     OpenPast({"", client, {}, "", MetadataAddress::OnKafka::kRefuse}));
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->FromOldest(RecordFocus(StatePath())));
  const auto leaves = [broker](const MetadataImage& image, const TopicPartition& id) {
    const PartitionState* const state = image.FindPartition(id);
    return state != nullptr && Contains(state->move.removing, broker);
  };
  MetadataImage before_drain;
  std::set<TopicPartition> ended;  // since then
  Q_RETURN_IF_ERROR(walk.GoTo(std::nullopt, [&](const PastChange& change) {
    if (!IsDrained(change.after, broker)) return absl::OkStatus();
    if (!IsDrained(change.before, broker)) {
      before_drain = change.before;
      ended.clear();
    }
    for (const TopicPartition& id : change.delta.partitions) {
      if (!leaves(change.after, id)) ended.insert(id);
    }
    return absl::OkStatus();
  }));
  std::set<PartitionName> earlier;
  for (const auto& [id, topic] : walk.image().topics()) {
    for (const auto& [index, state] : topic.partitions) {
      if (leaves(before_drain, {id, index}) && !ended.contains({id, index}))
        earlier.emplace(topic.name, index.value());
    }
  }
  return earlier;
}

absl::StatusOr<Cancellation> RunCancellation(const ClientOptions& client, int32_t broker,
                                             bool dry_run) {
  MoveCalls calls(client);
  // A user who may not read the metadata log can still cancel, but does not see the drains.
  const absl::StatusOr<MetadataImage> read = calls.Image();
  if (!read.ok() && !kafka::CarriedError(read.status()) && !absl::IsPermissionDenied(read.status()))
    return read.status();
  const MetadataImage image = read.value_or(MetadataImage());
  Cancellation plan;
  plan.was_drained = broker >= 0 && (!read.ok() || IsDrained(image, NodeId(broker)));
  std::set<PartitionName> unrelated;
  if (plan.was_drained && read.ok()) {
    Q_ASSIGN_OR_RETURN(unrelated, MovesBeforeDrain(client, NodeId(broker)));
  }
  if (broker >= 0) Q_RETURN_IF_ERROR(calls.ChangeBroker(broker, BrokerChange::kUndrain, dry_run));
  Q_ASSIGN_OR_RETURN(const OngoingMoves moves, calls.Moves());
  if (plan.was_drained) plan.targets = PlanUndrain(moves, broker);
  for (const PartitionName& name : unrelated) plan.targets.erase(name);
  for (const auto& [name, move] : moves) {
    bool is_drain = false;
    for (const int32_t id : move.removing) {
      if (id == broker || !IsDrained(image, NodeId(id))) continue;
      is_drain = true;
      plan.other_drains.insert(id);
    }
    if (broker < 0 && !is_drain) plan.targets[name];
  }
  if (dry_run) return plan;
  std::map<int64_t, ReplicaTargets> by_speed;
  for (const auto& [name, target] : plan.targets)
    by_speed[target ? SpeedOfMove(image, name) : 0][name] = target;
  for (const auto& [speed, targets] : by_speed) Q_RETURN_IF_ERROR(calls.Move(targets, speed));
  return plan;
}

}  // namespace

int CancelMoves(const ClientOptions& client, int32_t broker, bool dry_run) {
  const absl::StatusOr<Cancellation> done = RunCancellation(client, broker, dry_run);
  const char* const what = broker < 0 ? "moves not cancelled" : "broker not undrained";
  if (absl::IsUnavailable(done.status())) return ReportUnreached(what, done.status(), client);
  if (!done.ok()) return ReportError(what, done.status());
  if (client.json()) {
    nlohmann::json partitions = nlohmann::json::array();
    for (const auto& [name, target] : done->targets)
      partitions.push_back({{"topic", name.first}, {"partition", name.second}});
    PrintJson(nlohmann::json{{"schema", "quorate.moves.cancel/1"},
                             {"dry_run", dry_run},
                             {"cancelled", done->targets.size()},
                             {"partitions", partitions},
                             {"continuing_drains", done->other_drains}});
    return kExitDone;
  }
  PrintLine(absl::StrFormat("%s %s.", Counted(std::ssize(done->targets), "move"),
                            dry_run ? "would be cancelled" : "cancelled"));
  for (const auto& [name, target] : done->targets)
    PrintLine(absl::StrFormat("  %s/%d", name.first, name.second));
  for (const int32_t id : done->other_drains) {
    PrintLine(absl::StrFormat("The drain of broker %d continues; to cancel it: %s", id,
                              Suggest(client, Suggestion("broker undrain {n}", id))));
  }
  if (broker >= 0 && !done->was_drained)
    PrintLine(absl::StrFormat("Broker %d is not drained.", broker));
  if (!done->was_drained || dry_run) return kExitDone;
  PrintLine(absl::StrFormat("Broker %d can get new replicas again.", broker));
  PrintLine("  next  " + Suggest(client, Suggestion("rebalance"), "moves replicas back to it"));
  return kExitDone;
}

std::vector<std::string> CancellableMoves(const MetadataImage& image) {
  const auto is_drained = [&image](NodeId id) { return IsDrained(image, id); };
  std::vector<std::string> names;
  for (const auto& [id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      if (!state.move.empty() && std::ranges::none_of(state.move.removing, is_drained))
        names.push_back(absl::StrFormat("%s/%d", topic.name, index.value()));
    }
  }
  return names;
}

}  // namespace quorate
