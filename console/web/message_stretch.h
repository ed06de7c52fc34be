// console/web/message_stretch.h
//
// MessageStretch takes messages out of record batches for a page: those from an offset on, or those
// with one key, or with a text in them.
//
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/ids.h"

namespace quorate {

// What readers of committed records make of a message.
enum class Fate {
  kRead,     // as all others do
  kAborted,  // its transaction was: they never get it
  kWaits,    // a transaction that began before it is open: they get it afterwards, if at all
};

// What a leader tells of transactions beside the batches it gives.
struct StretchTransactions {
  Offset stable_end{0};  // where the first open one begins, or the log ends
  std::multimap<Offset, ProducerId> aborted = {};  // by their first offset
};

struct ShownMessage {
  Offset offset{0};
  WallMillis time = -1;            // -1: it has none
  std::optional<std::string> key;  // nullopt: null, as the next
  std::optional<std::string> value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  Fate fate = Fate::kRead;
  PartitionIndex partition{0};  // a stretch does not know it
};

class MessageStretch {
 public:
  // Begins at `from`, takes nothing from `end` on, and at most `most` messages; with `key` only
  // those that have it, with `text` only those that have it in key, value or headers, in capitals
  // or not.
  MessageStretch(Offset from, Offset end, size_t most, std::optional<std::string> key,
                 const std::string& text = "");

  // Takes what it wants of `batches`, one behind the other; the last one may be cut short.
  // ERRORS: kDataLoss: bytes that are no batch or do not decompress.
  absl::Status Take(std::string_view batches, const StretchTransactions& transactions);

  // Nothing more is wanted.
  bool full() const { return messages_.size() >= most_ || next_ >= end_; }
  Offset begin() const { return begin_; }
  // The first offset that was not looked at.
  Offset next() const { return next_; }
  Offset end() const { return end_; }
  const std::vector<ShownMessage>& messages() const { return messages_; }

 private:
  Offset begin_;
  Offset next_;
  Offset end_;
  size_t most_;
  std::optional<std::string> key_;
  std::string text_;  // in small letters
  std::vector<ShownMessage> messages_;
};

}  // namespace quorate
