#include "admin/tokens.h"

#include "proto/kafka/messages/create_delegation_token.h"
#include "proto/kafka/messages/describe_delegation_token.h"
#include "proto/kafka/messages/expire_delegation_token.h"
#include "proto/kafka/messages/renew_delegation_token.h"

namespace quorate {
namespace {

absl::StatusOr<SharedBytes> HmacOfToken(BrokerChannel& broker, const std::string& id) {
  Q_ASSIGN_OR_RETURN(const auto tokens, DescribeTokens(broker));
  for (const DelegationToken& token : tokens) {
    if (token.id == id) return SharedBytes::Copy(token.hmac);
  }
  return kafka::KafkaStatus(kafka::KafkaError::kDelegationTokenNotFound,
                            "there is no such token, or you may not describe it");
}

}  // namespace

absl::StatusOr<DelegationToken> CreateToken(BrokerChannel& broker, const std::string& owner,
                                            const std::vector<std::string>& renewers,
                                            int64_t max_lifetime_ms) {
  kafka::CreateDelegationTokenRequest request;
  request.owner_principal_type = "User";
  request.owner_principal_name = owner;
  request.max_lifetime_ms = max_lifetime_ms;
  for (const std::string& name : renewers) request.renewers.push_back({"User", name});
  Q_ASSIGN_OR_RETURN(const auto made, broker.Send(request));
  return DelegationToken{made.token_id,
                         std::string(made.hmac.view()),
                         made.principal_name,
                         made.token_requester_principal_name,
                         renewers,
                         made.expiry_timestamp_ms,
                         made.max_timestamp_ms};
}

absl::StatusOr<std::vector<DelegationToken>> DescribeTokens(BrokerChannel& broker) {
  kafka::DescribeDelegationTokenRequest request;
  request.owners.reset();
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  std::vector<DelegationToken> tokens;
  for (const auto& one : response.tokens) {
    tokens.push_back({one.token_id,
                      std::string(one.hmac.view()),
                      one.principal_name,
                      one.token_requester_principal_name,
                      {},
                      one.expiry_timestamp,
                      one.max_timestamp});
    for (const auto& renewer : one.renewers)
      tokens.back().renewers.push_back(renewer.principal_name);
  }
  return tokens;
}

absl::StatusOr<WallMillis> RenewToken(BrokerChannel& broker, const std::string& id,
                                      int64_t period_ms) {
  kafka::RenewDelegationTokenRequest request;
  Q_ASSIGN_OR_RETURN(request.hmac, HmacOfToken(broker, id));
  request.renew_period_ms = period_ms;
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  return response.expiry_timestamp_ms;
}

absl::StatusOr<WallMillis> ExpireToken(BrokerChannel& broker, const std::string& id,
                                       int64_t period_ms) {
  kafka::ExpireDelegationTokenRequest request;
  Q_ASSIGN_OR_RETURN(request.hmac, HmacOfToken(broker, id));
  request.expiry_time_period_ms = period_ms;
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  return response.expiry_timestamp_ms;
}

}  // namespace quorate
