// sim/clients/share_group_context.h
//
// ShareGroupContext is what the consumers of one share group have in common. It outlives them.
//
// Thread-compatible: owned by the simulation.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "checking/history.h"
#include "sim/checkers/share_checker.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_iterator.h"

namespace quorate::sim {

struct ShareGroupContext {
  // Returns whether `code` is an error, and reports one that `member` should never get.
  bool Failed(const std::string& member, const char* call, int16_t code);

  std::string id;
  History& history;
  ShareChecker checker;
  Millis session_timeout;
  Millis lock_duration;
  bool is_read_committed;
  std::function<LeaderTenure(int32_t broker, const ConsumedPartition&)> tenure_of;
  // True if every running broker has the group's configs. A leader without them would start at the
  // latest offset.
  std::function<bool()> is_configured;
  std::vector<std::string> topics = {};
  bool has_assignment = false;
  bool is_calm = false;
  std::string last_error = "none";
  std::map<std::string, uint64_t> effects = {};
};

// Identifies `record`, which is in `batch`.
ConsumedRecord IdentityOf(const ConsumedPartition& partition, const RecordBatchView& batch,
                          const Record& record);

// Calls `take` for each batch in `bytes`. The last one may be cut short, and is then left out.
void ForEachWholeBatch(std::string_view bytes,
                       const std::function<void(const RecordBatchView&)>& take);

}  // namespace quorate::sim
