#include "sim/clients/rights_changer.h"

#include <chrono>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/alter_user_scram_credentials.h"
#include "proto/kafka/messages/create_acls.h"
#include "proto/kafka/messages/delete_acls.h"
#include "security/login/scram.h"
#include "security/rights/acl.h"

namespace quorate::sim {
namespace {

using kafka::KafkaError;

constexpr int64_t kAclPauseHigh = 2'000'000;
constexpr Micros kAclTimeout = std::chrono::seconds(3);
constexpr int8_t kAnything = 1;  // ANY, of filters
constexpr int8_t kScramSha256 = 1;

template <typename E>
int8_t NumberOf(E value) {
  return static_cast<int8_t>(value);
}

bool AclChangerMayGet(KafkaError error) {
  switch (error) {
    case KafkaError::kNone:
    case KafkaError::kResourceNotFound:    // the user is gone already
    case KafkaError::kUnsupportedVersion:  // a node has yet to say that it can read ACLs
    case KafkaError::kRequestTimedOut:
    case KafkaError::kNotController:
    case KafkaError::kBrokerNotAvailable:
    case KafkaError::kNetworkException:
      return true;
    default:
      return false;
  }
}

}  // namespace

void RightsChanger::Start() {
  for (const UserPlan& user : users_) ChangeUser(user, 0);
  for (int i = 0; i < 3; ++i) AddAcls();
  ChangeLater();
}

void RightsChanger::ChangeLater() {
  Random& random = client_.random();
  client_.loop().RunAfter(Micros(random.Between(1000, kAclPauseHigh)), [this, &random] {
    if (stopped_) return;
    ChangeLater();
    const uint64_t what = random.Below(10);
    if (what < 5) return AddAcls();
    if (what < 9) return RemoveAcls();
    const UserPlan& user = AnyUser();
    ChangeUser(user, random.Between(-1, static_cast<int64_t>(user.salted_passwords.size()) - 1));
  });
}

const UserPlan& RightsChanger::AnyUser() { return users_[client_.random().Below(users_.size())]; }

std::string RightsChanger::AnyPrincipal() {
  return client_.random().Chance(0.3) ? std::string(kAnybody) : AnyUser().principal();
}

void RightsChanger::AddAcls() {
  Random& random = client_.random();
  constexpr AclOperation kOperations[] = {AclOperation::kAll, AclOperation::kRead,
                                          AclOperation::kWrite, AclOperation::kDescribe};
  kafka::CreateAclsRequest request;
  for (int64_t i = random.Between(1, 3); i > 0; --i) {
    auto& acl = request.creations.emplace_back();
    acl.resource_type = NumberOf(random.Chance(0.8) ? ResourceType::kTopic : ResourceType::kGroup);
    acl.resource_pattern_type =
        NumberOf(random.Chance(0.5) ? PatternType::kLiteral : PatternType::kPrefixed);
    acl.resource_name = topics_[random.Below(topics_.size())];
    if (random.Chance(0.2)) {
      acl.resource_pattern_type = NumberOf(PatternType::kLiteral);
      acl.resource_name = std::string(kAnyName);
    }
    acl.principal = AnyPrincipal();
    acl.host =
        random.Chance(0.7) ? std::string(kAnyName) : AnyUser().subnet + (i % 2 == 0 ? "1" : "0/24");
    acl.operation = NumberOf(kOperations[random.Below(std::size(kOperations))]);
    acl.permission_type =
        NumberOf(random.Chance(0.8) ? AclPermission::kAllow : AclPermission::kDeny);
  }
  client_.AnyPeer()->Call(3, request, kAclTimeout,
                          [this](const absl::StatusOr<kafka::CreateAclsResponse>& response) {
                            if (!response.ok()) return;
                            for (const auto& result : response->results)
                              OnAnswer("new ACLs", result.error_code);
                          });
}

void RightsChanger::RemoveAcls() {
  Random& random = client_.random();
  kafka::DeleteAclsRequest request;
  auto& filter = request.filters.emplace_back();
  filter.resource_type_filter = kAnything;
  filter.pattern_type_filter = kAnything;
  filter.resource_name_filter.reset();
  filter.principal_filter.reset();
  filter.host_filter.reset();
  filter.operation = kAnything;
  filter.permission_type = kAnything;
  // Denials go more often: else nobody would be let do anything soon.
  switch (random.Below(6)) {
    case 0:
      filter.principal_filter = AnyPrincipal();
      break;
    case 1:
      filter.resource_name_filter = topics_[random.Below(topics_.size())];
      break;
    default:
      filter.permission_type = NumberOf(AclPermission::kDeny);
  }
  client_.AnyPeer()->Call(3, request, kAclTimeout,
                          [this](const absl::StatusOr<kafka::DeleteAclsResponse>& response) {
                            if (!response.ok()) return;
                            for (const auto& result : response->filter_results) {
                              OnAnswer("ACLs less", result.error_code);
                            }
                          });
}

void RightsChanger::ChangeUser(const UserPlan& user, int64_t password) {
  kafka::AlterUserScramCredentialsRequest request;
  if (password < 0) {
    auto& deletion = request.deletions.emplace_back();
    deletion.name = user.name;
    deletion.mechanism = kScramSha256;
  } else {
    auto& change = request.upsertions.emplace_back();
    change.name = user.name;
    change.mechanism = kScramSha256;
    change.iterations = kLeastScramIterations;
    change.salt = SharedBytes::FromString(user.name);
    change.salted_password =
        SharedBytes::Copy(user.salted_passwords[static_cast<size_t>(password)]);
  }
  client_.AnyPeer()->Call(
      0, request, kAclTimeout,
      [this](const absl::StatusOr<kafka::AlterUserScramCredentialsResponse>& response) {
        if (!response.ok()) return;
        for (const auto& result : response->results) OnAnswer("another user", result.error_code);
      });
}

void RightsChanger::OnAnswer(const char* what, int16_t code) {
  const KafkaError error = kafka::ErrorFromCode(code);
  if (AclChangerMayGet(error)) return;
  history_.OnOutrage("admin", absl::StrFormat("%s: %s", what, kafka::Name(error)), {});
}

}  // namespace quorate::sim
