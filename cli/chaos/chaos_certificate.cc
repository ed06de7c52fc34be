#include "cli/chaos/chaos_certificate.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/deleted_topics.h"
#include "admin/topics.h"
#include "base/posix/own_binary.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_random.h"
#include "base/printable.h"
#include "base/random.h"
#include "base/status_macros.h"
#include "chaos/results/result_line.h"
#include "chaos/runner/chaos_host.h"
#include "chaos/workload/live_workload.h"
#include "cli/chaos/chaos_failures.h"
#include "cli/chaos/chaos_options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "cluster/child_process.h"
#include "cluster/kept_clusters.h"
#include "cluster/quickstart/quickstart_client.h"
#include "metadata/config/config_text.h"
#include "node/config/config_keys.h"
#include "node/stop_signal.h"
#include "security/keys/authority.h"
#include "security/tls/tls_context.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr int kCertificateRequestTimeoutMs = 10'000;
constexpr int kCertificatePollMs = 100;
constexpr int kOrderTimeoutMs = 30'000;
// The next failure comes once the cluster is over the latest, or after so long.
constexpr Micros kCertificateTimeout = std::chrono::seconds(60);
constexpr std::chrono::hours kLifeOfAuthority{48};  // longer than any run

// The cluster that is judged, with a proxy before it.
struct Subject {
  std::unique_ptr<ChaosHost> proxy;  // null: the cluster's keeper has it
  std::string bootstrap;             // for clients, through the proxy
  ClusterAccess brokers;             // past it
  TlsKeys of_proxy;                  // its `trusted` vouch for the proxy, if there is TLS
  ChaosControl control;
  bool has_processes = true;  // that can be killed
};

absl::Status OrderByProgram(const std::string& program, NodeId node, const std::string& order) {
  ChildProcess process({program, std::to_string(node.value()), order}, /*log_path=*/"");
  Q_RETURN_IF_ERROR(process.Start());
  const std::string how = process.WaitOrKill(kOrderTimeoutMs);
  if (how == "exited with 0") return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrFormat("%s %d %s: %s", program, node.value(), order, how));
}

absl::StatusOr<Subject> StartOwn(const CertificateOptions& options) {
  KeepOptions keep;
  keep.binary = OwnBinary();
  keep.nodes = options.nodes;
  keep.start_proxy = StartChaosProxy;
  keep.secure = options.secure;
  keep.owner = getpid();
  Q_ASSIGN_OR_RETURN(const KeptCluster cluster, StartKeptCluster(keep));
  Subject subject;
  subject.bootstrap = cluster.bootstrap;
  subject.control.url = cluster.chaos_url;
  Q_ASSIGN_OR_RETURN(const std::vector<Endpoint> brokers, subject.control.Brokers());
  Q_ASSIGN_OR_RETURN(subject.brokers,
                     ClusterAccess::ByFile(ListOf(brokers), cluster.command_config()));
  subject.control.login = subject.brokers;
  subject.of_proxy = subject.brokers.security().keys;
  return subject;
}

absl::StatusOr<std::vector<Endpoint>> ParseServers(const std::string& list) {
  std::vector<Endpoint> servers;
  for (const std::string& server : SplitList(list)) {
    const std::optional<Endpoint> at = ParseServer(server);
    if (!at) {
      return absl::InvalidArgumentError(
          absl::StrFormat("--bootstrap-server %s: HOST:PORT is expected", Printable(server)));
    }
    servers.push_back(*at);
  }
  if (servers.empty()) return absl::InvalidArgumentError("--bootstrap-server names no server");
  return servers;
}

absl::StatusOr<Subject> StandBefore(const CertificateOptions& options, uint64_t seed) {
  Subject subject;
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
  host.proxy.seed = seed;
  if (!options.node_program.empty()) {
    host.order_node = [program = options.node_program](NodeId node, const std::string& order) {
      return OrderByProgram(program, node, order);
    };
  }
  LogErrors();
  Q_ASSIGN_OR_RETURN(subject.proxy, ChaosHost::Start(host));
  subject.bootstrap = subject.proxy->bootstrap();
  subject.control = {subject.proxy->url(), subject.brokers};
  subject.has_processes = !options.node_program.empty();
  return subject;
}

absl::StatusOr<Subject> AttachToQuickstart() {
  Subject subject;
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

// The workload logs in through the proxy as the user who asks the brokers past it.
absl::StatusOr<sim::WorkloadAccess> AccessFor(const Subject& subject) {
  const ClientSecurity& security = subject.brokers.security();
  sim::WorkloadAccess access;
  if (security.uses_sasl()) {
    access.login = security.credentials();
  }
  if (!security.uses_tls()) return access;
  TlsSettings tls;
  tls.side = TlsSide::kClient;
  tls.keys.trusted = subject.of_proxy.trusted;
  if (subject.control.quickstart) tls.keys = security.keys;
  Q_ASSIGN_OR_RETURN(access.tls, TlsContext::Make(tls));
  return access;
}

absl::StatusOr<int16_t> ReplicasOf(const ClusterAccess& brokers) {
  Q_ASSIGN_OR_RETURN(const auto client,
                     AdminClient::Connect(brokers, kCertificateRequestTimeoutMs));
  Q_ASSIGN_OR_RETURN(const auto answer, MetadataOf(*client, {}));
  return static_cast<int16_t>(std::clamp<size_t>(answer.brokers.size(), 1, 3));
}

// Topics that the workload made go with it: the cluster may be somebody's.
absl::Status RemoveTopics(const ClusterAccess& brokers, const std::string& prefix) {
  Q_ASSIGN_OR_RETURN(const auto client,
                     AdminClient::Connect(brokers, kCertificateRequestTimeoutMs));
  Q_ASSIGN_OR_RETURN(const auto answer, MetadataOfAll(*client));
  std::vector<std::string> names;
  for (const auto& topic : answer.topics) {
    if (topic.name.value_or("").starts_with(prefix)) names.push_back(*topic.name);
  }
  return DeleteTopics(*client, names).status();
}

class Judging {
 public:
  Judging(const CertificateOptions& options, uint64_t seed, const Subject& subject,
          StopSignal& stop)
      : options_(options),
        subject_(subject),
        stop_(stop),
        random_(seed),
        name_(absl::StrFormat("quorate-chaos-%x", PosixRandom().Next())),
        names_(name_) {}

  // ERRORS: kCancelled; why there is nothing to judge.
  absl::StatusOr<sim::WorkloadOutcome> Run() {
    sim::WorkloadOptions workload;
    workload.name = name_;
    workload.seed = random_.Next();
    workload.exact_watermarks = options_.bootstrap.empty();
    Q_ASSIGN_OR_RETURN(workload.bootstrap, ParseServers(subject_.bootstrap));
    Q_ASSIGN_OR_RETURN(workload.replicas, ReplicasOf(subject_.brokers));
    Q_ASSIGN_OR_RETURN(const sim::WorkloadAccess access, AccessFor(subject_));
    Q_ASSIGN_OR_RETURN(const auto live, sim::LiveWorkload::Start(workload, access,
                                                                 [this] { return stop_.Wait(0); }));
    Failures failures(subject_.control, subject_.brokers, names_, *live, random_);
    Q_RETURN_IF_ERROR(Break(failures, *live));
    if (!subject_.control.quickstart)
      Q_RETURN_IF_ERROR(subject_.control.Ask("DELETE", "/v1/rules").status());
    Say("Reading back and checking all records");
    Q_ASSIGN_OR_RETURN(sim::WorkloadOutcome outcome, live->Finish());
    for (sim::FailureGaps& one : outcome.gaps) one.failures -= refused_[one.kind];
    std::erase_if(outcome.gaps, [](const auto& one) { return one.failures + one.gaps == 0; });
    return outcome;
  }

  const std::string& name() const { return name_; }

 private:
  // On stderr where stdout is for a program.
  void Say(const std::string& line) {
    if (options_.output == "json") {
      SayOnStderr(line);
    } else {
      PrintLine(line);
      FlushOutput();
    }
  }

  // Round after round, each kind once, in an order of its own.
  absl::Status Break(Failures& failures, sim::LiveWorkload& live) {
    const MonoTime begin = clock_.Now();
    const MonoTime end = begin + Micros(static_cast<int64_t>(options_.minutes * 60e6));
    std::vector<FailureKind> kinds =
        failures.Kinds(subject_.has_processes, /*own_nodes=*/options_.starts_cluster());
    Say(absl::StrFormat("Injecting faults for %g s, while clients produce, consume and commit",
                        options_.minutes * 60));
    int injected = 0;
    while (true) {
      for (size_t i = kinds.size(); i > 1; --i) std::swap(kinds[i - 1], kinds[random_.Below(i)]);
      for (const FailureKind& kind : kinds) {
        if (clock_.Now() >= end) return absl::OkStatus();
        live.OnFailure(kind.what);
        const int64_t second = (clock_.Now() - begin) / std::chrono::seconds(1);
        const absl::StatusOr<std::string> done = kind.run();
        if (!done.ok()) ++refused_[kind.what];
        Say(absl::StrFormat("%d:%02d  %-8s  %s: %s", second / 60, second % 60,
                            done.ok() ? absl::StrFormat("fault %d", ++injected) : "skipped",
                            kind.what, done.ok() ? *done : std::string(done.status().message())));
        Q_RETURN_IF_ERROR(WaitUntilOver(failures));
      }
    }
  }

  absl::Status WaitUntilOver(Failures& failures) {
    const MonoTime end = clock_.Now() + kCertificateTimeout;
    while (clock_.Now() < end) {
      if (stop_.Wait(kCertificatePollMs)) return absl::CancelledError("interrupted");
      const absl::StatusOr<bool> over = failures.AreOver();
      if (over.ok() && *over) return absl::OkStatus();  // else a broker may be on its way up
    }
    Say("  the cluster has not recovered after a minute");
    return absl::OkStatus();
  }

  const PosixClock clock_;
  const CertificateOptions& options_;
  const Subject& subject_;
  StopSignal& stop_;
  SeededRandom random_;
  std::map<std::string, size_t> refused_;  // failures that did not come about, by kind
  const std::string name_;
  const sim::WorkloadNames names_;
};

json CertificateJson(const sim::WorkloadOutcome& outcome, uint64_t seed) {
  json violations = json::array();
  for (const sim::Violation& one : outcome.violations) {
    violations.push_back({{"promise", one.checker}, {"text", one.text}});
  }
  json failures = json::array();
  for (const sim::FailureGaps& one : outcome.gaps) {
    failures.push_back({{"failure", one.kind},
                        {"times", one.failures},
                        {"gaps", one.gaps},
                        {"p50_ms", one.p50.count()},
                        {"p99_ms", one.p99.count()},
                        {"longest_ms", one.longest.count()}});
  }
  return {{"schema", "quorate.chaos.certificate/1"},
          {"seed", seed},
          {"violations", violations},
          {"violation_count", outcome.violation_count},
          {"failures", failures},
          {"records_written", outcome.written},
          {"records_read", outcome.read},
          {"offsets_committed", outcome.commits},
          {"transactions_committed", outcome.transactions}};
}

void PrintOutcome(const sim::WorkloadOutcome& outcome, uint64_t seed, size_t times) {
  std::vector<std::vector<std::string>> rows;
  for (const sim::FailureGaps& one : outcome.gaps) {
    const auto length = [&one](Millis time) {
      return one.gaps == 0 ? "-" : std::to_string(time.count());
    };
    rows.push_back({one.kind, std::to_string(one.failures), std::to_string(one.gaps),
                    length(one.p50), length(one.p99), length(one.longest)});
  }
  PrintTable({"FAILURE", "TIMES", "GAPS", "P50 MS", "P99 MS", "LONGEST MS"}, rows);
  PrintLine("A gap is 100 ms or more without an acknowledged write; the times are those of gaps.");
  for (const sim::Violation& one : outcome.violations) {
    PrintLine(absl::StrFormat("violation: %s: %s", one.checker, Printable(one.text)));
  }
  const chaos::TestOutcome verdict = outcome.violation_count > 0 ? chaos::TestOutcome::kFailed
                                     : times == 0                ? chaos::TestOutcome::kInconclusive
                                                                 : chaos::TestOutcome::kPassed;
  PrintLine(chaos::ResultLine(
      verdict,
      absl::StrFormat("%s injected, %s; %d records written, %d reads checked, %d offsets "
                      "and %d transactions committed; seed %d",
                      Counted(static_cast<int64_t>(times), "fault"),
                      Counted(static_cast<int64_t>(outcome.violation_count), "violation"),
                      outcome.written, outcome.read, outcome.commits, outcome.transactions, seed)));
}

int ReportCertificate(const CertificateOptions& options, const sim::WorkloadOutcome& outcome,
                      uint64_t seed) {
  size_t times = 0;
  for (const sim::FailureGaps& one : outcome.gaps) times += one.failures;
  if (options.output == "json") {
    PrintJson(CertificateJson(outcome, seed));
  } else {
    PrintOutcome(outcome, seed, times);
  }
  if (outcome.violation_count > 0) return kExitProblemsFound;
  return times == 0 ? kExitPartly : kExitDone;
}

}  // namespace

void AddCertificateOptions(Command run, CertificateOptions* options) {
  run.Add("--seed", &options->seed, "Random seed for the order of failures");
  Option cluster = run.Add(
      "--bootstrap-server", &options->bootstrap,
      "Test this existing Quorate or Apache Kafka cluster (host:port,...) instead of starting one");
  Option secure =
      run.AddFlag(
             "--secure", &options->secure,
             "Enable TLS and authentication; the client settings are in $QUORATE_COMMAND_CONFIG")
          .Excludes(cluster);
  run.AddFlag("--quickstart", &options->quickstart,
              "Test the running quickstart cluster instead of starting one")
      .Excludes(cluster)
      .Excludes(secure)
      .Excludes(run.Get("--nodes"));
  AddConfigOption(run, &options->command_config, "Client properties file for that cluster")
      .Needs(cluster);
  run.Add("--node-program", &options->node_program,
          "Executable that kills and restarts the nodes of that cluster, called with NODE ACTION")
      .Needs(cluster);
}

int RunCertificate(const CertificateOptions& options) {
  const uint64_t seed = options.seed != 0 ? options.seed : PosixRandom().Next() >> 32;
  const bool own = options.starts_cluster();
  absl::StatusOr<Subject> subject = own ? StartOwn(options) : Subject();
  StopSignal stop(StopSignal::Kind::kProcess);
  if (!own) subject = options.quickstart ? AttachToQuickstart() : StandBefore(options, seed);
  if (!subject.ok()) {
    const bool has_none = options.quickstart && absl::IsNotFound(subject.status());
    return ReportError("no cluster to test", subject.status(),
                       has_none ? "quorate quickstart" : "");
  }
  Judging certificate(options, seed, *subject, stop);
  const absl::StatusOr<sim::WorkloadOutcome> outcome = certificate.Run();
  // Those that show a broken promise stay.
  if (!own && !(outcome.ok() && outcome->violation_count > 0)) {
    const absl::Status removed = RemoveTopics(subject->brokers, certificate.name());
    if (!removed.ok()) ReportError("the test topics were not deleted", removed);
  }
  if (!own && outcome.ok() && outcome->violation_count > 0)
    SayOnStderr("note: the topics " + certificate.name() + "-* are kept as evidence");
  if (absl::IsCancelled(outcome.status())) return kExitInterrupted;
  if (!outcome.ok()) {
    ReportError("the test did not finish", outcome.status());
    if (options.output != "json")
      PrintLine(
          chaos::ResultLine(chaos::TestOutcome::kInconclusive, absl::StrFormat("seed %d", seed)));
    return kExitFailed;
  }
  return ReportCertificate(options, *outcome, seed);
}

}  // namespace quorate
