#include "sim/recovery/stored_records.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "broker/broker.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "broker/replica/partition/partition_directory.h"
#include "checking/sent_record.h"
#include "sim/clients/share_group_context.h"
#include "storage/wal/wal_format.h"
#include "storage/wal/wal_replay.h"

namespace quorate::sim {
namespace {

// The log directory as the node's next start would find it, with the records of its write-ahead
// log.
SimDisk::Tree ReplayedFilesOf(const SimNode& node, const std::string& log_dir) {
  SimDisk::Tree tree = node.disk().Copy(log_dir);
  if (!tree.files.contains(std::string("/") + kWalStateName)) return tree;
  SeededRandom unused(0);
  SimDisk copy(unused);
  SimFileSystem files(copy);
  QCHECK(files.CreateDirectories(log_dir).ok());
  copy.Replace(log_dir, tree);
  const ScopedMutants none;  // A checker must not share the bug that it looks for.
  QCHECK(ReplayWal(files, log_dir).ok());
  return copy.Copy(log_dir);
}

void AddAbortsIn(std::string_view batches, LastAborts* aborts) {
  ForEachWholeBatch(batches, [aborts](const RecordBatchView& batch) {
    if (!batch.is_control() || !batch.VerifyCrc()) return;
    if (const auto type = ControlTypeOf(batch); type.ok() && *type == ControlRecordType::kAbort) {
      int64_t& last = (*aborts)[batch.producer_id().value()];
      last = std::max(last, batch.base_offset().value());
    }
  });
}

}  // namespace

std::optional<RecordName> ParseTransactionalRecord(const Record& record) {
  RecordName name;
  const bool is_valid = absl::SimpleAtoi(std::string(record.key.value_or("")), &name.producer) &&
                        absl::SimpleAtoi(std::string(record.value.value_or("")), &name.number);
  return is_valid ? std::optional(name) : std::nullopt;
}

LogTip AddRecordsIn(std::string_view batches, const PartitionName& partition, RecordSet* out) {
  LogTip tip(LeaderEpoch(0), Offset(0));
  ForEachWholeBatch(batches, [&](const RecordBatchView& batch) {
    auto records = RecordIterator::Open(batch);
    if (!batch.VerifyCrc() || !records.ok()) return;
    tip = {batch.leader_epoch(), batch.next_offset()};
    const auto add = [&](const Record& record) {
      const auto name = batch.is_transactional() ? ParseTransactionalRecord(record)
                                                 : ParseRecord(partition, record);
      if (name) out->emplace(partition, *name);
    };
    IgnoreError(ForEachRecord(*records, add), "the checker misses the other records");
  });
  return tip;
}

StoredRecords RecordsOnDisk(const SimNode& node, const std::string& log_dir) {
  StoredRecords stored;
  for (const auto& [path, bytes] : ReplayedFilesOf(node, log_dir).files) {
    if (!path.ends_with(".log")) continue;
    const std::string directory = path.substr(1, path.find('/', 1) - 1);
    const size_t dot = directory.find('.');
    const auto key = ParsePartitionDirectory(directory.substr(0, dot));
    if (!key) continue;
    const PartitionName name{key->first, key->second.value()};
    if (dot == std::string::npos) {
      const LogTip tip = AddRecordsIn(bytes, name, &stored.logs[name]);
      stored.tips[name] = std::max(stored.tips[name], tip);
      AddAbortsIn(bytes, &stored.aborts[name]);
    }
    if (directory.ends_with(kStraySuffix)) AddRecordsIn(bytes, name, &stored.quarantined);
  }
  return stored;
}

std::string CommittedBatches(SimNode& node, const TopicPartition& partition) {
  const ReplicaManager& replicas = node.broker().replicas();
  const PartitionPositions at = replicas.Positions(partition).value_or(PartitionPositions());
  std::string batches;
  for (Offset next = at.log_start_offset; next < at.high_watermark;) {
    const auto read = replicas.Read(partition, next, at.high_watermark, 1 << 20);
    const auto bytes = read.ok() ? read->ToBytes() : read.status();
    if (!bytes.ok() || bytes->empty()) break;
    batches += *bytes;
    next = read->next_offset;
  }
  return batches;
}

}  // namespace quorate::sim
