#include "backup/complete_backups.h"

#include <cstdint>
#include <optional>
#include <utility>

#include "backup/manifest.h"
#include "base/status_macros.h"
#include "metadata/internal_topics.h"

namespace quorate {
namespace {

using LogStarts = std::map<std::pair<std::string, int32_t>, int64_t>;  // by topic id and partition

// The log starts in `newer` of the partitions in which `older` has earlier records.
LogStarts StartsAboveRecords(const pb::BackupManifest& older, const pb::BackupManifest& newer) {
  LogStarts all;
  for (const pb::BackupPartition& one : newer.partitions())
    all[{one.topic_id(), one.partition()}] = one.log_start();
  LogStarts above;
  for (const pb::BackupPartition& one : older.partitions()) {
    const auto start = all.find({one.topic_id(), one.partition()});
    if (start != all.end() && !IsInternalTopic(one.topic()) && one.log_start() < start->second)
      above.insert(*start);
  }
  return above;
}

}  // namespace

absl::StatusOr<std::map<std::string, std::string>> FindLastCompleteBackups(
    const BackupRepository& repository, const std::vector<std::string>& names,
    const std::function<absl::Status()>& proceed) {
  std::map<std::string, std::string> complete;
  std::optional<pb::BackupManifest> newer;
  std::string last;  // of the cluster that the manifests are of now
  LogStarts lacking;
  for (auto name = names.rbegin(); name != names.rend(); ++name) {
    Q_RETURN_IF_ERROR(proceed());
    absl::StatusOr<pb::BackupManifest> manifest = repository.Read(*name);
    if (absl::IsDataLoss(manifest.status())) continue;
    Q_RETURN_IF_ERROR(manifest.status());
    if (newer && !AreOfOneCluster(*manifest, *newer)) {
      last = *name;
      lacking = StartsAboveRecords(*manifest, *newer);
    }
    for (const pb::BackupPartition& one : manifest->partitions()) {
      const auto start = lacking.find({one.topic_id(), one.partition()});
      if (start == lacking.end() || start->second != one.end()) continue;
      complete[last] = complete[*name] = NameOf(one);
      lacking.clear();
    }
    newer = *std::move(manifest);
  }
  return complete;
}

}  // namespace quorate
