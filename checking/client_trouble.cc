#include "checking/client_trouble.h"

#include <algorithm>
#include <array>

namespace quorate::sim {

ClientTrouble ClientTrouble::OfFailure(const absl::Status& status) {
  const bool is_refusal = absl::IsUnimplemented(status) || absl::IsUnauthenticated(status);
  return {.text = absl::IsDeadlineExceeded(status) || absl::IsCancelled(status) ? "no response"
                  : absl::IsUnavailable(status) ? "connection failed"
                                                : std::string(status.message()),
          .is_refusal = is_refusal,
          .is_rejection = is_refusal,
          .may_take_effect = true};
}

ClientTrouble ClientTrouble::OfError(kafka::KafkaError error) {
  using enum kafka::KafkaError;
  constexpr std::array kRefusals = {
      kTopicAuthorizationFailed,           kGroupAuthorizationFailed, kClusterAuthorizationFailed,
      kTransactionalIdAuthorizationFailed, kUnsupportedVersion,       kUnsupportedForMessageFormat,
      kInvalidTransactionTimeout,          kPolicyViolation};
  if (error == kNone) return {};
  return {.text = std::string(kafka::Name(error)),
          .is_refusal = std::ranges::count(kRefusals, error) > 0,
          .is_rejection = !kafka::IsRetriable(error) || error == kUnknownTopicOrPartition,
          // The broker has stopped waiting for its own write.
          .may_take_effect = error == kRequestTimedOut};
}

}  // namespace quorate::sim
