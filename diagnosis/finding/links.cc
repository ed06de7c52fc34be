#include "diagnosis/finding/links.h"

#include <algorithm>
#include <tuple>

#include "base/check.h"
#include "diagnosis/finding/wording.h"
#include "metadata/group_placement.h"
#include "metadata/internal_topics.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr size_t kMaxAlike = 3;

// A finding is only explained by one of an earlier stage.
enum class Stage {
  kQuorum,
  kNode,
  kSymptomOfNode,
  kPartition,
  kTransaction,
  kRequest,
  kRebalance,
  kGroup,
  kUnrelated
};

Stage StageOf(Problem problem) {
  using enum Problem;
  static const std::map<Stage, std::set<Problem>> kStages = {
      {Stage::kQuorum, {kNoController, kVotersNotConfigured, kControllersEmpty}},
      {Stage::kNode,
       {kBrokerDown, kBrokerStopping, kBrokerNotRestored, kBrokerDiskStalled, kBrokerLoopBlocked,
        kBrokerFencedForStall, kDirectoryFailed, kDiskFull, kOpenFilesExhausted, kLogUnreadable,
        kMetadataForked, kTooFewBrokers}},
      {Stage::kSymptomOfNode, {kSlowSync, kAddressUnreachable}},
      {Stage::kPartition,
       {kPartitionsOffline, kPartitionsUnverified, kPartitionsAwaitLogs, kUnderMinIsr,
        kUnderReplicated, kLeaderUnreachable, kReassignmentStalled}},
      {Stage::kTransaction, {kTransactionHanging, kTransactionOpen}},
      {Stage::kRequest, {kClientRejected, kRegistryDown}},
      {Stage::kRebalance, {kGroupRebalances, kGroupNotRevoked, kGroupNotAssigned}},
      {Stage::kGroup,
       {kGroupStalled, kGroupCommitsNothing, kShareStalled, kGroupAwaitsTransaction,
        kGroupAwaitsOffsets, kGroupLacksLeaders, kGroupLacksCoordinator, kGroupFallsBehind,
        kGroupAwaitsMembers, kMemberRemoved}}};
  for (const auto& [stage, problems] : kStages) {
    if (problems.contains(problem)) return stage;
  }
  return Stage::kUnrelated;
}

// What is said of a finding that is not proven.
Problem NoteFor(const WhyFinding& finding) {
  if (finding.problem == Problem::kGroupEmpty) return Problem::kGroupMayBeStopped;
  if (finding.problem == Problem::kGroupFallsBehind) return Problem::kGroupMayFallBehind;
  return AwaitedPartitions(finding) ? Problem::kGroupMayAwaitTransaction
                                    : Problem::kGroupMayBeStalled;
}

template <typename Range>
bool Overlap(const Range& one, const Range& other) {
  if (one.size() > other.size()) return Overlap(other, one);
  const std::set<typename Range::value_type> fewer(one.begin(), one.end());
  return std::ranges::any_of(other,
                             [&fewer](const auto& element) { return fewer.contains(element); });
}

bool HasTopic(const FindingScope& scope, std::string_view topic) {
  return std::ranges::count(scope.topics, topic) > 0 ||
         std::ranges::count(scope.partitions, topic, &PartitionName::first) > 0;
}

bool NodeExplains(const WhyFinding& node, const WhyFinding& effect) {
  const bool is_shortage =
      node.problem == Problem::kDiskFull || node.problem == Problem::kOpenFilesExhausted;
  if (is_shortage && node.weight != FindingWeight::kNow) return false;
  return Overlap(node.scope.brokers, effect.scope.brokers) &&
         (node.scope.partitions.empty() || Overlap(node.scope.partitions, effect.scope.partitions));
}

bool ExplainsRejection(const WhyFinding& cause, const WhyFinding& rejection) {
  using enum KafkaError;
  static const std::set kOfPartitions = {
      kNotEnoughReplicas,   kNotEnoughReplicasAfterAppend, kRequestTimedOut,
      kNotLeaderOrFollower, kLeaderNotAvailable,           kFencedLeaderEpoch,
      kUnknownLeaderEpoch,  kOffsetNotAvailable,           kKafkaStorageError};
  static const std::set kOfCoordinators = {kNotCoordinator, kCoordinatorNotAvailable,
                                           kCoordinatorLoadInProgress, kRequestTimedOut};
  const KafkaError error =
      kafka::ErrorFromCode(static_cast<int16_t>(rejection.Number("error_code", 0)));
  const Stage stage = StageOf(cause.problem);
  if (stage == Stage::kTransaction)
    return error == kUnstableOffsetCommit && HasTopic(cause.scope, kOffsetsTopic);
  if (stage == Stage::kQuorum) return error == kNotController || error == kRequestTimedOut;
  if (stage == Stage::kNode && cause.problem != Problem::kTooFewBrokers)
    return (error == kKafkaStorageError || error == kRequestTimedOut) &&
           NodeExplains(cause, rejection);
  if (stage > Stage::kPartition || cause.weight != FindingWeight::kNow) return false;
  const std::vector<std::string>& topics = rejection.scope.topics;
  if (kOfPartitions.contains(error) && !topics.empty() && HasTopic(cause.scope, topics[0]))
    return true;
  return kOfCoordinators.contains(error) &&
         HasTopic(cause.scope, rejection.scope.group.empty() ? kTransactionTopic : kOffsetsTopic);
}

// nullopt: it does not explain it.
std::optional<Because> CauseOfGroup(const WhyFinding& cause, const WhyFinding& group) {
  const Stage stage = StageOf(cause.problem);
  const bool has_group = cause.scope.group == group.scope.group;
  const auto if_so = [](bool holds, Because because) {
    return holds ? std::optional(because) : std::nullopt;
  };
  if (const auto awaited = AwaitedPartitions(group))
    return if_so(stage == Stage::kTransaction && Overlap(cause.scope.partitions, *awaited),
                 group.because);
  if (group.problem == Problem::kMemberRemoved || group.problem == Problem::kGroupAwaitsMembers)
    return if_so(stage == Stage::kRebalance && has_group, group.because);
  if (cause.weight != FindingWeight::kNow) return std::nullopt;
  if (group.problem == Problem::kGroupLacksCoordinator)
    return if_so(
        stage == Stage::kPartition && Overlap(cause.scope.partitions, group.scope.partitions),
        Because::kCannotCommit);
  if (group.problem == Problem::kGroupLacksLeaders)
    return if_so(
        stage == Stage::kPartition && Overlap(cause.scope.partitions, group.scope.partitions),
        Because::kPartitionsOffline);
  // A cluster without a controller serves most groups, so that proves no stall.
  if (stage == Stage::kQuorum) return if_so(!group.is_unproven, Because::kNoController);
  if (stage == Stage::kRebalance)
    return if_so(has_group && cause.problem != Problem::kGroupNotRevoked, Because::kRebalancing);
  if (stage == Stage::kRequest)
    return if_so(
        cause.scope.group.empty() ? Overlap(cause.scope.clients, group.scope.clients) : has_group,
        Because::kRequestsRejected);
  if (stage != Stage::kPartition) return std::nullopt;
  if (cause.problem != Problem::kUnderMinIsr &&
      Overlap(cause.scope.partitions, group.scope.partitions))
    return Because::kPartitionsOffline;
  const int32_t index =
      OffsetsPartitionOf(group.scope.group, cause.Number("offsets_partitions", 0));
  return if_so(std::ranges::count(cause.scope.partitions, PartitionName(kOffsetsTopic, index)) > 0,
               Because::kCannotCommit);
}

// Followers that run fall behind a leader whose address is wrong, and nothing about them helps.
bool IsBehindUnreachableLeader(const WhyFinding& cause, const WhyFinding& effect) {
  return cause.problem == Problem::kAddressUnreachable &&
         cause.scope.brokers.contains(static_cast<int32_t>(effect.Number("leader")));
}

// No throttle holds back a follower while the disk of either side is stalled.
bool IsStallBehindThrottle(const WhyFinding& cause, const WhyFinding& effect) {
  const auto is_out = [&cause](int32_t id) { return IsOutageOf(cause, id); };
  return effect.because == Because::kThrottle &&
         (cause.problem == Problem::kBrokerDiskStalled ||
          cause.problem == Problem::kBrokerLoopBlocked) &&
         (is_out(static_cast<int32_t>(effect.Number("leader"))) ||
          std::ranges::any_of(effect.scope.brokers, is_out));
}

bool Explains(const WhyFinding& cause, const WhyFinding& effect) {
  if (cause.weight == FindingWeight::kWas) return false;
  const Stage stage = StageOf(cause.problem);
  switch (StageOf(effect.problem)) {
    case Stage::kSymptomOfNode:
      return std::ranges::any_of(effect.scope.brokers,
                                 [&](int32_t id) { return IsOutageOf(cause, id); });
    case Stage::kPartition:
      if (effect.problem == Problem::kLeaderUnreachable) return stage == Stage::kQuorum;
      return IsBehindUnreachableLeader(cause, effect) || IsStallBehindThrottle(cause, effect) ||
             (stage == Stage::kNode && NodeExplains(cause, effect));
    case Stage::kRequest:
      if (effect.problem == Problem::kRegistryDown)
        return stage == Stage::kPartition && cause.weight == FindingWeight::kNow &&
               HasTopic(cause.scope, effect.scope.topics.at(0));
      return ExplainsRejection(cause, effect);
    case Stage::kGroup:
      return CauseOfGroup(cause, effect).has_value();
    default:
      return false;
  }
}

// The most direct cause of each finding; of equal ones, the first.
std::vector<std::optional<size_t>> CausesIn(const WhyFindings& findings) {
  std::vector<Stage> stages;
  std::vector<size_t> candidates;
  for (const WhyFinding& finding : findings) {
    if (stages.emplace_back(StageOf(finding.problem)) < Stage::kGroup)
      candidates.push_back(stages.size() - 1);
  }
  std::ranges::stable_sort(candidates, std::greater(), [&stages](size_t i) { return stages[i]; });
  std::vector<std::optional<size_t>> causes(findings.size());
  for (size_t i = 0; i < findings.size(); ++i) {
    if (stages[i] == Stage::kUnrelated || findings[i].weight == FindingWeight::kWas) continue;
    const auto cause = std::ranges::find_if(candidates, [&](size_t one) {
      return stages[one] < stages[i] && Explains(findings[one], findings[i]);
    });
    if (cause != candidates.end()) causes[i] = *cause;
  }
  return causes;
}

using EffectsByCause = std::map<std::optional<size_t>, std::vector<size_t>>;

std::vector<FindingEntry> EntriesBelow(std::optional<size_t> cause, const WhyFindings& findings,
                                       const EffectsByCause& effects) {
  const auto found = effects.find(cause);
  if (found == effects.end()) return {};
  using Shape = std::tuple<FindingWeight, Problem, Because>;
  const auto shape_of = [&findings](size_t i) {
    return Shape{findings[i].weight, findings[i].problem, findings[i].because};
  };
  std::map<Shape, size_t> counts;
  for (const size_t i : found->second) ++counts[shape_of(i)];
  std::vector<FindingEntry> entries;
  std::map<std::pair<Shape, std::string>, size_t> places;
  for (const size_t i : found->second) {
    const WhyFinding& finding = findings[i];
    if (!effects.contains(i)) {
      const bool are_many = counts[shape_of(i)] > kMaxAlike + 1;
      const auto [place, is_new] = places.try_emplace(
          {shape_of(i), are_many ? "" : BecauseText(finding) + AdviceText(finding)},
          entries.size());
      if (!is_new) {
        FindingEntry& into = entries[place->second];
        if (finding.scope == into.finding->scope && finding.evidence == into.finding->evidence)
          continue;
        into.alike.size() < kMaxAlike ? into.alike.push_back(&finding) : void(++into.more);
        continue;
      }
    }
    FindingEntry& entry = entries.emplace_back(FindingEntry{&finding, finding.weight});
    entry.effects = EntriesBelow(i, findings, effects);
    for (const FindingEntry& effect : entry.effects)
      entry.weight = std::min(entry.weight, effect.weight);
  }
  std::ranges::stable_sort(entries, {}, &FindingEntry::weight);
  return entries;
}

}  // namespace

int32_t OffsetsPartitionOf(const std::string& group, int64_t partitions) {
  return partitions <= 0 ? -1 : PartitionForGroup(group, static_cast<int32_t>(partitions)).value();
}

std::optional<std::vector<PartitionName>> AwaitedPartitions(const WhyFinding& finding) {
  if (finding.problem == Problem::kGroupAwaitsTransaction) return finding.scope.partitions;
  if (finding.problem != Problem::kGroupAwaitsOffsets) return std::nullopt;
  return std::vector{
      PartitionName(kOffsetsTopic, static_cast<int32_t>(finding.Number("offsets_partition")))};
}

WhyFindings TakeUnproven(WhyFindings* findings) {
  const std::vector<std::optional<size_t>> causes = CausesIn(*findings);
  WhyFindings proven;
  WhyFindings notes;
  for (size_t i = 0; i < causes.size(); ++i) {
    WhyFinding& finding = (*findings)[i];
    if (!finding.is_unproven || causes[i]) {
      proven.push_back(std::move(finding));
      continue;
    }
    const Problem problem = NoteFor(finding);
    notes.emplace_back(problem, std::move(finding.scope), std::move(finding.evidence));
  }
  *findings = std::move(proven);
  return notes;
}

void LinkCauses(WhyFindings* findings) {
  std::ranges::stable_sort(*findings, {}, &WhyFinding::weight);
  const std::vector<std::optional<size_t>> causes = CausesIn(*findings);
  for (size_t i = 0; i < causes.size(); ++i) {
    WhyFinding& effect = (*findings)[i];
    effect.caused_by = causes[i];
    if (!effect.caused_by) continue;
    const WhyFinding& cause = (*findings)[*effect.caused_by];
    QCHECK(StageOf(cause.problem) < StageOf(effect.problem));
    if (IsBehindUnreachableLeader(cause, effect)) {
      effect.because = Because::kLeaderAddress;
      effect.remedies.clear();
    }
    if (IsStallBehindThrottle(cause, effect)) {
      effect.because = Because::kUsual;
      effect.remedies.clear();
    }
    if (StageOf(effect.problem) != Stage::kGroup) continue;
    const Because because = CauseOfGroup(cause, effect).value_or(effect.because);
    if (std::exchange(effect.because, because) != because) effect.remedies.clear();
  }
}

WhyFindings WithCauses(WhyFindings own, const WhyFindings& context) {
  const size_t count = own.size();
  own.insert(own.end(), context.begin(), context.end());
  const WhyFinding* const end = own.data() + count;
  return SelectWithCauses(own, [end](const WhyFinding& one) { return &one < end; });
}

WhyFindings SelectWithCauses(const WhyFindings& all,
                             absl::FunctionRef<bool(const WhyFinding&)> wanted) {
  const std::vector<std::optional<size_t>> causes = CausesIn(all);
  std::set<size_t> kept;
  for (size_t i = 0; i < all.size(); ++i) {
    if (!wanted(all[i])) continue;
    for (std::optional<size_t> one = i; one && kept.insert(*one).second;) one = causes[*one];
  }
  WhyFindings findings;
  for (const size_t i : kept) findings.push_back(all[i]);
  return findings;
}

std::vector<FindingEntry> EntriesOf(const WhyFindings& findings) {
  EffectsByCause effects;
  for (size_t i = 0; i < findings.size(); ++i) effects[findings[i].caused_by].push_back(i);
  return EntriesBelow(std::nullopt, findings, effects);
}

}  // namespace quorate
