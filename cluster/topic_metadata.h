// cluster/topic_metadata.h
//
// Kafka's Metadata as tools ask for it: looking at a topic never creates it.
//
// BLOCKS. Errors as AdminClient::Call; those of single topics stand in the answer.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "client/blocking/admin_client.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate {

// Asks for the brokers and for the topics that `names` lists, which may be none.
inline absl::StatusOr<kafka::MetadataResponse> MetadataOf(AdminClient& client,
                                                          const std::vector<std::string>& names,
                                                          int timeout_ms) {
  kafka::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  auto& topics = request.topics.emplace();
  for (const std::string& name : names) topics.emplace_back().name = name;
  return client.Call(request, timeout_ms);
}

// Asks for the brokers and for all topics.
inline absl::StatusOr<kafka::MetadataResponse> MetadataOfAll(AdminClient& client, int timeout_ms) {
  kafka::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  request.topics.reset();
  return client.Call(request, timeout_ms);
}

}  // namespace quorate
