// cli/records/client_config.h
#pragma once

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "cli/terminal/terminal.h"
#include "client/rdkafka/rdkafka_client.h"

namespace quorate {

// Adds what the file of --command-config sets besides servers and login, and then `texts`
// ("key=value"). Java's properties are translated, or else left out and named on stderr.
// ERRORS: as ApplyClientProperties.
absl::Status ApplyClientSettings(const ClientOptions& client, const std::vector<std::string>& texts,
                                 ClientProperties* properties);

// Waits until librdkafka, which has security `properties` of its own, is connected. `wait` is its
// WaitForLogin. BLOCKS. ERRORS: as `wait` and CheckReachable, with a ListenerHint.
absl::Status AwaitConnection(const ClientOptions& client, const ClientProperties& properties,
                             absl::FunctionRef<absl::Status(int timeout_ms)> wait);

// librdkafka reads neither JAAS lines nor Java's stores. If `texts` ("key=value") have one of
// these, their security settings move to `client`, as if they stood in its file. ERRORS: as
// SecurityIn.
absl::Status TakeJavaSecurity(std::vector<std::string>* texts, ClientOptions* client);

}  // namespace quorate
