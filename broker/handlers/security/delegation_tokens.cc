// Create, Renew, Expire and DescribeDelegationToken (38 to 41).
#include "broker/auth/delegation_tokens.h"

#include <algorithm>
#include <set>
#include <string>

#include "base/printable.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/messages/create_delegation_token.h"
#include "proto/kafka/messages/describe_delegation_token.h"
#include "proto/kafka/messages/expire_delegation_token.h"
#include "proto/kafka/messages/renew_delegation_token.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;

// Creating a token needs no ACL, and every node keeps it in memory.
constexpr size_t kMaxTokensPerRequester = 10'000;

// A token cannot be used to get or prolong one.
bool MayUseTokenApis(const ConnectionInfo& connection) {
  return connection.is_authenticated && !connection.by_token;
}

void SplitPrincipal(const std::string& principal, std::string* type, std::string* name) {
  *type = principal.substr(0, principal.find(':'));
  *name = principal.substr(principal.find(':') + 1);
}

template <typename Out>
void SetTokenPrincipals(const pb::DelegationTokenRecord& token, Out* out) {
  SplitPrincipal(token.owner(), &out->principal_type, &out->principal_name);
  SplitPrincipal(token.requester(), &out->token_requester_principal_type,
                 &out->token_requester_principal_name);
}

KafkaError TokenCreationError(const RequestContext& context, const pb::DelegationTokenRecord& token,
                              Access& access) {
  constexpr size_t kMaxTokenBytes = 4 << 10;
  if (!MayUseTokenApis(*context.connection)) return KafkaError::kDelegationTokenRequestNotAllowed;
  if (token.owner() != token.requester() &&
      !access.Allows(AclOperation::kCreateTokens, ResourceType::kUser, token.owner()))
    return KafkaError::kDelegationTokenAuthorizationFailed;
  // The controller applies ACLs only to users, so no other kind of principal may own a token.
  const auto is_user = [](const std::string& one) {
    return one.starts_with("User:") && IsUtf8(one);
  };
  if (!is_user(token.owner()) || !std::ranges::all_of(token.renewers(), is_user))
    return KafkaError::kInvalidPrincipalType;
  return token.ByteSizeLong() > kMaxTokenBytes ? KafkaError::kInvalidRequest : KafkaError::kNone;
}

void CreateDelegationToken(const RequestContext& context,
                           const kafka::CreateDelegationTokenRequest& request,
                           Reply<kafka::CreateDelegationTokenResponse> reply,
                           const DelegationTokens* tokens, AdminCalls* admin) {
  pb::AlterTokenRequest forward;
  forward.set_period_ms(request.max_lifetime_ms);
  pb::DelegationTokenRecord& token = *forward.mutable_token();
  const std::string owner = request.owner_principal_name.value_or("");
  token.set_owner(owner.empty() ? context.principal()
                                : request.owner_principal_type.value_or("") + ":" + owner);
  token.set_requester(context.principal());
  for (const auto& one : request.renewers)
    token.add_renewers(one.principal_type + ":" + one.principal_name);
  kafka::CreateDelegationTokenResponse response;
  SetTokenPrincipals(token, &response);
  response.error_code = Code(TokenCreationError(context, token, reply.access()));
  if (response.error_code != 0) {
    response.issue_timestamp_ms = response.expiry_timestamp_ms = response.max_timestamp_ms = -1;
  } else if (!tokens->enabled()) {
    response.error_code = Code(KafkaError::kDelegationTokenAuthDisabled);
  } else if (tokens->CountRequestedBy(token.requester()) >= kMaxTokensPerRequester) {
    response.error_code = Code(KafkaError::kPolicyViolation);
  }
  if (response.error_code != 0) return reply.Send(response);
  admin->Forward<pb::AlterTokenResponse>(
      context, "Controller.AlterToken", std::move(forward), kAdminTimeout,
      [tokens, response,
       reply = std::move(reply)](const absl::StatusOr<pb::AlterTokenResponse>& result) mutable {
        response.error_code = Code(kafka::ErrorFor(result.status()));
        if (result.ok() && reply.wanted()) {
          response.issue_timestamp_ms = result->token().issued_ms();
          response.expiry_timestamp_ms = result->token().expiry_ms();
          response.max_timestamp_ms = result->token().max_ms();
          response.token_id = result->token().token_id();
          response.hmac = SharedBytes::FromString(tokens->HmacOf(response.token_id));
        }
        reply.Send(response);
      });
}

template <typename Request, typename Response>
void SetTokenExpiry(const RequestContext& context, const Request& request, Reply<Response> reply,
                    const DelegationTokens* tokens, AdminCalls* admin) {
  if (!MayUseTokenApis(*context.connection)) {
    Response response;
    response.error_code = Code(KafkaError::kDelegationTokenRequestNotAllowed);
    response.expiry_timestamp_ms = -1;
    return reply.Send(response);
  }
  if (!tokens->enabled()) return reply.Refuse(KafkaError::kDelegationTokenAuthDisabled);
  pb::AlterTokenRequest forward;
  forward.mutable_token()->set_token_id(tokens->IdOf(request.hmac.view()));
  if (forward.token().token_id().empty()) return reply.Refuse(KafkaError::kDelegationTokenNotFound);
  if constexpr (requires { request.renew_period_ms; }) {
    forward.set_operation(pb::AlterTokenRequest::RENEW);
    forward.set_period_ms(request.renew_period_ms);
  } else {
    forward.set_operation(pb::AlterTokenRequest::EXPIRE);
    forward.set_period_ms(request.expiry_time_period_ms);
  }
  admin->Forward<pb::AlterTokenResponse>(
      context, "Controller.AlterToken", std::move(forward), kAdminTimeout,
      [reply = std::move(reply)](const absl::StatusOr<pb::AlterTokenResponse>& result) mutable {
        if (!result.ok()) return reply.Refuse(kafka::ErrorFor(result.status()));
        Response response;
        response.expiry_timestamp_ms = result->token().expiry_ms();
        reply.Send(response);
      });
}

bool NamesAnyOf(const pb::DelegationTokenRecord& token, const std::set<std::string>& principals) {
  const auto is_one = [&](const std::string& principal) { return principals.contains(principal); };
  return is_one(token.owner()) || is_one(token.requester()) ||
         std::ranges::any_of(token.renewers(), is_one);
}

void DescribeDelegationToken(const RequestContext& context,
                             const kafka::DescribeDelegationTokenRequest& request,
                             Reply<kafka::DescribeDelegationTokenResponse> reply,
                             const DelegationTokens* tokens) {
  if (!MayUseTokenApis(*context.connection))
    return reply.Refuse(KafkaError::kDelegationTokenRequestNotAllowed);
  if (!tokens->enabled()) return reply.Refuse(KafkaError::kDelegationTokenAuthDisabled);
  std::set<std::string> owners;
  if (request.owners) {
    for (const auto& one : *request.owners)
      owners.insert(one.principal_type + ":" + one.principal_name);
  }
  Access& access = reply.access();
  kafka::DescribeDelegationTokenResponse response;
  for (const auto& [id, token] : tokens->all()) {
    if (request.owners && !NamesAnyOf(token, owners)) continue;
    if (!NamesAnyOf(token, {context.principal()}) &&
        !access.WouldAllow(AclOperation::kDescribe, ResourceType::kDelegationToken, id) &&
        !access.WouldAllow(AclOperation::kDescribeTokens, ResourceType::kUser, token.owner()))
      continue;
    auto& out = response.tokens.emplace_back();
    SetTokenPrincipals(token, &out);
    out.issue_timestamp = token.issued_ms();
    out.expiry_timestamp = token.expiry_ms();
    out.max_timestamp = token.max_ms();
    out.token_id = id;
    out.hmac = SharedBytes::FromString(tokens->HmacOf(id));
    for (const std::string& principal : token.renewers()) {
      auto& renewer = out.renewers.emplace_back();
      SplitPrincipal(principal, &renewer.principal_type, &renewer.principal_name);
    }
  }
  reply.Send(response);
}

}  // namespace

void ServeCreateDelegationToken(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kNone, parts, CreateDelegationToken);
}

void ServeRenewDelegationToken(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kNone, parts,
        SetTokenExpiry<kafka::RenewDelegationTokenRequest, kafka::RenewDelegationTokenResponse>);
}

void ServeExpireDelegationToken(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kNone, parts,
        SetTokenExpiry<kafka::ExpireDelegationTokenRequest, kafka::ExpireDelegationTokenResponse>);
}

void ServeDescribeDelegationToken(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kNone, parts, DescribeDelegationToken);
}

}  // namespace quorate
