// console/web/topic_reader.h
//
// TopicReader reads the partitions of a topic one after the other, within the bounds that one
// MessageQuestion has.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "base/guard.h"
#include "console/web/message_reader.h"

namespace quorate {

struct MessagePlace {
  int32_t partition = 0;
  std::optional<Offset> offset = std::nullopt;  // none: where the question begins in each
};

struct TopicAnswer {
  // From the end: the newest of all partitions, the latest first. Else by partition and offset.
  std::vector<ShownMessage> messages;
  int32_t partitions = 0;            // that were looked into
  int64_t offsets = 0;               // that were looked at
  std::optional<MessagePlace> next;  // none: it came to the end of the last partition
  std::vector<std::string> skipped;  // "partition 3: it has no leader"
};

class TopicReader {
 public:
  // Both outlive it.
  TopicReader(const WebEnv* env, MessageReader* reader) : env_(env), reader_(reader) {}

  // Of a question from the end: an open page asks it again and again.
  static constexpr int32_t kMostEnds = 100;

  // The partition and the leader of `question` do not count. `done` runs once.
  void Read(const MessageQuestion& question, const MessagePlace& from,
            absl::AnyInvocable<void(TopicAnswer)> done);

 private:
  struct Reading;

  void ReadOn(const std::shared_ptr<Reading>& reading);
  void Take(const std::shared_ptr<Reading>& reading, const MessageAnswer& answer);

  const WebEnv* const env_;
  MessageReader* const reader_;
  Guard guard_;
};

}  // namespace quorate
