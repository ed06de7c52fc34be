// node/replica_id.h
//
// Chooses the id under which a node's replica of the metadata log votes. It is the id of the log's
// directory, unless the node has lost its log and its vote while meta.properties survived. The node
// is then another replica, as if it had a new disk.
#pragma once

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/random.h"
#include "node/config/server_config.h"
#include "node/node_directory.h"

namespace quorate {

// REQUIRES: config.metadata_log_dir is locked, and in identity.notes.
// BLOCKS. DURABLE: a new id, when OK. ERRORS: kDataLoss with the remedy; as FileSystem.
absl::StatusOr<Uuid> SettleReplicaId(FileSystem& files, const ServerConfig& config,
                                     const NodeIdentity& identity, Random& random);

}  // namespace quorate
