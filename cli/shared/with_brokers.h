// cli/shared/with_brokers.h
//
// How commands connect before they call the operations of admin/. Everything here BLOCKS.
#pragma once

#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "client/blocking/blocking_brokers.h"

namespace quorate {

inline absl::StatusOr<BlockingBrokers> ConnectBrokers(const ClientOptions& options) {
  auto clients = BlockingBrokers::Connect(options.access, options.timeout_ms);
  if (clients.ok()) NoteClusterReached();
  return clients;
}

// Calls `action` with the BrokerClients, and returns its exit code. A failure to connect is
// reported as the reason why `what`.
inline int WithBrokers(const ClientOptions& options, std::string_view what,
                       absl::FunctionRef<int(BrokerClients&)> action) {
  absl::StatusOr<BlockingBrokers> clients = ConnectBrokers(options);
  return clients.ok() ? action(*clients) : ReportUnreached(what, clients.status(), options);
}

// Runs one operation on a bootstrap server: RunOnce(options, ReadAcls, filter).
template <typename Result, typename... Parameters>
Result RunOnce(const ClientOptions& options, Result (*operation)(BrokerChannel&, Parameters...),
               const auto&... arguments) {
  Q_ASSIGN_OR_RETURN(const auto client, AdminClient::Connect(options.access, options.timeout_ms));
  NoteClusterReached();
  return operation(*client, arguments...);
}

}  // namespace quorate
