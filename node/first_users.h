// node/first_users.h
//
// The users that a new cluster begins with. `quorate format` leaves them beside the metadata log,
// and the first active controller writes them into that log.
//
// Blocking; used before the loops start and by tools.
// Files: .first-users, text. The first line is the CRC-32C of the others; each of those is
// "MECHANISM ITERATIONS NAME SALT STORED_KEY SERVER_KEY", the last four in Base64.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "security/login/scram_user.h"

namespace quorate {

// The users that the values of --add-scram stand for.
// ERRORS: kInvalidArgument, as ParseScramUser, or for two passwords of one user and mechanism.
absl::StatusOr<std::vector<ScramUser>> ParseFirstUsers(const std::vector<std::string>& values,
                                                       SecretSource& secrets);

// Replaces the file in `directory`; without `users` there is no file afterwards.
// DURABLE: when OK.
absl::Status WriteFirstUsers(FileSystem& files, const std::string& directory,
                             const std::vector<ScramUser>& users);

// None if there is no file. ERRORS: kDataLoss: the file is damaged.
absl::StatusOr<std::vector<ScramUser>> ReadFirstUsers(FileSystem& files,
                                                      const std::string& directory);

}  // namespace quorate
