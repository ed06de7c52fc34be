#include "cli/shared/freshness.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_format.h"
#include "cli/terminal/terminal.h"
#include "cluster/quorum_client.h"

namespace quorate {
namespace {

// An election takes some tenths of a second.
constexpr int kElectionMs = 1500;

}  // namespace

absl::Status CheckFresh(AdminClient& client, int timeout_ms) {
  const absl::Status active = CheckControllerActive(client, std::min(timeout_ms, kElectionMs));
  if (absl::IsDeadlineExceeded(active) || absl::IsUnavailable(active)) return active;
  return absl::OkStatus();  // Perhaps it may not be asked; that says nothing of the quorum.
}

int ReportStale(const AdminClient& client, const absl::Status& why) {
  const std::string server = client.server().ToString();
  return ReportError(
      "no controller is active",
      absl::UnavailableError(absl::StrFormat("what is shown is what %s last heard, and may be old "
                                             "(%s)",
                                             server, std::string(why.message()))),
      "quorate quorum status -c server.properties   # asks the controllers, unless they use TLS");
}

}  // namespace quorate
