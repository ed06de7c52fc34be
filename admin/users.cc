#include "admin/users.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "admin/nodes.h"
#include "base/printable.h"
#include "proto/kafka/messages/alter_user_scram_credentials.h"
#include "proto/kafka/messages/describe_user_scram_credentials.h"
#include "proto/kafka/messages/renew_password.h"
#include "security/login/scram.h"

namespace quorate {

absl::StatusOr<ScramIterations> DescribeCredentials(BrokerChannel& broker,
                                                    const std::optional<std::string>& name) {
  kafka::DescribeUserScramCredentialsRequest request;
  if (name) request.users.emplace().push_back({*name});
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  Q_RETURN_IF_ERROR(CheckEach(response.results));
  ScramIterations users;
  for (const auto& user : response.results) {
    for (const auto& one : user.credential_infos) users[user.user][one.mechanism] = one.iterations;
  }
  return users;
}

absl::StatusOr<ScramUsers> DescribeUsers(BrokerChannel& broker,
                                         const std::optional<std::string>& name) {
  Q_ASSIGN_OR_RETURN(const ScramIterations described, DescribeCredentials(broker, name));
  ScramUsers users;
  for (const auto& [user, credentials] : described) {
    for (const auto& [mechanism, iterations] : credentials) users[user].push_back(mechanism);
  }
  return users;
}

absl::Status SetPassword(BrokerChannel& broker, const std::string& user,
                         const std::string& password, SecretSource& secrets) {
  // Clients choose one of the two by their own settings.
  return SetCredentials(broker, user,
                        {{ScramMechanism::kSha256, password}, {ScramMechanism::kSha512, password}},
                        secrets);
}

absl::Status SetCredentials(BrokerChannel& broker, const std::string& user,
                            const std::vector<ScramPassword>& passwords, SecretSource& secrets) {
  // Apache Kafka takes one credential of a user at a time. One salt tells the controller that two
  // have the same password.
  std::map<std::string, std::string> salts;
  for (const auto& [mechanism, password, iterations] : passwords) {
    const std::string& salt = salts.try_emplace(password, NewNonce(secrets)).first->second;
    kafka::AlterUserScramCredentialsRequest request;
    auto& change = request.upsertions.emplace_back();
    change.name = user;
    change.mechanism = static_cast<int8_t>(mechanism);
    change.iterations = iterations;
    change.salt = SharedBytes::Copy(salt);
    change.salted_password =
        SharedBytes::FromString(SaltedPassword(mechanism, password, salt, iterations));
    Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
    Q_RETURN_IF_ERROR(CheckEach(response.results));
  }
  return absl::OkStatus();
}

absl::Status RenewPassword(BrokerChannel& broker, const std::string& user,
                           const std::string& password, int64_t grace_ms) {
  kafka::RenewPasswordRequest request;
  request.user = user;
  // Both passwords can be valid only with the same salt, which the first response has.
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  request.grace_ms = grace_ms;
  for (const auto& known : response.credentials) {
    const auto mechanism = ScramMechanismOf(known.mechanism);
    if (!mechanism) continue;  // a later version's
    std::string hash = SaltedPassword(*mechanism, password, known.salt.view(), known.iterations);
    request.credentials.push_back({known.mechanism, SharedBytes::FromString(std::move(hash))});
  }
  return broker.Send(request).status();
}

absl::Status DeleteUsers(BrokerChannel& broker, const ScramUsers& users) {
  kafka::AlterUserScramCredentialsRequest request;
  for (const auto& [name, mechanisms] : users) {
    for (const int8_t mechanism : mechanisms) request.deletions.push_back({name, mechanism});
  }
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  return CheckEach(response.results);
}

absl::StatusOr<ConnectionsOfUser> RequestDisconnect(BrokerChannel& admin,
                                                    const std::string& principal, bool only_count) {
  // Fenced brokers may still serve their connections.
  Q_ASSIGN_OR_RETURN(const auto cluster, DescribeCluster(admin, /*include_fenced=*/true));
  pb::NodeQuestion question;
  question.mutable_disconnect_user()->set_principal(principal);
  question.mutable_disconnect_user()->set_validate_only(only_count);
  ConnectionsOfUser all;
  std::vector<int32_t> brokers;
  brokers.reserve(cluster.brokers.size());
  for (const auto& broker : cluster.brokers) brokers.push_back(broker.broker_id);
  for (size_t i = 0; i < brokers.size(); ++i) {
    const auto answer = AskNode(admin, question, brokers[i]);
    if (answer.ok()) {
      for (const int32_t id : answer->unlisted_brokers()) {
        if (std::ranges::count(brokers, id) == 0) brokers.push_back(id);
      }
      all.count += answer->user_connections().count();
      all.is_in_jaas_config |= answer->user_connections().is_in_jaas_config();
    } else if (kafka::ErrorFor(answer.status()) == kafka::KafkaError::kClusterAuthorizationFailed) {
      return answer.status();
    } else {
      all.unreached.push_back(Printable(
          absl::StrFormat("broker %d: %s", brokers[i], std::string(answer.status().message()))));
    }
  }
  return all;
}

}  // namespace quorate
