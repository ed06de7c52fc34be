#include "diagnosis/broker_findings.h"

#include <map>
#include <utility>

#include "absl/strings/str_format.h"
#include "diagnosis/health_findings.h"
#include "diagnosis/replication_findings.h"
#include "metadata/diverged_brokers.h"
#include "metadata/drains.h"
#include "metadata/partition_recovery.h"
#include "metadata/restored_broker.h"

namespace quorate {

std::string AdviceForFailedDirectory(NodeId broker) {
  return absl::StrFormat(
      "the log of broker %d names the directory: repair its disk, or remove it from log.dirs; then "
      "restart that broker",
      broker.value());
}

WhyFindings BrokerFindings(const Troubles& troubles) {
  WhyFindings findings;
  std::map<NodeId, std::string> diverged;
  if (!troubles.brokers.empty()) diverged = DivergedBrokers(troubles.image);
  for (const BrokerTrouble& broker : troubles.brokers) {
    if (broker.stalled()) {
      findings.push_back(FencedForStall(broker));
      continue;
    }
    WhyFinding finding;
    finding.kind = broker.stopping ? "broker-stopping" : "broker-down";
    finding.weight = WhyFinding::Weight::kNext;
    finding.what = absl::StrFormat("broker %d (%s) is %s", broker.broker.value(), broker.address,
                                   broker.stopping ? "shutting down" : "down");
    finding.since = broker.since.time;
    finding.because = broker.since.because;
    if (!broker.stopping && finding.because.ends_with("is about to stop"))
      finding.because = "it was told to stop, by a signal on its own machine";
    finding.next = "start it again; its log says why it ended";
    const BrokerImage* const registered = troubles.image.FindBroker(broker.broker);
    if (registered != nullptr && RescuesBefore(LogIndex(registered->epoch.value())) <
                                     RescuesBefore(troubles.image.index())) {
      finding.next =
          "start it again, with the version that made the rescue or a later one; if it runs, and "
          "followed an earlier rescue that is lost, stop all nodes and rescue the controller again";
    }
    if (registered != nullptr && AwaitsRestoredBroker(*registered)) {
      finding.what =
          absl::StrFormat("broker %d has not joined since the restore", broker.broker.value());
      finding.next =
          "start it; if it was never restored, use the same --backup id and options as on the "
          "other nodes";
    }
    if (diverged.contains(broker.broker)) {
      finding.next = absl::StrFormat(
          "start it with the new version: the previous one would delete its records of %s, which "
          "had an unclean election",
          diverged.at(broker.broker));
    }
    if (!broker.stopping && IsDrained(troubles.image, broker.broker)) {
      finding.what += " and drained";
      finding.next = AdviceForDrained(troubles.image, broker.broker);
    }
    finding.down_node = broker.broker.value();
    findings.push_back(std::move(finding));
  }
  for (const NodeId broker : troubles.with_failed_directory) {
    findings.push_back({.weight = WhyFinding::Weight::kNext,
                        .kind = "directory-failed",
                        .what = absl::StrFormat("a log directory of broker %d has failed: the "
                                                "broker continues without the replicas in it",
                                                broker.value()),
                        .next = AdviceForFailedDirectory(broker)});
  }
  return findings;
}

}  // namespace quorate
