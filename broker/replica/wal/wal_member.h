// broker/replica/wal/wal_member.h
//
// WalMember is what the write-ahead log knows of one log. The log's handle and the WAL share it.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>

#include "base/ids.h"
#include "base/task.h"
#include "base/uuid.h"
#include "storage/tail_buffer.h"

namespace quorate {

// The owner of a log with entries.
class WalClient {
 public:
  // The entries up to `end` (exclusive) are synced, or could not be written.
  virtual void OnLogged(Offset end, bool is_synced) = 0;
  // Whether the segments are synced up to `end`.
  virtual bool IsFlushedTo(Offset end) const = 0;
  // Runs `done` when the log's present or next flush has ended, or at once if none is possible.
  virtual void FlushThen(Task done) = 0;

 protected:
  ~WalClient() = default;
};

// One log, until its owner changes or its entries are voided.
struct WalMember {
  // The offsets [first, next) that its entries in one generation span.
  struct Span {
    int64_t generation = -1;
    Offset first{0};
    Offset next{0};
  };
  Span& SpanIn(int64_t generation) { return spans[static_cast<size_t>(generation % 2)]; }

  WalClient* client = nullptr;  // null once it has left
  std::string log;              // the name of its directory
  Uuid topic_id;
  std::shared_ptr<TailBuffer> tail;
  uint64_t stream = 0;
  std::array<Span, 2> spans = {};
  int64_t group = -1;   // the number of the latest one with an entry
  size_t in_group = 0;  // its index among the members of that group
  bool awaits_sweep = false;
};

}  // namespace quorate
