// console/flow/cluster_flow.h
//
// ClusterFlow is the sum of what all brokers tell of their flow.
//
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/uuid.h"
#include "console/flow/broker_asker.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

struct TopicFlow {
  int64_t records = 0;
  int64_t bytes = 0;  // on all replicas
  float writes = 0;   // records a second; NaN: not known
};

struct ClusterFlow {
  std::map<Uuid, TopicFlow> topics;
  std::map<std::string, pb::Flow::Group> groups;
  // In the order of pb::Flow::Curves; NaN: not known. None if nobody has any.
  std::vector<std::vector<float>> curves;
  std::map<int32_t, std::vector<std::vector<float>>> curves_by_broker;  // the parts of that sum
  WallMillis first_ms = 0;                                              // of their first values
  WallMillis step_ms = 0;
  bool has_no_curve = false;         // some broker keeps only those of busier ones
  std::vector<std::string> missing;  // brokers that did not tell, and why
};

// Has `wanted` ask for the slots of the hour, or of the day, that ends `now`.
void AskForSlots(WallMillis now, bool day, pb::ReadFlow* wanted);

// A slot in which a broker has died or started is not known: what it had counted of it is gone, and
// the sum would show a fall that no client saw.
ClusterFlow SumOf(const pb::ReadFlow& wanted, const BrokersAnswers& answers);

}  // namespace quorate
