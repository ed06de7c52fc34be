// chaos/proxy_tls.h
//
// TLS on both sides of a chaos proxy. The proxy reads what passes, so there are two sessions:
//
//   client == TLS, the proxy's certificate ==> proxy == TLS, no certificate ==> broker
//
// Pure.
#pragma once

#include "absl/status/statusor.h"
#include "security/keys/tls_keys.h"
#include "security/tls/tls_network.h"

namespace quorate::chaos {

// For the network of a ChaosProxy. Clients see the key and chain of `shown`. `own` are the keys
// with which the proxy's owner comes to the cluster, and `check_host` is his wish as in
// TlsSettings: both sides trust whom he trusts.
// ENSURES: brokers see no certificate, so no client passes for the owner. Clients are asked for
// theirs, so that the proxy can tell those who rely on one why they are refused.
// ERRORS: as TlsContext::Make.
absl::StatusOr<TlsNetwork::Options> TlsOfProxy(const TlsKeys& shown, const TlsKeys& own,
                                               bool check_host);

}  // namespace quorate::chaos
