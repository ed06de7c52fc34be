#include "chaos/runner/chaos_host.h"

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "chaos/proxy_tls.h"
#include "chaos/runner/final_logs.h"
#include "chaos/runner/socket_owner.h"
#include "client/blocking/admin_client.h"
#include "cluster/local_cluster.h"
#include "cluster/security_folder.h"
#include "node/stop_signal.h"
#include "security/keys/key_store.h"

namespace quorate {

absl::Status CheckPassesProxy(const ClientSecurity& login) {
  if (login.uses_sasl() || login.keys.key == nullptr) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrFormat("%s: %s", login.file, chaos::kCertificateEnds));
}

absl::StatusOr<TlsKeys> IssueKeysOfProxy(const Authority& authority, int64_t now_ms) {
  const CertificateRequest request{
      .common_name = "chaos proxy", .hosts = {"127.0.0.1", "localhost"}, .for_server = true};
  Q_ASSIGN_OR_RETURN(const IssuedCertificate issued, authority.Issue(request, now_ms));
  Q_ASSIGN_OR_RETURN(const KeyStore own, ReadKeyStore(issued.key + issued.certificate, {}));
  Q_ASSIGN_OR_RETURN(const KeyEntry entry, KeyOf(own));
  Q_ASSIGN_OR_RETURN(const KeyStore signer, ReadKeyStore(authority.certificate_pem(), {}));
  return TlsKeys{entry.key, entry.chain, signer.trusted};
}

ChaosHost::ChaosHost(const Options& options, const std::optional<TlsNetwork::Options>& tls)
    : thread_("chaos", &clock_), pool_(4, "chaos-pool"), network_(thread_.loop(), &pool_) {
  Network* of_proxy = &network_;
  if (tls) {
    tls_ = std::make_unique<TlsNetwork>(thread_.loop(), &network_, *tls);
    of_proxy = tls_.get();
  }
  chaos::ProxyOptions proxy = options.proxy;
  proxy.service_of = ServiceOfConnection;
  proxy.asks_for_login = options.login.security().uses_sasl();
  proxy_ = std::make_unique<chaos::ChaosProxy>(thread_.loop(), of_proxy, std::move(proxy));
  proxy_->SetWatching(options.is_watching);
  chaos::ChaosControl::Hands hands;
  const ClusterAccess brokers = options.login.At(ListOf(options.proxy.brokers));
  hands.read_logs = [this, brokers](auto partitions, auto done) {
    pool_.RunThen(
        thread_.loop(),
        [brokers, partitions = std::move(partitions)] {
          return ReadFinalLogs(brokers, partitions);
        },
        std::move(done));
  };
  if (options.takes_orders) {
    hands.order_node = [this](int32_t node, const std::string& what, bool anyway,
                              const chaos::EventTiming& timing, auto done) {
      Take({[node, what, anyway, timing](LocalCluster& cluster) {
              const FaultTiming time{timing.duration, timing.round_trip};
              if (node != chaos::kAllNodes) return cluster.Order(NodeId(node), what, anyway, time);
              absl::Status status;
              for (const LocalNode& one : cluster.nodes())
                status.Update(cluster.Order(one.id, what, /*anyway=*/true, time));
              return status;
            },
            std::move(done)});
    };
    hands.age = [this](Millis by, auto done) {
      Take({[by, now = clock_.WallNow()](LocalCluster& cluster) { return cluster.Age(by, now); },
            std::move(done)});
    };
  }
  if (!options.takes_orders && options.order_node) {
    hands.order_node = [this, options](int32_t node, const std::string& what, bool,
                                       const chaos::EventTiming& timing, auto done) {
      OrderNodes(options, node, what, timing.duration, std::move(done));
    };
  }
  control_ = std::make_unique<chaos::ChaosControl>(thread_.loop(), &network_, proxy_.get(),
                                                   std::move(hands));
}

void ChaosHost::OrderNodes(const Options& options, int32_t node, const std::string& what,
                           Micros duration, chaos::ChaosControl::Done done) {
  const auto to_each = [run = options.order_node,
                        nodes = node == chaos::kAllNodes
                                    ? options.ordered_nodes
                                    : std::vector{NodeId(node)}](const std::string& action) {
    if (nodes.empty()) return absl::UnavailableError("the brokers' IDs are not known");
    absl::Status status;
    for (const NodeId one : nodes) status.Update(run(one, action));
    return status;
  };
  const bool is_timed = duration > Micros(0);
  pool_.RunThen(
      thread_.loop(), std::bind_front(to_each, is_timed && what == "kill" ? "halt" : what),
      [this, to_each, is_timed, back = what == "pause" ? "resume" : "start",
       end = clock_.Now() + duration, done = std::move(done)](const absl::Status& status) mutable {
        done(status);
        if (!is_timed || !status.ok()) return;
        thread_.loop()->RunAt(end, [this, to_each, back] {
          pool_.RunThen(thread_.loop(), std::bind_front(to_each, back),
                        [](const absl::Status& started) {
                          IgnoreError(started, "the owner of order_node sees its failures");
                        });
        });
      });
}

void ChaosHost::Watch() {
  thread_.loop()->Post([this] { proxy_->SetWatching(true); });
}

void ChaosHost::Take(Order order) {
  const MutexLock lock(&mu_);
  orders_.push_back(std::move(order));
}

ChaosHost::~ChaosHost() { thread_.StopAndJoin(); }

absl::Status ChaosHost::Open(const Options& options) {
  Q_RETURN_IF_ERROR(proxy_->Start());
  Q_RETURN_IF_ERROR(control_->Start(options.control));
  for (const auto& [node, real] : options.nodes) {
    Q_ASSIGN_OR_RETURN(const Endpoint door, options.has_bootstrap_doors
                                                ? proxy_->OpenBootstrapDoor(node.value(), real)
                                                : proxy_->DoorOf(node.value(), real));
    absl::StrAppendFormat(&bootstrap_, "%s%s", bootstrap_.empty() ? "" : ",", door.ToString());
  }
  if (bootstrap_.empty()) bootstrap_ = proxy_->local().ToString();
  url_ = "http://" + control_->local().ToString();
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<ChaosHost>> ChaosHost::Start(const Options& options) {
  const ClientSecurity& own = options.login.security();
  Q_RETURN_IF_ERROR(CheckPassesProxy(own));
  std::optional<TlsNetwork::Options> tls;
  if (own.uses_tls()) {
    Q_ASSIGN_OR_RETURN(tls, chaos::TlsOfProxy(options.shown, own.keys, own.check_host));
  }
  std::unique_ptr<ChaosHost> host(new ChaosHost(options, tls));
  StopSignal opened(StopSignal::Kind::kInternal);
  absl::Status status;
  host->thread_.loop()->Post([&] {
    status = host->Open(options);
    opened.Notify();
  });
  host->thread_.Start();
  opened.Wait(-1);
  Q_RETURN_IF_ERROR(status);
  return host;
}

void ChaosHost::RunOrders(LocalCluster& cluster) {
  std::deque<Order> orders;
  {
    const MutexLock lock(&mu_);
    orders.swap(orders_);
  }
  for (Order& order : orders) {
    thread_.loop()->Post(
        [done = std::move(order.done), status = order.run(cluster)]() mutable { done(status); });
  }
}

namespace {

absl::StatusOr<std::unique_ptr<ClusterProxy>> StartProxyBefore(LocalCluster& cluster,
                                                               FileSystem& files, uint64_t seed,
                                                               bool has_bootstrap_doors) {
  ChaosHost::Options options;
  Q_ASSIGN_OR_RETURN(options.login, cluster.access());
  const bool secure = !cluster.user_folder().empty();
  if (secure) {
    Q_ASSIGN_OR_RETURN(const Authority authority,
                       ReadAuthorityOfClients(files, cluster.security_folder()));
    Q_ASSIGN_OR_RETURN(options.shown, IssueKeysOfProxy(authority, PosixClock().WallNow()));
  }
  options.takes_orders = true;
  options.has_bootstrap_doors = has_bootstrap_doors;
  options.proxy.seed = seed;
  for (const LocalNode& node : cluster.nodes()) {
    options.proxy.brokers.push_back(node.client);
    options.nodes.emplace_back(node.id, node.client);
  }
  Q_ASSIGN_OR_RETURN(std::unique_ptr<ChaosHost> host, ChaosHost::Start(options));
  if (secure) Q_RETURN_IF_ERROR(cluster.SendClientsTo(host->bootstrap()));
  return host;
}

}  // namespace

absl::StatusOr<std::unique_ptr<ClusterProxy>> StartChaosProxy(LocalCluster& cluster,
                                                              FileSystem& files, uint64_t seed) {
  return StartProxyBefore(cluster, files, seed, /*has_bootstrap_doors=*/false);
}

absl::StatusOr<std::unique_ptr<ClusterProxy>> StartChaosProxyOfPlan(LocalCluster& cluster,
                                                                    FileSystem& files,
                                                                    uint64_t seed) {
  return StartProxyBefore(cluster, files, seed, /*has_bootstrap_doors=*/true);
}

}  // namespace quorate
