#include "broker/replica/log_dirs/checkpoint_writer.h"

#include <map>

#include "base/fault_point.h"

namespace quorate {

void CheckpointWriter::MarkDirty(CheckpointSource* source, const Guard& its_guard) {
  if (source->checkpoint_dirty) return;
  source->checkpoint_dirty = true;
  dirty_.emplace_back(source, its_guard);
  ArmTimer();
}

void CheckpointWriter::ArmTimer() {
  if (timer_.is_set() || places_.closed) return;
  const Micros interval = BUGGIFY("broker.checkpoint_soon", 0.5) ? Micros(Millis(20)) : interval_;
  timer_.RunAfter(interval, [this] {
    Write();
    on_interval_();
  });
}

void CheckpointWriter::Write() {
  struct Written {
    WeakRef<CheckpointSource> source;
    uint64_t truncation_count;
  };
  std::map<LogDirectory*, std::vector<Written>> written;
  for (const WeakRef<CheckpointSource>& weak : std::exchange(dirty_, {})) {
    CheckpointSource* const source = weak.get();
    if (source == nullptr) continue;
    source->checkpoint_dirty = false;
    LogDirectory* const directory =
        places_.catalogue.DirectoryOf(source->log_name().DirectoryName());
    const std::optional<LogPositions> positions = source->CheckpointPositions();
    if (directory == nullptr || !positions.has_value()) continue;
    directory->offsets().Set(source->log_name(), *positions);
    written[directory].push_back({weak, positions->truncation_count});
  }
  for (const auto& directory : places_.directories) {
    const auto sources = written.find(directory.get());
    if (sources == written.end()) continue;
    directory->WriteCheckpoints([list = std::move(sources->second)](const absl::Status& status) {
      if (!status.ok()) return;
      for (const Written& one : list) {
        if (auto* const source = one.source.get()) source->OnCheckpointed(one.truncation_count);
      }
    });
  }
}

void CheckpointWriter::AfterWrites(Task done) {
  const auto waiting = std::make_shared<std::pair<int, Task>>(1, std::move(done));
  const auto count_down = [waiting](const absl::Status&) {
    if (--waiting->first == 0) waiting->second();
  };
  for (const auto& directory : places_.directories) {
    if (!directory->is_writing() || directory->has_failed()) continue;
    ++waiting->first;
    directory->WriteCheckpoints(count_down);
  }
  count_down(absl::OkStatus());
}

}  // namespace quorate
