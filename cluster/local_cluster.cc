#include "cluster/local_cluster.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/error_reason.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "base/uuid.h"
#include "cluster/init/cluster_plan.h"
#include "cluster/security_folder.h"
#include "node/config/server_config.h"
#include "node/node_directory.h"
#include "security/login/password.h"

namespace quorate {
namespace {

using std::chrono::milliseconds;
using SteadyClock = std::chrono::steady_clock;

constexpr char kHost[] = "127.0.0.1";
constexpr char kFirstUser[] = "admin";
// Controllers listen this far above the clients' ports.
constexpr int kControllerPortGap = 1000;
constexpr int kMaxNodes = 9;
constexpr int kDefaultNodes = 3;
// A death within this time of the start counts as quick; so many in a row and the node stays down.
constexpr milliseconds kQuickDeath(5000);
constexpr int kMaxQuickDeaths = 6;
// Like that for replication, this port lies below the clients' ports if there are none above.
constexpr int kHttpPortGap = 11'000;

std::string RegistryUrl(const Endpoint& listener, bool is_secure) {
  return (is_secure ? "https://" : "http://") + listener.ToString();
}

// Except in classic groups the broker sets the pace of a rebalance, and a fault lasts seconds.
constexpr char kPromptRebalances[] =
    "group.consumer.min.heartbeat.interval.ms=500\n"
    "group.consumer.heartbeat.interval.ms=500\n"
    "group.consumer.assignment.interval.ms=0\n"
    "group.share.min.heartbeat.interval.ms=500\n"
    "group.share.heartbeat.interval.ms=500\n"
    "group.share.assignment.interval.ms=0\n"
    "group.streams.min.heartbeat.interval.ms=500\n"
    "group.streams.heartbeat.interval.ms=500\n"
    "group.streams.assignment.interval.ms=0\n";

// What has grown too old, as after a jump of the clock, goes within about a second.
constexpr char kPromptExpiry[] =
    "log.retention.check.interval.ms=1000\n"
    "log.cleaner.backoff.ms=1000\n"
    "offsets.retention.check.interval.ms=1000\n"
    "transaction.abort.timed.out.transaction.cleanup.interval.ms=1000\n"
    "transaction.remove.expired.transaction.cleanup.interval.ms=1000\n";

absl::Status CheckPortFree(const Endpoint& at) {
  const int descriptor = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return absl::InternalError(strerror(errno));
  const int on = 1;
  setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<uint16_t>(at.port));
  inet_pton(AF_INET, at.host.c_str(), &address.sin_addr);
  const int result = bind(descriptor, reinterpret_cast<sockaddr*>(&address), sizeof(address));
  const int error = errno;
  close(descriptor);
  if (result == 0) return absl::OkStatus();
  return absl::AlreadyExistsError(
      absl::StrFormat("%s: %s; choose other ports with --port", at.ToString(), strerror(error)));
}

milliseconds RestartDelay(int quick_deaths) {
  return quick_deaths == 0 ? milliseconds(0) : milliseconds(100 << std::min(quick_deaths, 6));
}

// The last lines of a log file, for a person who wonders why a node died.
std::string Tail(FileSystem& files, const std::string& path, int lines) {
  absl::StatusOr<std::string> text = files.ReadFile(path);
  if (!text.ok()) return "";
  size_t at = text->size();
  for (int i = 0; i <= lines && at != std::string::npos && at > 0; ++i) {
    at = text->rfind('\n', at - 1);
  }
  return text->substr(at == std::string::npos ? 0 : at + 1);
}

}  // namespace

absl::StatusOr<std::unique_ptr<LocalCluster>> LocalCluster::Create(
    const LocalClusterOptions& options, FileSystem& files, Random& random) {
  if (options.nodes < 1 || options.nodes > kMaxNodes) {
    return absl::InvalidArgumentError(
        absl::StrFormat("--nodes %d: 1 to %d expected", options.nodes, kMaxNodes));
  }
  if (options.port < 1024 || options.port + kControllerPortGap + options.nodes > 65535) {
    return absl::InvalidArgumentError(absl::StrFormat("--port %d: 1024 to %d expected",
                                                      options.port,
                                                      65535 - kControllerPortGap - options.nodes));
  }
  std::unique_ptr<LocalCluster> cluster(new LocalCluster(options, files));
  Q_RETURN_IF_ERROR(cluster->Prepare(random));
  return cluster;
}

absl::StatusOr<int> LocalCluster::NodesFor(FileSystem& files, const std::string& directory,
                                           int wanted) {
  if (wanted > 0) return wanted;
  if (directory.empty()) return kDefaultNodes;
  Q_ASSIGN_OR_RETURN(const int held, NodesIn(files, directory));
  return held > 0 ? held : kDefaultNodes;
}

absl::StatusOr<int> LocalCluster::NodesIn(FileSystem& files, const std::string& directory) {
  int nodes = 0;
  std::string missing;
  for (int i = 1; i <= kMaxNodes; ++i) {
    if (!files.Exists(absl::StrFormat("%s/node-%d/data/meta.properties", directory, i))) {
      absl::StrAppendFormat(&missing, "%s%d", missing.empty() ? "" : ", ", i);
    } else if (missing.empty()) {
      nodes = i;
    } else {
      return absl::FailedPreconditionError(absl::StrFormat(
          "%s holds a part of a cluster: node %d, but not %s", directory, i, missing));
    }
  }
  return nodes;
}

absl::Status LocalCluster::FindIdentity(Random& random) {
  Q_ASSIGN_OR_RETURN(const int held, NodesIn(files_, options_.directory));
  if (held == 0) {
    cluster_id_ = Uuid::Generate(random).ToString();
    return absl::OkStatus();
  }
  if (held != options_.nodes) {
    return absl::FailedPreconditionError(
        absl::StrFormat("--nodes %d: %s holds a cluster of %d; leave --nodes out, or give another "
                        "--dir",
                        options_.nodes, options_.directory, held));
  }
  for (const LocalNode& node : nodes_) {
    Q_ASSIGN_OR_RETURN(const NodeIdentity found,
                       CheckDirectories(files_, {node.data_directory}, node.id));
    if (cluster_id_.empty()) cluster_id_ = found.cluster_id;
    if (found.cluster_id == cluster_id_) continue;
    return absl::FailedPreconditionError(
        absl::StrFormat("%s belongs to cluster %s, and that of node 1 to cluster %s",
                        node.data_directory, found.cluster_id, cluster_id_));
  }
  return absl::OkStatus();
}

absl::Status LocalCluster::Prepare(Random& random) {
  const int side = options_.port + kHttpPortGap + options_.nodes <= 65535 ? 1 : -1;
  for (int i = 1; i <= options_.nodes; ++i) {
    LocalNode node;
    node.id = NodeId(i);
    node.client = {kHost, options_.port + i - 1};
    node.controller = {kHost, options_.port + kControllerPortGap + i - 1};
    node.followers = {kHost, options_.port + side * kReplicationPortGap + i - 1};
    node.http = {kHost, options_.port + side * kHttpPortGap + i - 1};
    // There are at most nine nodes, so the tenth port of each range is free.
    const std::array gaps = {kControllerPortGap, side * kReplicationPortGap, side * kHttpPortGap};
    if (options_.schema_registry && i <= std::ssize(gaps))
      node.registry = {kHost, options_.port + gaps[static_cast<size_t>(i) - 1] + kMaxNodes};
    node.directory = absl::StrFormat("%s/node-%d", options_.directory, i);
    node.data_directory = node.directory + "/data";
    nodes_.push_back(std::move(node));
  }
  // Whatever can be refused is refused before the first file is written.
  Q_RETURN_IF_ERROR(FindIdentity(random));
  for (const LocalNode& node : nodes_) {
    Q_RETURN_IF_ERROR(CheckPortFree(node.client));
    Q_RETURN_IF_ERROR(CheckPortFree(node.controller));
    Q_RETURN_IF_ERROR(CheckPortFree(node.http));
    if (node.registry) Q_RETURN_IF_ERROR(CheckPortFree(*node.registry));
    if (options_.chaos) Q_RETURN_IF_ERROR(CheckPortFree(node.followers));
  }
  Q_RETURN_IF_ERROR(files_.CreateDirectories(options_.directory));
  absl::StatusOr<std::unique_ptr<FileLock>> lock = files_.Lock(options_.directory + "/.lock");
  if (absl::IsFailedPrecondition(lock.status())) {
    return absl::FailedPreconditionError(options_.directory + ": a cluster runs here already");
  }
  if (!lock.ok()) return lock.status();
  lock_ = *std::move(lock);
  if (options_.restore) Q_RETURN_IF_ERROR(options_.restore(*this));
  options_.secure |= files_.Exists(security_folder() + "/authority");
  if (options_.secure) Q_RETURN_IF_ERROR(MakeCertificates());
  for (LocalNode& node : nodes_) {
    Q_RETURN_IF_ERROR(files_.CreateDirectories(node.data_directory));
    Q_RETURN_IF_ERROR(WriteConfig(node));
    FormatOptions format{cluster_id_, node.id, /*ignore_formatted=*/true};
    Q_RETURN_IF_ERROR(FormatDirectories(files_, {node.data_directory}, format, random).status());
    std::vector<std::string> arguments = {options_.binary, "server",
                                          node.directory + "/server.properties"};
    if (options_.chaos) {
      const std::string switches = node.directory + "/switches";
      Q_ASSIGN_OR_RETURN(node.switches,
                         ChaosSwitches::Open(files_, switches, OpenMode::kCreateFresh));
      const std::string named = absl::StrFormat("%s=%s", ChaosSwitches::kVariable, switches);
      arguments.insert(arguments.begin(), {"/usr/bin/env", named});
    }
    node.process = std::make_unique<ChildProcess>(arguments, node.directory + "/server.log");
  }
  return options_.chaos ? WriteLinks() : absl::OkStatus();
}

absl::Status LocalCluster::MakeCertificates() {
  SecurityRequest request;
  request.directory = security_folder();
  request.users = {kFirstUser};
  request.servers = bootstrap();
  for (const LocalNode& node : nodes_) request.nodes.push_back({node.id, {kHost, "localhost"}});
  Q_RETURN_IF_ERROR(MakeSecurityFolder(files_, request, PosixClock().WallNow()).status());
  if (!options_.chaos) return absl::OkStatus();
  OpenSslSecretSource secrets;
  password_ = NewPassword(secrets);
  return SendClientsTo(bootstrap());
}

absl::Status LocalCluster::SendClientsTo(const std::string& servers) {
  QCHECK(!password_.empty());
  return WriteLogin(files_, {security_folder(), kFirstUser, password_, servers});
}

std::string LocalCluster::user_folder() const {
  if (!options_.secure) return "";
  return password_.empty() ? FolderOfUser(security_folder(), kFirstUser)
                           : FolderOfLogin(security_folder(), kFirstUser);
}

absl::StatusOr<ClusterAccess> LocalCluster::access() const {
  if (!options_.secure) return ClusterAccess::WithoutLogin(bootstrap());
  return ClusterAccess::ByFile(bootstrap(), user_folder() + "/client.properties");
}

absl::StatusOr<std::string> LocalCluster::SecuritySettingsFor(const LocalNode& node) const {
  Q_ASSIGN_OR_RETURN(std::string text, files_.ReadFile(FolderOfNode(security_folder(), node.id) +
                                                       "/server.properties"));
  if (password_.empty()) return text;
  absl::StrAppendFormat(
      &text,
      "listener.name.sasl_ssl.ssl.client.auth=none\n"
      "sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512,PLAIN\n"
      "listener.name.sasl_ssl.plain.sasl.jaas.config=%s required user_%s=\"%s\";\n"
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n"
      "super.users=User:%s\n",
      kPlainModule, kFirstUser, password_, kFirstUser);
  return text;
}

absl::Status LocalCluster::WriteConfig(const LocalNode& node) {
  std::string voters;
  for (const LocalNode& voter : nodes_) {
    voters += absl::StrFormat("%s%d@%s", voters.empty() ? "" : ",", voter.id.value(),
                              voter.controller.ToString());
  }
  const int replication = std::min(3, options_.nodes);
  const int in_sync = MinInSync(options_.nodes);
  const char* const protocol = !options_.secure    ? "PLAINTEXT"
                               : password_.empty() ? "SSL"
                                                   : "SASL_SSL";
  std::string text = absl::StrFormat(
      "# Written by quorate quickstart; replaced at each start.\n"
      "process.roles=broker,controller\n"
      "node.id=%d\n"
      "listeners=%s://%s,CONTROLLER://%s\n"
      "controller.listener.names=CONTROLLER\n"
      "controller.quorum.voters=%s\n"
      "log.dirs=%s\n"
      "default.replication.factor=%d\n"
      "min.insync.replicas=%d\n"
      "offsets.topic.replication.factor=%d\n"
      "transaction.state.log.replication.factor=%d\n"
      "transaction.state.log.min.isr=%d\n"
      "group.initial.rebalance.delay.ms=0\n"
      "quorate.http.listener=%s\n",
      node.id.value(), protocol, node.client.ToString(), node.controller.ToString(), voters,
      node.data_directory, replication, in_sync, replication, replication, in_sync,
      node.http.ToString());
  if (options_.chaos) {
    absl::StrAppendFormat(&text, "quorate.internal.listener=%s\n%s", node.followers.ToString(),
                          kPromptExpiry);
    text += kPromptRebalances;
  }
  if (node.registry) {
    absl::StrAppendFormat(&text, "%s=%s\n", kRegistryListenerKey,
                          RegistryUrl(*node.registry, options_.secure));
    if (!password_.empty()) text += "listener.name.http.ssl.client.auth=none\n";
  }
  const std::string path = node.directory + "/server.properties";
  if (!options_.secure) return files_.WriteFileAtomically(path, text);
  Q_ASSIGN_OR_RETURN(const std::string protection, SecuritySettingsFor(node));
  return WritePrivately(files_, path, text + protection);
}

absl::Status LocalCluster::Start() {
  for (LocalNode& node : nodes_) Q_RETURN_IF_ERROR(StartNode(node));
  return absl::OkStatus();
}

absl::Status LocalCluster::StartNode(LocalNode& node) {
  node.wanted = true;
  node.is_killed = false;
  node.started = SteadyClock::now();
  return node.process->Start();
}

std::string LocalCluster::HandleDeath(LocalNode& node, const std::string& how) {
  const auto now = SteadyClock::now();
  std::string line = absl::StrFormat("node %d %s", node.id.value(), how);
  if (node.held) {
    node.ordered = false;
    node.quick_deaths = 0;
    return line + "; it stays down until it is told to start";
  }
  if (!options_.restart && !node.ordered) {
    node.wanted = false;
    return line + "; not restarted (--no-restart)";
  }
  const bool quick = !std::exchange(node.ordered, false) && now - node.started < kQuickDeath;
  node.quick_deaths = quick ? node.quick_deaths + 1 : 0;
  if (node.quick_deaths >= kMaxQuickDeaths) {
    node.wanted = false;
    node.gave_up = true;
    return absl::StrFormat(
        "%s; died %d times soon after its start and stays down. Its last log lines in %s:\n"
        "%s",
        line, node.quick_deaths, node.process->log_path(),
        Tail(files_, node.process->log_path(), 5));
  }
  // The first restart is immediate, so that a kill costs little.
  node.start_due = now + RestartDelay(std::max(node.quick_deaths - 1, 0));
  return line + "; restarting it";
}

std::vector<std::string> LocalCluster::Supervise() {
  std::vector<std::string> events;
  for (LocalNode& node : nodes_) {
    if (const absl::Status ended = EndTimedFaults(node, SteadyClock::now()); !ended.ok()) {
      events.push_back(absl::StrFormat("node %d not healed: %s", node.id.value(), ended.message()));
    }
    if (std::optional<std::string> how = node.process->Reap()) {
      events.push_back(HandleDeath(node, *how));
    }
    if (node.absence_end.has_value() && *node.absence_end <= SteadyClock::now()) {
      node.absence_end.reset();
      IgnoreError(Signal(node, "start"), "it cannot fail");
    }
    if (node.wanted && !node.held && !node.process->running() &&
        SteadyClock::now() >= node.start_due) {
      if (absl::Status started = StartNode(node); !started.ok()) {
        events.push_back(absl::StrFormat("node %d not started: %s", node.id.value(),
                                         std::string(started.message())));
        node.start_due = SteadyClock::now() + milliseconds(1000);
      }
    }
  }
  return events;
}

void LocalCluster::Kill(NodeId id) {
  for (LocalNode& node : nodes_) {
    if (node.id != id) continue;
    node.is_killed = true;
    node.process->Signal(SIGKILL);
  }
}

absl::Status LocalCluster::Order(NodeId id, std::string_view order, bool anyway,
                                 const FaultTiming& timing) {
  const auto node = std::find_if(nodes_.begin(), nodes_.end(),
                                 [id](const LocalNode& one) { return one.id == id; });
  if (node == nodes_.end()) {
    return absl::NotFoundError(
        absl::StrFormat("no node %d: there are %d", id.value(), nodes_.size()));
  }
  const bool takes_out = order == "halt" || order == "stop" || order == "pause" ||
                         order == "isolate" || order == "stall-disk";
  const bool is_timed = timing.duration > Micros(0);
  if (takes_out && !is_timed && !anyway) Q_RETURN_IF_ERROR(CheckMajorityWithout(*node));
  for (const char* fault :
       {"isolate", "fill-disk", "slow-disk", "stall-disk", "slow-network", "reset-links", "heal"}) {
    if (order == fault) return Afflict(*node, order, timing);
  }
  // Of two absences that overlap, the later end counts. Any other order ends the earlier one.
  const auto earlier = std::exchange(node->absence_end, std::nullopt);
  if (is_timed)
    node->absence_end =
        std::max(earlier.value_or(SteadyClock::now()), SteadyClock::now() + timing.duration);
  return Signal(*node, is_timed && order == "kill" ? "halt" : order);
}

absl::Status LocalCluster::CheckMajorityWithout(const LocalNode& without) const {
  const auto left = std::count_if(nodes_.begin(), nodes_.end(), [&without](const LocalNode& node) {
    return &node != &without && !node.held && !node.paused && !node.isolated &&
           node.stall_end != SteadyClock::time_point::max();
  });
  if (2 * left > static_cast<int64_t>(nodes_.size())) return absl::OkStatus();
  return WithReason(
      absl::FailedPreconditionError(absl::StrFormat(
          "%d of %d nodes would be left, too few to accept writes; --anyway overrides this", left,
          nodes_.size())),
      ErrorReason::kLosesMajority);
}

absl::Status LocalCluster::Signal(LocalNode& node, std::string_view order) {
  ChildProcess& process = *node.process;
  if (order == "pause" || order == "resume") {
    node.paused = order == "pause";
    process.Signal(node.paused ? SIGSTOP : SIGCONT);
  } else if (order == "start") {
    node.held = false;
    node.wanted = true;
    node.gave_up = false;
    node.start_due = {};
    if (std::exchange(node.paused, false)) process.Signal(SIGCONT);
  } else if (order == "kill" || order == "halt" || order == "stop" || order == "restart") {
    node.ordered = process.running();
    node.held = order == "halt" || order == "stop";
    node.paused = false;
    node.is_killed |= order == "kill" || order == "halt";
    process.Signal(node.is_killed ? SIGKILL : SIGTERM);
    process.Signal(SIGCONT);  // one that stands still does not hear the other
  } else {
    return absl::InvalidArgumentError(
        absl::StrFormat("'%s': kill, halt, stop, start, restart, pause, resume, isolate, "
                        "fill-disk, slow-disk, stall-disk, slow-network, reset-links or heal "
                        "is expected",
                        order));
  }
  return absl::OkStatus();
}

std::vector<std::string> LocalCluster::Stop(int timeout_ms) {
  std::vector<std::string> problems;
  const auto deadline = SteadyClock::now() + milliseconds(timeout_ms);
  for (LocalNode& node : nodes_) {
    node.wanted = false;
    IgnoreError(EndTimedFaults(node, SteadyClock::time_point::max()),
                "a node that cannot stop is killed and reported");
    node.process->Signal(SIGTERM);
    node.process->Signal(SIGCONT);  // one that stands still does not hear the other
  }
  for (LocalNode& node : nodes_) {
    if (!node.process->running()) continue;
    const auto left =
        std::chrono::duration_cast<milliseconds>(deadline - SteadyClock::now()).count();
    const std::string how = node.process->WaitOrKill(static_cast<int>(std::max<int64_t>(left, 0)));
    if (how != "exited with 0" && !node.is_killed) {
      problems.push_back(absl::StrFormat("node %d %s", node.id.value(), how));
    }
  }
  return problems;
}

std::string LocalCluster::bootstrap() const {
  std::string list;
  for (const LocalNode& node : nodes_) {
    list += (list.empty() ? "" : ",") + node.client.ToString();
  }
  return list;
}

std::string LocalCluster::http() const {
  std::string list;
  for (const LocalNode& node : nodes_) {
    list += (list.empty() ? "http://" : ",http://") + node.http.ToString();
  }
  return list;
}

std::string LocalCluster::registry_urls() const {
  std::string list;
  for (const LocalNode& node : nodes_) {
    if (node.registry)
      list += (list.empty() ? "" : ",") + RegistryUrl(*node.registry, options_.secure);
  }
  return list;
}

bool LocalCluster::alive() const {
  return std::any_of(nodes_.begin(), nodes_.end(),
                     [](const LocalNode& node) { return node.wanted || node.process->running(); });
}

}  // namespace quorate
