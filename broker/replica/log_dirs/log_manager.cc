#include "broker/replica/log_dirs/log_manager.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "broker/replica/log_dirs/copy_chooser.h"
#include "broker/replica/partition/partition_directory.h"

namespace quorate {

LogManager::LogManager(LogDirsEnv env, const std::vector<std::string>& directories,
                       Micros checkpoint_interval)
    : places_(std::move(env), this, directories, [this] { MaybeClose(); }),
      checkpoints_(places_, checkpoint_interval, [this] { restorable_.WatchSpace(); }) {}

bool LogManager::idle() const {
  return places_.names.empty() &&
         std::ranges::none_of(places_.directories, &LogDirectory::is_writing);
}

void LogManager::CloseAll(std::vector<LogToClose> logs, bool clean, BrokerEpoch epoch, Task done) {
  places_.env.loop->AssertOnLoop();
  QCHECK(!places_.closed);
  places_.closed = true;
  checkpoints_.CancelTimer();
  for (const auto& directory : places_.directories) directory->StopRetrying();
  close_ = [this, logs = std::move(logs), clean, epoch, done = std::move(done)]() mutable {
    CloseLogs(places_, std::move(logs), clean, epoch, std::move(done));
  };
  MaybeClose();
}

void LogManager::MaybeClose() {
  if (close_ && idle()) std::exchange(close_, nullptr)();
}

void LogManager::TakeBack(LogDirectory* directory, const std::vector<std::string>& entries) {
  directory->Return();
  places_.Reload(directory, entries);
  for (const TopicPartition& kept : restorable_.All()) restorable_.MaybeRemove(kept);
  for (const std::string& name : entries) {
    const CatalogueRecord* const placed = places_.catalogue.Placed(name);
    if (placed == nullptr || placed->state != CatalogueRecord::State::kOpen ||
        placed->directory->has_failed() || !places_.catalogue.HasSpares(name)) {
      continue;
    }
    const auto key = ParsePartitionDirectory(name);
    QCHECK(key.has_value());
    places_.names.Run(name, [&, this] {  // at once
      ChooseCopy(places_, restorable_, {key->first, key->second, Uuid()}, placed->directory->id(),
                 [this, name] { places_.names.Finish(name); });
    });
  }
}

}  // namespace quorate
