#include "metadata/config/config_key.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

absl::Status Allowed(const std::string& what) { return absl::InvalidArgumentError(what); }

bool IsWord(const ConfigKey& key, std::string_view value) {
  const std::vector<std::string> words = SplitList(key.words);
  return std::any_of(words.begin(), words.end(), [&](const std::string& word) {
    return word == value ||
           (key.any_case &&
            absl::EqualsIgnoreCase(word, absl::string_view(value.data(), value.size())));
  });
}

std::string Spaced(std::string_view words) { return absl::StrJoin(SplitList(words), ", "); }

// Whether a comma has nothing before or behind it. The gap may have been a variable: a node with
// "log.dirs=,/data/2" would start without its first disk.
bool HasGap(std::string_view list) {
  size_t comma = list.find(',');
  if (comma == std::string_view::npos) return false;
  while (!TrimBlanks(list.substr(0, comma)).empty()) {
    if (comma == std::string_view::npos) return false;
    list.remove_prefix(comma + 1);
    comma = list.find(',');
  }
  return true;
}

absl::Status CheckWholeNumber(const ConfigKey& key, std::string_view value) {
  const std::optional<int64_t> number = ParseInteger(value);
  if (number && *number >= key.min && *number <= key.max) return absl::OkStatus();
  if (key.max == INT64_MAX && key.min == INT64_MIN) return Allowed("an integer");
  if (key.max == INT64_MAX) return Allowed(absl::StrFormat("an integer from %d on", key.min));
  return Allowed(absl::StrFormat("an integer from %d to %d", key.min, key.max));
}

absl::Status CheckList(const ConfigKey& key, std::string_view value) {
  if (key.use == ConfigUse::kServed && HasGap(value)) {
    return Allowed("something on both sides of each comma");
  }
  if (key.words.empty()) return absl::OkStatus();
  const std::vector<std::string> items = SplitList(value);
  const bool fits = std::all_of(items.begin(), items.end(),
                                [&key](const std::string& item) { return IsWord(key, item); });
  return fits ? absl::OkStatus() : Allowed(absl::StrFormat("a list of %s", Spaced(key.words)));
}

}  // namespace

absl::Status CheckConfigValue(const ConfigKey& key, std::string_view value) {
  value = TrimBlanks(value);
  if (key.topic != nullptr) return ValidateBrokerSynonym(*key.topic, key.synonym, value);
  const absl::string_view word(value.data(), value.size());
  switch (key.type) {
    case ConfigType::kInt:
    case ConfigType::kShort:
    case ConfigType::kLong:
      return CheckWholeNumber(key, value);
    case ConfigType::kDouble: {
      double number = 0;
      if (absl::SimpleAtod(word, &number) && std::isfinite(number)) return absl::OkStatus();
      return Allowed("a number");
    }
    case ConfigType::kBoolean:
      if (absl::EqualsIgnoreCase(word, "true") || absl::EqualsIgnoreCase(word, "false")) {
        return absl::OkStatus();
      }
      return Allowed("true or false");
    case ConfigType::kList:
      return CheckList(key, value);
    case ConfigType::kString:
    case ConfigType::kClass:
    case ConfigType::kPassword:
      break;
  }
  if (key.words.empty() || IsWord(key, value)) return absl::OkStatus();
  return Allowed(absl::StrFormat("one of %s", Spaced(key.words)));
}

std::string CanonicalConfigValue(const ConfigKey& key, std::string_view value) {
  value = TrimBlanks(value);
  if (key.topic != nullptr) return CanonicalTopicConfig(*key.topic, value);
  if (key.type == ConfigType::kBoolean) {
    return absl::AsciiStrToLower(absl::string_view(value.data(), value.size()));
  }
  const bool whole = key.type == ConfigType::kInt || key.type == ConfigType::kShort ||
                     key.type == ConfigType::kLong;
  const std::optional<int64_t> number = whole ? ParseInteger(value) : std::nullopt;
  return number ? std::to_string(*number) : std::string(value);
}

}  // namespace quorate
