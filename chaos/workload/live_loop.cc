#include "chaos/workload/live_loop.h"

#include <poll.h>

#include <utility>

#include "security/tls/tls_network.h"

namespace quorate::sim {
namespace {

// A name that does not resolve while its broker restarts must not hold up the other brokers' names.
constexpr int kResolverThreads = 4;
constexpr int kAwaitPauseMs = 20;

}  // namespace

LiveLoop::LiveLoop(const std::string& name, const WorkloadAccess& access)
    : thread_(name, &clock_),
      pool_(kResolverThreads, name + "-pool"),
      network_(thread_.loop(), &pool_) {
  if (access.tls != nullptr) {
    TlsNetwork::Options tls;
    tls.client = std::make_shared<const CurrentTls>(access.tls);
    tls_ = std::make_unique<TlsNetwork>(thread_.loop(), top_, std::move(tls));
    top_ = tls_.get();
  }
  if (access.login) {
    login_ = std::make_unique<LoginNetwork>(thread_.loop(), top_, *access.login, &secrets_);
    top_ = login_.get();
  }
  thread_.Start();
}

std::string LiveLoop::Await(const std::function<std::string()>& missing, Micros patience) {
  for (const MonoTime end = clock_.Now() + patience;; poll(nullptr, 0, kAwaitPauseMs)) {
    if (std::string said = Run(missing); said.empty() || clock_.Now() >= end) return said;
  }
}

}  // namespace quorate::sim
