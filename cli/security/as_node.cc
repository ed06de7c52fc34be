#include "cli/security/as_node.h"

#include <memory>
#include <string>

#include "cluster/node_access.h"

namespace quorate {

void AddAsNode(Command command, ClientOptions* options) {
  const auto file = std::make_shared<std::string>();
  command.Add("--as-node", file.get(),
              "Authenticate with the certificate in this broker's server.properties; use it if all "
              "other credentials are lost");
  command.BeforeRun([file, options]() -> int {
    if (file->empty()) return kExitDone;
    absl::StatusOr<ClusterAccess> access = AsNode(*file);
    if (!access.ok()) return ReportUsage("--as-node", access.status());
    options->access = *std::move(access);
    return kExitDone;
  });
}

}  // namespace quorate
