// client/rdkafka/rdkafka_sasl.h
//
// Supplies what librdkafka lacks for SASL: Debian builds it without an OAuth client, and it obtains
// Kerberos tickets only by running kinit.
#pragma once

#include <map>
#include <string>

#include "absl/status/status.h"
#include "client/blocking/client_security.h"

struct rd_kafka_s;

namespace quorate {

// Prepares this process and the complete `properties` of a client for their mechanism.
// BLOCKS: for the first token or ticket.
// ERRORS: kInvalidArgument: there is none, or `security` has a delegation token.
absl::Status PrepareSasl(const ClientSecurity& security,
                         std::map<std::string, std::string>* properties);

// Gives `client` the current token, or reports the failure to it. BLOCKS.
void RefreshBearerToken(rd_kafka_s* client, BearerTokenSource& tokens);

}  // namespace quorate
