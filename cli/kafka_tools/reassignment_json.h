// cli/kafka_tools/reassignment_json.h
//
// The JSON files of kafka-reassign-partitions:
//
//   {"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1],"log_dirs":["any"]}]}
//   {"version":1,"topics":[{"topic":"t"}]}
//
// Pure. ERRORS of the parsers: kInvalidArgument, which names the cause.
#pragma once

#include "admin/assignments.h"
#include "client/broker_channel.h"

namespace quorate {

absl::StatusOr<ReplicaLayout> ParseReassignmentJson(const std::string& text);
// A plan as people save it: the JSON, also with the text that the tool prints around it, or a table
// (partition_csv.h) of topic, partition, replicas and, under a header, log_dirs.
absl::StatusOr<ReplicaLayout> ParseReassignmentPlan(const std::string& text);
absl::StatusOr<std::vector<std::string>> ParseTopicsJson(const std::string& text);
std::string ReassignmentJson(ReplicaLayout layout);

// "orders-3"
std::string KafkaPartitionName(const PartitionName& name);

}  // namespace quorate
