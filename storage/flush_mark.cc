#include "storage/flush_mark.h"

#include "base/status_macros.h"

namespace quorate {

absl::Status FlushMark::Open() {
  if (!enabled_ || is_open()) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(file_, RecoveryPointFile::Open(file_system_, path_));
  return absl::OkStatus();
}

absl::StatusOr<Offset> FlushMark::Read() {
  if (!enabled_ || !file_system_->Exists(path_)) return Offset(0);
  Q_RETURN_IF_ERROR(Open());
  return file_->point();
}

absl::Status FlushMark::Raise(Offset flushed) {
  if (!enabled_) return absl::OkStatus();
  Q_RETURN_IF_ERROR(Open());
  return file_->point() < flushed ? file_->Write(flushed) : absl::OkStatus();
}

absl::Status FlushMark::Lower(Offset end) {
  if (!enabled_ || (!is_open() && !file_system_->Exists(path_))) return absl::OkStatus();
  Q_RETURN_IF_ERROR(Open());
  if (file_->point() <= end) return absl::OkStatus();
  // In both slots: the higher point must not return if one of them is lost.
  for (int slot = 0; slot < 2; ++slot) Q_RETURN_IF_ERROR(file_->Write(end));
  return Sync();
}

absl::Status FlushMark::WriteTimes(const Times& times, bool durably) {
  if (!enabled_) return absl::OkStatus();
  Q_RETURN_IF_ERROR(Open());
  if (file_->times() != times) Q_RETURN_IF_ERROR(file_->WriteTimes(times));
  return durably ? Sync() : absl::OkStatus();
}

}  // namespace quorate
