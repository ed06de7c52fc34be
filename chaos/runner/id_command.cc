#include "chaos/runner/id_command.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/runner/user_command.h"
#include "chaos/service/input_set.h"

namespace quorate {
namespace {

// A Protocol Buffers message usually begins with the byte of a line feed.
bool IsBinaryValue(const std::string& value) {
  return value.starts_with('\n') || !IsUtf8(value) || std::ranges::any_of(value, [](char c) {
           return absl::ascii_iscntrl(c) && c != '\n' && c != '\r' && c != '\t';
         });
}

std::string AsInputLine(const std::string& value) {
  return absl::StrReplaceAll(value, {{"\n", " "}, {"\r", " "}}) + "\n";
}

// grep fails silently if it finds nothing.
bool FoundNothing(const CommandOutcome& outcome) {
  return absl::IsUnavailable(outcome.status) && outcome.output.empty() && outcome.errors.empty();
}

}  // namespace

absl::StatusOr<std::vector<std::string>> RunIdCommand(const std::string& option,
                                                      const std::string& command,
                                                      const std::vector<std::string>& values,
                                                      const KeptCluster& cluster, bool may_fail,
                                                      size_t* failed) {
  UserCommand::Call call{option, command};
  const bool is_binary = std::ranges::any_of(values, IsBinaryValue);
  std::vector<std::string> ids;
  if (!is_binary && values.size() != 1) {
    for (const std::string& value : values) call.input += AsInputLine(value);
    call.timeout += Millis(values.size());
    const CommandOutcome all = UserCommand::Run(call, cluster);
    if (!all.status.ok() && !absl::IsUnavailable(all.status))
      return absl::InvalidArgumentError(all.status.message());
    ids = absl::StrSplit(absl::StripSuffix(all.output, "\n"), '\n');
    if (!all.status.ok() || all.output.empty() || ids.size() != values.size()) ids.clear();
  }
  for (size_t i = ids.size(); i < values.size(); ++i) {
    const CommandOutcome one = UserCommand::Run(
        {option, command, is_binary ? values[i] : AsInputLine(values[i])}, cluster);
    if (!one.status.ok() && !FoundNothing(one) && !(may_fail && absl::IsUnavailable(one.status))) {
      if (failed != nullptr) *failed = i;
      return absl::InvalidArgumentError(absl::StrFormat(
          "%s; its input was: %s", one.status.message(), chaos::Excerpt(values[i])));
    }
    ids.push_back(one.status.ok() ? one.output : "");
  }
  for (std::string& id : ids) absl::StripAsciiWhitespace(&id);
  return ids;
}

}  // namespace quorate
