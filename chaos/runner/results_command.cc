#include "chaos/runner/results_command.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "base/status_macros.h"
#include "chaos/runner/user_command.h"
#include "chaos/service/input_set.h"

namespace quorate {

absl::StatusOr<std::string> RunResultsCommand(const std::string& command,
                                              const KeptCluster& cluster, Millis timeout) {
  constexpr size_t kMaxQuoted = 500;
  CommandOutcome outcome = UserCommand::Run({"--results-command", command, "", timeout}, cluster);
  Q_RETURN_IF_ERROR(outcome.status);
  // A pipeline exits with 0 although its query has failed.
  if (!outcome.output.empty() || outcome.errors.empty()) return std::move(outcome.output);
  return absl::UnavailableError(
      "--results-command printed only to stderr: " +
      chaos::Excerpt(std::string(absl::StripAsciiWhitespace(outcome.errors)), kMaxQuoted));
}

}  // namespace quorate
