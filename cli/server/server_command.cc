#include "cli/server/server_command.h"

#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "cli/server/automatic_format.h"
#include "cli/server/node_options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/version.h"
#include "node/config/server_config.h"
#include "node/formatting_record.h"
#include "node/server.h"

namespace quorate {
namespace {

absl::Status FormatOnce(const ServerConfig& config, const NodeOptions& options) {
  PosixFileSystem files;
  const FormattingRecord record(config, options.from_environment ? "" : options.file);
  Q_RETURN_IF_ERROR(record.CheckMayFormat(files));
  Q_RETURN_IF_ERROR(FormatAutomatically(config, ""));
  // A node has to start on a full disk too.
  if (const absl::Status written = record.Write(files); !written.ok())
    SayOnStderr("warning: " + std::string(written.message()));
  return absl::OkStatus();
}

int Server(const NodeOptions& options) {
  const absl::StatusOr<ServerConfig> config = ReadNodeConfig(options);
  if (!config.ok()) return ReportError("server not started", config.status());
  if (options.formats) {
    const absl::Status formatted = FormatOnce(*config, options);
    if (absl::IsCancelled(formatted)) return kExitDone;
    if (!formatted.ok()) return ReportError("server not started", formatted);
  }
  const absl::Status status = RunServer(*config, kVersion);
  if (!status.ok()) {
    ReportError("server", status);
    return kExitFailed;
  }
  return kExitDone;
}

}  // namespace

void RegisterServerCommand(Command app) {
  auto options = std::make_shared<NodeOptions>();
  Command server = app.AddCommand("server", "Run a node: controller, broker or both");
  AddNodeOptions(server, options.get());
  server.AddFlag("--format-new", &options->formats,
                 "Format a new node or an added disk with quorate.cluster.id, $CLUSTER_ID or a "
                 "fixed default id, but not a directory that has lost its data. A controller "
                 "of a dynamic quorum first waits for its peers");
  server.OnRun([options] { return Server(*options); });
  server.Footer(
      "Examples:\n  quorate server server.properties\n"
      "  quorate server server.properties --override log.dirs=/data/1\n"
      "  KAFKA_LOG_DIRS=/data/1 quorate server --config-from-env --format-new");
}

}  // namespace quorate
