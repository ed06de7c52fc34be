// cli/cluster/kafka_cluster.h
//
// The commands of kafka-cluster.sh that `quorate cluster` does not have, with its output.
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

// Adds `kafka-cluster list-endpoints`, `unregister` and `unregister-controller`.
void RegisterKafkaCluster(Command app);

}  // namespace quorate
