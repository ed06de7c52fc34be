// broker/replica/log_dirs/log_mover.h
//
// LogMover does the last step of a log's move to another directory; DiskMover has copied most of it
// by then.
//
// Thread-compatible: owned by the data loop. What a crash leaves at each point is in
// broker/replica/FORMAT.md.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "broker/replica/log_dirs/log_places.h"
#include "broker/replica/log_dirs/log_remover.h"
#include "storage/log.h"

namespace quorate {

class LogCopy;

// The changes of logs from one disk to another.
class LogMover {
 public:
  // Both outlive this.
  LogMover(LogPlaces& places, LogRemover& remover) : places_(places), remover_(remover) {}

  // The last step of a move: `copy` has most of the log, in MovingDirectoryName of `directory`.
  struct LastStep {
    std::string directory;
    std::shared_ptr<LogCopy> copy;
    Offset changed_from{INT64_MAX};  // for LogCopy::Forget
    Offset high_watermark{0};
  };
  // Closes the log, completes the copy, gives it the log's name, and removes the log. After an
  // error, or if the new directory hangs, the log is where it was. In any case the next Open finds
  // it. REQUIRES: the metadata names the new directory, which decides after a crash between two
  // steps.
  void Move(const LogName& name, std::unique_ptr<Log> log, LastStep step,
            absl::AnyInvocable<void(const absl::Status&)> done);

  // A copy that Start found.
  struct Unfinished {
    TopicPartition partition;
    std::string directory;
    std::string path;
    bool is_wanted = false;  // it was not cancelled
  };
  std::vector<Unfinished> UnfinishedMoves() const;

 private:
  struct Moving;

  struct Outcome {
    absl::Status status;
    bool has_arrived = false;  // the copy has the log's name, and replaces it
  };
  // Makes sure that the checkpoints of `to` do not name the log.
  void Prepare(const std::shared_ptr<Moving>& move, LogDirectory* to);
  void CompleteCopy(const std::shared_ptr<Moving>& move, LogDirectory* to);
  // Gives the copy the log's name, durably.
  void Rename(const std::shared_ptr<Moving>& move, LogDirectory* to);
  void OnMoved(const std::shared_ptr<Moving>& move, const Outcome& outcome);
  // The log is in `to`. `removed`: whether it is gone from `from`.
  void Finish(Moving& move, LogDirectory* from, LogDirectory* to, const absl::Status& removed);

  LogPlaces& places_;
  LogRemover& remover_;
};

}  // namespace quorate
