#include "sim/clients/topic_renewer.h"

#include <algorithm>
#include <chrono>

#include "base/event_loop.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/create_topics.h"
#include "proto/kafka/messages/delete_topics.h"

namespace quorate::sim {
namespace {

using kafka::KafkaError;

constexpr int32_t kTimeoutMs = 2000;
constexpr Micros kRecreateTimeout = std::chrono::seconds(3);
// What a broker passes on to the controller arrives up to 20 s late (Links::Lateness), also where a
// second try was answered long before.
constexpr Micros kLateness = std::chrono::seconds(21);
constexpr Micros kLook = std::chrono::milliseconds(100);
constexpr int64_t kPauseHigh = 12'000'000;

}  // namespace

void TopicRenewer::Stop() {
  stopped_ = true;
  // What was held up by faults arrives once they are over.
  certain_ = std::max(certain_, client_.loop().Now() + kLateness);
}

void TopicRenewer::RenewLater() {
  const Micros pause(client_.random().Between(0, kPauseHigh));
  client_.loop().RunAfter(pause, [this] {
    if (stopped_) {
      Make();
    } else {
      Delete();
    }
  });
}

void TopicRenewer::Delete() {
  certain_ = client_.loop().Now() + kRecreateTimeout + kLateness;
  kafka::DeleteTopicsRequest request;
  request.timeout_ms = kTimeoutMs;
  request.topics.emplace_back().name = plan_.name;
  client_.AnyPeer()->Call(6, request, kRecreateTimeout,
                          [this](const absl::StatusOr<kafka::DeleteTopicsResponse>& response) {
                            if (response.ok() && response->responses.size() == 1 &&
                                response->responses[0].error_code == 0) {
                              ++renewed_;
                            }
                            Make();
                          });
}

void TopicRenewer::Make() {
  kafka::CreateTopicsRequest request;
  request.timeout_ms = kTimeoutMs;
  auto& topic = request.topics.emplace_back();
  topic.name = plan_.name;
  topic.num_partitions = plan_.partitions;
  topic.replication_factor = plan_.replicas;
  auto& config = topic.configs.emplace_back();
  config.name = "min.insync.replicas";
  config.value = "2";
  client_.AnyPeer()->Call(
      7, request, kRecreateTimeout,
      [this](const absl::StatusOr<kafka::CreateTopicsResponse>& response) {
        const KafkaError error = response.ok() && response->topics.size() == 1
                                     ? kafka::ErrorFromCode(response->topics[0].error_code)
                                     : KafkaError::kNetworkException;
        const bool there = error == KafkaError::kNone || error == KafkaError::kTopicAlreadyExists;
        done_ = there && stopped_ && client_.loop().Now() >= certain_;
        if (done_) return;
        if (!there || stopped_) {
          client_.loop().RunAfter(kLook, [this] { Make(); });
        } else {
          RenewLater();
        }
      });
}

}  // namespace quorate::sim
