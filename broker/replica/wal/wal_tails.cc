#include "broker/replica/wal/wal_tails.h"

#include <algorithm>
#include <utility>

#include "absl/status/status.h"
#include "base/fault_point.h"
#include "broker/replica/log_dirs/log_directory.h"

namespace quorate {
namespace {

// A larger write costs hardly less for each byte, and its source has left the processor's cache.
constexpr int64_t kSweepBytesPerLog = 128 << 10;
constexpr int64_t kMinSweepBytes = 2 << 20;
// The next one gathers while this one is written.
constexpr int64_t kMaxSweepBytes = WalTails::kMaxHeldBytes / 2;

absl::Status WriteOutAll(const std::vector<std::shared_ptr<TailBuffer>>& tails) {
  for (const std::shared_ptr<TailBuffer>& tail : tails) {
    absl::Status written = tail->WriteOut();
    if (!written.ok() && !absl::IsResourceExhausted(written)) return written;
  }
  return absl::OkStatus();
}

}  // namespace

WalArena::Space WalTails::Take(size_t bytes) {
  taken_bytes_ += static_cast<int64_t>(bytes);
  return arena_.Take(bytes);
}

bool WalTails::HasRoom() const {
  return arena_.held_bytes() < kMaxHeldBytes && !BUGGIFY("wal.writes_through", 0.2);
}

void WalTails::OnDeferred(WalMember& member) {
  if (std::exchange(member.sweep, sweep_) != sweep_) grown_.push_back(member.tail);
}

void WalTails::MaybeSweep(bool is_due) {
  if (is_sweeping_ || grown_.empty() || directory_->has_failed()) return;
  const int64_t enough =
      std::clamp(std::ssize(grown_) * kSweepBytesPerLog, kMinSweepBytes, kMaxSweepBytes);
  if (!is_due && taken_bytes_ < enough && !BUGGIFY("wal.sweeps_soon", 0.2)) return;
  is_sweeping_ = true;
  taken_bytes_ = 0;
  ++sweep_;
  directory_->Submit(
      DiskJob::kCheckpoint, [tails = std::exchange(grown_, {})] { return WriteOutAll(tails); },
      [this](const absl::Status& written) {
        is_sweeping_ = false;
        if (!written.ok()) directory_->Fail(written);
      });
}

}  // namespace quorate
