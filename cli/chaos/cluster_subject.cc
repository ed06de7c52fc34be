#include "cli/chaos/cluster_subject.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/deleted_topics.h"
#include "admin/features.h"
#include "admin/quorum.h"
#include "admin/topics.h"
#include "base/posix/own_binary.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "cli/chaos/chaos_options.h"
#include "cli/chaos/probe_session.h"
#include "cli/terminal/output.h"
#include "client/blocking/admin_client.h"
#include "cluster/kept_clusters.h"
#include "cluster/quickstart/quickstart_client.h"
#include "security/keys/authority.h"

namespace quorate {
namespace {

constexpr int kSubjectTimeoutMs = 10'000;
constexpr std::chrono::hours kLifeOfAuthority{48};  // longer than any run

absl::StatusOr<std::unique_ptr<AdminClient>> ConnectPast(const ClusterSubject& subject) {
  return AdminClient::Connect(subject.brokers, kSubjectTimeoutMs);
}

// The brokers; a node program is not told of dedicated controllers by `all`.
absl::StatusOr<std::vector<NodeId>> BrokerIdsOf(const ClusterSubject& subject) {
  Q_ASSIGN_OR_RETURN(const auto client, ConnectPast(subject));
  Q_ASSIGN_OR_RETURN(const auto metadata, MetadataOf(*client, {}));
  std::vector<NodeId> ids;
  ids.reserve(metadata.brokers.size());
  for (const auto& broker : metadata.brokers) ids.emplace_back(broker.node_id);
  std::ranges::sort(ids);
  return ids;
}

absl::StatusOr<std::set<NodeId>> VotersOf(const ClusterSubject& subject) {
  Q_ASSIGN_OR_RETURN(const auto client, ConnectPast(subject));
  Q_ASSIGN_OR_RETURN(const QuorumView quorum, DescribeQuorum(*client));
  std::set<NodeId> ids;
  for (const QuorumReplicaView& one : quorum.replicas) {
    if (one.voter) ids.emplace(one.node_id);
  }
  return ids;
}

}  // namespace

absl::StatusOr<ClusterSubject> ClusterSubject::StartOwn(const CertificateOptions& options) {
  KeepOptions keep;
  keep.binary = OwnBinary();
  keep.nodes = options.nodes;
  keep.start_proxy = StartChaosProxyOfPlan;
  keep.secure = options.secure;
  keep.owner = getpid();
  Q_ASSIGN_OR_RETURN(const KeptCluster cluster, StartKeptCluster(keep));
  ClusterSubject subject;
  subject.is_own = true;
  subject.bootstrap = cluster.bootstrap;
  subject.control.url = cluster.chaos_url;
  Q_ASSIGN_OR_RETURN(const std::vector<Endpoint> brokers, subject.control.Brokers());
  Q_ASSIGN_OR_RETURN(subject.brokers,
                     ClusterAccess::ByFile(ListOf(brokers), cluster.command_config()));
  subject.control.login = subject.brokers;
  subject.of_proxy = subject.brokers.security().keys;
  return subject;
}

absl::StatusOr<ClusterSubject> ClusterSubject::StandBefore(const CertificateOptions& options,
                                                           uint64_t seed, StopSignal& stop) {
  ClusterSubject subject;
  Q_ASSIGN_OR_RETURN(subject.brokers,
                     ClusterAccess::ByFile(options.bootstrap, options.command_config));
  if (subject.brokers.security().uses_tls()) {
    // Only the workload comes to this proxy, so an authority of this process will do.
    const int64_t now_ms = PosixClock().WallNow();
    Q_ASSIGN_OR_RETURN(const Authority authority,
                       Authority::Make("Quorate chaos", now_ms, kLifeOfAuthority));
    Q_ASSIGN_OR_RETURN(subject.of_proxy, IssueKeysOfProxy(authority, now_ms));
  }
  ChaosHost::Options host;
  host.shown = subject.of_proxy;
  host.login = subject.brokers;
  Q_ASSIGN_OR_RETURN(host.proxy.brokers, ParseServers(options.bootstrap));
  Q_RETURN_IF_ERROR(CheckPassesProxy(subject.brokers.security()));
  host.proxy.seed = seed;
  subject.has_processes = !options.node_program.empty();
  if (subject.has_processes) {
    host.ordered_nodes = BrokerIdsOf(subject).value_or(std::vector<NodeId>());
    std::set<NodeId> nodes = VotersOf(subject).value_or(std::set<NodeId>());
    nodes.insert(host.ordered_nodes.begin(), host.ordered_nodes.end());
    subject.program = std::make_shared<NodeProgram>(options.node_program, nodes, stop, SayOnStderr);
    Q_RETURN_IF_ERROR(subject.program->Check());
    host.order_node = [program = subject.program](NodeId node, const std::string& order) {
      return program->Run(node, order);
    };
  }
  LogErrors();
  Q_ASSIGN_OR_RETURN(subject.proxy, ChaosHost::Start(host));
  subject.bootstrap = subject.proxy->bootstrap();
  subject.control = {subject.proxy->url(), subject.brokers};
  // A call may have to wait for one that brings another node back.
  subject.control.order_timeout_ms = 2 * NodeProgram::kTimeoutMs;
  return subject;
}

absl::StatusOr<ClusterSubject> ClusterSubject::AttachToQuickstart() {
  ClusterSubject subject;
  Q_ASSIGN_OR_RETURN(subject.control, QuickstartControl());
  Q_ASSIGN_OR_RETURN(const std::vector<int32_t> withheld,
                     WithheldQuickstartNodes(*subject.control.quickstart));
  if (!withheld.empty()) {
    return absl::FailedPreconditionError(absl::StrFormat(
        "node %d is stopped or paused; run `quorate chaos do start %d` or `quorate chaos do resume "
        "%d` first",
        withheld[0], withheld[0], withheld[0]));
  }
  subject.brokers = subject.control.login;
  subject.bootstrap = subject.brokers.servers();
  return subject;
}

absl::StatusOr<sim::WorkloadAccess> ClusterSubject::WorkloadAccess() const {
  if (control.quickstart) return DirectAccess(brokers.security());
  ClientSecurity security = brokers.security();
  security.keys = {};
  security.keys.trusted = of_proxy.trusted;
  return DirectAccess(security);
}

absl::Status ClusterSubject::Describe(sim::WorkloadOptions* workload) const {
  Q_ASSIGN_OR_RETURN(workload->bootstrap, ParseServers(bootstrap));
  Q_ASSIGN_OR_RETURN(const auto client, ConnectPast(*this));
  Q_ASSIGN_OR_RETURN(const auto metadata, MetadataOf(*client, {}));
  workload->replicas = static_cast<int16_t>(std::clamp<size_t>(metadata.brokers.size(), 1, 3));
  // A broker that is too old to list its features lacks this one.
  const auto features = DescribeFeatures(*client).value_or(kafka::ApiVersionsResponse());
  workload->has_transactions_v2 =
      std::ranges::any_of(features.finalized_features, [](const auto& feature) {
        return feature.name == "transaction.version" && feature.max_version_level >= 2;
      });
  return absl::OkStatus();
}

absl::Status ClusterSubject::CheckHealth() const {
  Q_ASSIGN_OR_RETURN(const auto client, ConnectPast(*this));
  Q_ASSIGN_OR_RETURN(const auto metadata, MetadataOfAll(*client));
  for (const auto& topic : metadata.topics) {
    for (const auto& one : topic.partitions) {
      if (one.leader_id >= 0 && one.isr_nodes.size() >= one.replica_nodes.size()) continue;
      return absl::FailedPreconditionError(
          absl::StrFormat("%s-%d is %s, so no fault was injected", topic.name.value_or(""),
                          one.partition_index, one.leader_id < 0 ? "offline" : "under-replicated"));
    }
  }
  return absl::OkStatus();
}

absl::Status ClusterSubject::BringNodesBack() const {
  if (program != nullptr) return program->BringNodesBack();
  if (!has_processes) return absl::OkStatus();
  if (is_own) Q_RETURN_IF_ERROR(control.Inject(kAllNodes, {.name = "heal"}));
  return control.Inject(kAllNodes, {.name = "start"});
}

absl::Status ClusterSubject::RemoveTopics(const std::string& prefix) const {
  Q_ASSIGN_OR_RETURN(const auto client, ConnectPast(*this));
  Q_ASSIGN_OR_RETURN(const auto metadata, MetadataOfAll(*client));
  std::vector<std::string> names;
  for (const auto& topic : metadata.topics) {
    if (topic.name.value_or("").starts_with(prefix)) names.push_back(topic.name.value_or(""));
  }
  return DeleteTopics(*client, names).status();
}

}  // namespace quorate
