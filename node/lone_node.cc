#include "node/lone_node.h"

#include <optional>
#include <set>

#include "absl/strings/str_format.h"
#include "history/metadata_past.h"
#include "raft/metadata_copy.h"
#include "raft/metadata_log_scan.h"

namespace quorate {
namespace {

std::set<NodeId> NodesInMetadata(FileSystem& files, const std::string& directory) {
  std::set<NodeId> nodes;
  const MetadataCopy copy = ReadMetadataCopy(files, directory).value_or(MetadataCopy());
  for (const NodeId id : copy.voters.value_or(raft::VoterSet()).nodes()) nodes.insert(id);
  const auto past = MetadataPast::Open(&files, MetadataLogDirectory(&files, directory));
  if (!past.ok()) return nodes;
  const auto walk = (*past)->WalkTo(std::nullopt, RecordFocus(StatePath()));
  if (!walk.ok()) return nodes;
  for (const auto& [id, broker] : walk->image().brokers()) nodes.insert(id);
  return nodes;
}

}  // namespace

absl::Status CheckIsAloneIfSelfCertified(FileSystem& files, const ServerConfig& config) {
  if (!config.makes_own_certificate) return absl::OkStatus();
  std::set<NodeId> others = NodesInMetadata(files, config.metadata_log_dir);
  others.erase(config.node_id);
  if (others.empty()) return absl::OkStatus();
  return config.ErrorAt(
      "quorate.node.keystore.location",
      absl::StrFormat("is not set, so this secured node would lock out node %d. Give each node a "
                      "certificate first: `quorate security init` creates them",
                      others.begin()->value()));
}

}  // namespace quorate
