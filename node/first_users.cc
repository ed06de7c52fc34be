#include "node/first_users.h"

#include <optional>
#include <set>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/crc32c.h"
#include "base/printable.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

std::string PathIn(const std::string& directory) { return directory + "/.first-users"; }

std::string WithChecksum(const std::string& lines) {
  return absl::StrFormat("%08x\n%s", Crc32c(lines), lines);
}

std::optional<ScramUser> UserOfLine(const std::string& line) {
  const std::vector<std::string> words = absl::StrSplit(line, ' ');
  if (words.size() != 6) return std::nullopt;
  const std::optional<ScramMechanism> mechanism = ScramMechanismOf(words[0]);
  ScramUser user;
  ScramCredential& keys = user.credential;
  if (!mechanism || !absl::SimpleAtoi(words[1], &keys.iterations) ||
      !absl::Base64Unescape(words[2], &user.name) || !absl::Base64Unescape(words[3], &keys.salt) ||
      !absl::Base64Unescape(words[4], &keys.stored_key) ||
      !absl::Base64Unescape(words[5], &keys.server_key)) {
    return std::nullopt;
  }
  if (user.name.empty() || !IsUtf8(user.name) || keys.iterations <= 0) return std::nullopt;
  user.mechanism = *mechanism;
  return user;
}

}  // namespace

absl::StatusOr<std::vector<ScramUser>> ParseFirstUsers(const std::vector<std::string>& values,
                                                       SecretSource& secrets) {
  std::vector<ScramUser> users;
  std::set<std::pair<std::string, ScramMechanism>> seen;
  for (const std::string& value : values) {
    const std::string where =
        values.size() == 1 ? "--add-scram" : absl::StrFormat("--add-scram %d", users.size() + 1);
    absl::StatusOr<ScramUser> user = ParseScramUser(value, secrets);
    if (!user.ok()) {
      return absl::InvalidArgumentError(where + ": " + std::string(user.status().message()));
    }
    if (!seen.emplace(user->name, user->mechanism).second) {
      return absl::InvalidArgumentError(absl::StrFormat("%s: %s has a password for %s already",
                                                        where, Printable(user->name),
                                                        NameOf(user->mechanism)));
    }
    users.push_back(*std::move(user));
  }
  return users;
}

absl::Status WriteFirstUsers(FileSystem& files, const std::string& directory,
                             const std::vector<ScramUser>& users) {
  const std::string path = PathIn(directory);
  if (users.empty()) {
    if (!files.Exists(path)) return absl::OkStatus();
    Q_RETURN_IF_ERROR(files.Remove(path));
    return files.SyncDirectory(directory);
  }
  std::string lines;
  for (const ScramUser& user : users) {
    const ScramCredential& keys = user.credential;
    lines +=
        absl::StrFormat("%s %d %s %s %s %s\n", NameOf(user.mechanism), keys.iterations,
                        absl::Base64Escape(user.name), absl::Base64Escape(keys.salt),
                        absl::Base64Escape(keys.stored_key), absl::Base64Escape(keys.server_key));
  }
  return files.WriteFileAtomically(path, WithChecksum(lines));
}

absl::StatusOr<std::vector<ScramUser>> ReadFirstUsers(FileSystem& files,
                                                      const std::string& directory) {
  const std::string path = PathIn(directory);
  std::vector<ScramUser> users;
  if (!files.Exists(path)) return users;
  Q_ASSIGN_OR_RETURN(const std::string text, files.ReadFile(path));
  const absl::Status damaged = absl::DataLossError(
      absl::StrFormat("%s, with the users of --add-scram, is corrupt: delete it, and the node "
                      "starts without them; or empty the directory and format it again",
                      path));
  const std::string lines = text.substr(text.find('\n') + 1);
  if (text != WithChecksum(lines)) return damaged;
  for (const absl::string_view line : absl::StrSplit(lines, '\n', absl::SkipEmpty())) {
    std::optional<ScramUser> user = UserOfLine(std::string(line));
    if (!user) return damaged;
    users.push_back(*std::move(user));
  }
  return users;
}

}  // namespace quorate
