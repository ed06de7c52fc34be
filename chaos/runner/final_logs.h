// chaos/runner/final_logs.h
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "chaos/evidence.h"
#include "client/blocking/cluster_access.h"
#include "storage/records/record_iterator.h"

namespace quorate {

// Calls `read` again while it fails as a partition has no leader just now, or has another one than
// it had; as the last failures of a series settle, that happens. BLOCKS: up to `patience` and the
// time of `read`.
absl::Status WhileLeadersMove(std::chrono::milliseconds patience,
                              absl::FunctionRef<absl::Status()> read);

// Reads whole partitions as a reader of committed records does; those whose topic is gone are left
// out. Waits for leaders that are about to change.
// BLOCKS: as long as that takes. ERRORS: as AdminClient; kUnavailable (no leader).
absl::StatusOr<chaos::FinalLogs> ReadFinalLogs(const ClusterAccess& access,
                                               const std::set<chaos::PartitionKey>& partitions);

// A record as ReadRecords finds it.
struct NamedRecord {
  int32_t partition = 0;
  int64_t offset = 0;
  uint64_t hash = 0;  // as the witness of a chaos proxy has it
  std::string name;
};

// Reads a whole topic in the same way. `name_of` says what a record is called; none: it is left
// out. BLOCKS. ERRORS: as ReadFinalLogs; kNotFound (no such topic).
absl::StatusOr<std::vector<NamedRecord>> ReadRecords(
    const ClusterAccess& access, const std::string& topic,
    const std::function<std::optional<std::string>(const Record&)>& name_of);

}  // namespace quorate
