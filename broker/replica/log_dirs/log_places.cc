// The part of LogManager that knows several log directories: in which of them a log is, or begins,
// and which of several copies counts.
#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/metadata_topic.h"
#include "broker/replica/log_dirs/log_manager.h"
#include "broker/replica/partition/partition_directory.h"
#include "metadata/deleted_topics.h"

namespace quorate {

LogManager::Directory* LogManager::ById(const Uuid& id) const {
  for (const auto& directory : directories_) {
    if (!id.is_zero() && directory->id == id) return directory.get();
  }
  return nullptr;
}

LogManager::Directory* LogManager::ByPath(const std::string& path) const {
  for (const auto& directory : directories_) {
    if (directory->path == path) return directory.get();
  }
  return nullptr;
}

LogManager::Directory* LogManager::Emptiest() const {
  Directory* best = nullptr;
  for (const auto& directory : directories_) {
    if (directory->failed) continue;
    const auto count = [](const Directory& one) {
      return std::pair(one.cordoned, one.partitions + one.expected);
    };
    if (best == nullptr || count(*directory) < count(*best)) best = directory.get();
  }
  return best;
}

Uuid LogManager::IdOf(const std::string& path) const {
  const Directory* const directory = ByPath(path);
  return directory == nullptr ? Uuid() : directory->id;
}

Uuid LogManager::DirectoryForNew() {
  Directory* const best = Emptiest();
  if (best == nullptr) return {};
  ++best->expected;
  return best->id;
}

bool LogManager::WasLeftCleanly(const std::string& path) const {
  const Directory* const directory = ByPath(path);
  return directory != nullptr && directory->clean;
}

Uuid LogManager::NotedAtStart(const std::string& path) const {
  const Directory* const directory = ByPath(path);
  return directory == nullptr ? Uuid() : directory->noted_by;
}

void LogManager::SetCordoned(const std::vector<std::string>& paths) {
  for (const auto& directory : directories_) directory->cordoned = false;
  for (const std::string& path : paths) {
    if (Directory* const directory = ByPath(path)) {
      directory->cordoned = true;
    } else {
      LOG(WARNING) << "cordoned.log.dirs names " << path << ", which is not in log.dirs";
    }
  }
}

bool LogManager::IsCordoned(const std::string& path) const {
  const Directory* const directory = ByPath(path);
  return directory != nullptr && directory->cordoned;
}

LogManager::Directory* LogManager::PlaceFor(const std::string& name, Directory* wanted) {
  const auto known = places_.find(name);
  if (known != places_.end()) return known->second;
  Directory* const best = wanted != nullptr ? wanted : Emptiest();
  if (best == nullptr) return nullptr;
  places_[name] = best;
  ++best->partitions;
  if (best->expected > 0) --best->expected;
  return best;
}

std::string LogManager::DirectoryOf(const LogName& name) const {
  const auto known = places_.find(name.DirectoryName());
  return known == places_.end() ? std::string() : known->second->path;
}

void LogManager::FindMovedLogs(Directory* directory, const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    const auto key = ParsePartitionDirectory(name);
    if (!key || name == kMetadataLogName) continue;
    const bool is_listed =
        directory->recovery_points.contains(*key) || directory->high_watermarks.contains(*key);
    const bool is_displaced = name.find(kDisplacedSuffix) != std::string::npos;
    if (is_listed && !is_displaced) continue;
    const std::optional<Uuid> topic = TopicIdIn(env_.file_system, directory->path + "/" + name);
    if (!topic) continue;
    if (!is_listed) directory->moved_in.insert({*topic, key->second});
    if (is_displaced)
      directory->displaced[{*topic, key->second}] = {key->first, key->second, *topic};
  }
}

void LogManager::AdoptPositions(const LogName& name, const Directory& from, Directory* to) {
  if (&from == to || !to->moved_in.contains({name.topic_id, name.partition})) return;
  for (const auto positions :
       {&Directory::recovery_points, &Directory::high_watermarks, &Directory::log_starts}) {
    const auto found = (from.*positions).find(name.Key());
    if (found != (from.*positions).end()) (to->*positions).insert(*found);
  }
}

Uuid LogManager::DirectoryToOpen(const LogName& name, const Uuid& stated, bool only_replica) {
  const auto place = places_.find(name.DirectoryName());
  if (IsThere(stated)) return stated;
  const TopicPartition id{name.topic_id, name.partition};
  for (auto [kept, end] = kept_.equal_range(id); kept != end; ++kept) {
    const auto from = kept->second->kept_in.find(id);
    if (from != kept->second->kept_in.end() && from->second == stated) return kept->second->id;
  }
  if (place == places_.end() || copies_.contains(place->first)) return stated;
  const Directory& directory = *place->second;
  const bool is_new =
      env_.notes != nullptr && directory.noted_by.is_zero() && directory.high_watermarks.empty();
  const bool is_certain = directory.clean || is_new || only_replica;
  if (!is_certain || !directory.moved_in.contains(id)) return stated;
  LOG(WARNING) << place->first << " was moved to " << directory.path
               << " from a log directory that is absent, and is used there";
  return directory.id;
}

void LogManager::PromoteCopy(const std::string& directory_name) {
  const auto next = copies_.find(directory_name);
  places_.emplace(directory_name, next->second);
  ++next->second->partitions;
  unopened_.insert(directory_name);
  copies_.erase(next);
}

void LogManager::ChooseCopy(const LogName& name, const Uuid& wanted, Task then) {
  const std::string directory_name = name.DirectoryName();
  if (!places_.contains(directory_name)) PromoteCopy(directory_name);
  std::vector<Directory*> all = {places_.at(directory_name)};
  const auto [begin, end] = copies_.equal_range(directory_name);
  for (auto it = begin; it != end; ++it) all.push_back(it->second);
  Directory* const stated = ById(wanted);
  if (std::find(all.begin(), all.end(), stated) != all.end()) all = {stated};
  if (bugs_.trust_stale_copy) all = {places_.at(directory_name)};
  struct Candidate {
    Directory* directory;
    LogOpenOptions options;
  };
  std::vector<Candidate> candidates;
  for (Directory* const directory : all) {
    LogOpenOptions options;
    options.config.flush_mark = true;
    options.topic_id = name.topic_id;
    options.recovery_point = PositionIn(directory->recovery_points, name);
    options.log_start_offset = PositionIn(directory->log_starts, name);
    candidates.push_back({directory, options});
  }
  env_.pool->RunThen(
      env_.loop,
      [fs = env_.file_system, directory_name, candidates]() -> Directory* {
        Directory* best = candidates.front().directory;
        if (candidates.size() == 1) return best;
        std::pair<LeaderEpoch, Offset> furthest(kNoLeaderEpoch, Offset(-1));
        for (const Candidate& candidate : candidates) {
          auto log =
              Log::Open(fs, candidate.directory->path + "/" + directory_name, candidate.options);
          if (!log.ok()) continue;
          const std::pair at((*log)->latest_epoch().value_or(kNoLeaderEpoch), (*log)->end_offset());
          if (at > furthest) {
            furthest = at;
            best = candidate.directory;
          }
        }
        return best;
      },
      guard_.Wrap([this, name, then = std::move(then)](Directory* chosen) mutable {
        OnCopyChosen(name, chosen, std::move(then));
      }));
}

void LogManager::OnCopyChosen(const LogName& name, Directory* chosen, Task then) {
  const std::string directory_name = name.DirectoryName();
  std::vector<Directory*> others = {std::exchange(places_.at(directory_name), chosen)};
  const auto [begin, end] = copies_.equal_range(directory_name);
  for (auto it = begin; it != end; ++it) others.push_back(it->second);
  copies_.erase(begin, end);
  --others.front()->partitions;
  ++chosen->partitions;
  others.erase(std::remove(others.begin(), others.end(), chosen), others.end());
  SetCopiesAside(name, std::move(others), std::move(then));
}

void LogManager::SetCopiesAside(const LogName& name, std::vector<Directory*> copies, Task then) {
  if (copies.empty()) return then();
  Directory* const copy = copies.back();
  copies.pop_back();
  // First its positions: a log that begins in its place one day must not be measured by them.
  ForgetPositions(name, copy);
  WriteDirectory(copy, guard_.Wrap([this, name, copy, copies = std::move(copies),
                                    then = std::move(then)](const absl::Status& written) mutable {
    const std::string directory_name = name.DirectoryName();
    const std::string stray = StrayName(directory_name);
    env_.pool->RunThen(
        env_.loop,
        [fs = env_.file_system, parent = copy->path, directory_name, stray, written] {
          return written.ok() ? RenameIn(fs, parent, directory_name, stray) : written;
        },
        guard_.Wrap([this, name, copy, stray, copies = std::move(copies),
                     then = std::move(then)](const absl::Status& moved) mutable {
          const std::string path = copy->path + "/" + name.DirectoryName();
          if (moved.ok()) {
            ++strays_;
            LOG(WARNING) << path << " is an old copy: this broker uses the one in "
                         << DirectoryOf(name) << "; quarantined as " << stray;
          } else {
            LOG(ERROR) << path << " is an old copy, and could not be quarantined: " << moved;
            copies_.emplace(name.DirectoryName(), copy);
            copy->high_watermarks[name.Key()] = Offset(0);  // or it would count as moved in
          }
          SetCopiesAside(name, std::move(copies), std::move(then));
        }));
  }));
}

std::multimap<TopicPartition, LogManager::Directory*>::iterator LogManager::FindKept(
    const LogName& name, const Directory* directory) {
  const auto [begin, end] = kept_.equal_range({name.topic_id, name.partition});
  const auto found =
      std::find_if(begin, end, [directory](const auto& kept) { return kept.second == directory; });
  return found == end ? kept_.end() : found;
}

LogManager::Directory* LogManager::KeptFor(const LogName& name, Directory* wanted) const {
  const auto [begin, end] = kept_.equal_range({name.topic_id, name.partition});
  if (begin == end) return nullptr;
  const bool is_wanted =
      std::any_of(begin, end, [wanted](const auto& kept) { return kept.second == wanted; });
  if (is_wanted) return wanted;
  if (wanted == nullptr) return begin->second;
  // Its disk was away when the topic came back, and the replica began anew.
  const auto place = places_.find(name.DirectoryName());
  return place == places_.end() || place->second != wanted ? begin->second : nullptr;
}

LogManager::Directory* LogManager::PlaceToOpen(const LogName& name, Directory* wanted) {
  const std::string directory_name = name.DirectoryName();
  // A topic of that name cannot be made any more, but one may be there. Without a place it is not
  // removed either.
  if (directory_name == kMetadataLogName && !bugs_.open_any_directory) return nullptr;
  Directory* const kept = KeptFor(name, wanted);
  if (kept == nullptr) return PlaceFor(directory_name, wanted);
  places_[directory_name] = kept;
  ++kept->partitions;
  return kept;
}

std::shared_ptr<DirectoryListing> LogManager::ListingOf(Directory* directory) {
  const auto waiting = static_cast<int64_t>(open_queue_.waiting());
  if (directory->listing == nullptr &&
      (waiting > 64 + directory->partitions / 4 || BUGGIFY("broker.list_log_directory", 0.3))) {
    directory->listing = std::make_shared<DirectoryListing>(env_.file_system, directory->path);
    env_.loop->Post(guard_.Wrap([directory] { directory->listing = nullptr; }));
  }
  return directory->listing;
}

void LogManager::NoteStray(Directory* directory, const std::string& name) {
  // "orders-3.1a2b3c4d.stray"
  const std::string whose = name.substr(0, name.rfind('.', name.rfind('.') - 1));
  const auto partition = ParsePartitionDirectory(whose);
  const std::string path = directory->path + "/" + name;
  const auto id = TopicIdIn(env_.file_system, path);
  const auto files = env_.file_system->List(path);
  if (!partition || !id || !files.ok()) return;
  Stray found{directory, name, ""};
  for (const std::string& file : *files) {
    if (file.ends_with(".log")) found.last_segment = std::max(found.last_segment, file);
  }
  const auto [known, is_new] = set_aside_.try_emplace({*id, partition->second}, found);
  if (!is_new && known->second.last_segment < found.last_segment) known->second = found;
}

void LogManager::BringBack(const LogName& name) {
  const std::string directory_name = name.DirectoryName();
  const auto found = set_aside_.find({name.topic_id, name.partition});
  if (found == set_aside_.end() || places_.contains(directory_name) ||
      kept_.contains({name.topic_id, name.partition}) || found->second.directory->failed) {
    return;
  }
  const Stray stray = std::move(found->second);
  set_aside_.erase(found);
  places_[directory_name] = stray.directory;
  ++stray.directory->partitions;
  RunSerial(directory_name, [this, directory_name, stray] {
    env_.pool->RunThen(
        env_.loop,
        [fs = env_.file_system, parent = stray.directory->path, from = stray.name, directory_name] {
          return RenameIn(fs, parent, from, directory_name);
        },
        guard_.Wrap([this, directory_name, stray](const absl::Status& back) {
          LOG(WARNING) << directory_name << ": " << stray.name
                       << " is its log, and comes back: " << back;
          if (back.ok()) --strays_;
          FinishSerial(directory_name);
        }));
  });
}

}  // namespace quorate
