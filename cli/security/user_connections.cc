#include "cli/security/user_connections.h"

#include <nlohmann/json.hpp>

#include "absl/strings/str_format.h"
#include "admin/users.h"
#include "base/printable.h"
#include "cli/terminal/output.h"

namespace quorate {
namespace {

void WarnOfJaasConfig(const ConnectionsOfUser& connections) {
  if (!connections.is_in_jaas_config) return;
  SayOnStderr(
      "warning: sasl.jaas.config of a broker has a password for this user, which PLAIN and "
      "the console continue to use: remove it there, and restart the broker");
}

}  // namespace

int DisconnectPrincipal(AdminClient& admin, const ClientOptions& client,
                        const std::string& principal, bool is_side_effect, bool dry_run) {
  const auto closed = RequestDisconnect(admin, principal, dry_run);
  if (!closed.ok()) return ReportUnreached("user not disconnected", closed.status(), client);
  const std::string line =
      absl::StrFormat("%s %s of %s", dry_run ? "Would close" : "Closed",
                      Counted(closed->count, "connection"), Printable(principal));
  if (is_side_effect) {
    SayOnStderr(line);
  } else if (client.json()) {
    PrintJson(nlohmann::json{{"schema", "quorate.user.disconnect/1"},
                             {"dry_run", dry_run},
                             {"closed", closed->count},
                             {"not_done", closed->unreached}});
  } else {
    PrintLine(line);
  }
  WarnOfJaasConfig(*closed);
  for (const std::string& broker : closed->unreached) SayOnStderr("not done: " + broker);
  return closed->unreached.empty() ? kExitDone : kExitPartly;
}

void WarnOfRemainingAccess(AdminClient& admin, const ClientOptions& client,
                           const std::string& principal) {
  const ConnectionsOfUser open =
      RequestDisconnect(admin, principal, true).value_or(ConnectionsOfUser());
  WarnOfJaasConfig(open);
  if (open.count == 0) return;
  SayOnStderr(absl::StrFormat(
      "note: the user still has %s\n  next  %s", Counted(open.count, "open connection"),
      Printable(Suggest(client, Suggestion("user disconnect {user}", principal)))));
}

}  // namespace quorate
