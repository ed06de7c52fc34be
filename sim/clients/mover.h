// sim/clients/mover.h
//
// Mover: the client of an operator who moves partitions and drains brokers. It sends each request
// once; what came of it the metadata tells.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "checking/record_name.h"
#include "checking/sim_client.h"

namespace quorate::sim {

class Mover {
 public:
  explicit Mover(SimClient& client) : client_(client) {}

  // Without `target` the move is cancelled. `bytes_per_second` 0: no limit.
  void Move(const PartitionName& partition, std::optional<std::vector<int32_t>> target,
            int64_t bytes_per_second = 0);
  void MoveToDirectory(int32_t broker, const std::vector<PartitionName>& partitions,
                       const std::string& directory);
  void SetDrained(int32_t broker, bool drained);

  // A request is not answered yet.
  bool busy() const { return unanswered_ > 0; }

 private:
  template <typename Request>
  void Send(Request request);

  SimClient& client_;
  int unanswered_ = 0;
};

}  // namespace quorate::sim
