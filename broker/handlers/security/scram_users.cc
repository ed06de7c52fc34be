// DescribeUserScramCredentials (50) and AlterUserScramCredentials (51): who can log in by SCRAM.
// Passwords come salted and hashed, and nothing that could be used for a login is ever shown.
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "metadata/users.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/alter_user_scram_credentials.h"
#include "proto/kafka/messages/describe_user_scram_credentials.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::AlterUserScramCredentialsRequest;
using kafka::AlterUserScramCredentialsResponse;
using kafka::DescribeUserScramCredentialsRequest;
using kafka::DescribeUserScramCredentialsResponse;
using kafka::KafkaError;

void DescribeUsers(const RequestContext&, const DescribeUserScramCredentialsRequest& request,
                   Reply<DescribeUserScramCredentialsResponse> reply, ImageView* images) {
  DescribeUserScramCredentialsResponse response;
  if (!reply.access().AllowsCluster(AclOperation::kDescribe)) {
    return reply.Refuse(NoRightOnCluster());
  }
  using Result = DescribeUserScramCredentialsResponse::DescribeUserScramCredentialsResult;
  std::map<std::string, Result> users;
  for (const auto& [key, iterations] : CredentialsIn(*images->image())) {
    users[key.first].credential_infos.push_back({static_cast<int8_t>(key.second), iterations});
  }
  const bool all = !request.users.has_value() || request.users->empty();
  if (!all) {
    std::map<std::string, int> asked;
    for (const auto& user : *request.users) ++asked[user.name];
    std::map<std::string, Result> found;
    for (const auto& [name, times] : asked) {
      Result& out = found[name];
      if (const auto known = users.find(name); times > 1) {
        SetError(
            &out, KafkaError::kDuplicateResource,
            absl::StrFormat(
                "Cannot describe SCRAM credentials for the same user twice in a single request: %s",
                name));
      } else if (known != users.end()) {
        out = known->second;
      } else {
        SetError(
            &out, KafkaError::kResourceNotFound,
            absl::StrFormat("Attempt to describe a user credential that does not exist: %s", name));
      }
    }
    users = std::move(found);
  }
  for (auto& [name, result] : users) {
    result.user = name;
    response.results.push_back(std::move(result));
  }
  reply.Send(response);
}

struct CredentialError {
  KafkaError error = KafkaError::kNone;
  std::string message;
};

// What comes of one request: errors by user; what is sent to the controller.
class Alteration {
 public:
  void Take(const AlterUserScramCredentialsRequest::ScramCredentialDeletion& deletion) {
    const auto mechanism = Check(deletion.name, deletion.mechanism);
    if (mechanism) Add(RecordOf(deletion.name, *mechanism, std::nullopt));
  }
  void Take(const AlterUserScramCredentialsRequest::ScramCredentialUpsertion& change) {
    const auto mechanism = Check(change.name, change.mechanism);
    if (!mechanism) return;
    if (change.iterations < kLeastScramIterations || change.iterations > kMostScramIterations) {
      const bool few = change.iterations < kLeastScramIterations;
      return Refuse(change.name, KafkaError::kUnacceptableCredential,
                    few ? "Too few iterations" : "Too many iterations");
    }
    if (change.salt.empty() || change.salted_password.empty()) {
      return Refuse(change.name, KafkaError::kUnacceptableCredential,
                    "Salt and password must not be empty");
    }
    Add(RecordOf(change.name, *mechanism,
                 CredentialOfSalted(*mechanism, change.salted_password.view(),
                                    std::string(change.salt.view()), change.iterations)));
  }

  // Without users that have an error: they are left as they were.
  pb::AlterUsersRequest Forwarded() const {
    pb::AlterUsersRequest out;
    for (const pb::UserCredentialRecord& credential : credentials_) {
      if (!refused_.contains(credential.user())) *out.add_credentials() = credential;
    }
    return out;
  }
  void Refuse(const std::string& user, KafkaError error, std::string message) {
    refused_.emplace(user, CredentialError{error, std::move(message)});
  }
  AlterUserScramCredentialsResponse Response() const {
    AlterUserScramCredentialsResponse response;
    // As Apache Kafka has it: first what was done.
    for (const std::string& user : users_) {
      if (!refused_.contains(user)) response.results.push_back({user, 0, std::nullopt});
    }
    for (const auto& [user, refusal] : refused_) {
      response.results.push_back({user, Code(refusal.error), refusal.message});
    }
    return response;
  }
  const std::set<std::string>& users() const { return users_; }
  // What was wrong with single users does not matter any more.
  void Forget() { refused_.clear(); }

 private:
  std::optional<ScramMechanism> Check(const std::string& user, int8_t number) {
    users_.insert(user);
    const auto mechanism = ScramMechanismOf(number);
    if (!seen_.emplace(user, number).second) {
      Refuse(user, KafkaError::kDuplicateResource,
             "A user credential cannot be altered twice in the same request");
    } else if (user.empty()) {
      Refuse(user, KafkaError::kUnacceptableCredential, "Username must not be empty");
    } else if (!mechanism) {
      Refuse(user, KafkaError::kUnsupportedSaslMechanism, "Unknown SCRAM mechanism");
    }
    return refused_.contains(user) ? std::nullopt : mechanism;
  }
  void Add(const pb::MetadataRecord& record) { credentials_.push_back(record.user_credential()); }

  std::set<std::string> users_;
  std::set<std::pair<std::string, int8_t>> seen_;
  std::map<std::string, CredentialError> refused_;
  std::vector<pb::UserCredentialRecord> credentials_;
};

void AlterUsers(const RequestContext& context, const AlterUserScramCredentialsRequest& request,
                Reply<AlterUserScramCredentialsResponse> reply, AdminCalls* admin) {
  Alteration alteration;
  for (const auto& deletion : request.deletions) alteration.Take(deletion);
  for (const auto& upsertion : request.upsertions) alteration.Take(upsertion);
  const auto refuse_all = [&alteration](KafkaError error, const std::string& why) {
    for (const std::string& user : alteration.users()) alteration.Refuse(user, error, why);
  };
  if (!reply.access().AllowsCluster(AclOperation::kAlter)) {
    alteration.Forget();
    constexpr KafkaError kError = KafkaError::kClusterAuthorizationFailed;
    refuse_all(kError, std::string(Message(kError)));
    return reply.Send(alteration.Response());
  }
  const pb::AlterUsersRequest forward = alteration.Forwarded();
  if (forward.credentials().empty()) return reply.Send(alteration.Response());
  admin->Forward<pb::AlterUsersResponse>(
      context, "Controller.AlterUsers", forward, kAdminTimeout,
      [alteration, forward,
       reply = std::move(reply)](const absl::StatusOr<pb::AlterUsersResponse>& answer) mutable {
        for (int i = 0; i < forward.credentials_size(); ++i) {
          const std::string& user = forward.credentials(i).user();
          if (!answer.ok()) {
            alteration.Refuse(user, kafka::ErrorFor(answer.status()),
                              std::string(answer.status().message()));
          } else if (const auto& result = answer->results(i); result.error() != 0) {
            alteration.Refuse(user, kafka::ErrorFromCode(static_cast<int16_t>(result.error())),
                              result.error_message());
          }
        }
        reply.Send(alteration.Response());
      });
}

}  // namespace

void ServeDescribeUserScramCredentials(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DescribeUsers);
}

void ServeAlterUserScramCredentials(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, AlterUsers);
}

}  // namespace quorate
