// cli/broker/move_text.h
//
// A plan of moves, and how far they have come, in figures and words.
//
// Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "cli/broker/move_calls.h"
#include "controller/balance.h"

namespace quorate {

// "80MB", "1.5 GB/s", "500k", "1000": bytes a second; "unlimited": 0.
std::optional<int64_t> ParseSpeed(std::string_view text);

// The largest replica of each partition.
PartitionSizes SizesIn(const MetadataImage& image, const std::map<int32_t, BrokerSpace>& spaces);

// What a plan does, together with the moves that are under way.
struct PlanSummary {
  struct Share {
    int64_t replicas = 0;
    int64_t leaders = 0;  // preferred
    int64_t bytes = 0;
  };
  struct Broker {
    Share now;
    Share then;
  };
  std::map<int32_t, Broker> brokers;
  Share moving;  // replicas that are copied; partitions that get another preferred leader
  std::vector<std::string> risks;
};
PlanSummary Summarize(const MetadataImage& image, const std::vector<PlannedMove>& plan,
                      const std::map<int32_t, BrokerSpace>& spaces);

// Follows moves from one look to the next.
class MoveProgress {
 public:
  // `moves`: those that are followed and not over.
  void Look(const OngoingMoves& moves, const std::map<int32_t, BrokerSpace>& spaces, MonoTime now);

  int64_t replicas() const { return static_cast<int64_t>(copies_.size()); }
  int64_t bytes() const;
  // "71 of 118 replicas, 128 GB of 212 GB, 82 MB/s, 17 min left".
  std::string Line() const;

 private:
  struct Copy {
    int64_t bytes = 0;  // of the leader
    int64_t copied = 0;
    bool is_done = false;
  };
  int64_t copied() const;

  std::map<std::pair<PartitionName, int32_t>, Copy> copies_;
  std::deque<std::pair<MonoTime, int64_t>> samples_;  // of copied(), in the last seconds
};

// What moves wait for that no copying brings: "orders/7 for broker 2, which is down". Empty:
// nothing.
std::string WaitsOf(const OngoingMoves& moves, const std::function<bool(int32_t)>& is_up);

}  // namespace quorate
