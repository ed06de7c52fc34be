// console/web/message_reader.h
//
// MessageReader reads a bounded stretch of a partition from its leader.
//
// Thread-compatible: owned by the HTTP loop; records are taken apart on the blocking pool.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/guard.h"
#include "console/web/message_stretch.h"
#include "console/web/web_env.h"

namespace quorate {

// The state of a partition that is known by its topic's name; null if `image` has none.
inline const PartitionState* PartitionNamed(const MetadataImage& image, const std::string& topic,
                                            int32_t partition) {
  const TopicImage* const found = image.FindTopicByName(topic);
  return found == nullptr ? nullptr : found->FindPartition(PartitionIndex(partition));
}

// "no leader; the replicas are on broker 2, 3".
std::string WhyOffline(const PartitionState& partition);

struct MessageQuestion {
  enum class From { kStart, kEnd, kOffset, kTime };

  std::string topic;
  PartitionIndex partition{0};
  NodeId leader = kNoNode;
  From from = From::kEnd;  // kEnd: so that the last `most` come
  int64_t at = 0;          // an offset, or a WallMillis
  size_t most = 50;
  std::optional<std::string> key;  // only messages that have it
  std::string text = {};           // the same: see MessageStretch
  // A search ends where one of these is reached.
  int64_t most_bytes = 64 << 20;
  Micros patience = std::chrono::seconds(4);
};

struct MessageAnswer {
  Offset log_begin{0};
  Offset log_end{0};  // exclusive
  MessageStretch stretch;
  int64_t bytes = 0;  // that were read
};

class MessageReader {
 public:
  // `env` outlives it.
  explicit MessageReader(const WebEnv* env) : env_(env) {}

  static constexpr int kMostAtOnce = 4;

  using Done = absl::AnyInvocable<void(absl::StatusOr<MessageAnswer>)>;
  // `done` runs once. An offset outside the log is taken for its begin or its end.
  // ERRORS to `done`: kResourceExhausted: kMostAtOnce are being read; as BrokerChannel::Call; what
  // the leader says.
  void Read(const MessageQuestion& question, Done done);

 private:
  struct Reading;

  void Fetch(const std::shared_ptr<Reading>& reading);
  void Finish(const std::shared_ptr<Reading>& reading, const absl::Status& status);

  const WebEnv* const env_;
  int reading_ = 0;
  Guard guard_;
};

}  // namespace quorate
