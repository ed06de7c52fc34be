#include "node/encrypted_networks.h"

namespace quorate {

EncryptedNetworks::EncryptedNetworks(const ServerConfig& config,
                                     const NodeCertificates& certificates, Under under)
    : under_(under) {
  const auto serving = [&](EventLoop* loop, Network* network, const std::string& listener) {
    return std::make_unique<TlsNetwork>(
        loop, network,
        TlsNetwork::Options{certificates.Of(listener), nullptr, under.handshakes, false,
                            /*reverifies=*/listener == kHttpListener});
  };
  for (const ListenerConfig& listener : config.client_listeners) {
    if (certificates.Of(listener.name) == nullptr) continue;
    of_listeners_[listener.name] = serving(under.data_loop, under.data, listener.name);
  }
  if (certificates.Of(kHttpListener) != nullptr) {
    http_ = serving(under.http_loop, under.http, kHttpListener);
  }
  if (certificates.client_of_nodes() == nullptr) return;
  const TlsNetwork::Options of_nodes{certificates.server_of_nodes(), certificates.client_of_nodes(),
                                     under.handshakes, config.nodes_change_over()};
  between_nodes_ = std::make_unique<TlsNetwork>(under.data_loop, under.data, of_nodes);
  http_to_nodes_ = std::make_unique<TlsNetwork>(under.http_loop, under.http, of_nodes);
}

Network* EncryptedNetworks::of(const std::string& listener) const {
  const auto found = of_listeners_.find(listener);
  return found == of_listeners_.end() ? under_.data : found->second.get();
}

}  // namespace quorate
