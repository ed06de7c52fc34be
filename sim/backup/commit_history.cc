#include "sim/backup/commit_history.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"

namespace quorate::sim {
namespace {

// What compaction must keep: the last committed record of each key that is not deleted, and the
// records of open transactions, by producer.
auto LiveOffsets(const RecordsByOffset& records) {
  std::map<std::string, int64_t> live;
  std::map<int64_t, std::vector<int64_t>> open;
  for (const auto& [offset, record] : records) {
    if (!record.is_marker) open[record.producer].push_back(offset);
    if (record.producer >= 0 && !record.is_marker) continue;
    const bool aborts = record.is_marker && record.key.back() == 0;
    for (const int64_t decided : open[record.producer]) {
      const std::string& key = records.at(decided).key;
      if (!aborts) live[key] = std::max(live[key], decided);
    }
    open.erase(record.producer);
  }
  std::erase_if(live, [&records](const auto& one) { return !records.at(one.second).value; });
  return std::pair(live, open);
}

}  // namespace

absl::StatusOr<RecordsByOffset> ReadRecordRange(const Log& log, Offset from, Offset to) {
  RecordsByOffset found;
  const auto add = [&](const RecordBatchView& batch) -> absl::Status {
    if (!batch.VerifyCrc()) return absl::DataLossError("CRC mismatch");
    Q_ASSIGN_OR_RETURN(RecordIterator records, RecordIterator::Open(batch));
    return ForEachRecord(records, [&](const Record& record) {
      if (record.offset >= from)
        found[record.offset.value()] = {
            std::string(record.key.value_or("")), std::optional<std::string>(record.value),
            batch.is_transactional() ? batch.producer_id().value() : -1, batch.is_control()};
    });
  };
  while (from < to) {
    Q_ASSIGN_OR_RETURN(const auto read, log.Read(from, to, 1 << 20, /*at_least_one=*/true));
    Q_ASSIGN_OR_RETURN(const std::string bytes, read.ToBytes());
    if (bytes.empty()) break;
    Q_RETURN_IF_ERROR(ForEachBatch(bytes, add));
    from = read.next_offset;
  }
  return found;
}

void CommitHistory::OnHighWatermark(const PartitionName& name, int64_t offset, MonoTime now) {
  auto& reached = partitions_[name].reached;
  if (offset > reached.rbegin()->first) reached[offset] = now;
}

void CommitHistory::ReadFrom(const PartitionName& name, const Log& log, Offset high_watermark) {
  Committed& committed = partitions_[name];
  if (committed.read_to >= high_watermark || committed.read_to < log.log_start_offset()) return;
  auto records = ReadRecordRange(log, committed.read_to, high_watermark);
  if (!records.ok() || std::ssize(*records) != high_watermark - committed.read_to ||
      records->rbegin()->first != high_watermark.value() - 1)
    return;
  committed.records.merge(*records);
  committed.read_to = high_watermark;
}

void CommitHistory::CheckCut(const pb::BackupManifest& manifest, MonoTime begun) {
  std::pair<MonoTime, std::string> earliest(begun, "the backup began");
  std::pair<MonoTime, std::string> latest(MonoTime::Max(), "");
  for (const pb::BackupPartition& partition : manifest.partitions()) {
    const auto found = partitions_.find({partition.topic(), partition.partition()});
    if (found == partitions_.end()) continue;
    const auto& reached = found->second.reached;
    const std::string end = absl::StrFormat("%s's end %d", NameOf(partition), partition.end());
    const auto from = reached.lower_bound(partition.end());
    if (from == reached.end()) return verdict_.Add("backup-cut", end + " was never committed");
    earliest = std::max(earliest, {from->second, end + " was reached"});
    const auto until = reached.upper_bound(partition.end());
    if (until != reached.end()) latest = std::min(latest, {until->second, end + " was passed"});
  }
  if (latest.first < earliest.first)
    verdict_.Add("backup-cut",
                 absl::StrFormat("%s %d us before %s", latest.second,
                                 (earliest.first - latest.first).count(), earliest.second));
}

bool CommitHistory::CheckRecords(const pb::BackupPartition& partition,
                                 const RecordsByOffset& restored, bool is_compacted) {
  const PartitionName name{partition.topic(), partition.partition()};
  const auto found = partitions_.find(name);
  if (found == partitions_.end() || found->second.read_to < Offset(partition.end())) return false;
  const RecordsByOffset& all = found->second.records;
  const RecordsByOffset expected(all.lower_bound(is_compacted ? 0 : partition.log_start()),
                                 all.lower_bound(partition.end()));
  const auto contents = [](const auto& one) {
    return std::tie(one.first, one.second.key, one.second.value);
  };
  const bool is_right = std::ranges::includes(expected, restored, {}, contents, contents) &&
                        LiveOffsets(expected) == LiveOffsets(restored) &&
                        (is_compacted || expected.size() == restored.size());
  if (!is_right)
    verdict_.Add("backup-records",
                 absl::StrFormat("%s is restored with other contents than it had at offset %d",
                                 NameOf(partition), partition.end()),
                 {name});
  return true;
}

}  // namespace quorate::sim
