// console/web/broker_table.h
//
// The table of all brokers, for the overview and the Brokers page.
//
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "console/web/html.h"
#include "diagnosis/checks.h"
#include "metadata/metadata_image.h"

namespace quorate {

// The replicas on one broker. A value.
struct ReplicaCounts {
  // Counts the broker's replica of `partition`, if it has one.
  void Add(const PartitionState& partition, NodeId broker);

  int64_t replicas = 0;
  int64_t leaders = 0;
  int64_t preferred = 0;  // of which it is the preferred leader
  int64_t out_of_sync = 0;
};
using ReplicasPerBroker = std::map<NodeId, ReplicaCounts>;

// It visits every partition.
ReplicasPerBroker CountReplicas(const MetadataImage& image);

std::string BrokerUrl(NodeId broker);
// "up", "down", "shutting down"; "unknown" if `controller`, the active one, is kNoNode.
Html BrokerStateHtml(const BrokerImage& broker, NodeId controller);
// Without `counts`, it has no columns for replicas.
Html BrokerTable(const MetadataImage& image, NodeId controller, const CheckResults& condition,
                 const ReplicasPerBroker* counts);

}  // namespace quorate
