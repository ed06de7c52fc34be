// quorate why: the nodes that a fork of the metadata has stopped.
#include <algorithm>
#include <optional>
#include <set>

#include "cli/why/why.h"
#include "raft/fork/forked_nodes.h"
#include "raft/metadata_log_scan.h"

namespace quorate {

std::set<NodeId> ForkedNodesAt(const MetadataAddress& place, const MetadataImage& image,
                               const std::optional<QuorumView>& quorum) {
  const auto is_missed = [&](NodeId node) {
    const BrokerImage* const broker = image.FindBroker(node);
    return !quorum || broker != nullptr ||
           std::ranges::any_of(quorum->replicas, [node](const auto& replica) {
             return replica.voter && replica.node_id == node.value();
           });
  };
  const absl::StatusOr<MetadataSource> source = OpenMetadataSource(place);
  if (!source.ok()) return {};  // The caller has read the metadata from the same place.
  FileSystem* const files = source->files.get();
  std::set<NodeId> forked = ReadForkedNodes(*files, MetadataLogDirectory(files, source->directory));
  // A node may have been decommissioned instead.
  std::erase_if(forked, [&](NodeId node) { return !is_missed(node); });
  return forked;
}

}  // namespace quorate
