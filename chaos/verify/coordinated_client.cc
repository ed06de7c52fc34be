#include "chaos/verify/coordinated_client.h"

#include <algorithm>

#include "proto/kafka/messages/find_coordinator.h"

namespace quorate::verify {
namespace {

constexpr Micros kCoordinatorBackoff = Millis(200);
// The markers of the previous transaction take a few milliseconds.
constexpr Micros kConcurrentBackoff = Millis(20);
constexpr Micros kFindTimeout = std::chrono::seconds(5);

}  // namespace

CoordinatedClient::CoordinatedClient(const ProbeGround& ground, ClusterWatcher& cluster,
                                     KeyType type, std::string key)
    : ground_(ground),
      cluster_(cluster),
      type_(type),
      key_(std::move(key)),
      link_(ground),
      finder_(ground) {}

void CoordinatedClient::After(Micros pause, Step step) {
  ground_.loop.RunAfter(pause, [this, step = std::move(step)] {
    if (!is_stopped_) step();
  });
}

Span CoordinatedClient::LongestStall() const {
  const MonoTime begin = cluster_.time().begin;
  const Span present{std::max(last_success_, begin), ground_.loop.Now()};
  const bool has_earlier = longest_stall_.begin >= begin;
  return has_earlier && (is_stopped_ || longest_stall_.length() > present.length()) ? longest_stall_
                                                                                    : present;
}

void CoordinatedClient::OnSuccess() {
  longest_stall_ = LongestStall();
  last_success_ = ground_.loop.Now();
}

void CoordinatedClient::OnFailure(const absl::Status& status, Step again) {
  trouble_.OnFailure(status);
  ++unanswered_;
  coordinator_.reset();
  After(kCoordinatorBackoff, std::move(again));
}

void CoordinatedClient::OnError(kafka::KafkaError error, Step again) {
  trouble_.OnError(error);
  if (error == kafka::KafkaError::kConcurrentTransactions)
    return After(kConcurrentBackoff, std::move(again));
  // The broker has stopped waiting for its own write, which may still succeed.
  if (error == kafka::KafkaError::kRequestTimedOut) ++unanswered_;
  coordinator_.reset();
  After(kCoordinatorBackoff, std::move(again));
}

void CoordinatedClient::Find(const Step& then) {
  kafka::FindCoordinatorRequest request;
  request.key = key_;
  request.key_type = static_cast<int8_t>(type_);
  const auto done = [this, then](const absl::StatusOr<kafka::FindCoordinatorResponse>& found) {
    if (!found.ok()) return OnFailure(found.status(), then);
    if (found->error_code != 0) return OnError(kafka::ErrorFromCode(found->error_code), then);
    coordinator_ = Endpoint{found->host, found->port};
    After(Micros(0), then);
  };
  finder_.Call(cluster_.AnyBroker(), 3, request, done, kFindTimeout);
}

}  // namespace quorate::verify
