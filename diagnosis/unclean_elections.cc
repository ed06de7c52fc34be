#include "diagnosis/unclean_elections.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/status_macros.h"
#include "history/state_path.h"

namespace quorate {
namespace {

constexpr WallMillis kUncleanRememberedMs = WallMillis{24} * 60 * 60 * 1000;

// Kafka marks the new leader as recovering, and Quorate notes its epoch.
bool IsUncleanElection(const PartitionState& before, const PartitionState& after) {
  return after.leader != kNoNode && after.leader_epoch != before.leader_epoch &&
         ((after.leader_recovering && !before.leader_recovering) ||
          after.recovery.unclean_epoch > before.recovery.unclean_epoch);
}

}  // namespace

absl::StatusOr<WhyFindings> UncleanElections(MetadataPast* past, const std::string& subject) {
  Q_ASSIGN_OR_RETURN(const StatePath path,
                     StatePath::Parse(subject.empty() ? "topics" : "topics/" + subject));
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->FromOldest(RecordFocus(path)));
  std::map<TopicPartition, std::pair<NodeId, WallMillis>> latest;
  Q_RETURN_IF_ERROR(walk.GoTo(std::nullopt, [&latest](const PastChange& change) {
    for (const TopicPartition& id : change.delta.partitions) {
      const PartitionState* const before = change.before.FindPartition(id);
      const PartitionState* const after = change.after.FindPartition(id);
      if (before != nullptr && after != nullptr && IsUncleanElection(*before, *after))
        latest[id] = {after->leader, change.batch.append_time()};
    }
    return absl::OkStatus();
  }));
  std::map<NodeId, WhyFinding> by_leader;
  for (const auto& [id, election] : latest) {
    const auto& [leader, time] = election;
    const TopicImage* const topic = walk.image().FindTopic(id.topic_id);
    if (topic == nullptr || walk.last_time() - time > kUncleanRememberedMs) continue;
    WhyFinding& finding = by_leader
                              .try_emplace(leader, Problem::kUncleanElection,
                                           FindingScope{.brokers = {leader.value()}})
                              .first->second;
    finding.scope.partitions.emplace_back(topic->name, id.partition.value());
    finding.since = std::max(finding.since, time);
  }
  WhyFindings findings;
  for (auto& [leader, finding] : by_leader) {
    std::ranges::sort(finding.scope.partitions);
    findings.push_back(std::move(finding));
  }
  return findings;
}

}  // namespace quorate
