// client/node_question.h
//
// What a node is asked about itself, as an AskNode request carries it.
#pragma once

#include <cstdint>

#include "absl/status/statusor.h"
#include "proto/kafka/messages/ask_node.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

// `node` -1 is the one that gets the request; it passes on what another one is to answer.
kafka::AskNodeRequest NodeRequest(int32_t node, const pb::NodeQuestion& question);

// ERRORS: a KafkaStatus of what the node answered: UNSUPPORTED_VERSION if it is older than the
// question; kDataLoss.
absl::StatusOr<pb::NodeAnswer> AnswerOfNode(const kafka::AskNodeResponse& response);

}  // namespace quorate
