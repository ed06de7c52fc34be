#include "node/server.h"

#include <glog/logging.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "base/cluster_clock.h"
#include "base/event_loop.h"
#include "base/file_cache.h"
#include "base/mutex.h"
#include "base/posix/allocator.h"
#include "base/posix/first_byte_listener.h"
#include "base/posix/loop_thread.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_network.h"
#include "base/posix/posix_random.h"
#include "base/posix/scheduling.h"
#include "base/posix/sync_watch.h"
#include "base/status_macros.h"
#include "broker/handlers/cluster/controller_port.h"
#include "console/node_console.h"
#include "console/web/web_console.h"
#include "node/certificate_renewal.h"
#include "node/encrypted_networks.h"
#include "node/faults/seams.h"
#include "node/faults/switches.h"
#include "node/health/address_probe.h"
#include "node/health/disk_watchdog.h"
#include "node/health/health_socket.h"
#include "node/health/pause_meter.h"
#include "node/health/start_probe.h"
#include "node/health/start_watchdog.h"
#include "node/last_addresses.h"
#include "node/live_view.h"
#include "node/lone_node.h"
#include "node/node.h"
#include "node/node_certificates.h"
#include "node/node_config.h"
#include "node/node_directory.h"
#include "node/open_directories.h"
#include "node/own_host.h"
#include "node/protection.h"
#include "node/registry_port.h"
#include "node/sasl_startup.h"
#include "node/service_manager.h"
#include "node/space_reserve.h"
#include "node/stop_signal.h"
#include "node/threads/data_threads.h"
#include "node/threads/listener_shares.h"
#include "node/threads/pool_width.h"
#include "node/tls_agreement.h"
#include "node/url_key_set_source.h"
#include "proto/rpc/grpc_rpc.h"
#include "raft/raft_methods.h"
#include "security/login/password.h"
#include "storage/cached_files.h"
#include "storage/rocksdb_state_store.h"

namespace quorate {
namespace {

constexpr int kShutdownTimeoutMs = 60000;
// As long as the replicas of a running broker wait for a stalled disk by default.
constexpr Micros kStartProbeTimeout = Millis(9000);
// How often the disks are checked while the node waits for one, or shuts down.
constexpr Micros kQuickLook = Millis(500);
constexpr char kDataThread[] = "data";
// Syncs that take longer are remembered: deploy/prometheus/rules.yaml warns of them, too.
constexpr Millis kSlowSync{200};

// Runs a task on a loop and waits for its result.
absl::Status RunOn(EventLoop* loop, absl::AnyInvocable<absl::Status()> work) {
  Mutex mu;
  bool done = false;
  absl::Status result;
  loop->Post([&] {
    absl::Status status = work();
    const MutexLock lock(&mu);
    result = std::move(status);
    done = true;
    mu.WakeOne();
  });
  const MutexLock lock(&mu);
  while (!done) mu.Wait();
  return result;
}

// `status`, an error as one of the setting `key`.
absl::Status Explain(std::string_view key, const absl::Status& status) {
  if (status.ok()) return status;
  return absl::Status(status.code(), absl::StrFormat("%s: %s", key, std::string(status.message())));
}

// As many descriptors as the system grants: each open log and each connection takes some.
absl::Status RaiseFileLimit(const ThreadCounts& threads, ServerConfig* config) {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return absl::OkStatus();
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
  config->connections_possible = ListenerSharesFor(*config, limit.rlim_max).client;
  return CheckFileLimit(threads, limit.rlim_max);
}

uint64_t OpenFileLimit() {
  rlimit limit{};
  return getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : 0;
}

PosixNetwork::ShareLookup SharesOf(const ServerConfig& config, size_t ListenerShares::*otherwise) {
  return std::bind_front(&ListenerPolicyFor, std::cref(config), &OpenFileLimit, otherwise);
}

std::vector<std::string> LogDirectoriesOf(const ServerConfig& config) {
  return config.is_broker ? config.log_dirs : std::vector<std::string>();
}

FileCache::Options CacheOptionsOf(const ServerConfig& config, FileSystem& files) {
  size_t mappings = 0;
  if (!absl::SimpleAtoi(files.ReadKernelFile("/proc/sys/vm/max_map_count"), &mappings))
    mappings = 65530;
  // The allocator and the threads need mappings too.
  return {LogDirectoriesOf(config), LogFileLimit(OpenFileLimit()), mappings / 2, &CacheKindOf};
}

// A connection between nodes is not given up before the timeouts that judge the nodes themselves.
Millis PingTimeoutOf(const ServerConfig& config) {
  return Millis(std::max<int64_t>({1000, config.Int("broker.session.timeout.ms"),
                                   config.Int("controller.quorum.fetch.timeout.ms")}));
}

// Takes questions from the data loop to the samples, which the HTTP loop has.
class FlowAnswers final : public NodeAnswers {
 public:
  FlowAnswers(EventLoop* data, EventLoop* http, WebConsole* web)
      : data_(data), http_(http), web_(web) {}

  void Answer(const std::string& question, Done done) override {
    Done back = [data = data_, done = std::move(done)](absl::StatusOr<std::string> answer) mutable {
      data->Post([done = std::move(done), answer = std::move(answer)]() mutable {
        done(std::move(answer));
      });
    };
    http_->Post([web = web_, question, back = std::move(back)]() mutable {
      web->sampler().Answer(question, std::move(back));
    });
  }

 private:
  EventLoop* const data_;
  EventLoop* const http_;
  WebConsole* const web_;
};

// Each reads the one before it.
struct NodeClocks {
  explicit NodeClocks(const ChaosSwitches* switches) : machine(&real, switches) {}
  PosixClock real;
  ChaosClock machine;
  ClusterClock cluster{&machine};
};

// The connections to other nodes, with injected faults.
struct ChaosConnections {
  ChaosNetwork links;
  ChaosRpcClient calls;
};

ControllerPort::Options ControllerPortOptions(const ServerConfig& config,
                                              const NodeIdentity& identity, EventLoop* loop,
                                              RpcClient* rpc, NodeConsole* console) {
  ControllerPort::Options options{loop,
                                  rpc,
                                  kFindLeaderMethod,
                                  {},
                                  "",
                                  {},
                                  !config.Text("authorizer.class.name").empty(),
                                  [console] { return console->cluster().image(); }};
  options.cluster_id = identity.cluster_id;
  options.node = config.node_id;
  if (!config.controller_listener) return options;
  options.self = config.controller_listener->bind;
  if (options.self.host.empty() || options.self.host == "0.0.0.0" || options.self.host == "::")
    options.self.host = "localhost";
  options.listener_name = config.controller_listener->name;
  for (const VoterConfig& voter : config.voters) options.voters[voter.id] = voter.endpoint;
  return options;
}

// Everything a running server owns, in order of dependence.
class Server {
 public:
  // `switches` may be null.
  Server(const ServerConfig& config, const ThreadCounts& threads, NodeCertificates& certificates,
         FileCache& files, SyncWatch& syncs, const NodeIdentity& identity,
         const ConsoleOptions& console, StopSignal& stop, const ChaosSwitches* switches)
      : clocks_(switches),
        control_("control", &clocks_.cluster),
        data_(kDataThread, &clocks_.cluster),
        http_("http", &clocks_.cluster),
        lease_("lease", &clocks_.cluster),
        pools_{PoolWidth(OpenFileLimit(), LogDirectoriesOf(config).size()),
               ExternalConsoleRegistry(config)},
        data_threads_(threads, &clocks_.cluster, &clocks_.real, LogDirectoriesOf(config)),
        disks_{PauseMeter(lease_.loop()),
               syncs,
               {&syncs, data_threads_.writers(), config.metadata_log_dir,
                std::bind_front(&Node::NoteHangingDirectory, &node_),
                std::bind_front(&Node::NoteRespondingDirectory, &node_)},
               {}},
        network_(data_.loop(), &pools_.resolver, SharesOf(config, &ListenerShares::node)),
        control_network_(control_.loop(), &pools_.resolver),
        rpc_server_(NewGrpcRpcServer(
            certificates.for_rpc(), PingTimeoutOf(config),
            [this](int socket) {
              http_.loop()->Post(
                  [this, socket] { ports_.controller.Serve(AdoptSocket(http_.loop(), socket)); });
            },
            SharesOf(config, &ListenerShares::node)(
                config.controller_listener.value_or(ListenerConfig()).bind))),
        rpc_client_(NewGrpcRpcClient(certificates.for_rpc(), PingTimeoutOf(config))),
        chaos_{{data_.loop(), &network_, switches}, {rpc_client_.get(), switches}},
        http_network_(http_.loop(), &pools_.resolver, SharesOf(config, &ListenerShares::http)),
        encrypted_(
            config, certificates,
            {data_.loop(), switches != nullptr ? static_cast<Network*>(&chaos_.links) : &network_,
             http_.loop(), &http_network_, &pools_.tls}),
        view_({http_.loop(), control_.loop(), data_.loop(), &node_, &files, &syncs,
               config.AllDirectories(), kDataThread, &certificates,
               [this] { return disks_.watchdog.LongestWait(); }}),
        console_(http_.loop(), &view_, console),
        web_({.loop = http_.loop(),
              .pool = &pools_.blocking,
              .reader = &console_.reader(),
              .cluster = &console_.cluster(),
              .node = console.node,
              .static_broker = console.static_broker,
              .external_registry = pools_.registry.get()},
             {http_.loop(), &pools_.blocking, &files, &clocks_.cluster, config.metadata_log_dir},
             encrypted_.http_to_nodes(),
             std::make_unique<ConsoleDoor>(http_.loop(), &pools_.tls,
                                           MakeDoorSettings(config, identity.cluster_id))),
        flow_(data_.loop(), http_.loop(), &web_),
        state_stores_{RocksDbStateStores(), {&state_stores_.real, switches}},
        start_checks_{
            {{http_.loop(), &http_network_, rpc_client_.get(), certificates.client_of_nodes(),
              [&stop](const absl::Status& why) { stop.Fail(why); }},
             config},
            {http_.loop(), rpc_client_.get(), config}},
        ports_{ControllerPort(ControllerPortOptions(config, identity, http_.loop(),
                                                    rpc_client_.get(), &console_)),
               nullptr},
        node_(Seams(certificates, files, stop, switches != nullptr), config, identity) {
    for (const auto& [directory, note] : identity.notes) disks_.ids[directory] = note.directory_id;
    for (const std::string& directory : identity.hanging) disks_.watchdog.MarkGivenUp(directory);
    syncs.Observe(Micros(0), [this](const std::string& path, Micros span) {
      const Micros took = disks_.pauses.RunningTime(span);
      node_.NoteSyncEnded();
      if (pools_.blocking_width.NoteSync(took, clocks_.real.Now()))
        pools_.blocking.SetWidth(pools_.blocking_width.width());
      if (took >= kSlowSync) node_.NoteSlowSync(path, took);
    });
  }

  ~Server() {
    disks_.syncs.Observe(kSlowSync, nullptr);
    http_.StopAndJoin();
    lease_.StopAndJoin();
    rpc_server_->Stop();
    control_.StopAndJoin();
    data_.StopAndJoin();
    data_threads_.StopStreamLoops();
  }

  absl::Status Start(const ServerConfig& config) {
    http_.Start();
    Q_RETURN_IF_ERROR(RunOn(http_.loop(), [this, &config] { return ServeHttp(config); }));
    control_.Start();
    data_.Start();
    lease_.Start();
    Q_RETURN_IF_ERROR(RunOn(control_.loop(), [this] { return node_.StartControl(); }));
    Q_RETURN_IF_ERROR(RunOn(data_.loop(), [this] { return node_.StartData(); }));
    return RunOn(http_.loop(), [this, &config] {
      console_.Begin();
      start_checks_.tls.Start();
      start_checks_.address.Start();
      if (config.is_broker) web_.sampler().Start();
      if (!config.registry_listener()) return absl::OkStatus();
      ports_.registry = std::make_unique<RegistryPort>(
          RegistryPort::Env{http_.loop(), encrypted_.http(config.registry_tls()), &web_.door(),
                            data_.loop(), &node_},
          config);
      return Explain(kRegistryListenerKey, ports_.registry->Start());
    });
  }

  DiskWatchdog& watchdog() { return disks_.watchdog; }

  // Shuts the node down, without waiting for a log directory that hangs.
  absl::Status Shutdown(const ProcessLimits& limits) {
    http_.loop()->Post([this] { console_.End(); });
    // This must work without a free file descriptor.
    auto finished = std::make_shared<std::promise<void>>();
    const std::future<void> result = finished->get_future();
    control_.loop()->Post(
        [this, finished] { node_.Shutdown([finished] { finished->set_value(); }); });
    const Micros pause = std::min(limits.disk_stall / 10, kQuickLook);
    for (Micros waited(0); waited < Millis(kShutdownTimeoutMs); waited += pause) {
      if (result.wait_for(pause) == std::future_status::ready) return absl::OkStatus();
      Q_RETURN_IF_ERROR(disks_.watchdog.Look(limits));
    }
    std::string why = absl::StrFormat("not stopped within %d s", kShutdownTimeoutMs / 1000);
    if (const auto [path, age] = disks_.watchdog.Oldest(); age > pause)
      why += ", still waiting for " + path;
    return absl::DeadlineExceededError(why);
  }

 private:
  absl::Status ServeHttp(const ServerConfig& config) {
    console_.Tell([this](const ImagePtr& image, const MetadataDelta& delta) {
      web_.door().OnImage(image, delta);
    });
    web_.AddTo(&console_.pages());
    if (config.is_broker) {
      const absl::Status local = console_.ServeMetrics({HealthSocketOf(config), 0}, &http_network_);
      LOG_IF(WARNING, !local.ok()) << "readiness is not served on a local socket: " << local;
    }
    if (config.metrics_listener) {
      Q_RETURN_IF_ERROR(Explain(
          "quorate.metrics.listener",
          console_.ServeMetrics(*config.metrics_listener, encrypted_.http(config.metrics_tls))));
    }
    if (!config.http_listener) return absl::OkStatus();
    const absl::Status served =
        console_.ServeConsole(*config.http_listener, encrypted_.http(config.http_tls));
    if (absl::IsAlreadyExists(served) && config.http_port_is_default) {
      LOG(WARNING) << config.http_listener->ToString()
                   << " is taken: this node has no console, and no metrics there; "
                      "quorate.http.listener gives it another port";
      return absl::OkStatus();
    }
    return Explain("quorate.http.listener", served);
  }

  NodeSeams Seams(NodeCertificates& certificates, FileCache& files, StopSignal& stop,
                  bool suffers) {
    NodeSeams seams;
    seams.control_loop = control_.loop();
    seams.data_loop = data_.loop();
    seams.lease_loop = lease_.loop();
    seams.clock = &clocks_.cluster;
    seams.oldest_io = [this] { return disks_.watchdog.Measure(disks_.ids); };
    seams.control_network = &control_network_;
    seams.pool = &pools_.blocking;
    seams.quorum_pool = &pools_.quorum;
    seams.read_pool = data_threads_.read_pool();
    seams.validation_pool = data_threads_.validation_pool();
    seams.streams.loops = data_threads_.stream_loops();
    seams.writers = data_threads_.writers();
    seams.journal_writer = data_threads_.journal_writer();
    seams.files = &files;
    seams.file_cache = &files;
    seams.data_network = encrypted_.between_nodes();
    seams.network_of_listener = [this](const std::string& name) { return encrypted_.of(name); };
    seams.rpc_server = rpc_server_.get();
    seams.rpc_client = rpc_client_.get();
    if (suffers) seams.rpc_client = &chaos_.calls;
    seams.state_stores = &state_stores_.real;
    if (suffers) seams.state_stores = &state_stores_.suffering;
    seams.disk_space = &RealDiskSpace;
    seams.flow = &flow_;
    seams.image_follower = &console_;
    seams.control_random = &chance_.of_control;
    seams.data_random = &chance_.of_data;
    seams.secrets = &chance_.secrets;
    seams.login_pool = &pools_.tls;
    seams.key_set_source = [this](const KeySetSettings& settings) {
      return std::make_unique<UrlKeySetSource>(data_.loop(), settings);
    };
    seams.certificates = [&certificates] { return certificates.Certificates(); };
    seams.reload_keys = [this, &certificates](const std::string& key, const std::string& value,
                                              bool validate_only) {
      return certificates.Reload(key, value, validate_only, clocks_.real.WallNow());
    };
    seams.on_fatal = [&stop](const absl::Status& why) { stop.Fail(why); };
    const char* const service_manager = std::getenv("NOTIFY_SOCKET");
    seams.on_ready = [this,
                      socket = std::string(service_manager == nullptr ? "" : service_manager)] {
      http_.loop()->Post([this] {
        start_checks_.tls.Stop();
        web_.door().OnCaughtUp();
      });
      if (!socket.empty()) NotifyServiceManager(socket, "READY=1");
    };
    return seams;
  }

  NodeClocks clocks_;
  struct {
    PosixRandom of_control;
    PosixRandom of_data;
    OpenSslSecretSource secrets;
  } chance_;
  LoopThread control_;
  LoopThread data_;
  LoopThread http_;
  LoopThread lease_;
  struct Pools {
    PoolWidth blocking_width;  // used by the one observer of the syncs
    ExternalConsoleRegistry registry;
    PosixBlockingPool blocking{blocking_width.width(), "pool"};
    PosixBlockingPool quorum{1, "quorum"};
    PosixBlockingPool tls{1, "tls"};
    PosixBlockingPool resolver{4, "resolver"};
  };
  Pools pools_;
  DataThreads data_threads_;
  struct Disks {
    PauseMeter pauses;
    SyncWatch& syncs;
    DiskWatchdog watchdog;
    std::map<std::string, Uuid> ids;  // constant after construction
  };
  Disks disks_;
  PosixNetwork network_;
  PosixNetwork control_network_;
  std::unique_ptr<RpcServer> rpc_server_;
  std::unique_ptr<RpcClient> rpc_client_;
  ChaosConnections chaos_;  // in their place if there are switches
  PosixNetwork http_network_;
  EncryptedNetworks encrypted_;
  LiveView view_;
  NodeConsole console_;
  WebConsole web_;
  FlowAnswers flow_;
  struct {
    RocksDbStateStores real;
    ChaosStateStores suffering;
  } state_stores_;
  // Whether this node and the controllers can reach each other.
  struct StartChecks {
    TlsAgreement tls;
    AddressProbe address;
  };
  StartChecks start_checks_;
  struct Ports {
    ControllerPort controller;
    std::unique_ptr<RegistryPort> registry;
  };
  Ports ports_;
  Node node_;
};

// Until the node is to stop.
void WaitForStop(StopSignal& stop, DiskWatchdog& watchdog, const ProcessLimits& limits,
                 const std::function<void()>& look_around) {
  const Micros pause = std::min(limits.disk_stall / 10, limits.certificate_check);
  const Micros short_pause = std::min(pause, kQuickLook);
  while (!stop.Wait(static_cast<int>((watchdog.is_waiting() ? short_pause : pause) / Millis(1)))) {
    look_around();
    if (const absl::Status disk = watchdog.Look(limits); !disk.ok()) stop.Fail(disk);
  }
}

[[noreturn]] void ExitAtOnce(int code) {
  google::FlushLogFiles(google::INFO);
  std::_Exit(code);
}

void GiveUpStart(const absl::Status& why) {
  LOG(ERROR) << "cannot start: " << why;
  ExitAtOnce(1);
}

void WaitInStart(const absl::Status& why) { LOG(ERROR) << "the start waits: " << why; }

// Returns only if all threads can end.
void StopServer(Server& server, const ProcessLimits& limits, const absl::Status& failure) {
  if (!failure.ok()) {
    LOG(ERROR) << "leaving at once: " << failure;
    ExitAtOnce(1);  // The disk or the metadata cannot be trusted: nothing more may be written.
  }
  LOG(INFO) << "stopping";
  if (const absl::Status stopped = server.Shutdown(limits); !stopped.ok()) {
    LOG(ERROR) << stopped.message() << "; leaving anyway";
    ExitAtOnce(1);
  }
  LOG(INFO) << "stopped";
  if (server.watchdog().has_given_up()) ExitAtOnce(0);
}

}  // namespace

absl::Status RunServer(ServerConfig config, std::string_view version) {
  StopSignal stop(StopSignal::Kind::kProcess);
  const PosixClock clock;
  SyncWatch syncs(&clock);
  PosixFileSystem files(&syncs);
  FLAGS_logtostderr = true;
  google::InitGoogleLogging("quorate");
  const ThreadCounts threads = ThreadCountsFor(config, QuotaCores(files, AffinityCores()));
  Q_RETURN_IF_ERROR(RaiseFileLimit(threads, &config));
  const ProcessLimits limits = MakeProcessLimits(config);
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> unreadable,
                     DropUnreadableDirectories(limits, &config));
  std::optional<StartWatchdog> starting(std::in_place, &syncs, limits.disk_stall,
                                        limits.exits_on_stall ? &GiveUpStart : &WaitInStart);
  PosixRandom random;
  Q_ASSIGN_OR_RETURN(OpenedDirectories opened, OpenDirectories(files, &config, random));
  opened.identity.unreadable = unreadable;
  opened.identity.hanging =
      FindHangingDirectories(std::min(limits.disk_stall, kStartProbeTimeout), config);
  const NodeIdentity& identity = opened.identity;
  std::vector<std::string> directories = config.AllDirectories();
  std::erase_if(directories,
                [&](const std::string& one) { return identity.hanging.contains(one); });
  LOG(INFO) << "node " << config.node_id << " of cluster " << identity.cluster_id << " starts, "
            << (config.is_controller ? "controller" : "")
            << (config.is_controller && config.is_broker ? " and " : "")
            << (config.is_broker ? "broker" : "");
  Q_RETURN_IF_ERROR(CheckIsAloneIfSelfCertified(files, config));
  WarnOfOpenListeners(config);
  WarnOfNodeTlsSettings(config);
  CloseDirectories(config);
  opened.identity.has_new_address = UpdateLastAddresses(files, config, InterfaceAddresses());
  Q_RETURN_IF_ERROR(LoadSaslCredentials(files, &config));
  Q_ASSIGN_OR_RETURN(const auto certificates,
                     NodeCertificates::Read(config, files, clock.WallNow()));
  SpaceReserve with_reserve(&files, directories);
  std::unique_ptr<ChaosSwitches> switches;
  if (const char* const path = std::getenv(ChaosSwitches::kVariable)) {
    Q_ASSIGN_OR_RETURN(switches, ChaosSwitches::Open(files, path, OpenMode::kWrite));
    LOG(WARNING) << "this node suffers what " << path << " says: it is for tests";
  }
  ChaosFiles suffering(&with_reserve, switches.get(), [&syncs](const std::string& path) {
    return std::make_shared<SyncWatch::Scope>(&syncs, path);
  });
  FileCache served(switches == nullptr ? static_cast<FileSystem*>(&with_reserve) : &suffering,
                   &clock, CacheOptionsOf(config, files));
  const ConsoleOptions console{config.node_id, config.is_broker,
                               MakeControllerConfig(config, identity).static_broker,
                               std::string(version), static_cast<int>(unreadable.size())};
  Server server(config, threads, *certificates, served, syncs, identity, console, stop,
                switches.get());
  Q_RETURN_IF_ERROR(server.Start(config));
  starting.reset();
  CertificateRenewal renewal(&clock, certificates.get(), limits.certificate_check);
  HeapTrimmer heap;
  WaitForStop(stop, server.watchdog(), limits, [&] {
    renewal.Look();
    heap.Trim();
    served.SetMaxFiles(LogFileLimit(OpenFileLimit()));  // an operator may change the limit
  });
  StopServer(server, limits, stop.failure());
  return absl::OkStatus();
}

}  // namespace quorate
