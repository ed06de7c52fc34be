#include "cli/shared/name_pattern.h"

#include <regex>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

namespace quorate {

absl::StatusOr<NamePattern> NamePattern::Of(const std::string& text) {
  try {
    const std::regex pattern(absl::StrReplaceAll(text, {{",", "|"}}));
    return NamePattern(
        [pattern](const std::string& name) { return std::regex_match(name, pattern); });
  } catch (const std::regex_error& error) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s: neither a name nor a regular expression: %s", text, error.what()));
  }
}

}  // namespace quorate
