// cli/commands/with_brokers.h
//
// How commands that need more than one broker begin.
#pragma once

#include <memory>
#include <string_view>

#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "cluster/group_view.h"

namespace quorate {

// Has `action` ask the brokers that are up, as a BrokerClients&, and returns its exit code. A
// cluster that does not answer is reported as the reason why `what`. BLOCKS.
template <typename Action>
int WithBrokers(const ClientOptions& options, std::string_view what, Action action) {
  const absl::StatusOr<std::unique_ptr<AdminClient>> client =
      AdminClient::Connect(options.access, options.timeout_ms);
  if (!client.ok()) return ReportUnreached(what, client.status(), options);
  auto clients = BrokerClients::Of(**client, options.timeout_ms);
  if (!clients.ok()) return ReportUnreached(what, clients.status(), options);
  return action(*clients);
}

}  // namespace quorate
