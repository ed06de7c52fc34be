#include "broker/replica/log_dirs/log_directories.h"

#include <glog/logging.h>

#include <algorithm>
#include <tuple>
#include <utility>

namespace quorate {

LogDirectories::LogDirectories(const LogDirsEnv& env, LogDirectory::Owner* owner,
                               const LogCatalogue& catalogue, const std::vector<std::string>& paths)
    : catalogue_(catalogue) {
  for (size_t i = 0; i < paths.size(); ++i) {
    const Uuid id = i < env.directory_ids.size() ? env.directory_ids[i] : Uuid();
    all_.push_back(
        std::make_unique<LogDirectory>(env, owner, paths[i], id, static_cast<int>(paths.size())));
  }
}

LogDirectory* LogDirectories::ById(const Uuid& id) const {
  for (const auto& directory : all_) {
    if (!id.is_zero() && directory->id() == id) return directory.get();
  }
  return nullptr;
}

LogDirectory* LogDirectories::ByPath(const std::string& path) const {
  for (const auto& directory : all_) {
    if (directory->path() == path) return directory.get();
  }
  return nullptr;
}

Uuid LogDirectories::IdOf(const std::string& path) const {
  const LogDirectory* const directory = ByPath(path);
  return directory == nullptr ? Uuid() : directory->id();
}

bool LogDirectories::HasFailed(const std::string& path) const {
  const LogDirectory* const directory = ByPath(path);
  return directory != nullptr && directory->has_failed();
}

void LogDirectories::SetCordoned(const std::vector<std::string>& paths) {
  cordoned_.clear();
  for (const std::string& path : paths) {
    if (ByPath(path) != nullptr) {
      cordoned_.insert(path);
    } else {
      LOG(WARNING) << "cordoned.log.dirs names " << path << ", which is not in log.dirs";
    }
  }
}

bool LogDirectories::IsStalled(const std::string& path) const {
  return std::ranges::count(stalled_, IdOf(path)) > 0;
}

LogDirectory* LogDirectories::Emptiest() {
  const auto load = [this](const LogDirectory* one) {
    return std::tuple(one->has_failed(), IsStalled(one->path()), IsCordoned(one->path()),
                      catalogue_.CountIn(one) + reserved_[one]);
  };
  LogDirectory* best = nullptr;
  for (const auto& directory : all_) {
    if (directory->has_failed() && !directory->may_return()) continue;
    if (best == nullptr || load(directory.get()) < load(best)) best = directory.get();
  }
  return best;
}

Uuid LogDirectories::ReserveForNew() {
  const LogDirectory* const best = Emptiest();
  if (best == nullptr) return {};
  ++reserved_[best];
  return best->id();
}

LogDirectory* LogDirectories::TakeForNew(LogDirectory* wanted) {
  LogDirectory* const best = wanted != nullptr ? wanted : Emptiest();
  if (best != nullptr && reserved_[best] > 0) --reserved_[best];
  return best;
}

}  // namespace quorate
