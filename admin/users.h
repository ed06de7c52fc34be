// admin/users.h
//
// SCRAM users and their open connections. Passwords leave the process only as salted hashes.
#pragma once

#include "client/broker_channel.h"
#include "security/login/password.h"
#include "security/login/scram.h"

namespace quorate {

// The SCRAM mechanisms of each user, by their protocol numbers.
using ScramUsers = std::map<std::string, std::vector<int8_t>>;
// Without a name, all users. ERRORS: RESOURCE_NOT_FOUND.
absl::StatusOr<ScramUsers> DescribeUsers(BrokerChannel& broker,
                                         const std::optional<std::string>& name);

// The same with the iterations of each mechanism.
using ScramIterations = std::map<std::string, std::map<int8_t, int32_t>>;
absl::StatusOr<ScramIterations> DescribeCredentials(BrokerChannel& broker,
                                                    const std::optional<std::string>& name);

// A user's password for one mechanism.
struct ScramPassword {
  ScramMechanism mechanism;
  std::string password;
  int32_t iterations = kLeastScramIterations;
};
// Creates the user or replaces these credentials, one after the other.
absl::Status SetCredentials(BrokerChannel& broker, const std::string& user,
                            const std::vector<ScramPassword>& passwords, SecretSource& secrets);
// Creates the user or replaces the password, for all mechanisms.
absl::Status SetPassword(BrokerChannel& broker, const std::string& user,
                         const std::string& password, SecretSource& secrets);
// Changes the password of an existing user; the old one stays valid for `grace_ms`.
absl::Status RenewPassword(BrokerChannel& broker, const std::string& user,
                           const std::string& password, int64_t grace_ms);
absl::Status DeleteUsers(BrokerChannel& broker, const ScramUsers& users);

// The connections of one principal on all brokers.
struct ConnectionsOfUser {
  int64_t count = 0;
  bool is_in_jaas_config = false;
  std::vector<std::string> unreached;  // a line for each such broker
};

// Closes or counts them. It needs no new connection, so users can revoke their own password first.
absl::StatusOr<ConnectionsOfUser> RequestDisconnect(BrokerChannel& admin,
                                                    const std::string& principal, bool only_count);

}  // namespace quorate
