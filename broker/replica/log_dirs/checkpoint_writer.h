// broker/replica/log_dirs/checkpoint_writer.h
//
// CheckpointWriter collects the partitions whose positions have moved, and has their directories
// write them within the checkpoint interval.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/task.h"
#include "broker/replica/log_dirs/log_places.h"
#include "broker/replica/timer.h"
#include "broker/replica/weak_ref.h"

namespace quorate {

// A partition whose positions go into the checkpoints.
class CheckpointSource {
 public:
  virtual ~CheckpointSource() = default;
  virtual const LogName& log_name() const = 0;
  // nullopt: not open.
  virtual std::optional<LogPositions> CheckpointPositions() const = 0;
  // Positions with this truncation count are on disk.
  virtual void OnCheckpointed(uint64_t truncation_count) = 0;
  // Set by MarkDirty, cleared by CheckpointWriter.
  bool checkpoint_dirty = false;
};

// The periodic checkpoints of all directories.
class CheckpointWriter {
 public:
  // `places` outlives this. `on_interval` runs after each write that the timer has begun.
  CheckpointWriter(LogPlaces& places, Micros interval, std::function<void()> on_interval)
      : places_(places),
        interval_(interval),
        on_interval_(std::move(on_interval)),
        timer_(places.env.loop) {}

  // The source's positions moved.
  void MarkDirty(CheckpointSource* source, const Guard& its_guard);
  // Writes the dirty positions now.
  void Write();
  // Calls `done` once the checkpoints requested so far are written or have failed; maybe at once.
  void AfterWrites(Task done);
  // Lets an interval begin, unless one has.
  void ArmTimer();
  void CancelTimer() { timer_.Cancel(); }

 private:
  LogPlaces& places_;
  const Micros interval_;
  const std::function<void()> on_interval_;
  std::vector<WeakRef<CheckpointSource>> dirty_;
  Timer timer_;
};

}  // namespace quorate
