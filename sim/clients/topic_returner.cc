#include "sim/clients/topic_returner.h"

#include <chrono>

#include "base/check.h"
#include "base/event_loop.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/delete_topics.h"
#include "proto/kafka/messages/restore_topics.h"

namespace quorate::sim {
namespace {

using kafka::KafkaError;

constexpr int32_t kRestoreTimeoutMs = 2000;
constexpr Micros kRestoreTimeout = std::chrono::seconds(3);
// Late calls arrive up to some seconds after the time that was set for them.
constexpr Micros kRestoreLateness = std::chrono::seconds(10);
constexpr Micros kRestorePollInterval = std::chrono::milliseconds(500);

}  // namespace

void TopicReturner::Begin(const std::string& topic, Micros away) {
  QCHECK(!busy_);
  busy_ = true;
  topic_ = topic;
  client_.loop().RunAfter(kRestoreTimeout, [this, away] { Delete(away); });
}

void TopicReturner::Delete(Micros away) {
  certain_ = client_.loop().Now() + kRestoreTimeout + kRestoreLateness;
  kafka::DeleteTopicsRequest request;
  request.timeout_ms = kRestoreTimeoutMs;
  request.topics.emplace_back().name = topic_;
  client_.AnyPeer()->Call(
      6, request, kRestoreTimeout,
      [this, away](const absl::StatusOr<kafka::DeleteTopicsResponse>&) { RestoreLater(away); });
}

void TopicReturner::RestoreLater(Micros pause) {
  client_.loop().RunAfter(pause, [this] { Restore(); });
}

void TopicReturner::Restore() {
  kafka::RestoreTopicsRequest request;
  request.timeout_ms = kRestoreTimeoutMs;
  request.topics.emplace_back().name = topic_;
  client_.AnyPeer()->Call(
      0, request, kRestoreTimeout, [this](absl::StatusOr<kafka::RestoreTopicsResponse> response) {
        const KafkaError error = response.ok() && response->topics.size() == 1
                                     ? kafka::ErrorFromCode(response->topics[0].error_code)
                                     : KafkaError::kNetworkException;
        if (error == KafkaError::kNone) ++returned_;
        // "No such deleted topic": it is there, or its deletion is still to come.
        const bool there = error == KafkaError::kNone ||
                           error == KafkaError::kUnknownTopicOrPartition ||
                           error == KafkaError::kTopicAlreadyExists;
        busy_ = !there || client_.loop().Now() < certain_;
        if (busy_) RestoreLater(kRestorePollInterval);
      });
}

}  // namespace quorate::sim
