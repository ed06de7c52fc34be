// sim/recovery/sim_operator.h
//
// The admin requests of a simulated operator. Each call repeats its request until the metadata
// shows the result.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/recovery/recovery_cluster.h"

namespace quorate::sim {

// An admin client of `cluster`, whose nodes exist already.
class SimOperator {
 public:
  explicit SimOperator(RecoveryCluster& cluster)
      : cluster_(cluster), client_(cluster.NewClient("operator")) {}

  // For all topics.
  void AllowUncleanElections(bool allowed);
  // Begins to reassign the replicas of `from` to `to`, where `to` has none.
  void ReplaceBroker(NodeId from, NodeId to);
  void AddPartition(const std::string& topic);
  void SetRetentionBytes(const std::string& topic, int64_t bytes);
  void ResumeCleanup();

 private:
  void SetConfig(ConfigResourceType type, const std::vector<std::string>& names,
                 const std::string& key, const std::string& value);
  template <typename Request>
  void Repeat(int16_t version, const Request& request, const std::function<bool()>& is_done);

  RecoveryCluster& cluster_;
  SimClient& client_;
  bool in_flight_ = false;
};

}  // namespace quorate::sim
