#include "chaos/proxy_tls.h"

#include <memory>
#include <utility>

#include "base/status_macros.h"
#include "security/tls/tls_context.h"

namespace quorate::chaos {

absl::StatusOr<TlsNetwork::Options> TlsOfProxy(const TlsKeys& shown, const TlsKeys& own,
                                               bool check_host) {
  TlsSettings to_clients;
  to_clients.keys = {shown.key, shown.chain, own.trusted};
  to_clients.client_certificate = ClientCertificate::kRequested;
  TlsSettings to_brokers;
  to_brokers.side = TlsSide::kClient;
  to_brokers.keys.trusted = own.trusted;
  to_brokers.check_host = check_host;
  Q_ASSIGN_OR_RETURN(auto server, TlsContext::Make(to_clients));
  Q_ASSIGN_OR_RETURN(auto client, TlsContext::Make(to_brokers));
  return TlsNetwork::Options{.server = std::make_shared<const CurrentTls>(std::move(server)),
                             .client = std::make_shared<const CurrentTls>(std::move(client))};
}

}  // namespace quorate::chaos
