#include "cli/cluster/storage_info.h"

#include <set>

#include "absl/strings/str_format.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "cli/server/node_options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "node/node_directory.h"

namespace quorate {
namespace {

void PrintStorageSection(const char* one, const char* many, const std::vector<std::string>& lines) {
  if (lines.empty()) return;
  PrintLine(absl::StrFormat("Found %s:", lines.size() == 1 ? one : many));
  for (const std::string& line : lines) PrintLine("  " + Printable(line));
  PrintLine("");
}

int ShowStorage(const NodeOptions& options) {
  std::vector<std::string> warnings;  // The server reports them.
  const absl::StatusOr<ServerConfig> config = BuildNodeConfig(options, &warnings);
  if (!config.ok()) return ReportError("storage not described", config.status());
  PosixFileSystem files;
  std::vector<std::string> found, problems;
  std::optional<DirectoryIdentity> first;
  const std::vector<std::string> all = config->AllDirectories();
  for (const std::string& directory : std::set(all.begin(), all.end())) {
    if (!files.IsDirectory(directory)) {
      problems.push_back(directory +
                         (files.Exists(directory) ? " is not a directory" : " does not exist"));
      continue;
    }
    found.push_back(directory);
    const auto identity = ReadDirectoryIdentity(files, directory);
    if (!identity.ok()) {
      problems.push_back(absl::IsNotFound(identity.status())
                             ? directory + " is not formatted."
                             : std::string(identity.status().message()));
    } else if (!first) {
      first = *identity;
    } else if (first->cluster_id != identity->cluster_id || first->node_id != identity->node_id) {
      problems.push_back(directory + " belongs to another cluster or node.");
    }
  }
  PrintStorageSection("log directory", "log directories", found);
  if (first) {
    PrintLine(absl::StrFormat(
        "Found metadata: {cluster.id=%s, directory.id=%s, node.id=%d, version=1}\n",
        Printable(first->cluster_id), first->directory_id.ToString(), first->node_id.value()));
  }
  PrintStorageSection("problem", "problems", problems);
  return problems.empty() ? kExitDone : kExitFailed;
}

}  // namespace

void RegisterStorageInfo(Command storage) {
  const auto options = std::make_shared<NodeOptions>();
  Command info = storage.AddCommand("info", "Show whether a node's directories are formatted");
  info.Add("-c,--config", &options->file, "server.properties of the node").Required();
  AddDefaultOption(info, &options->defaults);
  info.OnRun([options] { return ShowStorage(*options); });
}

}  // namespace quorate
