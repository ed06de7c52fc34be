#include "broker/replica/wal/wal_seat.h"

#include <utility>

#include "base/check.h"

namespace quorate {

void WalSeat::Take(const LogState& log, const WriteAheadLog& wal) {
  const bool was_truncated =
      std::exchange(truncations_, log.bounds.truncations) != log.bounds.truncations;
  if (member_ == nullptr || was_truncated ||
      !wal.writer()->IsCurrent(member_->log, member_->stream)) {
    if (member_ != nullptr) former_ = wal.writer()->HasEntries(member_->log) ? member_ : nullptr;
    Leave();
  }
  // Groups may have ended while the pool had the log.
  flush_to_ = log.bounds.end;
}

void WalSeat::Leave() {
  if (member_ != nullptr) std::exchange(member_, nullptr)->client = nullptr;
  synced_ = durable_ = Offset(0);
}

void WalSeat::OnAppended(const LogState& log, const SegmentWrite& write, WriteAheadLog* wal) {
  QCHECK_LE(synced_, write.first);
  // The marks that allow a compaction's gaps are durable only by a flush.
  if (wal != nullptr && !log.marks.needs_flush() && wal->Wants(client_, write.bytes)) {
    if (member_ == nullptr) {
      member_ = std::make_shared<WalMember>(
          WalMember{.client = client_, .log = name_.DirectoryName(), .topic_id = name_.topic_id});
    }
    if (wal->Add(member_, log, write)) return;
  }
  flush_to_ = write.next;
}

void WalSeat::OnLogged(const LogState& log, Offset end, bool is_synced) {
  QCHECK_LE(end, log.bounds.end);
  QCHECK_GT(end, synced_);
  if (!is_synced) {
    flush_to_ = std::max(flush_to_, end);
    return;
  }
  synced_ = end;
  Advance(log);
}

Offset WalSeat::FirstLogged(const WriteAheadLog& wal) const {
  Offset first(INT64_MAX);
  for (WalMember* const member : {member_.get(), former_.get()}) {
    if (member != nullptr) first = std::min(first, wal.FirstLogged(*member));
  }
  return first;
}

void WalSeat::Advance(const LogState& log) {
  if (!NeedsFlush(log)) durable_ = synced_;
}

}  // namespace quorate
