// security/tls/library_contexts.h
//
// gRPC and librdkafka create their OpenSSL contexts themselves, and have no settings for the rules
// of keys/trust.h. OpenSSL calls back for each new context, which is where these are applied.
//
// Thread-safe.
#pragma once

#include "absl/functional/function_ref.h"
#include "security/tls/tls_context.h"

namespace quorate {

// Every context that this process creates from now on verifies by those rules. As a server it
// prefers its own ciphers, and resumes no session unless it turns tickets on again.
void ConfigureLibraryContexts();

// Also gives the contexts that `create` makes on this thread the protocols, the ciphers and the
// intermediate CAs of `settings`: librdkafka takes only the first certificate of PEM text.
// ERRORS: as RestrictProtocolsAndCiphers; `create` is not called then.
absl::Status CreateWithSettings(const TlsSettings& settings, absl::FunctionRef<void()> create);

}  // namespace quorate
