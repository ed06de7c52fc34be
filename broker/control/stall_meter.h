// broker/control/stall_meter.h
//
// StallMeter measures for how long a node has been waiting for its disks. Fsyncs and cold reads are
// timed where they run. Writes are not, because they are on the data path: a write that blocks
// shows as a loop that does not run a posted task. A loop that works through many slow fsyncs is
// making progress, and is not stalled.
//
// Thread-safe. It never touches a file or the log.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/guard.h"
#include "base/mutex.h"
#include "base/uuid.h"

namespace quorate {

class EventLoop;

namespace pb {
class BrokerStall;
}

// The oldest fsync or read that has not returned.
struct PendingIo {
  Micros age{0};  // zero: there is none
  std::string path;
  // The same age without the log directories that can fail alone; nullopt: there are none.
  std::optional<Micros> essential_age = std::nullopt;
  std::map<Uuid, Micros> directories = {};  // the ages of those
};

// Destroy it after the loops have stopped, or on their one thread.
class StallMeter {
 public:
  // The loops share a clock, and outlive this. `oldest_io` is thread-safe, or empty.
  StallMeter(const std::vector<EventLoop*>& loops, std::function<PendingIo()> oldest_io);

  // Each call posts to the loops that have run the last such task, so a stall shows from the second
  // call on.
  void Measure(pb::BrokerStall* out);
  // An fsync has returned on the calling thread.
  void NoteProgress();

 private:
  // Constant after construction.
  const std::vector<EventLoop*> loops_;
  const std::function<PendingIo()> oldest_io_;
  Guard guard_;

  Mutex mu_;
  // For each loop with a posted task: since when it has shown no progress.
  std::vector<std::optional<MonoTime>> silent_since_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
