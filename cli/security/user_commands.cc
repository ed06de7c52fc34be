// quorate user: who can log in with a password.
#include <unistd.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/acls.h"
#include "admin/nodes.h"
#include "admin/users.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/security/as_node.h"
#include "cli/security/security_commands.h"
#include "cli/security/user_connections.h"
#include "cli/shared/offset_goal.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text_file.h"
#include "client/blocking/admin_client.h"
#include "metadata/config/config_text.h"
#include "node/config/config_keys.h"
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
  bool dry_run = false;
  bool yes = false;
};

std::string MechanismName(int8_t number) {
  const auto known = ScramMechanismOf(number);
  return known ? std::string(NameOf(*known)) : absl::StrFormat("mechanism %d", number);
}

int ListUsers(const UserOptions& options) {
  constexpr char kWhat[] = "users not listed";
  const auto all = RunOnce(options.client, DescribeUsers, std::nullopt);
  if (!all.ok()) return ReportRejected(kWhat, all.status(), options.client);
  json users = json::array();
  std::vector<std::vector<std::string>> rows;
  for (const auto& [user, mechanisms] : *all) {
    std::vector<std::string> names;
    for (const int8_t one : mechanisms) names.push_back(MechanismName(one));
    rows.push_back({user, absl::StrJoin(names, ",")});
    users.push_back({{"name", user}, {"mechanisms", names}});
  }
  if (options.client.json()) {
    PrintJson(json{{"schema", "quorate.user.list/1"}, {"users", users}});
  } else {
    PrintTable({"USER", "MECHANISMS"}, rows);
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

// `password` is one that was generated. It and `text` may be empty.
void PrintUserChange(const UserOptions& options, const std::string& verb, const std::string& text,
                     const std::string& password = "") {
  json out = {{"schema", "quorate.user." + verb + "/1"},
              {"name", options.name},
              {"dry_run", options.dry_run}};
  if (!password.empty()) out["password"] = password;
  if (options.client.json()) return PrintJson(out);
  if (!text.empty()) PrintLine(text);
  if (!password.empty()) PrintLine(password);
}

int HandleOpenConnections(AdminClient& admin, const UserOptions& options) {
  FlushOutput();
  if (options.disconnect)
    return DisconnectPrincipal(admin, options.client, "User:" + options.name, true,
                               options.dry_run);
  WarnOfRemainingAccess(admin, options.client, "User:" + options.name);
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
  if (options.dry_run) {
    const absl::Status known = DescribeUsers(**client, options.name).status();
    const bool creates =
        grace == 0 && kafka::CarriedError(known) == kafka::KafkaError::kResourceNotFound;
    if (!known.ok() && !creates) return ReportRejected(kWhat, known, options.client);
    PrintUserChange(options, "set",
                    (creates ? "Would create user " : "Would change the password of user ") +
                        Printable(options.name));
    return HandleOpenConnections(**client, options);
  }
  const absl::Status set = grace > 0 ? RenewPassword(**client, options.name, *password, grace)
                                     : SetPassword(**client, options.name, *password, secrets);
  if (!set.ok()) return ReportRejected(kWhat, set, options.client);
  const bool is_new = options.password_file.empty();
  const std::string old =
      grace > 0 ? absl::StrFormat("; the old one is valid for %s more at most", options.grace) : "";
  PrintUserChange(
      options, "set",
      absl::StrFormat("%s can authenticate with SCRAM-SHA-256, SCRAM-SHA-512 and PLAIN%s%s",
                      options.name, is_new ? ", with this password, which is shown only now" : "",
                      is_new ? old + ":" : old),
      is_new ? *password : "");
  return HandleOpenConnections(**client, options);
}

int DeleteUser(const UserOptions& options) {
  constexpr char kWhat[] = "user not deleted";
  const auto client = AdminClient::Connect(options.client.access, options.client.timeout_ms);
  if (!client.ok()) return ReportUnreached(kWhat, client.status(), options.client);
  const auto known = DescribeUsers(**client, options.name);
  if (!known.ok()) {
    const int code = ReportRejected(kWhat, known.status(), options.client);
    if (kafka::CarriedError(known.status()) == kafka::KafkaError::kResourceNotFound)
      HandleOpenConnections(**client, options);  // The user may have been deleted before.
    return code;
  }
  if (options.dry_run) {
    PrintUserChange(options, "delete", "Would delete user " + Printable(options.name));
    return HandleOpenConnections(**client, options);
  }
  if (!Confirmed(options.yes || !isatty(STDIN_FILENO),
                 absl::StrFormat("Delete user %s?", Printable(options.name))))
    return ReportError(kWhat, NotConfirmed());
  const absl::Status deleted = DeleteUsers(**client, *known);
  if (!deleted.ok()) return ReportRejected(kWhat, deleted, options.client);
  PrintUserChange(options, "delete", "");
  return HandleOpenConnections(**client, options);
}

int DisconnectUser(const UserOptions& options) {
  const auto client = AdminClient::Connect(options.client.access, options.client.timeout_ms);
  if (!client.ok())
    return ReportUnreached("user not disconnected", client.status(), options.client);
  return DisconnectPrincipal(**client, options.client, "User:" + options.name, false,
                             options.dry_run);
}

}  // namespace

void RegisterUserCommands(Command app) {
  Command user = app.AddCommand("user", "Manage users that authenticate with a password (SASL)");
  const auto add = [&user](const char* verb, const char* sentence, int (*run)(const UserOptions&)) {
    const auto options = std::make_shared<UserOptions>();
    Command command = user.AddCommand(verb, sentence);
    AddClientOptions(command, &options->client);
    AddAsNode(command, &options->client);
    if (run != &ListUsers)
      command.AddFlag("--dry-run", &options->dry_run, "Only show what would change");
    command.OnRun([options, run] {
      options->name = UserOf(options->name);  // "User:alice", as in ACLs
      const absl::Status allowed =
          options->dry_run ? RunOnce(options->client, CheckMayAlterCluster) : absl::OkStatus();
      return allowed.ok() ? run(*options) : ReportRejected("dry run", allowed, options->client);
    });
    return std::pair(command, options);
  };
  add("list", "List the users that have a password", &ListUsers);
  auto [set, set_options] = add("set", "Create a user or change a password", &SetUser);
  set.Add("user,--user", &set_options->name, "The user name").Required();
  set.Add("--password-file", &set_options->password_file,
          "File whose first line is the password (default: generate and print one)");
  set.Add("--grace", &set_options->grace,
          "Also accept the old password for this long (30m, 1h), while applications switch to the "
          "new one");
  set.Footer("Examples:\n  quorate user set alice\n  quorate user set billing --password-file pw");
  auto [remove, remove_options] =
      add("delete", "Delete a user's credentials and delegation tokens", &DeleteUser);
  remove.Add("user,--user", &remove_options->name, "The user's name").Required();
  remove.AddFlag("-y,--yes", &remove_options->yes, "Do not ask for confirmation");
  constexpr char kDisconnect[] = "Also close the user's open connections";
  set.AddFlag("--disconnect", &set_options->disconnect, kDisconnect);
  remove.AddFlag("--disconnect", &remove_options->disconnect, kDisconnect);
  auto [disconnect, disconnect_options] =
      add("disconnect", "Close a user's open connections on all brokers", &DisconnectUser);
  disconnect.Add("user,--user", &disconnect_options->name, "The user's name, as in ACLs")
      .Required();
}

}  // namespace quorate
