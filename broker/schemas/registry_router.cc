#include "broker/schemas/registry_router.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "metadata/schema_registry.h"
#include "proto/kafka/status_to_error.h"
#include "registry/registry_call.h"

namespace quorate {
namespace {

// No image announces that a leader has loaded the topic, or that its ISR can commit again.
constexpr Millis kFirstRegistryRetry{10};
constexpr int kMaxRegistryRetryDoublings = 5;

absl::Status RegistryUnavailable(std::string_view why) {
  return RegistryError(RegistryErrorCode::kUnavailable,
                       absl::StrFormat("The schema registry is not available: %s", why));
}

absl::Status WhyOff(const MetadataImage& image) {
  if (SchemaRegistryOf(image).owner() == pb::SchemaRegistryRecord::RELEASED)
    return RegistryUnavailable(
        "it has given _schemas back; `quorate schema claim` starts it again");
  return RegistryUnavailable(
      "it is off; set quorate.schema.registry.listener on the brokers, or run `quorate schema "
      "claim`");
}

absl::Status OutcomeUnknown(std::string_view why) {
  return RegistryError(RegistryErrorCode::kTimeout,
                       absl::StrFormat("The request may or may not have taken effect: %s", why));
}

}  // namespace

RegistryRouter::~RegistryRouter() {
  guard_.Close();
  for (const auto& [id, pending] : pending_) {
    env_.loop->Cancel(pending.deadline);
    env_.loop->Cancel(pending.retry);
  }
}

void RegistryRouter::Call(RegistryRequest request, RegistryCaller caller, RegistryDone done) {
  env_.loop->AssertOnLoop();
  if (const auto call = RegistryCall::Parse(request); !call.ok())
    return done(ErrorResponse(call.status()));
  if (is_stopped_) return done(ErrorResponse(RegistryUnavailable("this broker shuts down")));
  if (pending_.size() >= kMaxPending || pending_bytes_ > kMaxPendingBytes) {
    return done(ErrorResponse(
        RegistryError(RegistryErrorCode::kTooManyRequests, "Too many requests are under way")));
  }
  const uint64_t id = ++last_id_;
  if (pending_.empty()) leader_ = Leader();
  pending_bytes_ += request.body.size() + request.target.size();
  Pending& pending = pending_[id] = {std::move(request), std::move(caller), std::move(done)};
  pending.deadline = env_.loop->RunAfter(kRegistryTimeout, [this, id] {
    const Pending& late = pending_.at(id);
    Finish(id, ErrorResponse(late.sent_to == kNoNode ? late.obstacle
                                                     : OutcomeUnknown(absl::StrFormat(
                                                           "broker %d did not respond in time",
                                                           late.sent_to.value()))));
  });
  Attempt(id);
}

NodeId RegistryRouter::Leader() const {
  const MetadataImage& image = *env_.images->image();
  const PartitionState* const partition = SchemasPartition(image);
  return partition != nullptr && IsOwnedByRegistry(image, kSchemasTopic) ? partition->leader
                                                                         : kNoNode;
}

void RegistryRouter::Attempt(uint64_t id) {
  Pending& pending = pending_.at(id);
  env_.loop->Cancel(std::exchange(pending.retry, TimerId::kNone));
  const int attempt = ++pending.attempts;
  const MetadataImage& image = *env_.images->image();
  if (!IsOwnedByRegistry(image, kSchemasTopic)) {
    const absl::Status claim = env_.claim_obstacle();
    if (claim.ok()) return Finish(id, ErrorResponse(WhyOff(image)));
    return RetryLater(id, RegistryUnavailable(std::string(claim.message())));
  }
  pending.sent_to = Leader();
  if (pending.sent_to == kNoNode) {
    return RetryLater(id, RegistryError(RegistryErrorCode::kUnknownLeader,
                                        "The topic _schemas has no leader; `quorate why topic "
                                        "_schemas` tells why"));
  }
  env_.send(pending.sent_to, pending.request, pending.caller,
            guard_.Wrap([this, id, attempt](absl::StatusOr<RegistryResponse> result) {
              OnAttemptDone(id, attempt, std::move(result));
            }));
}

void RegistryRouter::OnAttemptDone(uint64_t id, int attempt,
                                   absl::StatusOr<RegistryResponse> result) {
  const auto found = pending_.find(id);
  if (found == pending_.end() || found->second.attempts != attempt) return;
  if (result.ok()) return Finish(id, *std::move(result));
  const std::string why(result.status().message());
  if (kafka::ErrorFor(result.status()) != kafka::KafkaError::kRequestTimedOut) {
    return RetryLater(id, RegistryError(RegistryErrorCode::kStoreError,
                                        "The leader of _schemas cannot serve the request: " + why));
  }
  if (found->second.request.method == "DELETE")
    return Finish(id, ErrorResponse(OutcomeUnknown(why)));
  RetryLater(id, OutcomeUnknown(why));
}

void RegistryRouter::RetryLater(uint64_t id, absl::Status obstacle) {
  Pending& pending = pending_.at(id);
  QCHECK(pending.retry == TimerId::kNone);
  pending.sent_to = kNoNode;
  pending.obstacle = std::move(obstacle);
  const Micros pause =
      kFirstRegistryRetry * (1 << std::min(pending.attempts - 1, kMaxRegistryRetryDoublings));
  pending.retry = env_.loop->RunAfter(pause, [this, id] { Attempt(id); });
}

void RegistryRouter::OnImage() {
  if (pending_.empty()) return;
  const NodeId leader = Leader();
  if (std::exchange(leader_, leader) == leader) return;
  std::vector<uint64_t> ids;
  for (const auto& [id, pending] : pending_) {
    const bool may_repeat = pending.sent_to != leader && pending.request.method != "DELETE";
    if (pending.sent_to == kNoNode || may_repeat) ids.push_back(id);
  }
  for (const uint64_t id : ids) {
    if (pending_.contains(id)) Attempt(id);
  }
}

void RegistryRouter::Stop() {
  is_stopped_ = true;
  while (!pending_.empty())
    Finish(pending_.begin()->first, ErrorResponse(OutcomeUnknown("this broker shuts down")));
}

void RegistryRouter::Finish(uint64_t id, RegistryResponse response) {
  auto node = pending_.extract(id);
  QCHECK(!node.empty());
  Pending& pending = node.mapped();
  env_.loop->Cancel(pending.deadline);
  env_.loop->Cancel(pending.retry);
  pending_bytes_ -= pending.request.body.size() + pending.request.target.size();
  QCHECK(!pending_.empty() || pending_bytes_ == 0);
  pending.done(std::move(response));
}

}  // namespace quorate
