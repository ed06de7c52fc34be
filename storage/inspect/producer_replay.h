// storage/inspect/producer_replay.h
//
// ProducerReplay follows the producers of a log through its batches, and compares what it finds
// with the log's transaction indexes and producer snapshots.
//
// Thread-compatible. Calls BLOCK: they read these files.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "storage/inspect/log_report.h"
#include "storage/inspect/stored_log.h"
#include "storage/producer_state.h"

namespace quorate {

class ProducerReplay {
 public:
  // All outlive this object.
  ProducerReplay(FileSystem* files, const StoredLog* log, std::vector<LogFinding>* findings);

  // For each segment: Begin, Add for each batch, End. ERRORS: as FileSystem.
  absl::Status Begin(Offset segment);
  // `batch` begins at `offset`, whatever its header says.
  absl::Status Add(const RecordBatchView& batch, Offset offset);
  // `end`: of its records. `is_whole`: its files are final, and it has no damage.
  absl::Status End(Offset end, bool is_whole);

  // The aborted transactions that the present segment's index has.
  const std::vector<AbortedTransaction>& indexed() const { return indexed_; }
  const ProducerStateTable& table() const { return table_; }

 private:
  // Compares the snapshots up to `offset`; the batches below it have come.
  absl::Status PassSnapshots(Offset offset);
  std::string Disagreement(const ProducerStateTable& snapshot) const;
  void CompareAborted();

  FileSystem* const files_;
  const StoredLog& log_;
  std::vector<LogFinding>* const findings_;
  std::vector<Offset> snapshots_;  // still to come, the next one last
  ProducerStateTable table_;
  bool has_batches_ = false;
  Offset segment_{0};
  std::string index_error_;
  std::vector<AbortedTransaction> indexed_;
  std::vector<AbortedTransaction> aborted_;  // by the batches of the present segment
};

}  // namespace quorate
