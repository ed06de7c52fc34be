// sim/recovery/stored_records.h
//
// Finds the workload's records in a node's segment files, and in what its broker serves.
//
// Reads only.
#pragma once

#include <map>
#include <string>

#include "metadata/metadata_image.h"
#include "sim/checkers/quarantine_checker.h"
#include "sim/cluster/sim_node.h"

namespace quorate::sim {

// The intact records on one disk.
struct StoredRecords {
  std::map<PartitionName, RecordSet> logs;
  RecordSet quarantined;
};
// REQUIRES: no topic's name has a dot.
StoredRecords RecordsOnDisk(const SimNode& node);

// The batches of the node's replica below its high watermark, as far as they can be read.
// REQUIRES: the replica is open.
std::string CommittedBatches(SimNode& node, const TopicPartition& partition);

// Adds the records of the intact batches among `batches` to `out`.
void AddRecordsIn(std::string_view batches, const PartitionName& partition, RecordSet* out);

}  // namespace quorate::sim
