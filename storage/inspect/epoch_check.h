// storage/inspect/epoch_check.h
//
// EpochCheck compares the leader epochs of a log's batches, which no CRC covers, with each other
// and with leader-epoch-checkpoint. A single batch that breaks the order is taken to be wrong; in
// any other disagreement the checkpoint is.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "storage/inspect/log_report.h"
#include "storage/inspect/stored_log.h"
#include "storage/leader_epoch_cache.h"

namespace quorate {

class EpochCheck {
 public:
  // Each undamaged batch, in order. `segment`: its base; `position`: bytes into it.
  void Add(LeaderEpoch epoch, Offset first, Offset last, Offset segment, int64_t position);

  // `checkpoint`: the file's text; nullopt: it is missing.
  std::vector<LogFinding> Finish(const StoredLog& log,
                                 const std::optional<std::string>& checkpoint);

 private:
  // Batches in a row with one epoch.
  struct Run {
    LeaderEpoch epoch;
    Offset first;
    Offset last;  // inclusive
    Offset segment;
    int64_t position;  // of the first one
    int64_t batches;
  };

  // Gives wrong batches the epoch that they should have.
  void MendOrder(const LeaderEpochCache& noted, std::vector<LogFinding>* findings);
  // The first place at which `noted` has another epoch; empty: there is none.
  std::string Disagreement(const StoredLog& log, const LeaderEpochCache& noted) const;

  std::vector<Run> runs_;
};

}  // namespace quorate
