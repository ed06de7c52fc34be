// quorate user: who can log in with a password.
#include <unistd.h>

#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/commands/ask_once.h"
#include "cli/commands/commands.h"
#include "cli/group/offset_goal.h"
#include "cli/security/as_node.h"
#include "cli/security/user_connections.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text_file.h"
#include "client/blocking/admin_client.h"
#include "metadata/config/config_text.h"
#include "proto/kafka/messages/alter_user_scram_credentials.h"
#include "proto/kafka/messages/describe_user_scram_credentials.h"
#include "proto/kafka/messages/renew_password.h"
#include "security/login/password.h"
#include "security/login/scram.h"
#include "security/rights/right_words.h"

namespace quorate {
namespace {

using nlohmann::json;

struct UserOptions {
  ClientOptions client;
  std::string name;
  std::string password_file;
  std::string grace;
  bool disconnect = false;
  bool yes = false;
};

std::string MechanismName(int8_t number) {
  const auto known = ScramMechanismOf(number);
  return known ? std::string(NameOf(*known)) : absl::StrFormat("mechanism %d", number);
}

int ListUsers(const UserOptions& options) {
  constexpr char kWhat[] = "users not listed";
  const auto response = AskOnce(options.client, kafka::DescribeUserScramCredentialsRequest());
  if (!response.ok()) return ReportUnreached(kWhat, response.status(), options.client);
  if (response->error_code != 0) {
    return ReportKafkaError(kWhat, response->error_code, response->error_message.value_or(""));
  }
  json users = json::array();
  std::vector<std::vector<std::string>> rows;
  for (const auto& user : response->results) {
    std::vector<std::string> names;
    for (const auto& one : user.credential_infos) names.push_back(MechanismName(one.mechanism));
    rows.push_back({user.user, absl::StrJoin(names, ",")});
    users.push_back({{"name", user.user}, {"mechanisms", names}});
  }
  if (options.client.json()) {
    PrintJson(json{{"schema", "quorate.user.list/1"}, {"users", users}});
  } else {
    PrintTable({"USER", "LOGS IN BY"}, rows);
  }
  return kExitDone;
}

// That of --password-file, or a new one.
absl::StatusOr<std::string> PasswordFor(const UserOptions& options, SecretSource& secrets) {
  if (options.password_file.empty()) return NewPassword(secrets);
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> lines, ReadLines(options.password_file));
  const std::string_view text = lines.empty() ? std::string_view() : lines.front();
  std::string password(TrimBlanks(text));
  if (password.empty()) return absl::InvalidArgumentError(options.password_file + " is empty");
  if (lines.size() > 1)
    SayOnStderr("warning: --password-file has several lines; the first one is the password");
  return password;
}

// The old password counts for a while, if it is hashed as the new one is.
int RenewPassword(AdminClient& admin, const UserOptions& options, const char* what,
                  const std::string& password, int64_t grace_ms) {
  kafka::RenewPasswordRequest request;
  request.user = options.name;
  for (const bool salted : {false, true}) {
    const auto response = admin.Call(request, options.client.timeout_ms);
    if (!response.ok()) return ReportUnreached(what, response.status(), options.client);
    if (response->error_code != 0) {
      return ReportKafkaError(what, response->error_code, response->error_message.value_or(""));
    }
    if (salted) break;
    request.grace_ms = grace_ms;
    for (const auto& known : response->credentials) {
      const auto mechanism = ScramMechanismOf(known.mechanism);
      if (!mechanism) continue;  // a later version's
      request.credentials.push_back(
          {known.mechanism, SharedBytes::FromString(SaltedPassword(
                                *mechanism, password, known.salt.view(), known.iterations))});
    }
  }
  return kExitDone;
}

int AlterCredentials(AdminClient& admin, const UserOptions& options, const char* what,
                     const kafka::AlterUserScramCredentialsRequest& request) {
  const auto response = admin.Call(request, options.client.timeout_ms);
  if (!response.ok()) return ReportUnreached(what, response.status(), options.client);
  for (const auto& result : response->results) {
    if (result.error_code != 0)
      return ReportKafkaError(what, result.error_code, result.error_message.value_or(""));
  }
  return kExitDone;
}

int HandleOpenConnections(AdminClient& admin, const UserOptions& options) {
  FlushOutput();
  if (options.disconnect)
    return DisconnectPrincipal(admin, options.client, "User:" + options.name, true);
  WarnOfRemainingAccess(admin, options.client, "User:" + options.name);
  return kExitDone;
}

int ReplacePassword(AdminClient& admin, const UserOptions& options, const char* what,
                    const std::string& password, SecretSource& secrets) {
  // Clients choose one of the two by their own settings. Apache Kafka takes one of a user at a
  // time. One salt tells the controller that both have the same password.
  const std::string salt = NewNonce(secrets);
  for (const ScramMechanism mechanism : kScramMechanisms) {
    kafka::AlterUserScramCredentialsRequest request;
    auto& change = request.upsertions.emplace_back();
    change.name = options.name;
    change.mechanism = static_cast<int8_t>(mechanism);
    change.iterations = kLeastScramIterations;
    change.salt = SharedBytes::Copy(salt);
    change.salted_password =
        SharedBytes::FromString(SaltedPassword(mechanism, password, salt, kLeastScramIterations));
    if (const int code = AlterCredentials(admin, options, what, request); code != kExitDone)
      return code;
  }
  return kExitDone;
}

int SetUser(const UserOptions& options) {
  constexpr char kWhat[] = "user not set";
  WallMillis grace = 0;
  if (!options.grace.empty()) {
    const auto span = ParseSpan(options.grace);
    if (!span.ok() || *span <= 0) {
      return ReportUsage(kWhat,
                         absl::InvalidArgumentError("--grace: a time such as 30m, 1h or 7d"));
    }
    grace = *span;
  }
  OpenSslSecretSource secrets;
  const auto password = PasswordFor(options, secrets);
  if (!password.ok()) return ReportError(kWhat, password.status());
  const auto client = AdminClient::Connect(options.client.access, options.client.timeout_ms);
  if (!client.ok()) return ReportUnreached(kWhat, client.status(), options.client);
  const int code = grace > 0 ? RenewPassword(**client, options, kWhat, *password, grace)
                             : ReplacePassword(**client, options, kWhat, *password, secrets);
  if (code != kExitDone) return code;
  const bool is_new = options.password_file.empty();
  const std::string old =
      grace > 0 ? absl::StrFormat("; the old one counts for %s more at most", options.grace) : "";
  PrintLine(absl::StrFormat(
      "%s can log in by SCRAM-SHA-256, SCRAM-SHA-512 and PLAIN%s%s", options.name,
      is_new ? ", with this password, which is shown only now" : "", is_new ? old + ":" : old));
  if (is_new) PrintLine(*password);
  return HandleOpenConnections(**client, options);
}

int DeleteUser(const UserOptions& options) {
  kafka::AlterUserScramCredentialsRequest request;
  constexpr char kWhat[] = "user not deleted";
  const auto client = AdminClient::Connect(options.client.access, options.client.timeout_ms);
  if (!client.ok()) return ReportUnreached(kWhat, client.status(), options.client);
  kafka::DescribeUserScramCredentialsRequest who;
  who.users.emplace().push_back({options.name});
  const auto known = (*client)->Call(who, options.client.timeout_ms);
  if (!known.ok()) return ReportUnreached(kWhat, known.status(), options.client);
  if (known->error_code != 0)
    return ReportKafkaError(kWhat, known->error_code, known->error_message.value_or(""));
  for (const auto& user : known->results) {
    if (user.error_code != 0) {
      const int code = ReportKafkaError(kWhat, user.error_code, user.error_message.value_or(""));
      HandleOpenConnections(**client, options);  // The user may have been deleted before.
      return code;
    }
    for (const auto& one : user.credential_infos) {
      request.deletions.push_back({options.name, one.mechanism});
    }
  }
  if (!Confirmed(options.yes || !isatty(STDIN_FILENO),
                 absl::StrFormat("Delete user %s?", Printable(options.name))))
    return ReportError(kWhat, NotConfirmed());
  const int code = AlterCredentials(**client, options, kWhat, request);
  return code == kExitDone ? HandleOpenConnections(**client, options) : code;
}

int DisconnectUser(const UserOptions& options) {
  const auto client = AdminClient::Connect(options.client.access, options.client.timeout_ms);
  if (!client.ok())
    return ReportUnreached("user not disconnected", client.status(), options.client);
  return DisconnectPrincipal(**client, options.client, "User:" + options.name, false);
}

}  // namespace

void RegisterUserCommands(Command app) {
  Command user = app.AddCommand("user", "Users that log in with a password");
  const auto add = [&user](const char* verb, const char* sentence, int (*run)(const UserOptions&)) {
    const auto options = std::make_shared<UserOptions>();
    Command command = user.AddCommand(verb, sentence);
    AddClientOptions(command, &options->client);
    AddAsNode(command, &options->client);
    command.OnRun([options, run] {
      options->name = UserOf(options->name);  // "User:alice", as in ACLs
      return run(*options);
    });
    return std::pair(command, options);
  };
  add("list", "Show who can log in", &ListUsers);
  auto [set, set_options] =
      add("set", "Let a user log in, with a new password or with one of yours", &SetUser);
  set.Add("user,--user", &set_options->name, "His name").Required();
  set.Add("--password-file", &set_options->password_file,
          "File whose first line is the password (default: one is made and shown)");
  set.Add(
      "--grace", &set_options->grace,
      "The old password counts for so long as well (30m, 1h), until all programs have the new one");
  set.Footer("Examples:\n  quorate user set alice\n  quorate user set billing --password-file pw");
  auto [remove, remove_options] = add("delete", "Do not let a user log in any more", &DeleteUser);
  remove.Add("user,--user", &remove_options->name, "The user's name").Required();
  remove.AddFlag("-y,--yes", &remove_options->yes, "Do not ask on a terminal");
  constexpr char kDisconnect[] = "Also close the user's open connections";
  set.AddFlag("--disconnect", &set_options->disconnect, kDisconnect);
  remove.AddFlag("--disconnect", &remove_options->disconnect, kDisconnect);
  auto [disconnect, disconnect_options] =
      add("disconnect", "Close a user's open connections on all brokers", &DisconnectUser);
  disconnect.Add("user,--user", &disconnect_options->name, "The user's name, as in ACLs")
      .Required();
}

}  // namespace quorate
