#include "diagnosis/health_findings.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/outages.h"
#include "base/check.h"
#include "base/printable.h"

namespace quorate {
namespace {

constexpr char kStalledKind[] = "broker-stalled";
// Shorter fsyncs are reported from the broker's journal, as "slow-sync".
constexpr Millis kMinStall{1000};
// Fewer may be a stumble.
constexpr int kMinSlowSyncs = 3;
// Above the round trips between neighbouring regions.
constexpr Millis kMinSlowRoundTrip{100};

bool IsStalledNow(const BrokerHealth& broker) {
  return std::max(broker.pending_io, broker.blocked_loop) >= kMinStall;
}

bool HasReplicaOf(const MetadataImage& image, NodeId broker, const std::string& subject) {
  const TopicImage* const topic = image.FindTopicByName(subject.substr(0, subject.find('/')));
  if (topic == nullptr) return false;
  for (const auto& [index, state] : topic->partitions) {
    if (Contains(state.replicas, broker) &&
        (subject == topic->name || subject == absl::StrFormat("%s/%d", topic->name, index.value())))
      return true;
  }
  return false;
}

std::string PendingIoText(const BrokerHealth& node) {
  return absl::StrFormat("I/O%s has been pending for %s",
                         node.path.empty() ? "" : " on " + node.path,
                         SpanText(node.pending_io.count()));
}

WhyFinding StalledControllerFinding(int32_t id, const BrokerHealth& stall) {
  return {
      .kind = kControllerStalledKind,
      .what = stall.pending_io >= kMinStall
                  ? absl::StrFormat("the disk of controller %d is stalled: %s", id,
                                    PendingIoText(stall))
                  : absl::StrFormat("controller %d is stalled: it has been blocked for at least "
                                    "%s, probably in a write to its disk",
                                    id, SpanText(stall.blocked_loop.count())),
      .because =
          "the controller runs, but stores no metadata; elections and metadata changes "
          "need a majority of controllers that do",
      .next = absl::StrFormat(
          "check the disk of controller %d, which resumes when its I/O completes", id),
      .down_node = id};
}

WhyFinding SlowControllerFinding(int32_t id, const ControllerDisk& disk) {
  return {
      .weight = WhyFinding::Weight::kNext,
      .kind = "slow-sync",
      .what = absl::StrFormat("the disk of controller %d is slow: an fsync%s took %d ms", id,
                              disk.longest_sync_path.empty() ? "" : " of " + disk.longest_sync_path,
                              disk.longest_sync.count()),
      .because = absl::StrFormat(
          "%s took longer than usual lately; elections and metadata changes wait for them",
          Counted(disk.slow_syncs, "fsync")),
      .next = absl::StrFormat("check the disk of controller %d", id)};
}

WhyFinding StallFinding(int32_t id, const BrokerHealth& broker) {
  WhyFinding finding{.kind = kStalledKind,
                     .what = "",
                     .next = AdviceForStalled(std::to_string(id)),
                     .down_node = id};
  if (broker.pending_io >= kMinStall) {
    finding.what =
        absl::StrFormat("the disk of broker %d is stalled: %s", id, PendingIoText(broker));
  } else {
    finding.what = absl::StrFormat(
        "broker %d is stalled: its data loop has been blocked for %s, probably in a write to its "
        "disk",
        id, SpanText(broker.blocked_loop.count()));
  }
  finding.because = "the broker runs, but its partitions wait until it recovers or is fenced";
  return finding;
}

// `round_trips`: of the slow links from brokers to `controller`.
WhyFinding SlowLinkFinding(int32_t controller, const std::map<int32_t, Micros>& round_trips) {
  QCHECK(!round_trips.empty());
  std::vector<std::string> links;
  links.reserve(round_trips.size());
  for (const auto& [id, time] : round_trips)
    links.push_back(absl::StrFormat("%d ms to broker %d", time / Millis(1), id));
  const auto& [first, time] = *round_trips.begin();
  const bool is_one = round_trips.size() == 1;
  return {.weight = WhyFinding::Weight::kNext,
          .kind = "slow-link",
          .what = is_one ? absl::StrFormat("the link between broker %d and controller %d is slow: "
                                           "a round trip takes %d ms",
                                           first, controller, time / Millis(1))
                         : absl::StrFormat("the links of controller %d are slow: a round trip "
                                           "takes %s",
                                           controller, SomeOf(links)),
          .because = "replication, acks=all and metadata changes wait for the network",
          .next = is_one ? absl::StrFormat("check the network between nodes %d and %d", first,
                                           controller)
                         : absl::StrFormat("check the network of node %d", controller)};
}

}  // namespace

std::set<int32_t> StalledBrokers(const BrokerHealthView& health) {
  std::set<int32_t> stalled;
  for (const auto& [id, broker] : health.brokers) {
    if (IsStalledNow(broker)) stalled.insert(id);
  }
  return stalled;
}

WhyFindings StalledBrokerFindings(const BrokerHealthView& health) {
  WhyFindings findings;
  for (const int32_t id : StalledBrokers(health))
    findings.push_back(StallFinding(id, health.brokers.at(id)));
  return findings;
}

WhyFindings ControllerDiskFindings(const ControllerDisks& disks) {
  WhyFindings findings;
  for (const auto& [id, disk] : disks) {
    if (IsStalledNow(disk.stall)) {
      findings.push_back(StalledControllerFinding(id, disk.stall));
    } else if (disk.slow_syncs >= kMinSlowSyncs || disk.longest_sync >= kMinStall) {
      findings.push_back(SlowControllerFinding(id, disk));
    }
  }
  return findings;
}

WhyFindings HealthFindings(const BrokerHealthView& health, const MetadataImage& image,
                           const std::string& subject) {
  const auto matters = [&](int32_t id) {
    return subject.empty() || HasReplicaOf(image, NodeId(id), subject);
  };
  ControllerDisks disks = health.controller_disks;
  std::erase_if(disks, [&](const auto& one) {
    // A broker's journal has its slow fsyncs, and an active controller knows of its stall.
    const bool is_broker = image.FindBroker(NodeId(one.first)) != nullptr;
    return !subject.empty() ||
           (is_broker && (health.controller >= 0 || !IsStalledNow(one.second.stall)));
  });
  WhyFindings findings = ControllerDiskFindings(disks);
  std::map<int32_t, Micros> slow;
  bool has_fast_link = false;
  for (const auto& [id, broker] : health.brokers) {
    if (!image.IsUnfenced(NodeId(id))) continue;
    if (IsStalledNow(broker) && matters(id)) findings.push_back(StallFinding(id, broker));
    if (id == health.controller || broker.round_trip == Micros(0)) continue;
    if (broker.round_trip >= kMinSlowRoundTrip) {
      slow[id] = broker.round_trip;
    } else {
      has_fast_link = true;
    }
  }
  if (has_fast_link) {
    for (const auto& link : slow) {
      if (matters(link.first)) findings.push_back(SlowLinkFinding(health.controller, {link}));
    }
  } else if (!slow.empty()) {
    // All links are slow, and what they share is the controller's node.
    findings.push_back(SlowLinkFinding(health.controller, slow));
  }
  return findings;
}

WhyFinding FencedForStall(const BrokerTrouble& broker) {
  QCHECK(broker.stalled());
  const int32_t id = broker.broker.value();
  return {.weight = WhyFinding::Weight::kNext,
          .kind = kStalledKind,
          .what = absl::StrFormat("broker %d (%s) was fenced because its disk stalled", id,
                                  broker.address),
          .since = broker.since.time,
          .because = broker.since.because,
          .next = AdviceForStalled(std::to_string(id)) +
                  "; a long stall makes it exit, and it "
                  "then needs a restart",
          .down_node = id};
}

std::string AdviceForStalled(const std::string& brokers) {
  return absl::StrFormat("check the disk of broker %s, which resumes when its I/O completes",
                         brokers);
}

void NameStalledBrokers(const WhyFindings& findings, Gaps* gaps) {
  for (const WhyFinding& finding : findings) {
    if (finding.kind != kStalledKind) continue;
    std::ranges::replace(*gaps, DownBrokerGap(finding.down_node),
                         absl::StrFormat("broker %d: it is stalled", finding.down_node));
  }
}

}  // namespace quorate
