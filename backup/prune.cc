#include "backup/prune.h"

#include <re2/re2.h>

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "backup/complete_backups.h"
#include "backup/job_group.h"
#include "backup/verify.h"
#include "base/status_macros.h"
#include "metadata/internal_topics.h"

namespace quorate {
namespace {

struct Garbage {
  std::vector<std::string> manifests;
  std::vector<std::string> chunks;
};

absl::Status Proceed(const PruneOptions& options, StoreLock& lock) {
  if (options.is_interrupted && options.is_interrupted())
    return absl::CancelledError("interrupted; run the command again to finish");
  return lock.Renew();
}

std::vector<std::string> PartitionsWithDeletedRecords(const pb::BackupManifest& manifest) {
  std::vector<std::string> names;
  for (const pb::BackupPartition& partition : manifest.partitions()) {
    if (MayHoldDeletedRecords(partition) && !IsInternalTopic(partition.topic()))
      names.push_back(NameOf(partition));
  }
  return names;
}

absl::StatusOr<Garbage> FindGarbage(const BackupRepository& repository, const PruneOptions& options,
                                    StoreLock& lock, PruneResult* result) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, repository.Names());
  Q_ASSIGN_OR_RETURN(const auto listing, repository.store().List(BackupRepository::kChunks));
  std::set<std::string> used;
  const auto mark = [&used](const pb::BackupPartition* /*partition*/,
                            const pb::BackupChunk& chunk) {
    used.insert(NameOf(chunk));
    return absl::OkStatus();
  };
  std::map<std::string, std::string> complete;
  if (options.keeps_complete) {
    Q_ASSIGN_OR_RETURN(complete, FindLastCompleteBackups(repository, names,
                                                         [&] { return Proceed(options, lock); }));
  }
  Garbage garbage;
  for (int64_t left = std::ssize(names); const std::string& name : names) {
    Q_RETURN_IF_ERROR(Proceed(options, lock));
    const bool is_recent = --left < std::max(options.keep, 1);
    if (is_recent || options.keep_since || complete.contains(name)) {
      const auto manifest = repository.Read(name);
      if (absl::IsDataLoss(manifest.status()))
        return absl::DataLossError(std::string(manifest.status().message()) +
                                   "; restore or delete that object first");
      Q_RETURN_IF_ERROR(manifest.status());
      const auto check = [&](const auto* /*partition*/, const auto& chunk) {
        return CheckListed(listing, chunk);
      };
      if (left == 0 && !garbage.manifests.empty() && !ForEachChunk(*manifest, check).ok())
        return absl::DataLossError(
            "the newest backup has missing or truncated chunks; create a new one first");
      if (left == 0) result->with_deleted_records = PartitionsWithDeletedRecords(*manifest);
      const bool is_wanted =
          is_recent || (options.keep_since && manifest->time_ms() >= *options.keep_since);
      if (is_wanted || complete.contains(name)) {
        if (!is_wanted) result->last_complete[BackupIdOf(name)] = complete[name];
        ++result->kept;
        Q_RETURN_IF_ERROR(ForEachChunk(*manifest, mark));
        continue;
      }
    }
    garbage.manifests.push_back(BackupRepository::kManifests + name);
    result->deleted.push_back(BackupIdOf(name));
  }
  Q_ASSIGN_OR_RETURN(const auto progress, repository.ReadProgress());
  result->has_unfinished_run = progress.has_value();
  if (progress) Q_RETURN_IF_ERROR(ForEachChunk(*progress, mark));
  static const RE2 kChunkName(R"([0-9a-f]{64}(\.\d+\.part)?)");
  for (const auto& [name, size] : listing) {
    if (used.contains(name) || !RE2::FullMatch(name, kChunkName)) continue;
    garbage.chunks.push_back(BackupRepository::kChunks + name);
    ++result->chunks;
    result->bytes += size;
  }
  return garbage;
}

}  // namespace

absl::StatusOr<PruneResult> PruneBackups(const BackupRepository& repository,
                                         const PruneOptions& options) {
  ObjectStore& store = repository.store();
  auto lock = std::make_unique<StoreLock>();
  if (!options.dry_run) {
    Q_ASSIGN_OR_RETURN(lock, store.Lock());
  }
  PruneResult result;
  Q_ASSIGN_OR_RETURN(Garbage garbage, FindGarbage(repository, options, *lock, &result));
  for (const std::string directory : {"", BackupRepository::kManifests}) {
    Q_ASSIGN_OR_RETURN(const auto listing, store.List(directory));
    for (const auto& [name, size] : listing) {
      if (RE2::FullMatch(name, R"((format|progress|\d{8}T.*)\.\d+\.part)"))
        garbage.chunks.push_back(directory + name);
    }
  }
  if (options.dry_run) return result;
  for (const auto* const objects : {&garbage.manifests, &garbage.chunks}) {
    JobGroup jobs(options.pool);
    for (const std::string& name : *objects) {
      Q_RETURN_IF_ERROR(Proceed(options, *lock));
      Q_RETURN_IF_ERROR(jobs.Run([&store, &name] { return store.Delete(name); }));
    }
    Q_RETURN_IF_ERROR(jobs.Wait());
    Q_RETURN_IF_ERROR(store.Sync(BackupRepository::kManifests));
  }
  return result;
}

}  // namespace quorate
