// quorate upgrade turn: waits until the active controller lets this node stop.
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "cli/broker/broker_commands.h"
#include "cli/shared/metadata_source.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/blocking_stream.h"
#include "cluster/node_access.h"
#include "cluster/quorum_client.h"
#include "node/own_host.h"

namespace quorate {
namespace {

constexpr char kNoTurn[] = "no turn";
constexpr int kAskMs = 2000;

struct TurnOptions {
  std::string file;
  int max_wait_s = 600;
};

bool AcceptsConnections(const BrokerListener& listener) {
  return BlockingStream::Connect({listener.host, listener.port}, kAskMs).ok();
}

// A wrong advertised address must not reach all brokers. A listener counts only if this broker
// finds itself there, since it may be for another network, or be the one to correct.
std::string UnreachableBroker(const MetadataImage& image, NodeId node) {
  if (!image.IsUnfenced(node)) return "";
  for (const BrokerListener& own : image.FindBroker(node)->listeners) {
    for (const auto& [id, broker] : image.brokers()) {
      const BrokerListener* other = broker.FindListener(own.name);
      if (id == node || broker.fenced || other == nullptr || AcceptsConnections(*other)) continue;
      if (!AcceptsConnections(own)) break;
      return absl::StrFormat("broker %d does not respond at %s:%d", id.value(), other->host,
                             other->port);
    }
  }
  return "";
}

// The brokers come first: a turn that is held would keep the unreachable one from restarting.
absl::StatusOr<RestartCheck> TryTurn(const ServerConfig& config,
                                     const RpcCertificates& certificates) {
  const auto image = ReadLastImage({.directory = config.metadata_log_dir, .client = {}});
  std::string unreachable = image.ok() ? UnreachableBroker(*image, config.node_id) : "";
  if (!unreachable.empty()) return RestartCheck{.waits_for = std::move(unreachable)};
  auto turn = TakeRestartTurn(ControllersIn(config), config.node_id, kAskMs, certificates);
  if (turn.ok() && turn->waits_for.empty() && !image.ok()) {
    SayOnStderr("warning: the other brokers' addresses were not checked: " +
                Printable(std::string(image.status().message())));
  }
  return turn;
}

int AwaitTurn(const TurnOptions& options) {
  constexpr Micros kAskInterval = Millis(500);
  constexpr Micros kMaxLeaderless = Millis(8000);  // An election takes far less.
  PosixFileSystem files;
  std::vector<std::string> warnings;  // The server has said them.
  const absl::StatusOr<ServerConfig> config = LoadNodeConfig(files, options.file, {}, &warnings);
  if (!config.ok()) return ReportUsage(kNoTurn, config.status());
  const absl::StatusOr<RpcCertificates> certificates = RpcCertificatesOf(*config);
  if (!certificates.ok()) return ReportError(kNoTurn, certificates.status());
  const PosixClock clock;
  const MonoTime deadline = clock.Now() + std::chrono::seconds(options.max_wait_s);
  MonoTime last_response = clock.Now();
  for (std::string said;; std::this_thread::sleep_for(kAskInterval)) {
    const absl::StatusOr<RestartCheck> waits = TryTurn(*config, *certificates);
    if (waits.ok() && waits->waits_for.empty()) {
      for (const std::string& outage : waits->costs)
        SayOnStderr("warning: until this node is back, " + Printable(outage));
      PrintLine(absl::StrFormat("node %d may stop now", config->node_id.value()));
      return kExitDone;
    }
    if (waits.ok()) last_response = clock.Now();
    if (absl::IsUnimplemented(waits.status()) || clock.Now() - last_response > kMaxLeaderless)
      return ReportError(kNoTurn, waits.status());
    if (waits.ok() && waits->waits_for != said)
      SayOnStderr("waiting: " + Printable(said = waits->waits_for));
    if (clock.Now() >= deadline) {
      SayOnStderr(absl::StrFormat("%s within %d s", kNoTurn, options.max_wait_s));
      return kExitProblemsFound;
    }
  }
}

}  // namespace

void RegisterTurnCommand(Command upgrade) {
  auto options = std::make_shared<TurnOptions>();
  Command turn = upgrade.AddCommand(
      "turn", "Wait until this node may stop, and keep all others waiting until it is back");
  turn.Add("-c,--config", &options->file, "server.properties of the node").Required();
  turn.Add("--max-wait-seconds", &options->max_wait_s, "Give up after this time")
      .Between(0, 86'400)
      .ShowDefault();
  turn.OnRun([options] { return AwaitTurn(*options); });
  turn.Footer(
      "Stop the node at once afterwards: the turn expires after 12 seconds. The others then wait\n"
      "up to a minute for its return, and longer if their restart would block writes.\n"
      "Exit code: 0 it may stop, 4 the time is over, 3 no controller is active.\n"
      "Example:\n"
      "  quorate upgrade turn -c server.properties && systemctl restart quorate");
}

}  // namespace quorate
