#pragma once

#include <string>
#include <vector>

#include "checking/record_name.h"
#include "checking/sim_client.h"

namespace quorate::sim {

struct TopicPlan {
  std::string name;
  int32_t partitions = 1;
  int16_t replicas = 3;         // two have to be in sync if there are three
  std::string durability = {};  // a value of quorate.durability; empty: as the cluster has it
  int64_t segment_ms = 0;       // 0 = the default
  bool compacted = false;       // often
  int64_t deletion_ms = 3000;   // of a compacted topic: how long deletions stay
  int64_t retention_ms = 0;     // by the time that brokers stamp; 0 = longer than any run
};

std::vector<PartitionName> PartitionsOf(const TopicPlan& topic);

// Creates topics through whatever broker answers, again and again until each exists.
class TopicMaker {
 public:
  TopicMaker(SimClient& client, std::vector<TopicPlan> plans)
      : client_(client), plans_(std::move(plans)) {}
  void Start() { Ask(); }
  bool done() const { return next_ >= plans_.size(); }
  // Why the last try failed, for messages.
  const std::string& last_error() const { return last_error_; }

 private:
  void Ask();

  SimClient& client_;
  const std::vector<TopicPlan> plans_;
  size_t next_ = 0;
  std::string last_error_ = "no response yet";
};

}  // namespace quorate::sim
