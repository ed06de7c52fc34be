// storage/testing/memory_file_system.h
//
// MemoryFileSystem: a simulated disk (base/sim/sim_disk.h) with the one process that uses it, for
// tests of crashes and of failing calls.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/random.h"
#include "base/sim/sim_disk.h"

namespace quorate {

struct OwnDisk {
  SeededRandom random{1};
  sim::SimDisk disk{random};
};

class MemoryFileSystem final : private OwnDisk, public sim::SimFileSystem {
 public:
  using Op = sim::DiskChange;
  // See SimDisk::before_change.
  using Hook = std::function<absl::Status(Op op, const std::string& path)>;

  MemoryFileSystem() : SimFileSystem(OwnDisk::disk) {
    disk.before_change = [this](Op op, const std::string& path) {
      ++operations_;
      return hook_ ? hook_(op, path) : absl::OkStatus();
    };
  }

  void set_hook(Hook hook) { hook_ = std::move(hook); }
  void set_capacity(int64_t bytes) { disk.faults().capacity = bytes; }
  sim::DiskFaults& faults() { return disk.faults(); }
  void set_modified_at(std::optional<int64_t> wall_ms) { disk.modified_at = wall_ms; }
  // Changing calls so far.
  int64_t operations() const { return operations_; }
  // The machine loses power, and with that what `by` takes of what was not synced. Open files are
  // dead. Clears the hook.
  void Crash(Random& by) {
    random = SeededRandom(by.Next());
    disk.Crash();
    Restart();
  }
  // The process died, the machine did not: nothing is lost.
  void Kill() {
    disk.ProcessDied();
    Restart();
  }
  // Nothing is left.
  void Wipe() {
    Kill();
    disk.WipeExcept({});
  }
  // See SimDisk.
  void DropPages() { disk.DropPages(); }
  uint64_t cold_reads() const { return disk.cold_reads(); }
  // Each later read of `path` fails with kDataLoss, as of a bad sector.
  void FailReads(const std::string& path) { disk.faults().unreadable.insert(path); }
  void MendReads(const std::string& path) { disk.faults().unreadable.erase(path); }
  // Replaces the byte at `position`, synced and not.
  void CorruptByte(const std::string& path, int64_t position, char value) {
    disk.SetByte(path, static_cast<size_t>(position), value);
  }

 private:
  void Restart() {
    BeginAnew();
    hook_ = nullptr;
  }

  Hook hook_;
  int64_t operations_ = 0;
};

}  // namespace quorate
