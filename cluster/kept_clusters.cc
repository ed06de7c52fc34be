#include "cluster/kept_clusters.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/functional/function_ref.h"
#include "absl/strings/str_format.h"
#include "base/json_fields.h"
#include "base/json_parse.h"
#include "base/posix/child_process.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_random.h"
#include "base/status_macros.h"
#include "cluster/cluster_directory.h"
#include "cluster/local_cluster.h"
#include "cluster/readiness.h"
#include "cluster/runtime_directory.h"
#include "cluster/security_folder.h"
#include "node/stop_signal.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr int kReadyTimeoutMs = 30'000;
constexpr int kRestoredTimeoutMs = 120'000;
constexpr int kStopTimeoutMs = 15'000;
constexpr int kEndTimeoutMs = 20'000;
constexpr int kSuperviseMs = 20;
constexpr char kMemory[] = "/dev/shm";
constexpr char kEntry[] = ".json";

// Each cluster has ten client ports of its own. Those 1,000 above them are its controllers', those
// 10,000 above its followers', those 11,000 above serve HTTP: none of them is another cluster's,
// and all lie below the ports that connections get by themselves.
constexpr int kFirstPort = 12'000;
constexpr int kPortsOfOne = 10;
constexpr int kSlots = 500;

int PortOf(int slot) {
  constexpr int kInARow = 1'000 / kPortsOfOne;
  return kFirstPort + slot / kInARow * 2'000 + slot % kInARow * kPortsOfOne;
}

std::string LockPath(const std::string& registry, int port) {
  return absl::StrFormat("%s/%d.lock", registry, port);
}

json ToJson(const KeptCluster& cluster) {
  return {{"name", cluster.name},
          {"keeper", cluster.keeper},
          {"bootstrap_servers", cluster.bootstrap},
          {"http", cluster.http},
          {"chaos_url", cluster.chaos_url},
          {"directory", cluster.directory},
          {"user", cluster.user},
          {"temporary", cluster.temporary},
          {"registry_urls", cluster.registry_urls}};
}

absl::StatusOr<KeptCluster> FromJson(const std::string& text) {
  const json entry = ParseJson(text);
  if (!entry.is_object()) return absl::DataLossError("not the entry of a cluster");
  KeptCluster cluster;
  JsonFields fields(entry);
  fields.ReadOptional("name", &cluster.name);
  fields.ReadOptional("keeper", &cluster.keeper);
  fields.ReadOptional("bootstrap_servers", &cluster.bootstrap);
  fields.ReadOptional("http", &cluster.http);
  fields.ReadOptional("chaos_url", &cluster.chaos_url);
  fields.ReadOptional("directory", &cluster.directory);
  fields.ReadOptional("user", &cluster.user);
  fields.ReadOptional("temporary", &cluster.temporary);
  fields.ReadOptional("registry_urls", &cluster.registry_urls);
  if (!fields.ok()) return absl::DataLossError(fields.error());
  return cluster;
}

bool HasEnded(int process) {
  pollfd entry{process, POLLIN, 0};
  return poll(&entry, 1, 0) != 0;
}

// A running cluster with its lock and its place; ended by the destructor.
struct Kept {
  std::unique_ptr<FileLock> lock;
  std::unique_ptr<ClusterDirectory> directory;
  std::unique_ptr<LocalCluster> cluster;
  int port = 0;
};

absl::StatusOr<Kept> Prepare(const KeepOptions& options, const std::string& registry,
                             const std::function<bool()>& is_abandoned, FileSystem& files,
                             Random& random) {
  Kept kept;
  Q_ASSIGN_OR_RETURN(kept.directory,
                     ClusterDirectory::Make(options.directory, TemporaryBaseOf(options), files));
  LocalClusterOptions of_cluster;
  of_cluster.binary = options.binary;
  of_cluster.directory = kept.directory->path();
  of_cluster.chaos = options.start_proxy != nullptr;
  of_cluster.secure = options.secure;
  of_cluster.schema_registry = options.schema_registry;
  if (options.restore)
    of_cluster.restore = [&options, is_abandoned](const LocalCluster& cluster) {
      return options.restore(cluster, is_abandoned);
    };
  Q_ASSIGN_OR_RETURN(of_cluster.nodes,
                     LocalCluster::NodesFor(files, options.directory, options.nodes));
  const int64_t first = random.Between(0, kSlots - 1);
  for (int i = 0; i < kSlots; ++i) {
    kept.port = PortOf(static_cast<int>((first + i) % kSlots));
    absl::StatusOr<std::unique_ptr<FileLock>> lock = files.Lock(LockPath(registry, kept.port));
    if (absl::IsFailedPrecondition(lock.status())) continue;  // another cluster's
    if (!lock.ok()) return lock.status();
    of_cluster.port = kept.port;
    absl::StatusOr<std::unique_ptr<LocalCluster>> cluster =
        LocalCluster::Create(of_cluster, files, random);
    if (absl::IsAlreadyExists(cluster.status())) continue;  // somebody else listens there
    if (!cluster.ok()) return cluster.status();
    kept.lock = *std::move(lock);
    kept.cluster = *std::move(cluster);
    return kept;
  }
  return absl::ResourceExhaustedError("no ports are free for another cluster");
}

// Supervises until it is told to end, or its owner has.
void Supervise(LocalCluster& cluster, ClusterProxy* chaos, StopSignal& signals, int owner) {
  while (cluster.alive() && (owner < 0 || !HasEnded(owner))) {
    if (chaos != nullptr) chaos->RunOrders(cluster);
    cluster.Supervise();
    if (signals.Wait(kSuperviseMs)) return;
  }
}

// The keeper's life; `told` hears once how the start went, which the command reads from `report`.
absl::Status Keep(const KeepOptions& options, const std::string& registry, int report,
                  absl::FunctionRef<bool(const KeptCluster&)> told) {
  StopSignal signals(StopSignal::Kind::kProcess);
  // The command's handler has taken a signal that came before.
  if (options.is_interrupted && options.is_interrupted()) signals.Notify();
  int owner = -1;
  if (options.owner > 0) {
    Q_ASSIGN_OR_RETURN(owner, OpenProcess(options.owner));
  }
  PosixFileSystem files;
  PosixRandom random;
  // A pipe without a reader polls as an error.
  const auto is_abandoned = [&] {
    return signals.Wait(0) || HasEnded(report) || (owner >= 0 && HasEnded(owner));
  };
  Q_ASSIGN_OR_RETURN(Kept kept, Prepare(options, registry, is_abandoned, files, random));
  Q_RETURN_IF_ERROR(kept.cluster->Start());
  const bool is_restored = options.restore != nullptr;
  Q_RETURN_IF_ERROR(WaitUntilReady(
      *kept.cluster, signals, is_restored ? kRestoredTimeoutMs : kReadyTimeoutMs, is_restored));
  std::unique_ptr<ClusterProxy> chaos;
  if (options.start_proxy != nullptr) {
    const uint64_t seed = options.chaos_seed != 0 ? options.chaos_seed : random.Next();
    Q_ASSIGN_OR_RETURN(chaos, options.start_proxy(*kept.cluster, files, seed));
  }
  const KeptCluster cluster{std::to_string(kept.port),
                            getpid(),
                            chaos == nullptr ? kept.cluster->bootstrap() : chaos->bootstrap(),
                            kept.cluster->http(),
                            chaos == nullptr ? "" : chaos->url(),
                            kept.directory->path(),
                            kept.cluster->user_folder(),
                            kept.directory->temporary(),
                            kept.cluster->registry_urls()};
  const std::string entry = registry + "/" + cluster.name + kEntry;
  const absl::Cleanup forget = [&] { unlink(entry.c_str()); };
  Q_RETURN_IF_ERROR(files.WriteFileAtomically(entry, ToJson(cluster).dump()));
  if (told(cluster)) Supervise(*kept.cluster, chaos.get(), signals, owner);
  // Data that stays is closed in order; the other is not worth the time.
  if (!cluster.temporary) kept.cluster->Stop(kStopTimeoutMs);
  kept.cluster.reset();
  kept.directory.reset();
  return absl::OkStatus();
}

// In the new process: of what it inherited it keeps `report` alone. Whoever reads the output of the
// command that started it would else wait for its end.
[[noreturn]] void RunKeeper(const KeepOptions& options, const std::string& registry, int report) {
  setsid();
  signal(SIGPIPE, SIG_IGN);
  const int nothing = open("/dev/null", O_RDWR);
  for (const int descriptor : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    dup2(nothing, descriptor);
  }
  const unsigned kept = static_cast<unsigned>(report);
  if (kept > 3) close_range(3, kept - 1, 0);
  close_range(kept + 1, ~0U, 0);
  const auto tell = [report](const json& text) {
    const std::string line = text.dump();
    const bool heard = write(report, line.data(), line.size()) == static_cast<ssize_t>(line.size());
    close(report);
    return heard;
  };
  const absl::Status status = Keep(
      options, registry, report, [&](const KeptCluster& cluster) { return tell(ToJson(cluster)); });
  if (!status.ok()) tell({{"code", status.code()}, {"error", std::string(status.message())}});
  _exit(status.ok() ? 0 : 1);
}

// After an interruption, it waits until the keeper has cleaned up.
absl::StatusOr<std::string> AwaitReport(const KeepOptions& options, pid_t keeper, int report) {
  std::string text;
  while (!options.is_interrupted || !options.is_interrupted()) {
    pollfd entry{report, POLLIN, 0};
    if (poll(&entry, 1, kSuperviseMs) <= 0) continue;
    char piece[4096];
    const ssize_t got = read(report, piece, sizeof(piece));
    if (got > 0) text.append(piece, static_cast<size_t>(got));
    if (got == 0 || (got < 0 && errno != EINTR)) return text;
  }
  kill(keeper, SIGTERM);
  waitpid(keeper, nullptr, 0);
  return absl::CancelledError("interrupted");
}

}  // namespace

std::string TemporaryBaseOf(const KeepOptions& options) {
  return options.in_memory ? kMemory : TemporaryBase();
}

absl::StatusOr<KeptCluster> StartKeptCluster(const KeepOptions& options) {
  if (options.in_memory && access(kMemory, W_OK) != 0) {
    return absl::FailedPreconditionError(
        absl::StrFormat("%s: %s, and --memory needs it", kMemory, strerror(errno)));
  }
  Q_ASSIGN_OR_RETURN(const std::string registry, MakeRuntimeDirectory());
  Q_RETURN_IF_ERROR(KeptClusters().status());  // removes what dead ones left
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return absl::InternalError(strerror(errno));
  const pid_t keeper = fork();
  if (keeper == 0) RunKeeper(options, registry, ends[1]);
  const int error = errno;
  close(ends[1]);
  const absl::Cleanup close_end = [&] { close(ends[0]); };
  if (keeper < 0) return absl::InternalError(absl::StrFormat("fork: %s", strerror(error)));
  Q_ASSIGN_OR_RETURN(const std::string text, AwaitReport(options, keeper, ends[0]));
  const json said = ParseJson(text);
  if (said.is_object() && said.contains("error")) {
    return absl::Status(static_cast<absl::StatusCode>(said.value("code", 13)),
                        said.value("error", ""));
  }
  return FromJson(text);
}

absl::StatusOr<std::vector<KeptCluster>> KeptClusters() {
  Q_ASSIGN_OR_RETURN(const std::string registry, MakeRuntimeDirectory());
  PosixFileSystem files;
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(registry));
  std::vector<KeptCluster> running;
  for (const std::string& name : names) {
    if (!name.ends_with(kEntry)) continue;
    const std::string entry = registry + "/" + name;
    const absl::StatusOr<std::string> text = files.ReadFile(entry);
    if (absl::IsNotFound(text.status())) continue;  // it has just ended
    if (!text.ok()) return text.status();
    const absl::StatusOr<KeptCluster> cluster = FromJson(*text);
    const std::string lock_path = registry + "/" + name.substr(0, name.rfind('.')) + ".lock";
    const auto lock = files.Lock(lock_path);
    if (!lock.ok()) {
      if (cluster.ok()) running.push_back(*cluster);
      continue;
    }
    // Its keeper was killed, and its nodes with it.
    if (cluster.ok() && cluster->temporary) Q_RETURN_IF_ERROR(files.RemoveTree(cluster->directory));
    unlink(entry.c_str());
  }
  return running;
}

absl::Status EndKeptCluster(const KeptCluster& cluster) {
  const absl::StatusOr<int> keeper = OpenProcess(cluster.keeper);
  if (absl::IsNotFound(keeper.status())) return absl::OkStatus();  // it has ended by itself
  if (!keeper.ok()) return keeper.status();
  const absl::Cleanup close_keeper = [&] { close(*keeper); };
  kill(cluster.keeper, SIGTERM);
  pollfd entry{*keeper, POLLIN, 0};
  if (poll(&entry, 1, kEndTimeoutMs) == 1) return absl::OkStatus();
  return absl::DeadlineExceededError(absl::StrFormat(
      "cluster %s has not ended; its keeper is process %d", cluster.name, cluster.keeper));
}

}  // namespace quorate
