#include "node/threads/listener_shares.h"

#include <algorithm>

#include "node/threads/thread_counts.h"

namespace quorate {

ListenerShares ListenerSharesFor(const ServerConfig& config, uint64_t open_files_max) {
  ListenerShares shares;
  shares.node = std::clamp<uint64_t>(open_files_max / 16, 32, 16'384);
  // HttpServer rejects connections from 200 on, before a silent one could make room.
  shares.http = std::clamp<uint64_t>(open_files_max / 64, 8, 200 - DescriptorShare::kMaxClosing);
  const uint64_t half = open_files_max / 2;
  const uint64_t others = (2 * shares.node) + (3 * shares.http);
  const uint64_t from_reserve = std::min(others, (half - LogFileLimit(open_files_max)) / 2);
  const size_t listeners =
      std::max<size_t>(config.client_listeners.size(), 1) + (config.registry_listener() ? 1 : 0);
  shares.client = (half - std::min(others - from_reserve, half / 2)) / listeners;
  return shares;
}

DescriptorShare::Policy ListenerPolicyFor(const ServerConfig& config,
                                          const std::function<uint64_t()>& open_files_max,
                                          size_t ListenerShares::*otherwise, const Endpoint& at) {
  // Nodes ping or fetch at least once a second.
  constexpr Millis kMinSilence{2000};
  // A client listener applies its share itself, and has to see a connection to report its
  // rejection.
  constexpr size_t kClientSlack = 8;
  const auto shares = [&config, open_files_max] {
    return ListenerSharesFor(config, open_files_max());
  };
  if (config.registry_listener() == at ||
      std::ranges::count(config.client_listeners, at, &ListenerConfig::bind) > 0)
    return {[shares] { return shares().client + kClientSlack; }};
  return {[shares, otherwise] { return shares().*otherwise; }, kMinSilence};
}

}  // namespace quorate
