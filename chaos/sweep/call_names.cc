#include "chaos/sweep/call_names.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "chaos/record_hash.h"

namespace quorate::chaos {
namespace {

// Of SQL, HTTP, Redis and MongoDB.
constexpr std::array<std::string_view, 24> kCallVerbs = {
    "select", "insert", "update", "delete", "merge", "begin", "commit", "rollback",
    "copy",   "get",    "post",   "put",    "patch", "head",  "hset",   "set",
    "incr",   "incrby", "sadd",   "xadd",   "push",  "eval",  "exec",   "find"};
constexpr size_t kVerbWithinBytes = 128;

// A length may precede the verb, and look like a letter.
std::string_view VerbOfCall(std::string_view bytes) {
  const std::string text = absl::AsciiStrToLower(std::string(bytes.substr(0, kVerbWithinBytes)));
  for (std::string_view rest = text; !rest.empty(); rest.remove_prefix(1)) {
    const auto* const verb = std::ranges::find_if(kCallVerbs, [rest](std::string_view one) {
      return rest.starts_with(one) &&
             (rest.size() == one.size() || !absl::ascii_isalnum(rest[one.size()]));
    });
    if (verb != kCallVerbs.end()) return *verb;
  }
  return "request";
}

}  // namespace

std::string CallNames::Of(std::string_view dependency, std::string_view bytes, int64_t inputs) {
  QCHECK_GE(inputs, inputs_);
  if (std::exchange(inputs_, inputs) != inputs) hashes_.clear();
  std::string name = absl::StrFormat("call %s %s", dependency, VerbOfCall(bytes));
  if (inputs > 0) absl::StrAppendFormat(&name, " after input:%d", inputs);
  std::set<uint64_t>& hashes = hashes_[name];
  if (hashes.size() == kMaxRepetitions || !hashes.insert(HashOfName(bytes)).second) return "";
  return hashes.size() == 1 ? name : absl::StrFormat("%s (%d)", name, hashes.size());
}

}  // namespace quorate::chaos
