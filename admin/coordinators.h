// admin/coordinators.h
//
// Lists groups or transactions at every broker. Each broker lists only what it coordinates at that
// moment, so while a coordinator moves, its entries can be missing or repeated without any error.
#pragma once

#include "admin/partial.h"
#include "client/broker_channel.h"

namespace quorate {

// How a round over the brokers went.
struct CoordinatorRound {
  std::map<int32_t, absl::Status> failures;  // by broker
  // Each partition of the internal topic was led by exactly one broker while that broker listed.
  // Also true if the user may not describe the topic, or it does not exist.
  bool is_covered = true;

  // What the list of `things` ("groups") lacks.
  Gaps Missing(BrokerChannel& any, std::string_view topic, std::string_view things) const;
};

// Calls `reset`, then `list` for each broker, and repeats both while a coordinator of the internal
// `topic` moves or loads, within the budget of BrokerClients::BackOffForMetadata.
CoordinatorRound ListAtCoordinators(BrokerClients& clients, std::string_view topic,
                                    absl::FunctionRef<void()> reset,
                                    absl::FunctionRef<absl::Status(int32_t broker)> list);

}  // namespace quorate
