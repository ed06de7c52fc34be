// What the controller learns about the log directories. Part of Broker (broker.h).
#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <vector>

#include "base/event_loop.h"
#include "base/status_macros.h"
#include "broker/broker.h"
#include "metadata/directory_note.h"
#include "metadata/features.h"
#include "metadata/kinds.h"

namespace quorate {
namespace {

constexpr Micros kNoteAgain = std::chrono::seconds(2);
// Until the controller knows of a failed log directory, its replicas keep their leaderships.
constexpr Micros kFailureUntold = std::chrono::seconds(30);

}  // namespace

void Broker::NoteDirectories() {
  if (env_.notes == nullptr) return;
  std::vector<std::string> directories = options_.replicas.log_directories;
  const size_t failed = std::erase_if(directories, [this](const std::string& one) {
    return replicas_->directories().HasFailed(one);
  });
  env_.pool->RunThen(
      env_.loop,
      [notes = env_.notes, directories, served_by = lifecycle_->incarnation(),
       index = images_.image()->index()] {
        absl::Status status;
        for (const std::string& directory : directories) {
          status.Update(notes->Raise(directory, index, served_by));
        }
        return status;
      },
      guard_.Wrap([this, failed](const absl::Status& status) {
        if (failed > 0) return lifecycle_->GoOnWithoutNotes();
        if (status.ok()) return lifecycle_->OnDirectoriesNoted();
        LOG(WARNING) << "the notes of the log directories are not written: " << status;
        lifecycle_->GoOnWithoutNotes();
        env_.loop->RunAfter(kNoteAgain, guard_.Wrap([this] {
          if (!stopping_ && replicas_->directories().failed_count() == 0) NoteDirectories();
        }));
      }));
}

void Broker::OnDirectoryFailed(const std::string& directory, const absl::Status& why) {
  const std::vector<std::string>& all = options_.replicas.log_directories;
  const auto index =
      static_cast<size_t>(std::find(all.begin(), all.end(), directory) - all.begin());
  // A disk that hangs or is merely full may return, so the broker waits for it.
  if (lifecycle_ == nullptr || index >= config_.log_directory_ids.size() ||
      (replicas_->directories().IsLost(directory) &&
       (NeedsDirectory(directory) ||
        FeatureLevel(*images_.image(), kMetadataLevelFeature, 0) < kMovesLevel))) {
    return env_.on_directory_failed(directory, why);
  }
  LOG(ERROR) << "broker " << config_.node_id << " continues without the replicas in " << directory;
  const Uuid id = config_.log_directory_ids[index];
  lifecycle_->OnDirectoryFailed(id, directory + ": " + std::string(why.message()));
  // The job that writes the notes may be what hangs.
  if (!options_.replicas.hanging_directories.contains(directory) && absl::IsUnavailable(why))
    lifecycle_->GoOnWithoutNotes();
  WatchFailedDirectory(directory, id, why);
}

bool Broker::NeedsDirectory(const std::string& directory) {
  return directory == env_.metadata_directory ||
         std::ranges::all_of(options_.replicas.log_directories, [this](const std::string& one) {
           return replicas_->directories().IsLost(one);
         });
}

void Broker::WatchFailedDirectory(const std::string& directory, const Uuid& id,
                                  const absl::Status& why) {
  env_.loop->RunAfter(kFailureUntold, guard_.Wrap([this, directory, id, why] {
    if (stopping_ || !replicas_->directories().HasFailed(directory)) return;
    // One that hangs can still report an error.
    if (!replicas_->directories().IsLost(directory))
      return WatchFailedDirectory(directory, id, why);
    const BrokerImage* const self = images_.image()->FindBroker(config_.node_id);
    if (NeedsDirectory(directory) || self == nullptr || !self->HasFailed(id))
      env_.on_directory_failed(directory, why);
  }));
}

bool Broker::IsDirectoryIntact(const Uuid& id) {
  const std::vector<Uuid>& ids = config_.log_directory_ids;
  const auto index = static_cast<size_t>(std::ranges::find(ids, id) - ids.begin());
  if (index == ids.size()) return false;
  return !replicas_->directories().IsLost(options_.replicas.log_directories.at(index));
}

void Broker::OnDirectoryReturned(const std::string& directory) {
  const std::vector<std::string>& all = options_.replicas.log_directories;
  const Uuid id = config_.log_directory_ids.at(
      static_cast<size_t>(std::ranges::find(all, directory) - all.begin()));
  // If it has hung since the start, its note does not name this process yet.
  env_.pool->RunThen(
      env_.loop,
      [notes = env_.notes, directory, served_by = lifecycle_->incarnation()] {
        return notes == nullptr ? absl::OkStatus()
                                : notes->Raise(directory, LogIndex(0), served_by);
      },
      guard_.Wrap([this, directory, id](const absl::Status& noted) {
        IgnoreError(noted, "NoteDirectories tries again");
        if (stopping_ || replicas_->directories().HasFailed(directory)) return;
        lifecycle_->OnDirectoryReturned(id);
        NoteDirectories();
      }));
}

}  // namespace quorate
