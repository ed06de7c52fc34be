#include "raft/fork/forked_nodes.h"

#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr std::string_view kForkedNodePrefix = "forked-node-";

}  // namespace

std::optional<NodeId> ParseForkedNodeFileName(std::string_view name) {
  int32_t id = 0;
  if (!name.starts_with(kForkedNodePrefix) ||
      !absl::SimpleAtoi(std::string(name.substr(kForkedNodePrefix.size())), &id) || id < 0) {
    return std::nullopt;
  }
  return NodeId(id);
}

std::set<NodeId> ReadForkedNodes(FileSystem& files, const std::string& log_directory) {
  std::set<NodeId> nodes;
  for (const std::string& name : files.List(log_directory).value_or(std::vector<std::string>())) {
    if (const auto node = ParseForkedNodeFileName(name)) nodes.insert(*node);
  }
  return nodes;
}

absl::Status WriteForkedNodes(FileSystem& files, const std::string& log_directory,
                              const std::set<NodeId>& nodes) {
  const auto path_of = [&log_directory](NodeId node) {
    return absl::StrFormat("%s/%s%d", log_directory, kForkedNodePrefix, node.value());
  };
  for (const NodeId node : ReadForkedNodes(files, log_directory)) {
    if (!nodes.contains(node)) Q_RETURN_IF_ERROR(files.Remove(path_of(node)));
  }
  for (const NodeId node : nodes) {
    Q_RETURN_IF_ERROR(files.Open(path_of(node), OpenMode::kCreate).status());
  }
  return files.SyncDirectory(log_directory);
}

}  // namespace quorate
