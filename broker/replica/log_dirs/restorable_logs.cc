#include "broker/replica/log_dirs/restorable_logs.h"

#include <glog/logging.h>

#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/kept_logs.h"

namespace quorate {
namespace {

constexpr CatalogueRecord::State kRestorable = CatalogueRecord::State::kRestorable;
// What was asked for takes a moment to be there.
constexpr Micros kSpaceRequestPause = std::chrono::seconds(2);

}  // namespace

void RestorableLogs::SetDeletedTopics(std::set<Uuid> topics, MustQuarantine must_quarantine) {
  must_quarantine_ = std::move(must_quarantine);
  deleted_ = std::make_shared<const std::set<Uuid>>(std::move(topics));
  for (const auto& [partition, record] : places_.catalogue.AllParked(kRestorable))
    MaybeRemove(partition);
  WatchSpace();
}

bool RestorableLogs::Has(const TopicPartition& partition) const {
  return !places_.catalogue.Parked(kRestorable, partition).empty();
}

std::vector<TopicPartition> RestorableLogs::All() const {
  std::vector<TopicPartition> kept;
  for (const auto& [partition, record] : places_.catalogue.AllParked(kRestorable)) {
    if (!record.directory->has_failed()) kept.push_back(partition);
  }
  return kept;
}

void RestorableLogs::Add(const TopicPartition& partition, LogDirectory* directory) {
  places_.catalogue.Park(partition, {.directory = directory, .state = kRestorable},
                         /*is_newest=*/true);
  checkpoints_.ArmTimer();  // for WatchSpace
}

void RestorableLogs::MaybeRemove(const TopicPartition& partition) {
  if (deleted_->contains(partition.topic_id)) return;
  if (places_.env.is_assigned && places_.env.is_assigned(partition)) return;
  for (const CatalogueRecord& record : places_.catalogue.Parked(kRestorable, partition)) {
    const std::string name = KeptDirectoryName(partition);
    const bool quarantines = must_quarantine_ && must_quarantine_(partition);
    Dispose(partition, record.directory,
            quarantines ? places_.StrayName(name.substr(0, name.rfind('.'))) : "");
  }
}

void RestorableLogs::Quarantine(const LogName& name) {
  for (const CatalogueRecord& record : places_.catalogue.Parked(kRestorable, name.id())) {
    Dispose(name.id(), record.directory, places_.ReplacedName(name));
  }
}

void RestorableLogs::Dispose(const TopicPartition& partition, LogDirectory* directory,
                             const std::string& stray) {
  const bool was_kept = places_.catalogue.Unpark(kRestorable, partition, directory);
  QCHECK(was_kept);
  ++removals_;
  const std::string name = KeptDirectoryName(partition);
  if (!stray.empty()) {
    ++places_.strays;
    LOG(WARNING) << name << " may have records that the cluster has lost; quarantined as "
                 << directory->path() << "/" << stray;
  }
  directory->Submit(
      DiskJob::kFiles,
      [files = places_.env.file_system, parent = directory->path(), name, stray] {
        return stray.empty() ? files->RemoveTree(parent + "/" + name)
                             : RenameIn(files, parent, name, stray);
      },
      [this](const absl::Status& status) {
        IgnoreError(status, "tried again at the next start");
        --removals_;
      });
}

void RestorableLogs::AskForSpace() {
  const MonoTime now = places_.env.loop->Now();
  if (empty() || removals_ > 0 || now < no_request_before_ || !places_.env.on_space_needed) return;
  no_request_before_ = now + kSpaceRequestPause;
  places_.env.on_space_needed();
}

void RestorableLogs::WatchSpace() {
  if (empty() || !places_.env.nearly_full) return;
  checkpoints_.ArmTimer();
  for (const auto& directory : places_.directories) {
    if (directory->has_failed() || directory->is_writing()) continue;  // A write looks too.
    directory->Submit(
        DiskJob::kFiles,
        [nearly_full = places_.env.nearly_full, path = directory->path()] {
          return nearly_full(path);
        },
        [this](const absl::StatusOr<bool>& is_nearly_full) {
          if (is_nearly_full.value_or(false)) AskForSpace();
        });
  }
}

}  // namespace quorate
