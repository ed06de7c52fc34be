#include "diagnosis/findings.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <tuple>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/suggestion.h"
#include "diagnosis/broker_findings.h"
#include "diagnosis/health_findings.h"
#include "diagnosis/kafka_checks.h"
#include "diagnosis/replication_findings.h"
#include "history/moment.h"
#include "metadata/cleanup_pause.h"
#include "metadata/internal_topics.h"
#include "metadata/partition_health.h"
#include "metadata/partition_recovery.h"

namespace quorate {
namespace {

using Weight = WhyFinding::Weight;

std::vector<int32_t> Ids(const std::vector<NodeId>& ids) {
  std::vector<int32_t> numbers;
  numbers.reserve(ids.size());
  for (const NodeId id : ids) numbers.push_back(id.value());
  return numbers;
}

RemedyStep StepFor(Remedy remedy, const std::vector<NodeId>& ids) {
  return {remedy, {{"ids", Ids(ids)}}};
}

// The replicas that make the trouble, told apart by what has to be done about them.
struct Absent {
  std::vector<NodeId> down;
  std::vector<NodeId> stalled;
  std::vector<NodeId> removed;
  std::vector<NodeId> behind;
  std::vector<NodeId> misplaced;
  std::vector<NodeId> unreadable;
  std::vector<NodeId> wrong_disk;
  std::vector<NodeId> unverified;  // candidates of an election that waits for others

  auto operator<=>(const Absent&) const = default;

  void AddTo(WhyFinding* finding) const {
    for (const auto& [name, ids] : {std::pair("down", &down),
                                    {"stalled", &stalled},
                                    {"unregistered", &removed},
                                    {"behind", &behind},
                                    {"misplaced", &misplaced},
                                    {"unreadable", &unreadable},
                                    {"wrong_disk", &wrong_disk},
                                    {"unverified", &unverified}}) {
      if (!ids->empty()) finding->evidence[name] = Ids(*ids);
      for (const NodeId id : *ids) finding->scope.brokers.insert(id.value());
    }
  }
};

Absent AbsentOf(const PartitionTrouble& trouble, const Troubles& all) {
  Absent absent;
  // In the same order for all partitions that lack the same replicas.
  ReplicaList replicas = trouble.state.replicas;
  std::ranges::sort(replicas);
  for (NodeId id : replicas) {
    const bool in_sync = Contains(trouble.state.isr, id);
    const auto fenced = std::ranges::find(all.brokers, id, &BrokerTrouble::broker);
    if (fenced != all.brokers.end()) {
      (fenced->stalled() ? absent.stalled : absent.down).push_back(id);
    } else if (all.image.FindBroker(id) == nullptr) {
      absent.removed.push_back(id);
    } else if (Contains(trouble.misplaced, id)) {
      absent.misplaced.push_back(id);
    } else if (Contains(trouble.unreadable, id)) {
      absent.unreadable.push_back(id);
    } else if (HasWrongDisk(id, trouble.state.recovery)) {
      absent.wrong_disk.push_back(id);
    } else if (trouble.health.offline && Contains(trouble.state.recovery.unverified, id)) {
      absent.unverified.push_back(id);
    } else if (!in_sync) {
      absent.behind.push_back(id);
    }
  }
  return absent;
}

// The candidates whose return would let an election go on.
std::vector<NodeId> SafeLeaders(const PartitionState& state, const MetadataImage& image) {
  std::vector<NodeId> safe;
  for (const NodeId id : IntactCandidates(state)) {
    if (!Contains(state.recovery.unverified, id) || !image.IsUnfenced(id)) safe.push_back(id);
  }
  return safe;
}

// An unclean election needs a replica that is up. Adds nothing if no broker could take one.
void AddReplacement(NodeId gone, const PartitionState& state, const MetadataImage& image,
                    Remedies* remedies) {
  for (const auto& [id, broker] : image.brokers()) {
    if (!broker.IsActive() || Contains(state.replicas, id)) continue;
    return remedies->push_back(
        {Remedy::kReplaceBroker, {{"gone", gone.value()}, {"successor", id.value()}}});
  }
}

Remedies RemediesWithoutLeader(const PartitionTrouble& trouble, const Absent& absent,
                               const MetadataImage& image) {
  std::vector<NodeId> safe = SafeLeaders(trouble.state, image);
  std::erase_if(safe, [&trouble](NodeId id) { return Contains(trouble.unreadable, id); });
  // Those that are eligible lead once they can be read.
  std::vector<NodeId> unreadable = absent.unreadable;
  std::erase_if(unreadable,
                [&trouble](NodeId id) { return !Contains(IntactCandidates(trouble.state), id); });
  if (unreadable.empty()) unreadable = absent.unreadable;
  // An unclean election needs a replica that is up and readable.
  const bool has_candidate =
      !absent.behind.empty() || !absent.wrong_disk.empty() || !absent.unverified.empty();
  RemedyStep first = {Remedy::kAwaitLogs};
  if (!safe.empty()) {
    first = StepFor(Remedy::kStartBrokers, safe);
  } else if (!absent.unverified.empty()) {
    return {first, {Remedy::kUncleanIfLost}};
  } else if (!absent.wrong_disk.empty()) {
    first = StepFor(Remedy::kUseFormerDisk, absent.wrong_disk);
    if (RescuesBefore(image.index()) > 0) return {first, {Remedy::kUncleanAfterRescue}};
  } else if (!absent.down.empty() && AwaitsLogs(trouble.state)) {
    Remedies remedies = {StepFor(Remedy::kStartBrokers, absent.down)};
    if (!has_candidate && trouble.state.move.empty())
      AddReplacement(absent.down.front(), trouble.state, image, &remedies);
    remedies.push_back({Remedy::kUncleanIfLost});
    return remedies;
  } else if (!absent.down.empty() && IsOfApacheKafka(image)) {
    // Its brokers may not say which replica was in sync last.
    first = StepFor(Remedy::kStartBrokers, absent.down);
  } else if (!absent.down.empty()) {
    // It is not eligible, so starting it elects no leader.
    RemedyStep elect = StepFor(Remedy::kStartThenUnclean, absent.down);
    if (unreadable.empty()) return {elect};
    elect.facts["is_alternative"] = true;
    return {StepFor(Remedy::kRestartWhenReadable, unreadable), elect};
  } else if (!absent.unreadable.empty()) {
    first = StepFor(has_candidate ? Remedy::kRestartWhenReadable : Remedy::kRestartWhenRepaired,
                    unreadable);
  } else if (!absent.removed.empty()) {
    first = StepFor(Remedy::kStartBrokers, absent.removed);
  } else if (!AwaitsLogs(trouble.state)) {
    first = StepFor(Remedy::kBringBackDisks, absent.behind);
  }
  return has_candidate ? Remedies{first, {Remedy::kUncleanIfLost}} : Remedies{first};
}

Remedies RemediesFor(const PartitionTrouble& trouble, const Absent& absent,
                     const MetadataImage& image) {
  if (!absent.misplaced.empty()) {
    // A replica that has all records comes first.
    ReplicaList failed = trouble.failed;
    const ReplicaList intact = IntactCandidates(trouble.state);
    std::ranges::stable_partition(failed, [&](NodeId id) { return Contains(intact, id); });
    const RemedyStep first = failed.empty() ? StepFor(Remedy::kRestoreDirectory, absent.misplaced)
                                            : StepFor(Remedy::kRepairDirectory, {failed.front()});
    // No election gives up a directory that is still in log.dirs.
    if (!trouble.health.offline || trouble.failed.size() == trouble.state.replicas.size())
      return {first};
    return {first, {Remedy::kUncleanIfLost}};
  }
  // A stalled broker is not the remedy if starting another one restores a leader or a replica.
  const std::vector<NodeId> safe = SafeLeaders(trouble.state, image);
  const auto is_safe = [&safe](NodeId id) { return std::ranges::count(safe, id) > 0; };
  if (!absent.stalled.empty() &&
      (trouble.health.offline ? safe.empty() || std::ranges::any_of(absent.stalled, is_safe)
                              : absent.down.empty()))
    return {StepFor(Remedy::kCheckStalledDisks, absent.stalled)};
  if (trouble.health.offline) return RemediesWithoutLeader(trouble, absent, image);
  if (!absent.down.empty()) return {StepFor(Remedy::kStartBrokers, absent.down)};
  if (trouble.state.isr.size() == trouble.state.replicas.size())
    return {{Remedy::kLowerMinIsr, {{"value", trouble.state.replicas.size()}}}};
  if (!absent.removed.empty()) return {StepFor(Remedy::kDrainBroker, {absent.removed.front()})};
  const StatePath path({"topics", trouble.topic, std::to_string(trouble.id.partition.value())});
  const bool looks_like_other = trouble.topic.starts_with('-') || trouble.topic.starts_with('.');
  return {{Remedy::kShowHistory,
           {{"path", looks_like_other ? path.ToString() : path.ToShortString()}}}};
}

WhyFinding ProblemOf(const PartitionTrouble& trouble, const Absent& absent) {
  if (AwaitsLogs(trouble.state)) {
    return {
        Problem::kPartitionsAwaitLogs,
        {},
        {{"may_be_rescued", trouble.state.leader_epoch >= LeaderEpoch(kEpochsSkippedByRescue)}}};
  }
  if (trouble.health.offline)
    return absent.unverified.empty() ? Problem::kPartitionsOffline : Problem::kPartitionsUnverified;
  if (!trouble.health.under_min_isr) return Problem::kUnderReplicated;
  return {Problem::kUnderMinIsr,
          {},
          {{"in_sync", trouble.state.isr.size()},
           {"min_insync_replicas", trouble.min_insync_replicas}}};
}

WhyFinding FindingOf(const std::vector<const PartitionTrouble*>& alike, const Absent& absent,
                     const Troubles& all) {
  const PartitionTrouble& first = *alike.front();
  WhyFinding finding = ProblemOf(first, absent);
  absent.AddTo(&finding);
  finding.evidence["total"] = all.partition_count;
  for (const PartitionTrouble* one : alike) {
    finding.scope.partitions.emplace_back(one->topic, one->id.partition.value());
    if (one->topic == kOffsetsTopic)
      finding.evidence["offsets_partitions"] =
          all.image.FindTopic(one->id.topic_id)->partitions.size();
    const WallMillis time = one->since.time;
    if (time != 0 && (finding.since == 0 || time < finding.since)) {
      finding.since = time;
      finding.Explain(Because::kRecorded, {{"cause", one->since.because}});
    }
  }
  const auto has_its_leader = [&first](const PartitionTrouble* one) {
    return one->state.leader == first.state.leader;
  };
  if (!absent.behind.empty() && !first.health.offline && std::ranges::all_of(alike, has_its_leader))
    finding.evidence["leader"] = first.state.leader.value();
  finding.remedies = RemediesFor(first, absent, all.image);
  finding.remedies.back().facts["has_more_topics"] = alike.back()->topic != first.topic;
  return finding;
}

WhyFinding CleanupPauseFinding(const MetadataImage& image) {
  // A note, because scripts wait after a rescue until `why` finds no problem.
  WhyFinding finding(Problem::kCleanupPaused, {}, {{"key", kDefaultCleanupPausedKey}});
  if (const WallMillis copied = TimeOfRescuedCopy(image); copied != 0)
    finding.evidence["copy_time_ms"] = copied;
  return finding;
}

// Who is to blame for refused writes, if it is not the brokers that are down: with what the setting
// was before, the replicas in sync would do.
const SettingOrigin* CulpritOf(const PartitionTrouble& trouble, const Troubles& all) {
  const auto origin = all.min_isr_origins.find(trouble.topic);
  if (origin == all.min_isr_origins.end() || !trouble.health.under_min_isr) return nullptr;
  int64_t before = 0;
  const bool is_number = absl::SimpleAtoi(origin->second.before, &before);
  const auto in_sync = static_cast<int64_t>(trouble.state.isr.size());
  return is_number && in_sync >= before ? &origin->second : nullptr;
}

}  // namespace

WhyFindings FindingsIn(const Troubles& troubles, const std::string& topic) {
  // Those that have the same trouble for the same reason are one finding.
  struct Alike {
    std::vector<const PartitionTrouble*> partitions;
    Absent absent;
    const SettingOrigin* culprit = nullptr;
    std::optional<ThrottleCause> throttle;
  };
  std::map<std::tuple<int, Absent, std::string, std::pair<size_t, int32_t>>, Alike> all_alike;
  for (const PartitionTrouble& trouble : troubles.partitions) {
    if (!trouble.IsOf(topic)) continue;
    Absent absent = AbsentOf(trouble, troubles);
    const int rank = trouble.health.offline ? 0 : trouble.health.under_min_isr ? 1 : 2;
    const SettingOrigin* const culprit = CulpritOf(trouble, troubles);
    const auto throttle = ThrottleOf(troubles.image, trouble, absent.behind);
    const std::string undo = culprit == nullptr ? "" : culprit->is_of_topic ? trouble.topic : "/";
    const auto stated = rank == 1 ? std::pair(trouble.state.isr.size(), trouble.min_insync_replicas)
                                  : std::pair<size_t, int32_t>();
    Alike& alike = all_alike[{rank, absent, throttle ? throttle->text : undo, stated}];
    alike.throttle = throttle;
    alike.partitions.push_back(&trouble);
    alike.absent = std::move(absent);
    alike.culprit = culprit;
  }
  WhyFindings findings;
  if (topic.empty()) findings = BrokerFindings(troubles);  // mostly the reason of what follows
  for (const BrokerTrouble& broker : troubles.brokers) {
    const auto lacks_it = [&broker](const auto& one) {
      return std::ranges::count(one.second.absent.stalled, broker.broker) > 0;
    };
    if (!topic.empty() && std::ranges::any_of(all_alike, lacks_it))
      findings.push_back(FencedForStall(broker));
  }
  for (const auto& [key, alike] : all_alike) {
    findings.push_back(FindingOf(alike.partitions, alike.absent, troubles));
    WhyFinding& finding = findings.back();
    if (alike.throttle) {
      finding.Explain(Because::kThrottle, {{"throttle", alike.throttle->text}});
      finding.remedies = alike.throttle->remedies;
    } else if (alike.culprit != nullptr) {
      finding.Explain(Because::kSetting, alike.culprit->ToFacts());
      // A value from the topic's creation is no mistake, so the broker comes first.
      const bool is_intended = alike.culprit->is_from_creation &&
                               !(alike.absent.down.empty() && alike.absent.stalled.empty());
      if (!is_intended) finding.remedies.clear();
      finding.remedies.emplace_back(alike.culprit->undo).facts["is_alternative"] = is_intended;
    }
  }
  AddFindings(StalledReassignments(troubles, topic), &findings);
  AddFindings(LeftoverThrottles(troubles, topic), &findings);
  if (topic.empty() && IsCleanupPausedByDefault(troubles.image))
    findings.push_back(CleanupPauseFinding(troubles.image));
  return findings;
}

}  // namespace quorate
