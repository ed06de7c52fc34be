// broker/replica/log_dirs/departures.h
//
// Departures knows the logs that are leaving this broker, until no job runs on them. Logs that need
// the same place on the disk have to wait: a topic that is created again under the old name needs
// the directory, and a topic that is restored under another name needs the log itself.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <array>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/task.h"
#include "broker/replica/log_dirs/log_name.h"

namespace quorate {

// Bounded by the partitions that are leaving, and those that were assigned meanwhile.
class Departures {
 public:
  void Begin(const LogName& name) {
    for (const std::string& key : KeysOf(name)) ++places_[key].leaving;
  }
  // Runs the tasks whose wait is over. REQUIRES: Begin was called for `name`.
  void End(const LogName& name) {
    for (const std::string& key : KeysOf(name)) {
      const auto place = places_.find(key);
      QCHECK(place != places_.end());
      if (--place->second.leaving > 0) continue;
      const auto freed = places_.extract(place);
      for (auto& [next, task] : freed.mapped().waiting) WhenFree(next, std::move(task));
    }
  }
  // Runs `task` once no log with the directory name or the id of `name` is leaving, or at once.
  void WhenFree(const LogName& name, Task task) {
    for (const std::string& key : KeysOf(name)) {
      const auto place = places_.find(key);
      if (place != places_.end()) return place->second.waiting.push_back({name, std::move(task)});
    }
    task();
  }
  bool empty() const { return places_.empty(); }

 private:
  // A directory name, or the id of a partition.
  struct Place {
    int leaving = 0;
    std::vector<std::pair<LogName, Task>> waiting;
  };
  static std::array<std::string, 2> KeysOf(const LogName& name) {
    return {name.DirectoryName(),
            name.topic_id.ToString() + "/" + std::to_string(name.partition.value())};
  }

  std::map<std::string, Place> places_;
};

}  // namespace quorate
