// quorate kubernetes scale: carries out a ScalePlan before the pods change, and tidies up after.
#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/nodes.h"
#include "base/posix/child_process.h"
#include "base/posix/own_binary.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "cli/broker/move_calls.h"
#include "cli/kubernetes/internal_topics_plan.h"
#include "cli/kubernetes/kubernetes_commands.h"
#include "cli/kubernetes/scale_plan.h"
#include "cli/shared/metadata_source.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cluster/node_access.h"
#include "cluster/quorum_client.h"
#include "controller/balance.h"
#include "metadata/drains.h"
#include "node/own_host.h"

namespace quorate {
namespace {

constexpr Micros kScalePollInterval = Millis(500);

struct ScaleOptions {
  ClientOptions client;
  std::string file;
  ReleaseShape shape;
  bool is_after = false;
  bool is_optional = false;
};

// Repeats `step` until it succeeds, or until `seconds` are over; returns its last result.
absl::Status Persist(int seconds, absl::FunctionRef<absl::Status()> step) {
  const PosixClock clock;
  const MonoTime deadline = clock.Now() + std::chrono::seconds(seconds);
  absl::Status status = step();
  for (; !status.ok() && clock.Now() < deadline; status = step())
    std::this_thread::sleep_for(kScalePollInterval);
  return status;
}

// One run of the command against one cluster.
class ReleaseScaler {
 public:
  explicit ReleaseScaler(const ScaleOptions* options) : options_(*options) {}

  absl::Status Run() {
    PosixFileSystem files;
    std::vector<std::string> warnings;
    Q_ASSIGN_OR_RETURN(const ServerConfig config,
                       LoadNodeConfig(files, options_.file, {}, &warnings));
    controllers_ = ControllersIn(config);
    internal_topics_ = InternalTopicSettingsOf(config);
    Q_ASSIGN_OR_RETURN(certificates_, RpcCertificatesOf(config));
    // Afterwards the pods may be restarting, and a release that had one node has no other.
    const int seconds = options_.is_after ? 120 : options_.is_optional ? 5 : 60;
    const absl::Status seen = Persist(seconds, [this] { return Look(); });
    if (seen.ok()) return options_.is_after ? Finish() : Prepare();
    const std::string why = "the cluster does not respond: " + std::string(seen.message());
    if (!options_.is_optional)
      return absl::UnavailableError("nodes, brokers and quorum.convert cannot change now, as " +
                                    why);
    PrintLine("Nothing was checked, as " + why);
    return absl::OkStatus();
  }

 private:
  absl::Status Look() {
    Q_ASSIGN_OR_RETURN(quorum_,
                       QueryLeader(controllers_, options_.client.timeout_ms, certificates_));
    Q_ASSIGN_OR_RETURN(image_, ReadPresentImage(options_.client));
    return absl::OkStatus();
  }

  absl::Status Change(int32_t broker, BrokerChange change) const {
    return RunOnce(options_.client, ChangeBroker, broker, change, /*dry_run=*/false);
  }

  absl::Status Change(const VoterChange& change) const {
    const absl::Status status = ChangeVoters(controllers_, change, 10'000, certificates_);
    // An earlier attempt may have succeeded.
    return absl::IsAlreadyExists(status) || absl::IsNotFound(status) ? absl::OkStatus() : status;
  }

  // The command shows its progress, and waits for the reassignments.
  static absl::Status Drain(int32_t broker) {
    ChildProcess command({OwnBinary(), "broker", "drain", std::to_string(broker)}, "");
    Q_RETURN_IF_ERROR(command.Start());
    while (!command.Reap()) std::this_thread::sleep_for(Millis(100));
    return command.has_succeeded()
               ? absl::OkStatus()
               : absl::AbortedError(absl::StrFormat("broker %d was not drained", broker));
  }

  absl::Status Prepare() {
    Q_ASSIGN_OR_RETURN(const ScalePlan plan, PlanScale(options_.shape, image_, quorum_));
    if (plan.converts) {
      PrintLine("Converting the quorum to a dynamic one.");
      VoterChange upgrade;
      upgrade.kind = VoterChange::Kind::kUpgrade;
      Q_RETURN_IF_ERROR(Persist(30, [&] { return Change(upgrade); }));
    }
    // All are marked first, so that no replica moves to a broker that leaves next.
    for (const int32_t id : plan.leaving_brokers)
      Q_RETURN_IF_ERROR(Persist(30, [&] { return Change(id, BrokerChange::kDrain); }));
    for (const int32_t id : plan.leaving_brokers)
      Q_RETURN_IF_ERROR(Persist(30, [id] { return Drain(id); }));
    for (const int32_t id : plan.leaving_voters) {
      PrintLine(absl::StrFormat("Removing voter %d.", id));
      VoterChange removal;
      removal.kind = VoterChange::Kind::kRemove;
      removal.voter.node = NodeId(id);
      Q_RETURN_IF_ERROR(Persist(30, [&] { return Change(removal); }));
    }
    return absl::OkStatus();
  }

  // A new volume joins by itself. One that was kept from before a removal has to be added.
  absl::Status AddVoters() {
    Q_RETURN_IF_ERROR(Look());
    absl::Status all = absl::OkStatus();
    for (int32_t id = 0; id < options_.shape.nodes; ++id) {
      const auto is_voter = [id](const QuorumReplicaView& one) {
        return one.node_id == id && one.voter;
      };
      if (std::ranges::any_of(quorum_.replicas, is_voter)) continue;
      all = absl::UnavailableError(absl::StrFormat("node %d does not vote yet", id));
      for (const QuorumReplicaView& one : quorum_.replicas) {
        const auto directory = Uuid::Parse(one.directory_id);
        if (one.node_id != id || !FollowsNow(quorum_, one) || !directory) continue;
        VoterChange addition;
        addition.voter = {NodeId(id), *directory};
        addition.endpoint = controllers_.at(id);
        Q_RETURN_IF_ERROR(Change(addition));
      }
    }
    return all;
  }

  // Succeeds once the internal topics have their replicas. A failed Look changes nothing, so an
  // upgrade that needs no reassignment does not depend on the pods that it restarts.
  absl::Status GrowInternalTopics() {
    IgnoreError(Look(), "the last image serves");
    Q_ASSIGN_OR_RETURN(const InternalTopicsPlan plan,
                       PlanInternalTopics(internal_topics_, options_.shape, image_));
    if (!plan.targets.empty()) {
      for (const auto& [name, target] : plan.targets) {
        if (growing_topics_.insert(name.first).second)
          PrintLine("Adding replicas to " + name.first + ".");
      }
      // The configs come first, because the next run finds nothing to do once the replicas exist.
      if (!plan.configs.empty())
        Q_RETURN_IF_ERROR(RunOnce(options_.client, ChangeConfigs, plan.configs, /*dry_run=*/false));
      Q_RETURN_IF_ERROR(MoveCalls(options_.client).Move(plan.targets, kUsualMoveSpeed));
      return absl::UnavailableError("the internal topics do not have their new replicas yet");
    }
    for (const std::string& name : growing_topics_) {
      const TopicImage* const topic = image_.FindTopicByName(name);
      if (topic == nullptr) continue;
      for (const auto& [index, state] : topic->partitions) {
        if (!state.move.empty())
          return absl::UnavailableError("the new replicas of " + name + " are not in sync yet");
      }
    }
    return absl::OkStatus();
  }

  absl::Status Finish() {
    if (const absl::Status added = Persist(120, [this] { return AddVoters(); }); !added.ok())
      SayOnStderr("warning: " + std::string(added.message()));
    const std::vector<int32_t> leaving = LeavingBrokers(options_.shape, image_);
    for (const int32_t id : leaving) {
      PrintLine(absl::StrFormat("Unregistering broker %d once it has stopped.", id));
      Q_RETURN_IF_ERROR(Persist(600, [&] {
        Q_RETURN_IF_ERROR(Look());
        return image_.FindBroker(NodeId(id)) == nullptr ? absl::OkStatus()
                                                        : Change(id, BrokerChange::kRemove);
      }));
    }
    for (const auto& [id, broker] : image_.brokers()) {
      if (IsDrained(image_, id) && std::ranges::count(leaving, id.value()) == 0)
        PrintLine(absl::StrFormat("Broker %d is drained; to use it: quorate broker undrain %d",
                                  id.value(), id.value()));
    }
    return Persist(600, [this] { return GrowInternalTopics(); });
  }

  const ScaleOptions& options_;
  std::vector<Endpoint> controllers_;  // by node id
  RpcCertificates certificates_;
  std::vector<InternalTopicSettings> internal_topics_;
  std::set<std::string> growing_topics_;  // to which this run has added replicas
  QuorumView quorum_;
  MetadataImage image_;
};

}  // namespace

void RegisterScaleCommand(Command kubernetes) {
  auto options = std::make_shared<ScaleOptions>();
  ReleaseShape& shape = options->shape;
  Command scale = kubernetes.AddCommand(
      "scale", "Drain the brokers and remove the voters that a release is about to lose");
  scale.Add("-c,--config", &options->file, "server.properties that names all voters, in order")
      .Required();
  scale.Add("--voter-set", &shape.voter_set, "The StatefulSet of the voters").Required();
  scale.Add("--broker-set", &shape.broker_set, "The StatefulSet of the other brokers").Required();
  scale.Add("--nodes", &shape.nodes, "The new number of voters").Required().Between(1, 9);
  scale.Add("--brokers", &shape.brokers, "The new number of other brokers").Between(0, 10'000);
  scale.AddFlag("--dedicated", &shape.are_dedicated, "The voters are no brokers");
  scale.AddFlag("--convert", &shape.may_convert, "Make a static quorum dynamic");
  scale.AddFlag("--after", &options->is_after,
                "The pods have changed: add voters and replicas of internal topics, and unregister "
                "the old brokers");
  scale.AddFlag("--if-reachable", &options->is_optional, "Succeed if the cluster does not respond");
  AddServerOptions(scale, &options->client);
  scale.OnRun([options]() -> int {
    const absl::Status status = ReleaseScaler(options.get()).Run();
    return status.ok() ? kExitDone : ReportError("release not scaled", status);
  });
  scale.Footer(
      "Example:\n  quorate kubernetes scale -c server.properties --voter-set q --broker-set "
      "q-broker --nodes 3");
}

}  // namespace quorate
