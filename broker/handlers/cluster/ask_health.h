// broker/handlers/cluster/ask_health.h
//
// AskNode for the controllers (admin/broker_health.h). The answer is a pb::DescribeQuorumResponse
// with the active controller's id or -1, what the brokers have reported to it, and the disk of each
// controller that responds.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include "broker/handlers/admin_calls.h"
#include "broker/handlers/handler_registry.h"
#include "proto/kafka/messages/ask_node.h"

namespace quorate {

void AskHealth(const RequestContext& context, Reply<kafka::AskNodeResponse> reply,
               AdminCalls* admin);

}  // namespace quorate
