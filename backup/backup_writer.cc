#include "backup/backup_writer.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "backup/verify.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "diagnosis/disk_findings.h"
#include "security/keys/sealing.h"
#include "storage/records/compression.h"

namespace quorate {
namespace {

constexpr Millis kProgressInterval{10'000};

void SetEnd(pb::BackupPartition* partition, int64_t end) {
  QCHECK_LE(CopiedEnd(*partition), end);
  partition->set_end(end);
  partition->set_size_bytes(ChunkBytes(*partition));
}

// The lock does not keep an operator from replacing the target, as when disks are rotated.
absl::Status CheckChunksExist(const BackupRepository& repository,
                              const pb::BackupManifest& manifest) {
  Q_ASSIGN_OR_RETURN(const auto listing, repository.store().List(BackupRepository::kChunks));
  return ForEachChunk(manifest, [&](const auto* /*partition*/, const auto& chunk) {
    if (CheckListed(listing, chunk).ok()) return absl::OkStatus();
    return absl::FailedPreconditionError(repository.store().location() +
                                         " has lost files during this run; run the command again");
  });
}

}  // namespace

void RestartCopy(pb::BackupPartition* partition, int64_t log_start) {
  partition->clear_chunks();
  partition->set_log_start(log_start);
  partition->clear_gaps_to();
  partition->clear_purged_to();
  partition->clear_times_right_from();
  partition->clear_is_compacted_since();
  partition->clear_is_trimmed_since();
}

absl::StatusOr<std::unique_ptr<BackupWriter>> BackupWriter::Open(BackupRepository* repository,
                                                                 BackupOptions options) {
  std::unique_ptr<BackupWriter> writer(new BackupWriter(repository, std::move(options)));
  Q_ASSIGN_OR_RETURN(writer->lock_, repository->store().Lock());
  Q_RETURN_IF_ERROR(writer->LoadBase());
  Q_RETURN_IF_ERROR(writer->DropLostChunks());
  writer->saved_at_ = writer->options_.clock->Now();
  return writer;
}

absl::Status BackupWriter::LoadBase() {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, repository_.Names());
  for (auto name = names.rbegin(); name != names.rend(); ++name) {
    auto newest = repository_.Read(*name);
    if (absl::IsDataLoss(newest.status())) {
      warnings_.emplace_back(newest.status().message());
      continue;
    }
    Q_RETURN_IF_ERROR(newest.status());
    newest_order_ms_ = newest->order_ms();
    if (!newest->sealed_credentials().empty() && options_.credentials_key.empty())
      warnings_.emplace_back(
          "the previous backup has the SCRAM credentials, but this one omits them; to keep them, "
          "add --credentials-key");
    for (const pb::BackupPartition& partition : newest->partitions())
      newest_topic_ids_.insert(partition.topic_id());
    newest_.set_first_batch(newest->first_batch());
    newest_.set_metadata_index(newest->metadata_index());
    *newest_.mutable_log_directory_ids() = newest->log_directory_ids();
    if (!options_.is_full) manifest_ = *std::move(newest);
    break;
  }
  manifest_.set_is_full(options_.is_full);
  Q_ASSIGN_OR_RETURN(auto progress, repository_.ReadProgress());
  if (progress && progress->order_ms() > newest_order_ms_ &&
      (progress->is_full() || !options_.is_full))
    manifest_ = *std::move(progress);
  return absl::OkStatus();
}

absl::Status BackupWriter::DropLostChunks() {
  if (manifest_.partitions().empty()) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const auto listing, repository_.store().List(BackupRepository::kChunks));
  std::vector<BackupProblem> problems;
  for (pb::BackupPartition& partition : *manifest_.mutable_partitions()) {
    for (const pb::BackupChunk& chunk : partition.chunks()) {
      const absl::Status listed = CheckListed(listing, chunk);
      if (listed.ok()) continue;
      problems.emplace_back(&partition, chunk, listed);
      RestartCopy(&partition, 0);
      break;
    }
  }
  Q_RETURN_IF_ERROR(FindAffectedBackups(repository_, &problems));
  for (const BackupProblem& problem : problems)
    warnings_.push_back(problem.Text() + "; this run copies the partition again");
  return absl::OkStatus();
}

absl::Status BackupWriter::Note(const absl::Status& status) {
  failure_.Update(status);
  return failure_;
}

// Otherwise a timer would back up a reinstalled, empty cluster, and prune the backups that matter.
absl::Status BackupWriter::CheckRelated(const pb::BackupManifest& wanted) const {
  const auto is_known = [this](const std::string& id) { return newest_topic_ids_.contains(id); };
  if (newest_topic_ids_.empty() || AreOfOneCluster(newest_, wanted) ||
      std::ranges::any_of(wanted.partitions(), is_known, &pb::BackupPartition::topic_id))
    return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the cluster shares its id, but no topic and no disk, with the newest backup in " +
      repository_.store().location() +
      "; restore that backup, or give the new cluster its own target");
}

absl::Status BackupWriter::Begin(pb::BackupManifest wanted, const PortableMetadata& metadata) {
  Q_RETURN_IF_ERROR(Flush());
  Q_RETURN_IF_ERROR(Note(repository_.Claim(wanted.cluster_id())));
  for (const std::string& id : metadata.log_directory_ids) wanted.add_log_directory_ids(id);
  Q_RETURN_IF_ERROR(Note(CheckRelated(wanted)));
  // Two restores of one backup have the same topic ids and epochs, but not the same records.
  // Where that is in doubt, the CRC of the last copied batch decides.
  const bool is_same_cluster = MayBeOfOneCluster(manifest_, wanted);
  std::map<std::pair<std::string, int32_t>, pb::BackupPartition*> copied;
  for (pb::BackupPartition& partition : *manifest_.mutable_partitions()) {
    if (is_same_cluster) copied[{partition.topic_id(), partition.partition()}] = &partition;
  }
  int64_t needed = 0;
  for (pb::BackupPartition& partition : *wanted.mutable_partitions()) {
    const int64_t log_bytes = partition.size_bytes();
    const auto found = copied.find({partition.topic_id(), partition.partition()});
    if (found != copied.end()) {
      found->second->set_topic(partition.topic());  // a topic can be restored under another name
      partition.Swap(found->second);
    }
    needed += std::max<int64_t>(log_bytes - ChunkBytes(partition), 0);
  }
  if (!std::exchange(has_begun_, true) && options_.free_bytes >= 0 &&
      needed > options_.free_bytes) {
    return Note(absl::ResourceExhaustedError(absl::StrFormat(
        "the backup needs about %s, and %s has %s free; prune it, or choose a larger disk",
        SizeText(needed), repository_.store().location(), SizeText(options_.free_bytes))));
  }
  wanted.set_version(kBackupFormatVersion);
  wanted.set_order_ms(std::max({wanted.time_ms(), newest_order_ms_ + 1, manifest_.order_ms()}));
  wanted.set_is_full(manifest_.is_full());
  manifest_ = std::move(wanted);
  return absl::OkStatus();
}

absl::Status BackupWriter::Append(pb::BackupPartition* partition, SharedBytes batches,
                                  const BatchSequence& after) {
  QCHECK_GT(after.next, CopiedEnd(*partition));
  if (partition != pending_partition_) {
    Q_RETURN_IF_ERROR(UploadPending());
    pending_partition_ = partition;
    partition->add_chunks()->set_first_offset(
        RecordBatchView::Parse(batches.view())->base_offset().value());
  }
  pb::BackupChunk& chunk = *partition->mutable_chunks()->rbegin();
  const int64_t bytes = std::ssize(batches);
  chunk.set_size_bytes(chunk.size_bytes() + bytes);
  chunk.set_end_offset(after.next);
  chunk.set_last_epoch(after.last_epoch);
  chunk.set_last_crc(after.last_crc);
  pending_.push_back(std::move(batches));
  new_bytes_ += bytes;
  if (chunk.size_bytes() >= options_.chunk_bytes) Q_RETURN_IF_ERROR(UploadPending());
  return Tick(bytes);
}

absl::Status BackupWriter::UploadPending() {
  if (pending_partition_ == nullptr || !failure_.ok()) return failure_;
  pb::BackupChunk* const chunk =
      &*std::exchange(pending_partition_, nullptr)->mutable_chunks()->rbegin();
  return Note(jobs_.Run([this, hash = chunk->mutable_sha256(),
                         pieces = std::exchange(pending_, {})] {
    std::vector<std::string_view> views;
    views.reserve(pieces.size());
    for (const SharedBytes& piece : pieces) views.push_back(piece.view());
    const absl::StatusOr<std::string> stored = repository_.PutChunk(views, options_.after_piece);
    *hash = stored.value_or("");
    return stored.status();
  }));
}

absl::Status BackupWriter::Flush() {
  Q_RETURN_IF_ERROR(UploadPending());
  return Note(jobs_.Wait());
}

absl::Status BackupWriter::Tick(int64_t bytes) {
  Q_RETURN_IF_ERROR(Note(lock_->Renew()));
  if (options_.clock->Now() - saved_at_ >= kProgressInterval) Q_RETURN_IF_ERROR(SaveProgress());
  return options_.pace ? options_.pace(bytes) : absl::OkStatus();
}

absl::Status BackupWriter::SaveProgress() {
  Q_RETURN_IF_ERROR(Flush());
  saved_at_ = options_.clock->Now();
  if (new_bytes_ == 0) return absl::OkStatus();
  for (pb::BackupPartition& partition : *manifest_.mutable_partitions())
    SetEnd(&partition, CopiedEnd(partition));
  Q_RETURN_IF_ERROR(Note(lock_->Renew()));
  return Note(repository_.WriteProgress(manifest_));
}

absl::StatusOr<std::string> BackupWriter::Commit(const PortableMetadata& metadata,
                                                 const std::vector<int64_t>& ends) {
  QCHECK_EQ(std::ssize(ends), int64_t{manifest_.partitions_size()});
  Q_RETURN_IF_ERROR(Flush());
  for (int i = 0; const int64_t end : ends) SetEnd(partition(i++), end);
  const std::string image = Compress(CompressionCodec::kZstd, metadata.records.SerializeAsString());
  const std::string_view piece = image;
  const absl::StatusOr<std::string> hash = repository_.PutChunk({&piece, 1});
  Q_RETURN_IF_ERROR(Note(hash.status()));
  manifest_.mutable_image()->set_sha256(*hash);
  manifest_.mutable_image()->set_size_bytes(std::ssize(image));
  manifest_.mutable_users()->Assign(metadata.users.begin(), metadata.users.end());
  manifest_.set_racks(metadata.racks);
  manifest_.mutable_notices()->Assign(metadata.notices.begin(), metadata.notices.end());
  for (const std::string& notice : settings_.notices) manifest_.add_notices(notice);
  for (const auto& [name, value] : settings_.values) AddSetting(name, value, &manifest_);
  if (!options_.credentials_key.empty())
    manifest_.set_sealed_credentials(
        Seal(options_.credentials_key, metadata.credentials.SerializeAsString()));
  Q_RETURN_IF_ERROR(Note(lock_->Renew()));
  Q_RETURN_IF_ERROR(Note(CheckChunksExist(repository_, manifest_)));
  absl::StatusOr<std::string> name = repository_.Commit(manifest_);
  Q_RETURN_IF_ERROR(Note(name.status()));
  return name;
}

}  // namespace quorate
