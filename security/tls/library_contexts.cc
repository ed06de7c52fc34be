#include "security/tls/library_contexts.h"

#include <openssl/ssl.h>

#include "base/status_macros.h"
#include "security/keys/openssl_call.h"
#include "security/keys/trust.h"

namespace quorate {
namespace {

thread_local const TlsSettings* library_settings = nullptr;

void ConfigureNewContext(SSL_CTX* context) {
  SSL_CTX_set_options(context, SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_NO_TICKET);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  ApplyTrustRules(SSL_CTX_get_cert_store(context));
  if (library_settings == nullptr) return;
  IgnoreError(RestrictProtocolsAndCiphers(*library_settings, context), "it was tried before");
  const std::vector<Certificate>& chain = library_settings->keys.chain;
  for (size_t i = 1; i < chain.size(); ++i)
    SSL_CTX_add_extra_chain_cert(context, X509_dup(chain[i].get()));
}

}  // namespace

void ConfigureLibraryContexts() {
  [[maybe_unused]] static const int kIndex = SSL_CTX_get_ex_new_index(
      0, nullptr,
      [](void* context, auto...) { ConfigureNewContext(static_cast<SSL_CTX*>(context)); }, nullptr,
      nullptr);
}

absl::Status CreateWithSettings(const TlsSettings& settings, absl::FunctionRef<void()> create) {
  ConfigureLibraryContexts();
  if (!settings.protocols.empty() || !settings.ciphers.empty()) {
    const Owned<SSL_CTX, SSL_CTX_free> trial(SSL_CTX_new(TLS_client_method()));
    Q_RETURN_IF_ERROR(RestrictProtocolsAndCiphers(settings, trial.get()));
  }
  library_settings = &settings;
  create();
  library_settings = nullptr;
  return absl::OkStatus();
}

}  // namespace quorate
