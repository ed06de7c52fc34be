#include "chaos/verify/client_trouble.h"

#include <algorithm>
#include <array>

namespace quorate::verify {

void ClientTrouble::OnFailure(const absl::Status& status) {
  text_ = absl::IsDeadlineExceeded(status) || absl::IsCancelled(status) ? "no response"
          : absl::IsUnavailable(status)                                 ? "connection failed"
                                        : std::string(status.message());
  is_refusal_ = absl::IsUnimplemented(status) || absl::IsUnauthenticated(status);
  is_rejection_ = is_refusal_;
}

void ClientTrouble::OnError(kafka::KafkaError error) {
  using enum kafka::KafkaError;
  constexpr std::array kRefusals = {
      kTopicAuthorizationFailed,           kGroupAuthorizationFailed, kClusterAuthorizationFailed,
      kTransactionalIdAuthorizationFailed, kUnsupportedVersion,       kUnsupportedForMessageFormat,
      kInvalidTransactionTimeout,          kPolicyViolation};
  text_ = kafka::Name(error);
  is_refusal_ = std::ranges::count(kRefusals, error) > 0;
  is_rejection_ = !kafka::IsRetriable(error) || error == kUnknownTopicOrPartition;
}

}  // namespace quorate::verify
