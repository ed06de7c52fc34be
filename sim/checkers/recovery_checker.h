// sim/checkers/recovery_checker.h
//
// RecoveryChecker: a log that a new process opens holds all that the earlier one had synced, and
// nothing beyond what that one had appended and not cut off again (I22). On sound disks none is
// ever taken for damaged.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "checking/verdict.h"

namespace quorate::sim {

class RecoveryChecker {
 public:
  RecoveryChecker(Verdict& verdict, bool sound_disks)
      : verdict_(verdict), sound_disks_(sound_disks) {}

  // A process of `node` ends; its `log` is synced up to `synced_end` and ends at `end` (exclusive;
  // INT64_MAX if it died in a write, which may or may not be there).
  void OnEnd(int32_t node, const std::string& log, int64_t synced_end, int64_t end,
             const std::string& directory = "") {
    ended_[{node, log}] = {synced_end, end, directory};
  }
  // The disk with this node's logs was replaced.
  void OnWipe(int32_t node);
  // A leader's word cut it: what was synced before says nothing any more.
  void OnCut(int32_t node, const std::string& log) { ended_.erase({node, log}); }
  // It was set aside as damaged, and is fetched anew.
  void OnSetAside(int32_t node, const std::string& log);
  // Scrubs of the present process have taken so many places for damaged.
  void OnScrub(int32_t node, int64_t damaged);
  // The next process has opened it: it ended at `end` then, and was not cut since on a leader's
  // word.
  // Only the first call after OnEnd counts. In another `directory` it may be longer: a disk that
  // had failed can bring a copy back.
  void OnOpened(int32_t node, const std::string& log, int64_t end,
                const std::string& directory = "");

 private:
  struct End {
    int64_t synced = 0;
    int64_t appended = 0;
    std::string directory;
  };

  Verdict& verdict_;
  const bool sound_disks_;
  std::map<std::pair<int32_t, std::string>, End> ended_;
};

}  // namespace quorate::sim
