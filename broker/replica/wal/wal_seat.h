// broker/replica/wal/wal_seat.h
//
// WalSeat knows how far one log is durable: by its own segments, or through the write-ahead log
// without a gap before it.
//
//   flushed     needs a flush     in the WAL, synced     in the WAL     end
//      [  large or declined  ][                      ][             )
//                                                    ^ durable end, once the flush has ended
//
// Thread-compatible: owned by a LogHandle.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>

#include "base/ids.h"
#include "broker/replica/log_dirs/log_name.h"
#include "broker/replica/wal/wal_member.h"
#include "broker/replica/wal/write_ahead_log.h"
#include "storage/log/log_state.h"

namespace quorate {

// The appends of one log that are not flushed yet.
class WalSeat {
 public:
  // `name` and `client` outlive this.
  WalSeat(const LogName& name, WalClient* client) : name_(name), client_(client) {}
  ~WalSeat() { Leave(); }
  WalSeat(const WalSeat&) = delete;
  WalSeat& operator=(const WalSeat&) = delete;

  // The handle has got `log`, newly or back from the pool. Whatever it has not flushed needs a
  // flush, unless the entries in `wal` still count.
  void Take(const LogState& log, const WriteAheadLog& wal);
  // The log has left. Its entries stay in the WAL until somebody voids them.
  void Leave();

  // Adds `write` to `wal` if that is worthwhile and possible. Null: the append needs a flush.
  void OnAppended(LogState& log, const SegmentWrite& write, WriteAheadLog* wal);
  // As AppendListener::MaybeDefer.
  std::optional<SharedBytes> MaybeDefer(LogState& log, const SegmentWrite& write,
                                        WriteAheadLog& wal);
  // As WalClient::OnLogged.
  void OnLogged(const LogState& log, Offset end, bool is_synced);
  void OnFlushed(const LogState& log) { Advance(log); }

  // Exclusive end of the records that survive a power loss.
  Offset DurableEnd(const LogState& log) const { return std::max(log.bounds.flushed, durable_); }
  // Whether some records become durable only by a flush.
  bool NeedsFlush(const LogState& log) const { return log.bounds.flushed < flush_to_; }
  // Whether some records would not even survive the end of the process.
  bool HasOnlyInMemory(const LogState& log) const { return DurableEnd(log) < deferred_to_; }
  // The first offset that a replay may write; the largest offset if there is none.
  Offset FirstLogged(const WriteAheadLog& wal) const;
  bool has_used_wal() const { return member_ != nullptr; }

 private:
  std::optional<SharedBytes> MaybeAdd(LogState& log, const SegmentWrite& write, WriteAheadLog& wal);
  void Advance(const LogState& log);

  const LogName& name_;
  WalClient* const client_;
  std::shared_ptr<WalMember> member_;  // null until the first entry
  std::shared_ptr<WalMember> former_;  // whose entries could not be voided durably
  Offset flush_to_{0};                 // the end of the last append that is not in the WAL
  Offset synced_{0};                   // the end of the last synced entry
  Offset durable_{0};                  // as synced_, but without a gap before it
  Offset deferred_to_{0};              // the end of the last deferred append
  bool was_declined_ = false;          // the write that is under way, by MaybeDefer
  uint64_t truncations_ = 0;           // of the log at the last Take
};

}  // namespace quorate
