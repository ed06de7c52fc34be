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
  synced_ = durable_ = deferred_to_ = Offset(0);
}

std::optional<SharedBytes> WalSeat::MaybeAdd(LogState& log, const SegmentWrite& write,
                                             WriteAheadLog& wal) {
  QCHECK_LE(synced_, write.first);
  // The earlier records are taken to be as large as these.
  const int64_t records = std::min<int64_t>(write.next - DurableEnd(log), INT32_MAX);
  const int64_t not_durable = write.bytes * records / (write.next - write.first);
  // The marks that allow a compaction's gaps are durable only by a flush.
  if (log.marks.needs_flush() || !wal.Wants(client_, std::max(not_durable, write.bytes)))
    return std::nullopt;
  if (member_ == nullptr) {
    if (log.tail == nullptr) log.tail = std::make_shared<TailBuffer>();
    member_ = std::make_shared<WalMember>(WalMember{.client = client_,
                                                    .log = name_.DirectoryName(),
                                                    .topic_id = name_.topic_id,
                                                    .tail = log.tail});
  }
  return wal.Add(member_, log, write);
}

void WalSeat::OnAppended(LogState& log, const SegmentWrite& write, WriteAheadLog* wal) {
  if (std::exchange(was_declined_, false) || wal == nullptr || !MaybeAdd(log, write, *wal))
    flush_to_ = write.next;
}

std::optional<SharedBytes> WalSeat::MaybeDefer(LogState& log, const SegmentWrite& write,
                                               WriteAheadLog& wal) {
  was_declined_ = false;
  if (!wal.tails().HasRoom()) return std::nullopt;
  std::optional<SharedBytes> copy = MaybeAdd(log, write, wal);
  was_declined_ = !copy.has_value();
  if (was_declined_) return std::nullopt;
  wal.tails().OnDeferred(member_);
  deferred_to_ = write.next;
  return copy;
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
