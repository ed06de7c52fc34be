#include "sim/clients/token_user.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/create_acls.h"
#include "proto/kafka/messages/create_delegation_token.h"
#include "proto/kafka/messages/expire_delegation_token.h"
#include "proto/kafka/messages/renew_delegation_token.h"

namespace quorate::sim {
namespace {

using kafka::KafkaError;

constexpr Micros kTokenTimeout = std::chrono::seconds(3);
constexpr int16_t kFirstWithTokenOwner = 3;

}  // namespace

void TokenUser::Start() {
  GrantCreateTokens();
  ChangeLater(500);
  LogInLater();
}

int32_t TokenUser::AnyBroker() {
  return static_cast<int32_t>(client_.random().Between(1, std::ssize(user_.brokers)));
}

const TokenUser::Token& TokenUser::RecentToken() {
  return tokens_[tokens_.size() - 1 - client_.random().Below(std::min<size_t>(tokens_.size(), 2))];
}

void TokenUser::GrantCreateTokens() {
  kafka::CreateAclsRequest request;
  auto& acl = request.creations.emplace_back();
  acl.resource_type = static_cast<int8_t>(ResourceType::kUser);
  acl.resource_pattern_type = static_cast<int8_t>(PatternType::kLiteral);
  acl.resource_name = "User:" + other_user_;
  acl.principal = user_.principal();
  acl.host = std::string(kAnyName);
  acl.operation = static_cast<int8_t>(AclOperation::kCreateTokens);
  acl.permission_type = static_cast<int8_t>(AclPermission::kAllow);
  client_.AnyPeer()->Call(3, request, kTokenTimeout,
                          [](const absl::StatusOr<kafka::CreateAclsResponse>&) {});
}

void TokenUser::ChangeLater(int64_t pause_ms_max) {
  Random& random = client_.random();
  client_.loop().RunAfter(Millis(random.Between(1, pause_ms_max)), [this, &random] {
    if (stopped_) return;
    if (random.Chance(0.2)) broker_ = AnyBroker();
    const bool sent = tokens_.empty() || random.Chance(0.4) ? Create() : ChangeExpiry();
    ChangeLater(sent ? 2000 : 500);
  });
}

bool TokenUser::Create() {
  Random& random = client_.random();
  const std::string owner = random.Chance(0.5) ? user_.name : other_user_;
  kafka::CreateDelegationTokenRequest request;
  request.max_lifetime_ms = random.Chance(0.5) ? -1 : random.Between(1, 15'000);
  auto version = static_cast<int16_t>(random.Between(1, kFirstWithTokenOwner));
  if (owner != user_.name) {
    version = kFirstWithTokenOwner;
    request.owner_principal_type = "User";
    request.owner_principal_name = owner;
    request.renewers.push_back({"User", user_.name});
  }
  return connections_.Call(
      broker_, version, request,
      [this, owner](const absl::StatusOr<kafka::CreateDelegationTokenResponse>& response, int64_t) {
        if (!response.ok()) return;
        if (owner != user_.name &&
            response->error_code == kafka::Code(KafkaError::kDelegationTokenAuthorizationFailed))
          return GrantCreateTokens();
        if (HandleCode("tokens created for " + owner, response->error_code))
          tokens_.push_back({response->token_id, std::string(response->hmac.view()), owner});
      });
}

bool TokenUser::ChangeExpiry() {
  Random& random = client_.random();
  const SharedBytes hmac = SharedBytes::Copy(RecentToken().hmac);
  const int64_t period_ms = random.Chance(0.5) ? -1 : random.Between(0, 8000);
  const auto version = static_cast<int16_t>(random.Between(1, 2));
  const bool renews = random.Chance(0.6);
  const auto handle = [this, renews](const auto& response, int64_t) {
    if (response.ok())
      HandleCode(renews ? "tokens renewed" : "tokens expired", response->error_code);
  };
  return renews ? connections_.Call(broker_, version,
                                    kafka::RenewDelegationTokenRequest{hmac, period_ms}, handle)
                : connections_.Call(broker_, version,
                                    kafka::ExpireDelegationTokenRequest{hmac, period_ms}, handle);
}

bool TokenUser::HandleCode(const std::string& effect, int16_t code) {
  switch (const KafkaError error = kafka::ErrorFromCode(code)) {
    case KafkaError::kNone:
      ++effects_[effect];
      return true;
    case KafkaError::kDelegationTokenNotFound:
    case KafkaError::kDelegationTokenExpired:
    case KafkaError::kUnsupportedVersion:  // before the upgrade
    case KafkaError::kRequestTimedOut:
    case KafkaError::kNotController:
      return false;
    default:
      history_.OnOutrage("tokens", absl::StrFormat("no %s: %s", effect, kafka::Name(error)), {});
      return false;
  }
}

// Logins are rare, because both sides really hash the password 4096 times.
void TokenUser::LogInLater() {
  client_.loop().RunAfter(Millis(client_.random().Between(2000, 6000)), [this] {
    if (stopped_) return;
    LogInLater();
    if (!tokens_.empty()) LogIn();
  });
}

void TokenUser::LogIn() {
  const Token& token = RecentToken();
  TokenLogin login;
  login.broker = AnyBroker();
  login.token_id = token.id;
  const auto before = logins_.MomentOf(login.broker);
  if (!before) return;
  login.before = *before;
  ScramClient scram(ScramMechanism::kSha256, token.id, absl::Base64Escape(token.hmac),
                    std::to_string(client_.random().Next()));
  scram.UseDelegationToken();
  const auto attempt = std::make_shared<Attempt>(
      Attempt{SaslExchange("SCRAM-SHA-256", std::move(scram)), token.owner, login});
  peer_ = std::make_unique<KafkaPeer>(&client_.loop(), &client_.network(),
                                      user_.brokers.at(login.broker), client_.name(), Micros(0));
  peer_->Call(1, attempt->sasl.Handshake(), kTokenTimeout,
              [this, attempt](const absl::StatusOr<kafka::SaslHandshakeResponse>& response) {
                if (response.ok() && attempt->sasl.Handle(*response).ok()) Authenticate(attempt);
              });
}

void TokenUser::Authenticate(const std::shared_ptr<Attempt>& attempt) {
  const auto handle = [this,
                       attempt](const absl::StatusOr<kafka::SaslAuthenticateResponse>& response) {
    if (!response.ok()) return;
    TokenLogin& login = attempt->login;
    login.passed = attempt->sasl.Handle(*response).ok();
    if (login.passed && !attempt->sasl.done()) return Authenticate(attempt);
    const auto after = logins_.MomentOf(login.broker);
    if (!after || after->incarnation != login.before.incarnation) return;
    login.after = *after;
    login.session_ms = response->session_lifetime_ms;
    logins_.OnTokenLogin(login);
    ++effects_[login.passed ? "token logins accepted" : "token logins rejected"];
    if (login.passed) CheckIdentity(attempt);
  };
  peer_->Call(2, attempt->sasl.NextRequest(), kTokenTimeout, handle);
}

// Even a rejected CreateDelegationToken names the connection's principal.
void TokenUser::CheckIdentity(const std::shared_ptr<Attempt>& attempt) {
  const auto handle =
      [this, attempt](const absl::StatusOr<kafka::CreateDelegationTokenResponse>& response) {
        if (!response.ok()) return;
        const KafkaError error = kafka::ErrorFromCode(response->error_code);
        const std::string& user = response->token_requester_principal_name;
        if (error == KafkaError::kDelegationTokenRequestNotAllowed && user == attempt->owner)
          return;
        history_.OnOutrage(
            "tokens",
            absl::StrFormat("a token of %s authenticates as %s, and creating another gives %s",
                            attempt->owner, user, kafka::Name(error)),
            {{}, -1, attempt->login.broker});
      };
  peer_->Call(kFirstWithTokenOwner, kafka::CreateDelegationTokenRequest(), kTokenTimeout, handle);
}

}  // namespace quorate::sim
