#include "chaos/workload/live_loop.h"

#include <utility>

#include "security/tls/tls_network.h"

namespace quorate::sim {
namespace {

// A name that does not resolve while its broker restarts must not hold up the other brokers' names.
constexpr int kResolverThreads = 4;

}  // namespace

LiveLoop::LiveLoop(const std::string& name, const WorkloadAccess& access)
    : thread_(name, &clock_),
      pool_(kResolverThreads, name + "-pool"),
      network_(thread_.loop(), &pool_),
      waiter_(thread_.loop()) {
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

}  // namespace quorate::sim
