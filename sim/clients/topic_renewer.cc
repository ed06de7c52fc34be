#include "sim/clients/topic_renewer.h"

#include <algorithm>
#include <chrono>

#include "base/event_loop.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/create_topics.h"
#include "proto/kafka/messages/delete_records.h"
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
constexpr double kTrimsFirst = 0.8;

}  // namespace

void TopicRenewer::Stop() {
  stopped_ = true;
  // What was held up by faults arrives once they are over.
  certain_ = std::max(certain_, client_.loop().Now() + kLateness);
}

void TopicRenewer::RenewLater() {
  client_.RefreshMetadata();
  const Micros pause(client_.random().Between(0, kPauseHigh));
  client_.loop().RunAfter(pause, [this] {
    if (stopped_) {
      Make();
    } else {
      Trim(client_.random().Chance(kTrimsFirst) ? 0 : plan_.partitions);
    }
  });
}

void TopicRenewer::Trim(int32_t partition) {
  if (partition == plan_.partitions) return Delete();
  const LeaderView* const leader = client_.LeaderOf({plan_.name, partition});
  KafkaPeer* const peer = leader == nullptr ? nullptr : client_.PeerOf(leader->leader);
  if (peer == nullptr) return Trim(partition + 1);
  may_be_trimmed_ = true;
  untrimmed_id_ = Uuid();
  kafka::DeleteRecordsRequest request;
  request.timeout_ms = kTimeoutMs / 4;
  auto& topic = request.topics.emplace_back();
  topic.name = plan_.name;
  auto& trimmed = topic.partitions.emplace_back();
  trimmed.partition_index = partition;
  trimmed.offset = -1;  // the high watermark
  peer->Call(2, request, kRecreateTimeout,
             [this, partition](const absl::StatusOr<kafka::DeleteRecordsResponse>& response) {
               if (!response.ok()) no_trim_after_ = client_.loop().Now() + kLateness;
               Trim(partition + 1);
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
      [this, is_after_trims = client_.loop().Now() >= no_trim_after_](
          const absl::StatusOr<kafka::CreateTopicsResponse>& response) {
        const KafkaError error = response.ok() && response->topics.size() == 1
                                     ? kafka::ErrorFromCode(response->topics[0].error_code)
                                     : KafkaError::kNetworkException;
        const bool there = error == KafkaError::kNone || error == KafkaError::kTopicAlreadyExists;
        if (error == KafkaError::kNone && is_after_trims) {
          may_be_trimmed_ = false;
          untrimmed_id_ = response->topics[0].topic_id;
        }
        if (there && stopped_ && may_be_trimmed_) {  // The last topic has to keep all its records.
          client_.loop().RunAt(std::max(no_trim_after_, client_.loop().Now() + kLook),
                               [this] { Delete(); });
          return;
        }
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
