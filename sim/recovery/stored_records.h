// sim/recovery/stored_records.h
//
// Finds the workload's records in a node's segment files, and in what its broker serves.
//
// Reads only.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "metadata/metadata_image.h"
#include "sim/checkers/quarantine_checker.h"
#include "sim/cluster/sim_node.h"
#include "storage/records/record_iterator.h"

namespace quorate::sim {

// The leader epoch and the end of a log's last intact batch.
using LogTip = std::pair<LeaderEpoch, Offset>;

// The offset of the last abort marker of each producer id.
using LastAborts = std::map<int64_t, int64_t>;

// The intact records on one disk.
struct StoredRecords {
  std::map<PartitionName, RecordSet> logs;
  RecordSet quarantined;
  std::map<PartitionName, LogTip> tips;  // of the logs that have a batch
  std::map<PartitionName, LastAborts> aborts;
};
// REQUIRES: no topic's name has a dot.
StoredRecords RecordsOnDisk(const SimNode& node, const std::string& log_dir = SimNode::kDirectory);

// The batches of the node's replica below its high watermark, as far as they can be read.
// REQUIRES: the replica is open.
std::string CommittedBatches(SimNode& node, const TopicPartition& partition);

// Adds the records of the intact batches among `batches` to `out`, and returns their tip.
LogTip AddRecordsIn(std::string_view batches, const PartitionName& partition, RecordSet* out);

// The number of the SimTransactor that wrote `record`, and that of its transaction.
std::optional<RecordName> ParseTransactionalRecord(const Record& record);

}  // namespace quorate::sim
