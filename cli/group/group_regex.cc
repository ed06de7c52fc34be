// quorate group validate-regex
#include <re2/re2.h>

#include <nlohmann/json.hpp>
#include <string>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "cli/group/group_options.h"
#include "cli/terminal/output.h"

namespace quorate {
namespace {

// Kafka's tool uses the Java port of RE2, which names some errors differently.
std::string JavaRegexError(const RE2& regex) {
  switch (regex.error_code()) {
    case RE2::ErrorMissingParen:
      return "missing closing )";
    case RE2::ErrorMissingBracket:
      return "missing closing ]";
    case RE2::ErrorRepeatArgument:
      return "missing argument to repetition operator";
    case RE2::ErrorRepeatSize:
      return "invalid repeat count";
    case RE2::ErrorRepeatOp:
      return "invalid nested repetition operator";
    case RE2::ErrorBadPerlOp:
      return "invalid or unsupported Perl syntax";
    case RE2::ErrorTrailingBackslash:
      return "trailing backslash at end of expression";
    default:
      return regex.error().substr(0, regex.error().find(':'));
  }
}

}  // namespace

int ValidateGroupRegex(const GroupOptions& options) {
  const RE2 regex(options.pattern, RE2::Quiet);
  if (options.client.json()) {
    const nlohmann::json out = {{"schema", "quorate.group.validate-regex/1"},
                                {"pattern", options.pattern},
                                {"valid", regex.ok()},
                                {"error", regex.error()}};
    PrintJson(out);
  } else {
    PrintLine(
        Printable(absl::StrFormat("The regular expression `%s` is %s.", options.pattern,
                                  regex.ok() ? "valid" : "invalid: " + JavaRegexError(regex))));
  }
  return regex.ok() || options.kafka_output ? kExitDone : kExitFailed;
}

}  // namespace quorate
