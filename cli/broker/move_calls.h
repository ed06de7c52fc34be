// cli/broker/move_calls.h
//
// What the commands that move partitions ask of a cluster. Each call connects anew, to any broker
// that was ever seen: brokers come and go while partitions move.
//
// Thread-compatible; calls BLOCK. ERRORS of all: as AdminClient; a KafkaStatus of a refusal.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/log_dirs.h"
#include "admin/nodes.h"
#include "admin/reassignments.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "metadata/metadata_image.h"

namespace quorate {

class MoveCalls {
 public:
  explicit MoveCalls(ClientOptions client) : client_(std::move(client)) {}

  absl::StatusOr<MetadataImage> Image();
  absl::Status ChangeBroker(int32_t broker, BrokerChange change, bool validate_only);
  // A partition without a target stays where it was. One that is gone, or whose move is over, is
  // passed over. `bytes_per_second` 0: no limit. If only some fail, they go to CommandGaps.
  absl::Status Move(const ReplicaTargets& targets, int64_t bytes_per_second);
  absl::StatusOr<OngoingMoves> Moves();
  // Of the brokers that answer; of all their replicas, or of those in `moves`.
  std::map<int32_t, BrokerSpace> Space(const OngoingMoves* moves = nullptr);
  // First replicas take over where they can.
  absl::Status ElectPreferred(const std::vector<PartitionName>& partitions);

  // By the last call.
  bool IsUp(int32_t broker) const { return brokers_.contains(broker); }

 private:
  absl::StatusOr<std::unique_ptr<AdminClient>> Connect();

  ClientOptions client_;                    // its servers grow
  std::map<int32_t, std::string> brokers_;  // that are up
};

}  // namespace quorate
