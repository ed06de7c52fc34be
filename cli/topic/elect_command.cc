// quorate topic elect: one election of preferred leaders, or an unclean one.
#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/reassignments.h"
#include "admin/topics.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/topic/topic_options.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using PartitionLeaders = std::map<PartitionName, int32_t>;  // -1: none

struct ElectionScope {
  PartitionLeaders leaders;        // of all selected partitions
  std::vector<PartitionName> due;  // those that the election would change
};

absl::StatusOr<ElectionScope> ReadElectionScope(AdminClient& client, const TopicOptions& options) {
  std::vector<TopicMetadata> topics;
  if (options.topic.empty()) {
    Q_ASSIGN_OR_RETURN(kafka::MetadataResponse all, MetadataOfAll(client));
    topics = std::move(all.topics);
  } else {
    Q_ASSIGN_OR_RETURN(topics.emplace_back(), MetadataOfTopic(client, options.topic));
  }
  ElectionScope scope;
  for (const TopicMetadata& topic : topics) {
    for (const auto& one : topic.partitions) {
      if (options.partitions >= 0 && one.partition_index != options.partitions) continue;
      const PartitionName name(topic.name.value_or(""), one.partition_index);
      scope.leaders[name] = one.leader_id;
      const bool is_preferred = !one.replica_nodes.empty() && one.leader_id == one.replica_nodes[0];
      if (options.unclean ? one.leader_id < 0 : !is_preferred) scope.due.push_back(name);
    }
  }
  if (options.partitions >= 0 && scope.leaders.empty())
    return absl::NotFoundError(absl::StrFormat("it has no partition %d", options.partitions));
  std::ranges::sort(scope.due);
  return scope;
}

// An unclean election ends only when the replicas have reported their logs. Returns the leaders
// then, and gives each partition in `results` an error if it has not been elected in time.
absl::StatusOr<PartitionLeaders> AwaitElections(AdminClient& client, const TopicOptions& options,
                                                PartitionResults* results) {
  const MonoTime deadline = client.clock().Now() + Millis(client.timeout_ms());
  for (;; client.Sleep(Millis(100))) {
    Q_ASSIGN_OR_RETURN(ElectionScope scope, ReadElectionScope(client, options));
    std::erase_if(scope.due, [results](const PartitionName& name) {
      return !results->contains(name) || !results->at(name).ok();
    });
    if (!scope.due.empty() && client.clock().Now() < deadline) continue;
    for (const PartitionName& name : scope.due)
      (*results)[name] = absl::DeadlineExceededError("the election has begun, but not ended");
    return scope.leaders;
  }
}

int PrintElections(const TopicOptions& options, const PartitionResults& results,
                   PartitionLeaders leaders) {
  nlohmann::json partitions = nlohmann::json::array();
  std::vector<std::vector<std::string>> rows;
  for (const auto& [name, status] : results) {
    const int32_t leader = leaders.try_emplace(name, -1).first->second;
    const std::string error(status.message());
    partitions.push_back({{"topic", name.first},
                          {"partition", name.second},
                          {"leader", leader},
                          {"error", status.ok() ? nlohmann::json() : nlohmann::json(error)}});
    const char* const success = options.dry_run ? "needs an election" : "elected";
    rows.push_back({absl::StrFormat("%s/%d", name.first, name.second),
                    leader < 0 ? "none" : std::to_string(leader), status.ok() ? success : error});
  }
  if (options.client.json()) {
    PrintJson(nlohmann::json{{"schema", "quorate.topic.elect/1"},
                             {"dry_run", options.dry_run},
                             {"partitions", partitions}});
  } else if (rows.empty()) {
    PrintLine(options.unclean ? "Every partition has a leader"
                              : "Every partition has its preferred leader");
  } else {
    PrintTable({"PARTITION", "LEADER", "RESULT"}, rows);
  }
  const auto failed =
      std::ranges::count_if(results, [](const auto& one) { return !one.second.ok(); });
  if (failed == 0) return kExitDone;
  return failed < std::ssize(results) ? kExitPartly : kExitFailed;
}

}  // namespace

int ElectTopicLeaders(const TopicOptions& options) {
  constexpr char kWhat[] = "no leader elected";
  return WithClient(options, kWhat, [&](AdminClient& client) {
    const auto scope = ReadElectionScope(client, options);
    if (!scope.ok()) return ReportTopicError(options, kWhat, scope.status());
    if (options.dry_run || scope->due.empty()) {
      PartitionResults planned;
      for (const PartitionName& name : scope->due) planned[name] = absl::OkStatus();
      return PrintElections(options, planned, scope->leaders);
    }
    const std::string question =
        absl::StrFormat("Elect leaders for %s, although acknowledged records may be lost?",
                        Counted(std::ssize(scope->due), "offline partition"));
    if (options.unclean && !Confirmed(options.yes, question))
      return ReportError(kWhat, NotConfirmed());
    auto results = ElectLeaders(client, scope->due, options.unclean);
    if (!results.ok()) return ReportError(kWhat, results.status());
    const auto leaders = AwaitElections(client, options, &*results);
    if (!leaders.ok()) return ReportError("the election's result is not known", leaders.status());
    return PrintElections(options, *results, *leaders);
  });
}

}  // namespace quorate
