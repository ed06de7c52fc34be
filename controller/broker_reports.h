// controller/broker_reports.h
//
// BrokerReports keeps what live brokers report about their disks and links, and decides when a
// stall is a reason to fence one. It is not in the metadata log: brokers report again to a new
// controller.
//
// Pure.
#pragma once

#include <map>
#include <string>

#include "base/clock.h"
#include "base/ids.h"
#include "controller/partition_lookup.h"
#include "metadata/metadata_image.h"

namespace quorate {

namespace pb {
class BrokerStall;
class DescribeQuorumResponse;
}  // namespace pb

// The last report of each broker.
class BrokerReports {
 public:
  // A stall of `timeout` or longer counts.
  explicit BrokerReports(Micros timeout) : timeout_(timeout) {}

  void NoteStall(NodeId broker, const pb::BrokerStall& stall);
  void NoteRoundTrip(NodeId broker, Micros time) { reports_[broker].round_trip = time; }
  void Forget(NodeId broker) { reports_.erase(broker); }
  void Clear() { reports_.clear(); }

  // True if the broker has waited for its disk for the whole timeout.
  bool IsStalled(NodeId broker) const { return StallOf(broker) >= timeout_; }
  // True if it is stalled, and another broker can do better. Storage that all brokers share stalls
  // them together, and so does the fsync of a large segment: fencing would then only move leaders
  // away from their newest records.
  bool ShouldFence(NodeId broker, const MetadataImage& image, const PartitionLookup& lookup) const;
  // For people. REQUIRES: IsStalled(broker).
  std::string DescribeStall(NodeId broker) const;

  void AddTo(pb::DescribeQuorumResponse* response) const;

 private:
  struct Report {
    Millis io{0};
    std::string path;
    Millis loop{0};
    Micros round_trip{0};
  };
  Micros StallOf(NodeId broker) const;
  bool IsWell(NodeId broker) const { return StallOf(broker) < timeout_ / 3; }

  const Micros timeout_;
  std::map<NodeId, Report> reports_;
};

}  // namespace quorate
