// security/tls/tls_context.h
//
// TlsContext: how one side of TLS behaves, made once and used by many connections. CurrentTls holds
// the one for new connections, so that a certificate can be replaced while a node runs.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/mutex.h"
#include "security/keys/tls_keys.h"

struct ssl_ctx_st;

namespace quorate {

enum class TlsSide { kServer, kClient };
// Whether a server asks its clients for a certificate.
enum class ClientCertificate { kNone, kRequested, kRequired };

struct TlsSettings {
  TlsSide side = TlsSide::kServer;
  // A server needs a key. A client that trusts no authority of its own trusts those of the system.
  TlsKeys keys;
  ClientCertificate client_certificate = ClientCertificate::kNone;
  // Both ends are nodes of one cluster: the peer has to show a node's certificate (NodeUri).
  bool between_nodes = false;
  // Of a client: the server's certificate has to name the host that was asked for.
  bool check_host = true;
  std::vector<std::string> protocols;  // of "TLSv1.2" and "TLSv1.3"; empty: both
  std::vector<std::string> ciphers;    // as Java names them; empty: what OpenSSL thinks safe
};

// ERRORS: kInvalidArgument: an unknown protocol or cipher.
absl::Status RestrictProtocolsAndCiphers(const TlsSettings& settings, ssl_ctx_st* context);

// Immutable, thread-safe.
class TlsContext {
 public:
  // ERRORS: kInvalidArgument, in words for a person: no key, a certificate of another key, one that
  // is too weak, an unknown protocol or cipher.
  static absl::StatusOr<std::shared_ptr<const TlsContext>> Make(const TlsSettings& settings);
  ~TlsContext();
  TlsContext(const TlsContext&) = delete;
  TlsContext& operator=(const TlsContext&) = delete;

  ssl_ctx_st* get() const { return context_; }
  TlsSide side() const { return side_; }
  bool between_nodes() const { return between_nodes_; }
  bool check_host() const { return check_host_; }
  // What this side shows; null: nothing.
  const Certificate& certificate() const { return certificate_; }

 private:
  TlsContext(ssl_ctx_st* context, const TlsSettings& settings)
      : context_(context),
        side_(settings.side),
        between_nodes_(settings.between_nodes),
        check_host_(settings.check_host),
        certificate_(settings.keys.chain.empty() ? nullptr : settings.keys.chain.front()) {}

  ssl_ctx_st* const context_;
  const TlsSide side_;
  const bool between_nodes_;
  const bool check_host_;
  const Certificate certificate_;
};

// Thread-safe.
class CurrentTls {
 public:
  explicit CurrentTls(std::shared_ptr<const TlsContext> context) : context_(std::move(context)) {}
  std::shared_ptr<const TlsContext> Get() const {
    const MutexLock lock(&mu_);
    return context_;
  }
  // For connections that begin from now on.
  void Replace(std::shared_ptr<const TlsContext> context) {
    const MutexLock lock(&mu_);
    context_.swap(context);
  }

 private:
  mutable Mutex mu_;
  std::shared_ptr<const TlsContext> context_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
