// controller/broker_reports.h
//
// BrokerReports keeps what live brokers report about their disks and links, and decides when a
// stall is a reason to fence one, or to fail over the replicas of one log directory. It is not in
// the metadata log: brokers report again to a new controller.
//
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "base/clock.h"
#include "base/ids.h"
#include "base/uuid.h"
#include "controller/partition_lookup.h"
#include "metadata/metadata_image.h"

namespace quorate {

namespace pb {
class BrokerStall;
class DescribeQuorumResponse;
class HeartbeatResponse;
}  // namespace pb

// The last report of each broker.
class BrokerReports {
 public:
  // A stall of `timeout` or longer counts.
  explicit BrokerReports(Micros timeout) : timeout_(timeout) {}

  void NoteStall(NodeId broker, const pb::BrokerStall& stall);
  void NoteRoundTrip(NodeId broker, Micros time) { reports_[broker].round_trip = time; }
  // A process at `address` was refused the id of this broker. It is a duplicate, and no successor,
  // if the broker reports again afterwards.
  void NoteRefusedTwin(NodeId broker, std::string address, WallMillis time);
  // A process has registered with this id, so the one that was refused may have been its successor.
  void ForgetTwin(NodeId broker);
  void Forget(NodeId broker) { reports_.erase(broker); }
  void Clear() { reports_.clear(); }

  // True if the broker has waited for a disk that it cannot do without for the whole timeout.
  bool IsStalled(NodeId broker) const { return StallOf(broker) >= timeout_; }
  // True if it is stalled, and another broker can do better. Storage that all brokers share stalls
  // them together, and so does the fsync of a large segment: fencing would then only move leaders
  // away from their newest records.
  bool ShouldFence(NodeId broker, const MetadataImage& image, const PartitionLookup& lookup) const;
  // For people. REQUIRES: IsStalled(broker).
  std::string DescribeStall(NodeId broker) const;

  // True if this log directory, which can fail alone, has stalled for the whole timeout.
  bool IsStalled(NodeId broker, const Uuid& directory) const {
    return StallOf(broker, directory) >= timeout_;
  }
  // True after a ninth of that time, when `why` names it by default. It then gets no new replicas.
  bool IsDelayed(NodeId broker, const Uuid& directory) const {
    return StallOf(broker, directory) >= timeout_ / 9;
  }
  // True after a third of that time. It then takes over from no other.
  bool IsSlow(NodeId broker, const Uuid& directory) const {
    return StallOf(broker, directory) >= timeout_ / 3;
  }
  // True if the replica on `broker` is in the ISR and in a stalled directory, and a healthy one can
  // lead.
  bool ShouldFailOver(NodeId broker, const PartitionState& state) const;
  // The reason, for people, if that holds for any replica of the broker; else empty.
  std::string ReasonToFailOver(NodeId broker, const MetadataImage& image,
                               const PartitionLookup& lookup) const;
  // Notes HeartbeatRequest.directories_version. False if a later heartbeat has overtaken this one.
  bool NoteDirectoriesVersion(NodeId broker, BrokerEpoch epoch, int64_t version);
  // Notes AlterPartitionRequest.sequence. False unless it is newer than all earlier ones.
  bool NoteProposal(NodeId broker, BrokerEpoch epoch, int64_t sequence);

  void AddTo(pb::HeartbeatResponse* response) const;
  void AddTo(pb::DescribeQuorumResponse* response) const;

 private:
  struct Twin {
    std::string address;
    WallMillis time = 0;
  };
  struct Report {
    Twin refused;
    Twin duplicate;  // `refused` as of the broker's last report
    Millis io{0};
    std::string path;
    Millis loop{0};
    Micros round_trip{0};
    Millis essential_io{0};
    std::map<Uuid, Millis> directories;
    std::pair<BrokerEpoch, int64_t> directories_version{kNoBrokerEpoch, 0};
  };
  Micros StallOf(NodeId broker) const;
  Micros StallOf(NodeId broker, const Uuid& directory) const;
  // True if `broker` is in the ISR together with a replica whose disk is well.
  bool HasHealthyPeer(NodeId broker, const PartitionState& state) const;
  bool IsWell(NodeId broker) const { return StallOf(broker) < timeout_ / 3; }

  const Micros timeout_;
  std::map<NodeId, Report> reports_;
  // Outlasts Forget and Clear, because an older broker does not name the term.
  std::map<NodeId, std::pair<BrokerEpoch, int64_t>> last_proposals_;
};

}  // namespace quorate
