#include "controller/log_election.h"

#include <algorithm>
#include <vector>

#include "base/check.h"
#include "base/fault_point.h"
#include "metadata/partition_recovery.h"
#include "proto/quorate/controller.pb.h"
#include "proto/quorate/log_reports.pb.h"

namespace quorate {
namespace {

LogSummary SummaryFromProto(const pb::TellLogsRequest::Partition& log) {
  LogSummary summary{.last_epoch = LeaderEpoch(log.last_epoch()),
                     .end = Offset(log.end_offset()),
                     .high_watermark = Offset(std::min(log.high_watermark(), log.end_offset())),
                     .flushes = log.flushes(),
                     .has_unflushed_tail = log.has_unflushed_tail()};
  for (int i = 0; i < std::min(log.epochs_size(), log.epoch_starts_size()); ++i) {
    summary.epochs.emplace_back(LeaderEpoch(log.epochs(i)), Offset(log.epoch_starts(i)));
  }
  return summary;
}

// A candidate whose log equals that of a proven leader is in sync at once, which saves a record.
ReplicaList IsrForChoice(const LeaderChoice& choice, const PartitionState& state,
                         const std::vector<ReplicaReport>& reports) {
  ReplicaList isr = {choice.leader};
  if (choice.basis != LeaderChoice::Basis::kProven || !state.move.empty()) return isr;
  // The first member of an ISR leads, and equal candidates come after the chosen one.
  const auto leader = std::ranges::find(reports, choice.leader, &ReplicaReport::broker);
  for (auto other = leader + 1; other != reports.end(); ++other) {
    if (other->log != nullptr && Contains(state.recovery.unverified, other->broker) &&
        other->log->last_epoch == leader->log->last_epoch && other->log->end == leader->log->end &&
        !other->log->has_unflushed_tail) {
      isr.push_back(other->broker);
    }
  }
  return isr;
}

}  // namespace

LogElection::Round& LogElection::RoundFor(const TopicPartition& tp, const PartitionState& state) {
  Round& round = rounds_[tp];
  if (round.leader_epoch != state.leader_epoch) round = {.leader_epoch = state.leader_epoch};
  return round;
}

void LogElection::OnLogs(const pb::TellLogsRequest& request, ChangeSet* changes) {
  MaybeDropEndedRounds(changes->image());
  const auto take = [&](const pb::TellLogsRequest::Partition& log, bool is_open) {
    if (log.topic_id().size() != 16) return;
    const TopicPartition tp{Uuid::FromBytes(log.topic_id()), PartitionIndex(log.partition())};
    const PartitionState* const state = changes->image().FindPartition(tp);
    if (state == nullptr || !IsElectedByLogs(*state) ||
        state->leader_epoch != LeaderEpoch(log.leader_epoch())) {
      return;
    }
    RoundFor(tp, *state).received[NodeId(request.caller().broker_id())] = {
        BrokerEpoch(request.caller().broker_epoch()),
        is_open ? std::optional(SummaryFromProto(log)) : std::nullopt,
        is_open || log.has_intact_directory()};
    MaybeElect(tp, PartitionState(*state), changes);
  };
  for (const auto& log : request.partitions()) take(log, log.end_offset() >= 0);
  for (const auto& log : request.unreadable()) take(log, false);
}

void LogElection::AllowUnclean(const pb::ElectLeadersResponse& accepted,
                               const MetadataImage& image) {
  for (const auto& named : accepted.topics()) {
    for (const auto& partition : named.partitions()) {
      if (partition.error() != 0) continue;
      const TopicPartition tp{image.FindTopicByName(named.name())->id,
                              PartitionIndex(partition.partition())};
      const PartitionState& state = *image.FindPartition(tp);
      if (IsElectedByLogs(state)) RoundFor(tp, state).allows_unclean = true;
    }
  }
}

void LogElection::MaybeElect(const TopicPartition& tp, const PartitionState& state,
                             ChangeSet* changes) {
  using enum ReplicaReport::State;
  const MetadataImage& image = changes->image();
  const CanLead can_lead = CanLeadIn(image, state);
  const Round& round = RoundFor(tp, state);
  const auto report_of = [&](NodeId id) -> ReplicaReport {
    const BrokerImage* const broker = image.FindBroker(id);
    if (broker == nullptr || !broker->IsActive()) return {id, kDown};
    const auto found = round.received.find(id);
    const bool has_reported =
        found != round.received.end() && found->second.broker_epoch == broker->epoch;
    // A directory also fails while it hangs or is too full for a replay, and then it has lost
    // nothing. Only its broker can tell that from a disk fault.
    if (broker->HasFailed(state.DirectoryOf(id)) && !IsUnreadableOn(*broker, state))
      return {id, has_reported && !found->second.has_intact_directory ? kFaulty : kClosed};
    if (!can_lead(id)) return {id, kFaulty};
    if (!has_reported) return {id, kPending};
    const std::optional<LogSummary>& log = found->second.log;
    return log ? ReplicaReport{id, kOpen, &*log} : ReplicaReport{id, kClosed};
  };
  std::vector<ReplicaReport> reports;
  reports.reserve(state.replicas.size());
  for (const NodeId id : state.replicas) reports.push_back(report_of(id));
  const ElectionRules rules = replication_.RulesFor(image, image.FindTopic(tp.topic_id)->name);
  const bool allows_unclean = round.allows_unclean || MUTANT("elect-first-reporter") ||
                              (rules.unclean && !replication_.AwaitsCandidate(image, state));
  const std::optional<LeaderChoice> choice = ChooseLeader(state, reports, allows_unclean);
  if (!choice) return;
  replication_.Update(tp, state,
                      {.isr = IsrForChoice(*choice, state, reports),
                       .lost = {},
                       .recovered = choice->basis != LeaderChoice::Basis::kUnclean,
                       .is_in_doubt = choice->basis != LeaderChoice::Basis::kProven},
                      changes);
  rounds_.erase(tp);
  QCHECK_EQ(changes->image().FindPartition(tp)->leader, choice->leader);
}

void LogElection::MaybeDropEndedRounds(const MetadataImage& image) {
  if (rounds_.size() <= 2 * rounds_after_drop_) return;
  std::erase_if(rounds_, [&image](const auto& entry) {
    const PartitionState* const state = image.FindPartition(entry.first);
    return state == nullptr || state->leader_epoch != entry.second.leader_epoch;
  });
  rounds_after_drop_ = rounds_.size();
}

}  // namespace quorate
