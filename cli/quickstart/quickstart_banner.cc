#include "cli/quickstart/quickstart_banner.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "cli/terminal/text.h"

namespace quorate {
namespace {

constexpr int kDefaultClientPort = 9092;

// Whether typing `quorate` runs `binary`.
bool IsFirstOnPath(const std::filesystem::path& binary) {
  const char* const path = std::getenv("PATH");
  const std::vector<std::string> directories = absl::StrSplit(path == nullptr ? "" : path, ':');
  std::error_code missing;
  for (const std::string& directory : directories) {
    const std::filesystem::path candidate = std::filesystem::path(directory) / "quorate";
    if (std::filesystem::exists(candidate, missing)) {
      return std::filesystem::equivalent(candidate, binary, missing);
    }
  }
  return false;
}

// Adds what another terminal needs first. Returns the word that runs `binary` there.
std::string AddShellSetup(const LocalCluster& cluster, const std::filesystem::path& binary,
                          std::vector<std::string>* lines) {
  std::string program = "quorate";
  if (!IsFirstOnPath(binary)) {
    if (binary.filename() == program) {
      lines->push_back("  export PATH=" + ShellWord(binary.parent_path().string()) + ":\"$PATH\"");
    } else {
      program = ShellWord(binary.string());
    }
  }
  if (cluster.nodes().front().client.port != kDefaultClientPort) {
    lines->push_back("  export QUORATE_BOOTSTRAP_SERVER=" + cluster.bootstrap());
  }
  if (!cluster.user_folder().empty()) {
    lines->push_back("  export QUORATE_COMMAND_CONFIG=" +
                     ShellWord(cluster.user_folder() + "/client.properties"));
  }
  return program;
}

void AddNextCommands(const std::string& program, std::vector<std::string>* lines) {
  const std::vector<std::pair<std::string, std::string>> commands = {
      {"echo hello | " + program + " produce greetings", "use the cluster"},
      {program + " chaos run --quickstart", "prove that it survives failures"},
      {program + " metadata log", "see what its controllers decided, and why"}};
  for (const auto& [command, purpose] : commands) {
    const auto width = static_cast<int>(commands.front().first.size());
    lines->push_back(absl::StrFormat("  %-*s   # %s", width, command, purpose));
  }
}

}  // namespace

std::vector<std::string> QuickstartBanner(const LocalCluster& cluster,
                                          const ClusterDirectory& directory, int64_t start_ms,
                                          const std::string& binary) {
  const size_t nodes = cluster.nodes().size();
  std::vector<std::string> lines = {
      absl::StrFormat("Quorate: %d %s up after %d ms. Cluster id %s", nodes,
                      nodes == 1 ? "node is" : "nodes are", start_ms, cluster.cluster_id()),
      "  bootstrap  " + cluster.bootstrap(),
      absl::StrFormat("  console    http://%s/   (each node has one, and metrics at /metrics)",
                      cluster.nodes().front().http.ToString())};
  if (!cluster.registry_urls().empty()) lines.push_back("  registry   " + cluster.registry_urls());
  if (!cluster.user_folder().empty()) {
    lines.push_back(absl::StrFormat(
        "  clients    %s/client.properties   (also librdkafka.properties and kafka-python.json)",
        cluster.user_folder()));
  }
  lines.push_back(
      absl::StrFormat("  data       %s/node-N/data%s", directory.path(),
                      directory.temporary() ? "   (removed at Ctrl-C; keep it with --dir)" : ""));
  lines.push_back(absl::StrFormat("  logs       %s/node-N/server.log", directory.path()));
  lines.emplace_back("Try these in another terminal:");
  AddNextCommands(AddShellSetup(cluster, binary, &lines), &lines);
  lines.emplace_back("Ctrl-C stops the cluster.");
  return lines;
}

}  // namespace quorate
