#include "backup/verify.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "backup/job_group.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

absl::Status VerifyChunk(const BackupRepository& repository, const pb::BackupPartition* partition,
                         const pb::BackupChunk& chunk) {
  Q_ASSIGN_OR_RETURN(const SharedBytes bytes, repository.GetChunk(chunk));
  if (partition == nullptr) return absl::OkStatus();
  BatchSequence sequence{
      .next = chunk.first_offset(), .gaps_to = partition->gaps_to(), .is_empty = false};
  Q_RETURN_IF_ERROR(
      ForEachBatch(bytes.view(), [&](const auto& batch) { return sequence.Add(batch); }));
  if (sequence.next == chunk.end_offset()) return absl::OkStatus();
  return absl::DataLossError(absl::StrFormat("its batches end at offset %d", sequence.next));
}

}  // namespace

BackupProblem::BackupProblem(const pb::BackupPartition* of, const pb::BackupChunk& chunk,
                             const absl::Status& why)
    : object(BackupRepository::kChunks + NameOf(chunk)),
      cause(why.message()),
      partition(of == nullptr ? "" : NameOf(*of)),
      first_offset(chunk.first_offset()),
      last_offset(chunk.end_offset() - 1) {}

std::string BackupProblem::Text() const {
  if (object.starts_with(BackupRepository::kManifests)) return cause;
  const std::string contents =
      partition.empty()
          ? "the metadata"
          : absl::StrFormat("%s, offsets %d to %d", partition, first_offset, last_offset);
  return absl::StrFormat("%s (%s): %s; affected backups: %s", object, contents, cause,
                         backups.empty() ? "none" : absl::StrJoin(backups, ", "));
}

absl::Status ForEachChunk(const pb::BackupManifest& manifest, ChunkVisitor take) {
  if (manifest.has_image()) Q_RETURN_IF_ERROR(take(nullptr, manifest.image()));
  for (const pb::BackupPartition& partition : manifest.partitions()) {
    for (const pb::BackupChunk& chunk : partition.chunks())
      Q_RETURN_IF_ERROR(take(&partition, chunk));
  }
  return absl::OkStatus();
}

absl::Status FindAffectedBackups(const BackupRepository& repository,
                                 std::vector<BackupProblem>* problems) {
  if (problems->empty()) return absl::OkStatus();
  std::map<std::string, std::set<std::string>> affected;
  for (const BackupProblem& problem : *problems) affected[problem.object];
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, repository.Names());
  for (const std::string& name : names) {
    affected[BackupRepository::kManifests + name] = {BackupIdOf(name)};
    const auto manifest = repository.Read(name);
    if (absl::IsDataLoss(manifest.status()) || absl::IsNotFound(manifest.status())) continue;
    Q_RETURN_IF_ERROR(manifest.status());
    Q_RETURN_IF_ERROR(ForEachChunk(*manifest, [&](const auto* /*partition*/, const auto& chunk) {
      const auto found = affected.find(BackupRepository::kChunks + NameOf(chunk));
      if (found != affected.end()) found->second.insert(BackupIdOf(name));
      return absl::OkStatus();
    }));
  }
  for (BackupProblem& problem : *problems)
    problem.backups.assign(affected[problem.object].begin(), affected[problem.object].end());
  return absl::OkStatus();
}

absl::StatusOr<VerifyResult> VerifyBackups(const BackupRepository& repository,
                                           const std::vector<std::string>& names, bool is_quick,
                                           BlockingPool* pool) {
  Q_ASSIGN_OR_RETURN(const auto listing, repository.store().List(BackupRepository::kChunks));
  VerifyResult result;
  std::set<std::string> seen;
  Mutex mu;
  const auto verify = [&](const pb::BackupPartition* partition, const pb::BackupChunk* chunk) {
    absl::Status status = CheckListed(listing, *chunk);
    if (status.ok() && !is_quick) status = VerifyChunk(repository, partition, *chunk);
    if (!absl::IsDataLoss(status)) return status;
    const MutexLock lock(&mu);
    result.problems.emplace_back(partition, *chunk, status);
    return absl::OkStatus();
  };
  for (const std::string& name : names) {
    const auto manifest = repository.Read(name);
    if (absl::IsNotFound(manifest.status())) continue;  // pruned meanwhile
    if (absl::IsDataLoss(manifest.status())) {
      result.problems.emplace_back().object = BackupRepository::kManifests + name;
      result.problems.back().cause = std::string(manifest.status().message());
      continue;
    }
    Q_RETURN_IF_ERROR(manifest.status());
    JobGroup jobs(is_quick ? nullptr : pool);
    Q_RETURN_IF_ERROR(ForEachChunk(*manifest, [&](const auto* partition, const auto& chunk) {
      if (!seen.insert(chunk.SerializeAsString()).second) return absl::OkStatus();
      ++result.chunks;
      result.bytes += chunk.size_bytes();
      return jobs.Run(std::bind_front(verify, partition, &chunk));
    }));
    Q_RETURN_IF_ERROR(jobs.Wait());
  }
  Q_RETURN_IF_ERROR(FindAffectedBackups(repository, &result.problems));
  std::erase_if(result.problems,
                [](const BackupProblem& pruned) { return pruned.backups.empty(); });
  std::ranges::sort(result.problems, {},
                    [](const auto& one) { return std::pair(one.partition, one.first_offset); });
  return result;
}

}  // namespace quorate
