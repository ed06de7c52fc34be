// The disk of a node: ChaosFiles and ChaosStateStores.
#include "node/faults/seams.h"

#include <optional>
#include <span>
#include <string_view>
#include <thread>

#include "base/status_macros.h"
#include "storage/log_files.h"
#include "storage/wal/wal_format.h"

namespace quorate {
namespace {

constexpr Millis kStallPollInterval{5};

// BLOCKS the calling thread, as a real disk does, even if that is a loop.
void WaitWhileStalled(const ChaosSwitches& switches, const ChaosFiles::MeasureSync& measure,
                      const std::string& path) {
  if (!switches.disk_stalled()) return;
  const std::shared_ptr<void> measured = measure ? measure(path) : nullptr;
  while (switches.disk_stalled()) std::this_thread::sleep_for(kStallPollInterval);
}

class StallingStore final : public StateStore {
 public:
  StallingStore(std::unique_ptr<StateStore> real, const ChaosSwitches* switches)
      : real_(std::move(real)), switches_(switches) {}

  absl::StatusOr<std::optional<std::string>> Get(std::string_view key) override {
    return real_->Get(key);
  }
  absl::Status Scan(std::string_view prefix,
                    absl::FunctionRef<bool(std::string_view, std::string_view)> visit) override {
    return real_->Scan(prefix, visit);
  }
  absl::Status Write(const StateBatch& batch) override {
    WaitWhileStalled(*switches_, nullptr, "");
    return real_->Write(batch);
  }
  absl::Status Flush() override {
    WaitWhileStalled(*switches_, nullptr, "");
    return real_->Flush();
  }

 private:
  const std::unique_ptr<StateStore> real_;
  const ChaosSwitches* const switches_;
};

}  // namespace

class ChaosFiles::SufferingFile final : public File {
 public:
  SufferingFile(std::shared_ptr<File> real, const ChaosSwitches* switches, MeasureSync measure)
      : real_(std::move(real)),
        switches_(switches),
        measure_(std::move(measure)),
        has_records_(IsTopicSegment(real_->path()) || IsWalDataFile(real_->path())) {}

  absl::StatusOr<size_t> ReadAt(int64_t offset, char* out, size_t length) const override {
    return real_->ReadAt(offset, out, length);
  }
  absl::Status WriteAt(int64_t offset, std::span<const std::string_view> pieces) override {
    Stall();
    Q_RETURN_IF_ERROR(Space());
    return real_->WriteAt(offset, pieces);
  }
  absl::Status Preallocate(int64_t offset, int64_t length) override {
    Stall();
    Q_RETURN_IF_ERROR(Space());
    return real_->Preallocate(offset, length);
  }
  absl::Status Sync() override {
    Stall();
    // A real disk holds up the thread as well.
    if (const Micros delay = switches_->disk_delay(); delay > Micros(0)) {
      const std::shared_ptr<void> measured = measure_ ? measure_(path()) : nullptr;
      std::this_thread::sleep_for(delay);
    }
    return real_->Sync();
  }
  absl::Status Truncate(int64_t size) override {
    Stall();
    return real_->Truncate(size);
  }
  absl::StatusOr<int64_t> Size() const override { return real_->Size(); }
  std::optional<int64_t> ModifiedAt() const override { return real_->ModifiedAt(); }
  const FilePages& pages() const override { return real_->pages(); }
  absl::StatusOr<std::shared_ptr<const FileMapping>> Map() const override { return real_->Map(); }
  const std::string& path() const override { return real_->path(); }
  int descriptor() const override { return real_->descriptor(); }

 private:
  void Stall() const { WaitWhileStalled(*switches_, measure_, path()); }
  absl::Status Space() const {
    if (!has_records_ || !switches_->disk_full()) return absl::OkStatus();
    return absl::ResourceExhaustedError(path() + ": no space left, as quorate chaos has it");
  }

  const std::shared_ptr<File> real_;
  const ChaosSwitches* const switches_;
  const MeasureSync measure_;
  const bool has_records_;
};

absl::StatusOr<std::shared_ptr<File>> ChaosFiles::Open(const std::string& path, OpenMode mode) {
  if (mode == OpenMode::kCreate || mode == OpenMode::kCreateFresh)
    WaitWhileStalled(*switches_, measure_, path);
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, real_.Open(path, mode));
  if (mode == OpenMode::kRead) return file;
  return std::make_shared<SufferingFile>(std::move(file), switches_, measure_);
}

absl::Status ChaosFiles::CreateDirectories(const std::string& path) {
  WaitWhileStalled(*switches_, measure_, path);
  return real_.CreateDirectories(path);
}

absl::Status ChaosFiles::Remove(const std::string& path) {
  WaitWhileStalled(*switches_, measure_, path);
  return real_.Remove(path);
}

absl::Status ChaosFiles::RemoveTree(const std::string& path) {
  WaitWhileStalled(*switches_, measure_, path);
  return real_.RemoveTree(path);
}

absl::Status ChaosFiles::Rename(const std::string& from, const std::string& to) {
  WaitWhileStalled(*switches_, measure_, to);
  return real_.Rename(from, to);
}

absl::Status ChaosFiles::SyncDirectory(const std::string& path) {
  WaitWhileStalled(*switches_, measure_, path);
  return real_.SyncDirectory(path);
}

absl::Status ChaosFiles::SyncAll(const std::string& path, std::span<const std::string> names) {
  WaitWhileStalled(*switches_, measure_, path);
  return real_.SyncAll(path, names);
}

absl::StatusOr<std::unique_ptr<StateStore>> ChaosStateStores::Open(const std::string& directory) {
  WaitWhileStalled(*switches_, nullptr, directory);
  Q_ASSIGN_OR_RETURN(std::unique_ptr<StateStore> store, real_.Open(directory));
  return std::make_unique<StallingStore>(std::move(store), switches_);
}

}  // namespace quorate
