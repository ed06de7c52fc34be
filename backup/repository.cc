#include "backup/repository.h"

#include <re2/re2.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/check.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "history/moment.h"
#include "security/keys/sealing.h"

namespace quorate {
namespace {

constexpr char kFormatName[] = "format";

absl::Status NoBackupsIn(const ObjectStore& store) {
  return absl::NotFoundError(store.location() + " holds no backup; check the name of the target");
}

}  // namespace

std::string BackupIdOf(const std::string& name) { return name.substr(0, name.find('-') + 9); }

absl::StatusOr<std::unique_ptr<BackupRepository>> BackupRepository::Open(
    std::unique_ptr<ObjectStore> store, bool may_be_new) {
  std::unique_ptr<BackupRepository> repository(new BackupRepository(std::move(store)));
  Q_ASSIGN_OR_RETURN(const std::string cluster_id, repository->ReadClusterId());
  if (cluster_id.empty() && !may_be_new) return NoBackupsIn(repository->store());
  return repository;
}

absl::StatusOr<std::string> BackupRepository::ReadClusterId() const {
  Q_ASSIGN_OR_RETURN(const ObjectStore::Listing top, store_->List(""));
  const std::string& location = store_->location();
  if (!top.contains(kFormatName)) {
    for (const auto& [name, size] : top) {
      if (name == ObjectStore::kLockName || name == "lost+found" ||
          (name.starts_with(kFormatName) && name.ends_with(ObjectStore::kPartSuffix)))
        continue;
      return absl::FailedPreconditionError(
          absl::StrFormat("%s holds other files, such as '%s', and no file 'format'; backups need "
                          "a directory or prefix of their own",
                          location, Printable(name)));
    }
    return "";
  }
  Q_ASSIGN_OR_RETURN(const SharedBytes bytes, store_->Get(kFormatName));
  const std::string text(bytes.view().substr(0, 4096));
  int64_t version = 0;
  RE2::PartialMatch(text, R"(quorate\.backup\.version=(\d+))", &version);
  if (version > kBackupFormatVersion) {
    return absl::FailedPreconditionError(
        absl::StrFormat("%s has format version %d, and this command reads up to %d; upgrade it",
                        location, version, kBackupFormatVersion));
  }
  std::string cluster_id;
  if (version > 0 && RE2::PartialMatch(text, R"(cluster\.id=(\S+))", &cluster_id))
    return cluster_id;
  return absl::FailedPreconditionError(location +
                                       "/format is corrupt or not Quorate's; it needs the lines "
                                       "quorate.backup.version=1 and cluster.id=ID");
}

absl::Status BackupRepository::Claim(const std::string& cluster_id) {
  Q_ASSIGN_OR_RETURN(const std::string owner, ReadClusterId());
  if (owner.empty())
    return PutDurably("", kFormatName,
                      absl::StrFormat("quorate.backup.version=%d\ncluster.id=%s\n",
                                      kBackupFormatVersion, cluster_id));
  if (owner == cluster_id) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrFormat("%s holds the backups of cluster %s, and this is cluster %s; give each "
                      "cluster its own target",
                      store_->location(), Printable(owner), Printable(cluster_id)));
}

absl::Status BackupRepository::PutDurably(const std::string& directory, const std::string& name,
                                          std::string_view bytes) const {
  Q_RETURN_IF_ERROR(store_->Sync(kChunks));
  Q_RETURN_IF_ERROR(store_->Put(directory + name, {&bytes, 1}, Sha256Of(bytes)));
  return store_->Sync(directory);
}

absl::StatusOr<std::vector<std::string>> BackupRepository::Names() const {
  static const RE2 kName(R"(\d{8}T\d{6}\.\d{3}Z-[0-9a-f]{64})");
  Q_ASSIGN_OR_RETURN(const ObjectStore::Listing listing, store_->List(kManifests));
  std::vector<std::string> names;
  for (const auto& [name, size] : listing) {
    if (RE2::FullMatch(name, kName)) names.push_back(name);
  }
  return names;
}

absl::StatusOr<std::string> BackupRepository::Find(const std::string& id) const {
  Q_ASSIGN_OR_RETURN(std::vector<std::string> names, Names());
  if (names.empty()) return NoBackupsIn(*store_);
  std::erase_if(names, [&id](const std::string& name) { return !name.starts_with(id); });
  if (id.empty() || names.size() == 1) return names.back();
  return absl::NotFoundError(
      absl::StrFormat("%s has %s whose id begins with '%s'", store_->location(),
                      names.empty() ? "no backup" : "several backups", Printable(id)));
}

absl::StatusOr<pb::BackupManifest> BackupRepository::Read(const std::string& name) const {
  Q_ASSIGN_OR_RETURN(const SharedBytes bytes, store_->Get(kManifests + name));
  absl::StatusOr<pb::BackupManifest> manifest = absl::DataLossError("it was altered or truncated");
  if (name.ends_with(absl::BytesToHexString(Sha256Of(bytes.view()))))
    manifest = DecodeManifest(bytes.view());
  if (manifest.ok() && !manifest->has_image()) manifest = absl::DataLossError("it has no metadata");
  if (manifest.ok()) return manifest;
  return absl::Status(manifest.status().code(),
                      absl::StrFormat("the manifest %s%s cannot be used: %s", kManifests, name,
                                      std::string(manifest.status().message())));
}

absl::StatusOr<std::string> BackupRepository::Commit(const pb::BackupManifest& manifest) const {
  QCHECK(manifest.has_image());
  const std::string bytes = EncodeManifest(manifest);
  Q_RETURN_IF_ERROR(DecodeManifest(bytes).status());
  std::string name = absl::StrReplaceAll(TimeText(manifest.order_ms()), {{"-", ""}, {":", ""}}) +
                     "-" + absl::BytesToHexString(Sha256Of(bytes));
  Q_RETURN_IF_ERROR(PutDurably(kManifests, name, bytes));
  IgnoreError(store_->Delete(kProgress),
              "the next run ignores progress that is older than a backup");
  return name;
}

absl::StatusOr<std::optional<pb::BackupManifest>> BackupRepository::ReadProgress() const {
  const auto bytes = store_->Get(kProgress);
  if (absl::IsNotFound(bytes.status())) return std::nullopt;
  Q_RETURN_IF_ERROR(bytes.status());
  const std::string_view encoded = bytes->view().substr(std::min<size_t>(32, bytes->size()));
  if (!bytes->view().starts_with(Sha256Of(encoded))) return std::nullopt;
  auto manifest = DecodeManifest(encoded);
  if (absl::IsDataLoss(manifest.status())) return std::nullopt;
  Q_RETURN_IF_ERROR(manifest.status());
  return std::optional(*std::move(manifest));
}

absl::Status BackupRepository::WriteProgress(const pb::BackupManifest& manifest) const {
  const std::string encoded = EncodeManifest(manifest);
  return PutDurably("", kProgress, Sha256Of(encoded) + encoded);
}

absl::StatusOr<std::string> BackupRepository::PutChunk(
    std::span<const std::string_view> pieces, const std::function<void()>& after_piece) const {
  std::string hash = Sha256Of(pieces, after_piece);
  Q_RETURN_IF_ERROR(store_->Put(kChunks + absl::BytesToHexString(hash), pieces, hash));
  return hash;
}

absl::StatusOr<SharedBytes> BackupRepository::GetChunk(const pb::BackupChunk& chunk) const {
  absl::StatusOr<SharedBytes> bytes = store_->Get(kChunks + NameOf(chunk));
  if (absl::IsNotFound(bytes.status())) return CheckListed({}, chunk);
  Q_RETURN_IF_ERROR(bytes.status());
  Q_RETURN_IF_ERROR(CheckListed({{NameOf(chunk), std::ssize(*bytes)}}, chunk));
  if (Sha256Of(bytes->view()) != chunk.sha256()) return absl::DataLossError("it was altered");
  return bytes;
}

absl::Status CheckListed(const ObjectStore::Listing& listing, const pb::BackupChunk& chunk) {
  const auto found = listing.find(NameOf(chunk));
  if (found == listing.end()) return absl::DataLossError("it is missing");
  if (found->second == chunk.size_bytes()) return absl::OkStatus();
  return absl::DataLossError(
      absl::StrFormat("it has %d bytes instead of %d", found->second, chunk.size_bytes()));
}

}  // namespace quorate
