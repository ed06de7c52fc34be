// chaos/runner/chaos_host.h
//
// ChaosHost runs a chaos proxy with its control server on a thread of its own, beside the cluster
// that another thread supervises.
//
// Composition root code. Made, asked for orders and destroyed by one thread.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/ids.h"
#include "base/mutex.h"
#include "base/network.h"
#include "base/posix/loop_thread.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_network.h"
#include "chaos/control.h"
#include "chaos/proxy.h"
#include "client/blocking/cluster_access.h"
#include "cluster/kept_clusters.h"
#include "security/keys/authority.h"
#include "security/keys/tls_keys.h"
#include "security/tls/tls_network.h"

namespace quorate {

// Whether clients that come to a cluster in the way of `login` are known there through a proxy.
// ERRORS: kInvalidArgument, naming the file: they are known by their certificates.
absl::Status CheckPassesProxy(const ClientSecurity& login);

// A new key for a proxy on this machine's loopback, with a certificate of `authority`, which is
// the one that is trusted. `now_ms`: wall clock. ERRORS: as Authority::Issue.
absl::StatusOr<TlsKeys> IssueKeysOfProxy(const Authority& authority, int64_t now_ms);

// Starts a ChaosHost with a listener for each node of a kept cluster.
StartProxy StartChaosProxy;
// The same with Options::has_bootstrap_doors, for a plan that gives brokers new addresses.
StartProxy StartChaosProxyOfPlan;

class ChaosHost : public ClusterProxy {
 public:
  struct Options {
    chaos::ProxyOptions proxy;
    // To its brokers, for reads beside it. Clients speak the same protocol, and log in by
    // themselves.
    ClusterAccess login;
    TlsKeys shown;  // to clients, if that protocol has TLS
    Endpoint control{"127.0.0.1", 0};
    // Those whose doors clients shall know from the start; else they begin at the front door.
    std::vector<std::pair<NodeId, Endpoint>> nodes;
    // Clients begin at other addresses of those nodes than the metadata names, as behind a load
    // balancer. So they can still start when every broker has a new address.
    bool has_bootstrap_doors = false;
    bool is_watching = true;  // Otherwise the proxy only relays until Watch.
    // Somebody calls RunOrders.
    bool takes_orders = false;
    // Else, if it is given, does to the process of a node what was asked for, by the words of
    // LocalCluster::Order. Called on a pool; BLOCKS: may.
    std::function<absl::Status(NodeId node, const std::string& order)> order_node;
    std::vector<NodeId> ordered_nodes;  // what `all` means for it
  };

  // ERRORS: as Network::Listen, CheckPassesProxy and chaos::TlsOfProxy.
  static absl::StatusOr<std::unique_ptr<ChaosHost>> Start(const Options& options);
  ~ChaosHost() override;

  const std::string& bootstrap() const override { return bootstrap_; }
  const std::string& url() const override { return url_; }
  void RunOrders(LocalCluster& cluster) override;
  // It precedes the requests of any client that starts after this call.
  void Watch();

 private:
  struct Order {
    absl::AnyInvocable<absl::Status(LocalCluster&)> run;
    chaos::ChaosControl::Done done;  // for the loop
  };

  ChaosHost(const Options& options, const std::optional<TlsNetwork::Options>& tls);
  absl::Status Open(const Options& options);  // on the loop
  void Take(Order order);
  // On the loop, by Options::order_node. A node that leaves for a time is brought back later.
  void OrderNodes(const Options& options, int32_t node, const std::string& what, Micros duration,
                  chaos::ChaosControl::Done done);

  PosixClock clock_;
  LoopThread thread_;
  PosixBlockingPool pool_;  // looks up names, reads logs
  PosixNetwork network_;
  std::unique_ptr<TlsNetwork> tls_;  // over network_, for the proxy; null: it speaks no TLS
  std::unique_ptr<chaos::ChaosProxy> proxy_;
  std::unique_ptr<chaos::ChaosControl> control_;
  std::string bootstrap_;
  std::string url_;
  Mutex mu_;
  std::deque<Order> orders_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
