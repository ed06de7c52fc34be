// cli/quickstart/quickstart_banner.h
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cluster/cluster_directory.h"
#include "cluster/local_cluster.h"

namespace quorate {

// The lines that `quorate quickstart` prints once its cluster is up: where things are, and the
// commands to try next with `binary`.
std::vector<std::string> QuickstartBanner(const LocalCluster& cluster,
                                          const ClusterDirectory& directory, int64_t start_ms,
                                          const std::string& binary);

}  // namespace quorate
