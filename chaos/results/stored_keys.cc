#include "chaos/results/stored_keys.h"

#include <set>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/printable.h"

namespace quorate::chaos {

absl::StatusOr<std::vector<std::string>> ParseStoredKeys(const std::string& output, uint64_t inputs,
                                                         size_t max_unknown) {
  constexpr size_t kMaxQuoted = 200;
  std::vector<std::string> keys;
  std::set<absl::string_view> unknown;
  for (absl::string_view line : absl::StrSplit(absl::StripPrefix(output, "\xef\xbb\xbf"),
                                               absl::ByAnyChar("\r\n"), absl::SkipWhitespace())) {
    line = absl::StripAsciiWhitespace(line);
    const absl::string_view key = line.substr(0, line.find_first_of("|,; \t"));
    const char* const quote = line.front() == '"' ? "\"" : "'";
    uint64_t number = 0;
    if (absl::SimpleAtoi(absl::StripSuffix(absl::StripPrefix(key, quote), quote), &number) &&
        number >= 1 && number <= inputs) {
      keys.push_back(std::to_string(number));
    } else if (unknown.insert(key).second && unknown.size() > max_unknown) {
      return absl::InvalidArgumentError(absl::StrFormat(
          "--results-command printed an unknown key: '%s'. Each line must begin with the key of an "
          "input, which is its number; print UTF-8 without a header (psql -At)",
          Printable(std::string(line.substr(0, kMaxQuoted)))));
    }
  }
  return keys;
}

}  // namespace quorate::chaos
