#include "cli/chaos/chaos_failures.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "admin/topics.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "chaos/rule.h"
#include "client/blocking/admin_client.h"
#include "metadata/config/config_text.h"
#include "node/config/config_keys.h"

namespace quorate {
namespace {

constexpr int kFailureTimeoutMs = 10'000;
constexpr Micros kStorm = std::chrono::seconds(3);
// A broker keeps its leaderships during the short stall, and is fenced during the long one.
constexpr Micros kShortStall = std::chrono::seconds(3);
constexpr Micros kLongStall = std::chrono::seconds(12);
constexpr Micros kSlowNetwork = std::chrono::seconds(5);

// The workload takes any other error for a mistake of the cluster.
bool ExpectsError(const chaos::Rule& rule) {
  using enum kafka::KafkaError;
  const kafka::KafkaError error = rule.effect.error;
  const bool is_of_leader = error == kNotLeaderOrFollower || error == kKafkaStorageError;
  const auto expects = [&](kafka::ApiKey api) {
    if (api == kafka::ApiKey::kFetch) return is_of_leader;
    return api == kafka::ApiKey::kProduce &&
           (is_of_leader || error == kRequestTimedOut || error == kNotEnoughReplicas ||
            error == kNotEnoughReplicasAfterAppend);
  };
  return !rule.apis.empty() && std::ranges::all_of(rule.apis, expects);
}

}  // namespace

absl::Status CheckClusterStep(const chaos::PlanStep& step, const CertificateOptions& options) {
  using Kind = chaos::PlanStep::Kind;
  if (step.kind == Kind::kWait) return absl::OkStatus();
  if (step.kind == Kind::kClock)
    return absl::InvalidArgumentError("it would delete records that the test has to read back");
  if (step.kind == Kind::kEvent) {
    const bool needs_nodes = step.what != "expire" && step.what != "fence" &&
                             step.what != "outage" && step.what != "reject-writes";
    if (needs_nodes && !options.bootstrap.empty() && options.node_program.empty())
      return absl::InvalidArgumentError("on this cluster it needs --node-program");
    return absl::OkStatus();
  }
  if (step.kind != Kind::kRule)
    return absl::InvalidArgumentError("it needs an application: give its command after --");
  if (options.quickstart)
    return absl::InvalidArgumentError("rules need a proxy, and the quickstart cluster has none");
  Q_ASSIGN_OR_RETURN(const chaos::Rule rule,
                     chaos::ParseRule(absl::StrReplaceAll(step.what, {{"{", ""}, {"}", ""}})));
  if (rule.effect.kind != chaos::Effect::Kind::kError || ExpectsError(rule))
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      "without an application, the test would blame the cluster for this error. It takes "
      "NOT_LEADER_OR_FOLLOWER and KAFKA_STORAGE_ERROR for produce and fetch, and "
      "NOT_ENOUGH_REPLICAS and REQUEST_TIMED_OUT for produce");
}

Failures::Failures(const ChaosControl& control, ClusterAccess brokers,
                   const sim::WorkloadNames& names, sim::LiveWorkload& workload, Random& random)
    : control_(control),
      brokers_(std::move(brokers)),
      names_(names),
      workload_(workload),
      random_(random) {}

std::vector<FailureKind> Failures::Kinds(bool processes, bool own_nodes) {
  std::vector<FailureKind> kinds;
  if (!control_.quickstart) kinds = OfAnswers();
  std::ranges::move(OfClients(), std::back_inserter(kinds));
  if (processes) {
    std::vector<FailureKind> more = OfProcesses();
    std::move(more.begin(), more.end(), std::back_inserter(kinds));
  }
  if (own_nodes) std::ranges::move(OfDisksAndLinks(), std::back_inserter(kinds));
  return kinds;
}

std::vector<FailureKind> Failures::OfAnswers() {
  return {
      Rule("Brokers reject writes", "produce -> NOT_ENOUGH_REPLICAS"),
      Rule("Produce responses are lost", "produce share=50% -> close after"),
      Rule("Writes time out but take effect", "produce share=50% -> REQUEST_TIMED_OUT after"),
      Rule("Brokers reject fetches", "fetch -> NOT_LEADER_OR_FOLLOWER"),
      Rule("Commit responses are lost",
           "offset-commit,txn-offset-commit,end-txn share=50% -> close after"),
      Rule("Connections close", "any share=10% -> close"),
      Rule("Connections stop responding", "any share=2% -> silence"),
      Rule("Responses are truncated", "any share=5% -> half"),
      Rule("All responses are slow", "any -> slow 300ms"),
  };
}

std::vector<FailureKind> Failures::OfClients() {
  return {
      Event("A group member expires", "expire", [this] { return names_.group; }),
      Event("A producer is fenced", "fence", [this] { return names_.transactional_id; }),
      {"Topics are created and deleted",
       [this]() -> absl::StatusOr<std::string> {
         workload_.Invoke(&sim::Workload::Storm, kStorm);
         return std::string("admin requests for 3s");
       }},
  };
}

std::vector<FailureKind> Failures::OfProcesses() {
  const auto leader = [this] { return "leader:" + Partition(); };
  return {
      Event("A leader crashes", "kill", leader),
      Event("A coordinator crashes", "kill", [this] { return "coordinator:" + names_.group; }),
      Event("The controller crashes", "kill", [] { return std::string("controller"); }),
      Event("A leader restarts", "restart", leader),
      Event("A leader stalls", "move-leader", [this] { return Partition(); }),
      Event("A coordinator stalls", "move-coordinator", [this] { return names_.group; }),
      Event("A leader loses unreplicated records", "lose-tail", [this] { return Partition(); }),
  };
}

std::vector<FailureKind> Failures::OfDisksAndLinks() {
  const auto leader = [this] { return "leader:" + Partition(); };
  const auto controller = [] { return std::string("controller"); };
  return {
      Event("A leader's disk stalls for 3 s", "stall-disk", leader, kShortStall),
      Event("A leader's disk stalls for 12 s", "stall-disk", leader, kLongStall),
      Event("The controller's disk stalls for 3 s", "stall-disk", controller, kShortStall),
      Event("A leader's network is slow", "slow-network", leader, kSlowNetwork),
      Event("The controller's network is slow", "slow-network", controller, kSlowNetwork),
      Event("A leader's links are reset", "reset-links", leader),
      Event("The controller's links are reset", "reset-links", controller),
  };
}

FailureKind Failures::Rule(const std::string& what, const std::string& rule,
                           const std::string& life) {
  absl::Duration duration;
  QCHECK(absl::ParseDuration(life, &duration));
  return {what,
          [this, rule, life]() -> absl::StatusOr<std::string> {
            Q_RETURN_IF_ERROR(control_.Ask("POST", "/v1/rules?for=" + life, rule).status());
            return rule;
          },
          absl::ToChronoMicroseconds(duration)};
}

absl::StatusOr<std::string> Failures::Do(const ChaosEvent& event) {
  if (event.name == "expire") workload_.Invoke(&sim::Workload::BeginExpiry);
  absl::StatusOr<std::string> done = DoChaosEvent(control_, event);
  if (event.name == "expire") workload_.Invoke(&sim::Workload::EndExpiry);
  if (done.ok()) event_end_ = std::max(event_end_, clock_.Now() + event.timing.span());
  return done;
}

FailureKind Failures::Event(const std::string& what, const std::string& event,
                            std::function<std::string()> target, Micros duration) {
  return {what,
          [this, event, duration, target = std::move(target)] {
            return Do({.name = event, .target = target(), .timing = {duration}});
          },
          duration};
}

FailureKind Failures::OfStep(const chaos::PlanStep& step) {
  const auto with_names = [this](const std::string& text) {
    return absl::StrReplaceAll(
        text, {{"{topic}", names_.records}, {"{group}", names_.group}, {"{client}", "*"}});
  };
  if (step.kind == chaos::PlanStep::Kind::kRule)
    return Rule(step.title, with_names(step.what), step.life);
  const ChaosEvent event{step.what, with_names(step.target), step.anyway, step.timing};
  return {step.title, [this, event] { return Do(event); }, step.timing.span(), step.is_fault()};
}

std::string Failures::Partition() {
  return absl::StrFormat("%s/%d", names_.records, random_.Below(sim::kRecordPartitions));
}

absl::StatusOr<bool> Failures::AreOver() {
  if (clock_.Now() < event_end_) return false;
  Q_ASSIGN_OR_RETURN(const bool has_rules, control_.HasLiveRules());
  if (has_rules) return false;
  // One that was just started answers by what it knew before.
  for (const std::string& broker : SplitList(brokers_.servers())) {
    Q_ASSIGN_OR_RETURN(const bool whole, IsWhole(broker));
    if (!whole) return false;
  }
  return true;
}

absl::StatusOr<bool> Failures::IsWhole(const std::string& broker) {
  Q_ASSIGN_OR_RETURN(const auto client,
                     AdminClient::Connect(brokers_.At(broker), kFailureTimeoutMs));
  Q_ASSIGN_OR_RETURN(const auto answer,
                     MetadataOf(*client, {names_.records, names_.accounts, names_.keys}));
  return std::ranges::all_of(answer.topics, [](const auto& topic) {
    return std::ranges::all_of(topic.partitions, [](const auto& one) {
      return one.leader_id >= 0 && one.isr_nodes.size() == one.replica_nodes.size();
    });
  });
}

}  // namespace quorate
