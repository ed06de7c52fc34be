#include "broker/replica/wal/wal_tails.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "broker/replica/log_dirs/log_directory.h"

namespace quorate {
namespace {

// A larger write costs hardly less for each byte, and its source has left the processor's cache.
constexpr int64_t kRoundBytesPerLog = 128 << 10;
// All logs get their turn within so many bytes of appends.
constexpr int64_t kMinRoundBytes = 2 << 20;
constexpr int64_t kMaxRoundBytes = WalTails::kMaxHeldBytes * 2 / 3;
constexpr int64_t kSweepBytes = 1 << 20;
// So few writes are no load, and keep the segments of a quiet broker current.
constexpr int64_t kLogsWhenDue = 64;
// Linux writes all changed files at once every 30 s. The WAL's syncs would wait behind so many.
constexpr int64_t kManyLogs = 256;

absl::Status WriteOutAll(const std::vector<std::shared_ptr<TailBuffer>>& tails,
                         bool starts_writeback) {
  for (const std::shared_ptr<TailBuffer>& tail : tails) {
    absl::Status written = tail->WriteOut(starts_writeback);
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

void WalTails::OnDeferred(const std::shared_ptr<WalMember>& member) {
  if (!std::exchange(member->awaits_sweep, true)) waiting_.push_back({member, taken_bytes_});
}

std::shared_ptr<TailBuffer> WalTails::TakeNext() {
  const std::shared_ptr<WalMember> member = std::move(waiting_.front().member);
  waiting_.pop_front();
  QCHECK(std::exchange(member->awaits_sweep, false));
  return member->tail;
}

void WalTails::Shrink() {
  while (!waiting_.empty()) TakeNext();
  arena_.Close();
}

void WalTails::MaybeSweep(bool is_due) {
  if (is_sweeping_ || waiting_.empty() || directory_->has_failed()) return;
  is_due = is_due || BUGGIFY("wal.sweeps_soon", 0.2);
  const int64_t gathered = taken_bytes_ - swept_at_;
  if (!is_due && gathered < kSweepBytes) return;
  const int64_t logs = std::ssize(waiting_);
  const int64_t round = std::clamp(logs * kRoundBytesPerLog, kMinRoundBytes, kMaxRoundBytes);
  const int64_t earned = std::max((logs * gathered + round - 1) / round, is_due ? kLogsWhenDue : 0);
  std::vector<std::shared_ptr<TailBuffer>> tails;
  // The pace falls as logs go quiet, but their blocks must not stay.
  while (!waiting_.empty() &&
         (std::ssize(tails) < earned || taken_bytes_ - waiting_.front().since > kMaxRoundBytes)) {
    tails.push_back(TakeNext());
  }
  is_sweeping_ = true;
  swept_at_ = taken_bytes_;
  directory_->Submit(
      DiskJob::kCheckpoint,
      [tails = std::move(tails), logs] { return WriteOutAll(tails, logs >= kManyLogs); },
      [this](const absl::Status& written) {
        is_sweeping_ = false;
        if (!written.ok()) directory_->Fail(written);
      });
}

}  // namespace quorate
