// cli/commands/ask_once.h
//
// How commands that need a single request of any broker send it.
//
// BLOCKS.
#pragma once

#include <string_view>

#include "base/status_macros.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"

namespace quorate {

// Sends `request` over a connection of its own. ERRORS: as AdminClient.
template <typename Request>
absl::StatusOr<kafka::ResponseTo<Request>> AskOnce(const ClientOptions& options,
                                                   const Request& request) {
  Q_ASSIGN_OR_RETURN(const auto client, AdminClient::Connect(options.access, options.timeout_ms));
  return client->Call(request, options.timeout_ms);
}

// Sends a request whose answer has `results`, and returns the exit code. The first result that is
// refused, or a cluster that does not answer, is reported as the reason why `what`.
template <typename Request>
int ChangeOnce(const ClientOptions& options, std::string_view what, const Request& request) {
  const auto response = AskOnce(options, request);
  if (!response.ok()) return ReportUnreached(what, response.status(), options);
  for (const auto& result : response->results) {
    if (result.error_code == 0) continue;
    return ReportKafkaError(what, result.error_code, result.error_message.value_or(""));
  }
  return kExitDone;
}

}  // namespace quorate
