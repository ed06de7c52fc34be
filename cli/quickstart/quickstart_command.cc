// quorate quickstart: a cluster on this machine with one command.
#include "cli/quickstart/quickstart_command.h"

#include <signal.h>

#include <chrono>
#include <memory>

#include "absl/strings/str_format.h"
#include "base/posix/own_binary.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_random.h"
#include "cli/demo/demo.h"
#include "cli/quickstart/quickstart_banner.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "cluster/cluster_directory.h"
#include "cluster/local_cluster.h"
#include "cluster/quickstart/quickstart_supervisor.h"
#include "cluster/readiness.h"
#include "node/stop_signal.h"

namespace quorate {
namespace {

constexpr int kReadyTimeoutMs = 30000;
constexpr int kStopTimeoutMs = 15000;
constexpr int kSuperviseMs = 20;

struct QuickstartOptions {
  int nodes = 0;  // 0 = not given
  int port = 9092;
  std::string directory;
  bool no_restart = false;
  bool secure = false;
  bool schema_registry = false;
  bool demo = false;
  DemoOptions demo_options;
};

void Say(const std::string& line) {
  PrintLine(line);
  FlushOutput();
}

// Supervises until a signal, or until every node is down for good.
// `supervisor` may be null.
int SuperviseUntilStopped(LocalCluster& cluster, QuickstartSupervisor* supervisor,
                          StopSignal& signals) {
  while (true) {
    if (supervisor != nullptr) supervisor->Serve();
    for (const std::string& event : cluster.Supervise()) Say(event);
    if (!cluster.alive()) {
      Say("All nodes are down.");
      return kExitFailed;
    }
    if (signals.Wait(kSuperviseMs)) return kExitDone;
  }
}

int StopCluster(LocalCluster& cluster) {
  Say("Stopping...");
  const std::vector<std::string> problems = cluster.Stop(kStopTimeoutMs);
  for (const std::string& problem : problems) Say("  " + problem);
  Say(problems.empty() ? "All nodes stopped cleanly." : "Some nodes did not stop cleanly.");
  return problems.empty() ? kExitDone : kExitFailed;
}

int Quickstart(const QuickstartOptions& options, const std::string& program) {
  // The cluster has to be stopped also when nobody reads on, as after Ctrl-C with `| tee log`.
  signal(SIGPIPE, SIG_IGN);
  StopSignal signals(
      StopSignal::Kind::kProcess);  // before any child: SIGINT and SIGTERM wait in line from now on
  PosixFileSystem files;
  PosixRandom random;
  const absl::StatusOr<int> nodes = LocalCluster::NodesFor(files, options.directory, options.nodes);
  if (!nodes.ok()) return ReportError("quickstart", nodes.status());
  auto directory = ClusterDirectory::Make(options.directory, TemporaryBase(), files);
  if (!directory.ok()) return ReportError("quickstart", directory.status());
  LocalClusterOptions cluster_options;
  cluster_options.binary = OwnBinary();
  cluster_options.directory = (*directory)->path();
  cluster_options.nodes = *nodes;
  cluster_options.port = options.port;
  cluster_options.restart = !options.no_restart;
  cluster_options.secure = options.secure;
  cluster_options.schema_registry = options.schema_registry;
  auto cluster = LocalCluster::Create(cluster_options, files, random);
  if (!cluster.ok()) return ReportError("quickstart", cluster.status());
  const auto started = std::chrono::steady_clock::now();
  if (absl::Status status = (*cluster)->Start(); !status.ok()) {
    return ReportError("quickstart", status);
  }
  const absl::Status ready = WaitUntilReady(**cluster, signals, kReadyTimeoutMs);
  if (absl::IsCancelled(ready)) return StopCluster(**cluster);
  if (!ready.ok()) {
    ReportError("quickstart", ready,
                (*directory)->temporary()
                    ? std::string("quorate quickstart --dir DIRECTORY   # keeps the logs")
                    : "less " + ShellWord((*directory)->path() + "/node-1/server.log"));
    StopCluster(**cluster);
    return kExitNoAnswer;
  }
  const auto elapsed = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::steady_clock::now() - started);
  int code = kExitDone;
  if (options.demo) {
    Say(absl::StrFormat("Demo on %d nodes, ready after %d ms.", *nodes, elapsed.count()));
    code = RunDemo(**cluster, signals, options.demo_options);
  } else {
    const auto supervisor = QuickstartSupervisor::Start(**cluster, files);
    if (!supervisor.ok()) {
      SayOnStderr("warning: `quorate chaos` cannot reach this cluster: " +
                  Printable(std::string(supervisor.status().message())));
    }
    for (const std::string& line :
         QuickstartBanner(**cluster, **directory, elapsed.count(), program))
      Say(line);
    code = SuperviseUntilStopped(**cluster, supervisor.ok() ? supervisor->get() : nullptr, signals);
  }
  const int stopped = StopCluster(**cluster);
  return code != kExitDone ? code : stopped;
}

}  // namespace

void RegisterQuickstartCommand(Command app, const std::string& program) {
  auto options = std::make_shared<QuickstartOptions>();
  Command command = app.AddCommand(
      "quickstart", "Start a cluster on this machine; each node is both controller and broker");
  command
      .Add("--nodes", &options->nodes, "How many nodes (default: as many as --dir holds, else 3)")
      .Between(1, 9);
  command.Add("--port", &options->port, "Port of the first node; the others follow").ShowDefault();
  command.Add("--dir", &options->directory, "Keep data and logs here and reuse them in later runs");
  command.AddFlag("--no-restart", &options->no_restart,
                  "Do not restart nodes that exit, unless a chaos command ended them");
  command.AddFlag("--secure", &options->secure, "Use mutual TLS (mTLS) for clients and nodes");
  command.AddFlag("--schema-registry", &options->schema_registry,
                  "Also serve a schema registry; the first three nodes get a port for it");
  Option demo =
      command.AddFlag("--demo", &options->demo,
                      "Produce the package index, kill nodes meanwhile, check every record");
  command
      .Add("--records", &options->demo_options.max_records,
           "Demo: maximum number of records (0 = all)")
      .Needs(demo);
  command
      .Add("--rate", &options->demo_options.records_per_second,
           "Demo: records per second (0 = unlimited)")
      .ShowDefault()
      .Needs(demo);
  command.OnRun([options, program] { return Quickstart(*options, program); });
  command.Footer(
      "All ports are on 127.0.0.1. Node 1 uses --port for clients, +1000 for controllers, +10000\n"
      "for replication (or any free port if that is in use) and +11000 for health and metrics:\n"
      "9092, 10092, 19092 and 20092. Each further node adds 1 to these ports.\n\n"
      "Examples:\n"
      "  quorate quickstart\n"
      "  quorate quickstart --nodes 1 --port 19092\n"
      "  quorate quickstart --dir ./data\n"
      "  quorate quickstart --demo");
}

}  // namespace quorate
