// broker/replica/log_dirs/log_directories.h
//
// LogDirectories has the directories of log.dirs, and chooses the one for a new replica.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/replica/log_dirs/log_catalogue.h"
#include "broker/replica/log_dirs/log_directory.h"

namespace quorate {

// All log directories of a broker, in the order of log.dirs.
class LogDirectories {
 public:
  using List = std::vector<std::unique_ptr<LogDirectory>>;

  // All arguments but `paths` outlive this.
  LogDirectories(const LogDirsEnv& env, LogDirectory::Owner* owner, const LogCatalogue& catalogue,
                 const std::vector<std::string>& paths);

  List::const_iterator begin() const { return all_.begin(); }
  List::const_iterator end() const { return all_.end(); }
  size_t size() const { return all_.size(); }
  // Null if there is none; also for a zero id.
  LogDirectory* ById(const Uuid& id) const;
  LogDirectory* ByPath(const std::string& path) const;
  // Zero if the directory has no id, or if there is none with that path.
  Uuid IdOf(const std::string& path) const;
  // A zero id stands for any directory.
  bool IsThere(const Uuid& id) const { return id.is_zero() || ById(id) != nullptr; }
  bool HasFailed(const std::string& path) const;

  // cordoned.log.dirs: these directories get a new replica only if no other one is left.
  void SetCordoned(const std::vector<std::string>& paths);
  bool IsCordoned(const std::string& path) const { return cordoned_.contains(path); }
  // As the controller reports them, for all brokers. They too are the last choice.
  void SetStalled(std::vector<Uuid> ids) { stalled_ = std::move(ids); }
  const std::vector<Uuid>& stalled() const { return stalled_; }
  bool IsStalled(const std::string& path) const;
  // The directory for one more replica, which counts as placed there from now on; zero if no
  // directory is left.
  Uuid ReserveForNew();
  // Where a new log begins: in `wanted`, or else in the emptiest directory. Null if none is left.
  LogDirectory* TakeForNew(LogDirectory* wanted);

 private:
  LogDirectory* Emptiest();

  const LogCatalogue& catalogue_;
  List all_;
  std::set<std::string> cordoned_;
  std::vector<Uuid> stalled_;
  std::map<const LogDirectory*, int64_t> reserved_;
};

}  // namespace quorate
