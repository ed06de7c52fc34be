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
#include "diagnosis/replication_findings.h"
#include "history/moment.h"
#include "metadata/cleanup_pause.h"
#include "metadata/partition_health.h"
#include "metadata/partition_recovery.h"

namespace quorate {
namespace {

using Weight = WhyFinding::Weight;

constexpr size_t kMaxNamesInFinding = 4;

std::string Ids(const std::vector<NodeId>& ids) {
  return absl::StrJoin(ids, ", ", absl::StreamFormatter());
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

  std::string Text() const {
    std::vector<std::string> parts;
    if (!down.empty()) parts.push_back(Ids(down) + " down");
    if (!stalled.empty()) parts.push_back(Ids(stalled) + " stalled");
    if (!removed.empty()) parts.push_back(Ids(removed) + " not registered");
    if (!behind.empty()) parts.push_back(Ids(behind) + " behind");
    if (!unverified.empty()) parts.push_back(Ids(unverified) + " waiting for the election");
    if (!misplaced.empty()) {
      parts.push_back(Ids(misplaced) + " without the log directory that holds it");
    }
    if (!unreadable.empty()) parts.push_back(Ids(unreadable) + " with an unreadable log");
    if (!wrong_disk.empty())
      parts.push_back(Ids(wrong_disk) + " on an old or incomplete copy of its disk");
    return absl::StrJoin(parts, ", ");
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

Suggestion UncleanElection(const std::string& topic) {
  return Suggestion("topic alter {topic} -c unclean.leader.election.enable=true", topic);
}

std::string OrUncleanElection(const std::string& advice, const std::string& topic) {
  return advice + "; if its records are lost: " +
         UncleanElection(topic).text("continues with the remaining records");
}

// An unclean election needs a replica that is up. Empty if no broker could take one.
std::string AdviceToReplace(NodeId gone, const PartitionState& state, const MetadataImage& image) {
  for (const auto& [id, broker] : image.brokers()) {
    if (!broker.IsActive() || Contains(state.replicas, id)) continue;
    return "; if it is gone: " +
           Suggestion("broker replace {n} --by {n} --no-wait", gone.value(), id.value()).text();
  }
  return "";
}

std::string AdviceWithoutLeader(const PartitionTrouble& trouble, const Absent& absent,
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
  std::string advice;
  if (!safe.empty()) {
    advice = absl::StrFormat("start broker %s again", Ids(safe));
  } else if (!absent.unverified.empty()) {
    advice = "wait until the logs are open";
  } else if (!absent.wrong_disk.empty()) {
    advice = absl::StrFormat("restart broker %s with the disk that it had before",
                             Ids(absent.wrong_disk));
    if (RescuesBefore(image.index()) > 0) {
      return absl::StrFormat(
          "%s. A rescue can forget which disk is the right one; if it is this one, or if that one "
          "is lost: %s",
          advice, UncleanElection(trouble.topic).text("with all replicas up"));
    }
  } else if (!absent.down.empty() && AwaitsLogs(trouble.state)) {
    advice = absl::StrFormat("start broker %s again", Ids(absent.down));
    if (!has_candidate && trouble.state.move.empty())
      advice += AdviceToReplace(absent.down.front(), trouble.state, image);
    return OrUncleanElection(advice, trouble.topic);
  } else if (!absent.down.empty()) {
    // It is not eligible, so starting it elects no leader.
    return absl::StrFormat(
        "%sstart broker %s again, and then: %s",
        unreadable.empty()
            ? ""
            : absl::StrFormat("restart broker %s once its log is readable; or ", Ids(unreadable)),
        Ids(absent.down), UncleanElection(trouble.topic).text("elects the most complete log"));
  } else if (!absent.unreadable.empty()) {
    advice = absl::StrFormat("restart broker %s once its log is %s", Ids(unreadable),
                             has_candidate ? "readable" : "repaired");
  } else if (!absent.removed.empty()) {
    advice = absl::StrFormat("start broker %s again", Ids(absent.removed));
  } else if (AwaitsLogs(trouble.state)) {
    advice = "wait until the logs are open";
  } else {
    advice = absl::StrFormat("bring back the disks that broker %s had", Ids(absent.behind));
  }
  return has_candidate ? OrUncleanElection(advice, trouble.topic) : advice;
}

std::string AdviceFor(const PartitionTrouble& trouble, const Absent& absent,
                      const MetadataImage& image) {
  if (!absent.misplaced.empty()) {
    const std::string advice = !trouble.failed.empty()
                                   ? AdviceForFailedDirectory(trouble.failed.front())
                                   : absl::StrFormat(
                                         "name the directory that holds it in log.dirs of broker "
                                         "%s again, and restart that broker",
                                         Ids(absent.misplaced));
    if (trouble.health.offline && trouble.failed.size() == trouble.state.replicas.size())
      return advice;  // No election gives up a directory that is still in log.dirs.
    return trouble.health.offline ? OrUncleanElection(advice, trouble.topic) : advice;
  }
  // A stalled broker is not the remedy if starting another one restores a leader or a replica.
  const std::vector<NodeId> safe = SafeLeaders(trouble.state, image);
  const auto is_safe = [&safe](NodeId id) { return std::ranges::count(safe, id) > 0; };
  if (!absent.stalled.empty() &&
      (trouble.health.offline ? safe.empty() || std::ranges::any_of(absent.stalled, is_safe)
                              : absent.down.empty()))
    return AdviceForStalled(Ids(absent.stalled));
  if (trouble.health.offline) return AdviceWithoutLeader(trouble, absent, image);
  if (!absent.down.empty()) return absl::StrFormat("start broker %s again", Ids(absent.down));
  if (!absent.removed.empty()) {
    return Suggestion("broker drain {n}", absent.removed.front().value())
        .text("copies its replicas to other brokers");
  }
  return Suggestion("metadata blame {path}",
                    trouble.topic.starts_with('-') || trouble.topic.starts_with('.')
                        ? "topics/" + trouble.Name()
                        : StatePath({"topics", trouble.topic,
                                     std::to_string(trouble.id.partition.value())})
                              .ToShortString())
      .text();
}

WhyFinding FindingOf(const std::vector<const PartitionTrouble*>& alike, const Absent& absent,
                     const Troubles& all) {
  const PartitionTrouble& first = *alike.front();
  std::vector<std::string> names;
  WhyFinding finding;
  for (const PartitionTrouble* one : alike) {
    names.push_back(one->Name());
    const WallMillis time = one->since.time;
    if (time != 0 && (finding.since == 0 || time < finding.since)) {
      finding.since = time;
      finding.because = one->since.because;
    }
  }
  const std::string which =
      absl::StrFormat("%s (%d of %d partitions)", SomeOf(names), alike.size(), all.partition_count);
  finding.next = AdviceFor(first, absent, all.image);
  if (alike.back()->topic != first.topic && finding.next.find("topic alter") != std::string::npos) {
    finding.next += "; the same for the other topics";
  }
  if (AwaitsLogs(first.state)) {
    finding.kind = "partition-offline";
    finding.what = absl::StrFormat(
        "clients cannot read or write %s: %s, and not all replicas have reported their log end "
        "offset",
        which,
        first.state.leader_epoch >= LeaderEpoch(kEpochsSkippedByRescue)
            ? "the metadata was rescued or an unclean election has begun"
            : "an unclean election has begun");
    if (!absent.wrong_disk.empty())
      finding.what += absl::StrFormat("; broker %s is on an old or incomplete copy of its disk",
                                      Ids(absent.wrong_disk));
  } else if (first.health.offline && !absent.unverified.empty()) {
    finding.kind = "partition-offline";
    finding.what = absl::StrFormat(
        "clients cannot read or write %s: after a crash, too few replicas have reported their logs "
        "to prove one complete; broker %s",
        which, absent.Text());
  } else if (first.health.offline) {
    finding.kind = "partition-offline";
    finding.what = absl::StrFormat(
        "clients cannot read or write %s: no online replica has all acknowledged records; broker "
        "%s",
        which, absent.Text());
  } else if (first.health.under_min_isr) {
    finding.kind = "partition-under-min-isr";
    finding.what = absl::StrFormat(
        "clients cannot write to %s with acks=all: %d in sync, min.insync.replicas=%d; broker %s",
        which, first.state.isr.size(), first.min_insync_replicas, absent.Text());
  } else {
    finding.kind = "partition-under-replicated";
    finding.weight = Weight::kNext;
    finding.what = absl::StrFormat("a replica is missing of %s: broker %s", which, absent.Text());
  }
  return finding;
}

WhyFinding CleanupPauseFinding(const MetadataImage& image) {
  WhyFinding finding{
      .weight = Weight::kWas,  // Scripts wait after a rescue until `why` finds no problem.
      .kind = "cleanup-paused",
      .what = "retention and compaction were paused, and free no space until you resume them",
      .next = Suggestion("config unset --broker-defaults {key}", kDefaultCleanupPausedKey)
                  .text("try it with --dry-run first: the settings may be outdated")};
  if (const WallMillis copied = TimeOfRescuedCopy(image); copied != 0) {
    finding.because = absl::StrFormat(
        "a rescue pauses them; the last one brought back the settings of %s", TimeText(copied));
  }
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

void AddFindings(WhyFindings more, WhyFindings* findings) {
  for (WhyFinding& one : more) findings->push_back(std::move(one));
}

WhyFinding NoController(std::string because) {
  WhyFinding finding;
  finding.kind = "no-controller";
  finding.what =
      "no controller is active: nothing can be created or changed, and no leader be replaced; what "
      "follows is what was known before";
  finding.because = std::move(because);
  finding.next =
      "start the controllers that are down, and check the disks and links of those that run: a "
      "majority has to respond; if most have lost their metadata, rescue the quorum (recovery.md)";
  return finding;
}

std::string SomeOf(const std::vector<std::string>& names) {
  const size_t shown = std::min(names.size(), kMaxNamesInFinding);
  std::string text =
      absl::StrJoin(names.begin(), names.begin() + static_cast<int64_t>(shown), ", ");
  if (shown < names.size()) text += absl::StrFormat(" and %d more", names.size() - shown);
  return text;
}

std::string SpanText(WallMillis span) {
  const int64_t seconds = span / 1000;
  if (seconds < 120) return absl::StrFormat("%d s", seconds);
  if (seconds < 7200) return absl::StrFormat("%d min", seconds / 60);
  if (seconds < 48 * 3600) return absl::StrFormat("%d hours", seconds / 3600);
  return absl::StrFormat("%d days", seconds / 86400);
}

WhyFindings FindingsIn(const Troubles& troubles, const std::string& topic) {
  // Those that have the same trouble for the same reason are one finding.
  struct Alike {
    std::vector<const PartitionTrouble*> partitions;
    Absent absent;
    const SettingOrigin* culprit = nullptr;
    std::optional<ThrottleCause> throttle;
  };
  std::map<std::tuple<int, std::string, std::string>, Alike> all_alike;
  for (const PartitionTrouble& trouble : troubles.partitions) {
    if (!trouble.IsOf(topic)) continue;
    Absent absent = AbsentOf(trouble, troubles);
    const int rank = trouble.health.offline ? 0 : trouble.health.under_min_isr ? 1 : 2;
    const SettingOrigin* const culprit = CulpritOf(trouble, troubles);
    const auto throttle = ThrottleOf(troubles.image, trouble, absent.behind);
    const std::string undo = culprit == nullptr ? "" : culprit->undo;
    Alike& alike = all_alike[{rank, absent.Text(), throttle ? throttle->text : undo}];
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
      finding.because = alike.throttle->text;
      finding.next = alike.throttle->remedy;
    } else if (alike.culprit != nullptr) {
      finding.because = alike.culprit->Text();
      // A value from the topic's creation is no mistake, so the broker comes first.
      const std::string& undo = alike.culprit->undo;
      const bool is_intended = alike.culprit->is_from_creation &&
                               !(alike.absent.down.empty() && alike.absent.stalled.empty());
      finding.next = is_intended ? finding.next + "; or accept less durability: " + undo : undo;
    }
  }
  AddFindings(StalledReassignments(troubles, topic), &findings);
  if (topic.empty() && IsCleanupPausedByDefault(troubles.image))
    findings.push_back(CleanupPauseFinding(troubles.image));
  return findings;
}

}  // namespace quorate
