// cli/config/client_config.h
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "cli/terminal/terminal.h"
#include "client/rdkafka/rdkafka_client.h"

namespace quorate {

// Adds what the file of --command-config sets besides servers and login; what Java's clients alone
// have is left out, and named on stderr.
void ApplyClientSettings(const ClientOptions& client, ClientProperties* properties);

// librdkafka reads neither JAAS lines nor Java's stores. If `texts` ("key=value") have one of
// these, their security settings move to `client`, as if they stood in its file. ERRORS: as
// SecurityIn.
absl::Status TakeJavaSecurity(std::vector<std::string>* texts, ClientOptions* client);

}  // namespace quorate
