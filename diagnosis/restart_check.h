// diagnosis/restart_check.h
//
// Whether a node can be restarted now without a request failing for it: each of its partitions
// keeps enough replicas in sync, and the controllers keep their majority.
//
// Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "metadata/metadata_image.h"

namespace quorate {

struct RestartCheck {
  bool is_up = true;
  std::string waits_for;           // empty: it may be restarted
  std::vector<std::string> costs;  // that no waiting avoids: too few replicas, too few controllers
};

// For each voter and each registered broker. `voters`: whether each keeps up with the leader.
std::map<NodeId, RestartCheck> CheckRestarts(const MetadataImage& image,
                                             const std::map<NodeId, bool>& voters);

}  // namespace quorate
