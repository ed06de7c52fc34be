#include "chaos/service/stored_keys.h"

#include <algorithm>
#include <set>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace quorate::chaos {
namespace {

constexpr char kColumnSeparators[] = "|,; \t";
constexpr size_t kLongestStoredId = 1000;

// An id may contain separators itself, so the longest one that fits counts.
int64_t InputOfRow(absl::string_view line, const InputSet& inputs) {
  const char* const quote = line.front() == '"' ? "\"" : "'";
  int64_t number = 0;
  for (size_t end = 0; end < std::min(line.size(), kLongestStoredId);) {
    end = line.find_first_of(kColumnSeparators, end + 1);
    const absl::string_view id =
        absl::StripSuffix(absl::StripPrefix(line.substr(0, end), quote), quote);
    if (const int64_t found = inputs.NumberOf({id.data(), id.size()}); found != 0) number = found;
  }
  return number;
}

}  // namespace

absl::StatusOr<std::vector<int64_t>> ParseStoredKeys(const std::string& output,
                                                     const InputSet& inputs, int64_t sent,
                                                     size_t max_unknown) {
  constexpr size_t kMaxQuoted = 200;
  std::vector<int64_t> numbers;
  std::set<absl::string_view> unknown;
  for (absl::string_view line : absl::StrSplit(absl::StripPrefix(output, "\xef\xbb\xbf"),
                                               absl::ByAnyChar("\r\n"), absl::SkipWhitespace())) {
    line = absl::StripAsciiWhitespace(line);
    if (const int64_t number = InputOfRow(line, inputs); number >= 1 && number <= sent) {
      numbers.push_back(number);
    } else if (unknown.insert(line.substr(0, line.find_first_of(kColumnSeparators))).second &&
               unknown.size() > max_unknown) {
      return absl::InvalidArgumentError(absl::StrFormat(
          "--results-command printed an unknown key: '%s'. Each line must begin with the id of an "
          "input, %s; print UTF-8 without a header (psql -At)",
          Excerpt({line.data(), line.size()}, kMaxQuoted),
          inputs.has_own_ids() ? "such as '" + Excerpt(inputs.IdOf(1)) + "'"
                               : "which is its number unless you give --input-id"));
    }
  }
  return numbers;
}

}  // namespace quorate::chaos
