// broker/replica/log_dirs/log_places.h
//
// LogPlaces is what the parts of LogManager share: the directories, the catalogue of their logs,
// and the order of the operations on each name.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/guard.h"
#include "broker/replica/log_dirs/log_catalogue.h"
#include "broker/replica/log_dirs/log_directories.h"
#include "broker/replica/log_dirs/name_queues.h"

namespace quorate {

// Where the logs of a broker are.
struct LogPlaces {
  LogPlaces(LogDirsEnv environment, LogDirectory::Owner* owner,
            const std::vector<std::string>& paths, std::function<void()> on_name_drained)
      : env(std::move(environment)),
        directories(env, owner, catalogue, paths),
        names(std::move(on_name_drained)) {}

  // Fills the catalogue from the disks. See ReplicaManager::Start. BLOCKS.
  absl::StatusOr<BrokerEpoch> Load();
  // Replaces what the catalogue knows of a directory that has hung, whose `entries` were just read.
  // REQUIRES: no log in it is open, and no operation on a name is running.
  void Reload(LogDirectory* directory, const std::vector<std::string>& entries);
  // A new name for a quarantined directory.
  std::string StrayName(const std::string& name) const;
  // The same for a log that another one replaces, and that never comes back.
  std::string ReplacedName(const LogName& name) const;

  const LogDirsEnv env;
  LogCatalogue catalogue;
  LogDirectories directories;
  NameQueues names;
  int64_t strays = 0;                            // found at the start, or quarantined since
  std::set<std::string> quarantined_names = {};  // of the whole logs among them
  // The permanently deleted topics, whose logs are removed instead of quarantined.
  std::shared_ptr<const std::set<Uuid>> purged = std::make_shared<const std::set<Uuid>>();
  bool closed = false;
  Guard guard;
};

}  // namespace quorate
