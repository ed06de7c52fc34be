#include "chaos/rule.h"

#include <fnmatch.h>

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "base/edit_distance.h"
#include "base/status_macros.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;
using kafka::KafkaError;
using Words = std::span<const std::string>;

constexpr char kExample[] = "for example: produce topic=orders -> NOT_ENOUGH_REPLICAS x3";
constexpr absl::Duration kLongest = absl::Hours(24);

absl::Status Wrong(const std::string& what) { return absl::InvalidArgumentError(what); }

// "offset-commit", "OffsetCommit" and "OFFSET_COMMIT" are one word.
std::string Plain(std::string_view word) {
  std::string plain = absl::AsciiStrToLower(std::string(word));
  std::erase_if(plain, [](char c) { return c == '-' || c == '_'; });
  return plain;
}

// " (did you mean X?)", or nothing if no word of `known` is near.
template <typename Known>
std::string Guess(const std::string& word, const Known& known) {
  size_t best = std::max<size_t>(2, word.size() / 3) + 1;
  std::string_view nearest;
  for (const std::string_view candidate : known) {
    const size_t distance = EditDistance(Plain(word), Plain(candidate), best);
    if (distance >= best) continue;
    best = distance;
    nearest = candidate;
  }
  return nearest.empty() ? "" : absl::StrFormat(" (did you mean %s?)", nearest);
}

absl::StatusOr<std::vector<ApiKey>> ParseApis(const std::string& word) {
  std::vector<ApiKey> apis;
  if (Plain(word) == "any") return apis;
  const std::vector<std::string> names = absl::StrSplit(word, ',');
  for (const std::string& name : names) {
    const auto table = kafka::ApiTable();
    const auto it = std::find_if(table.begin(), table.end(),
                                 [&](const auto& api) { return Plain(api.name) == Plain(name); });
    if (it == table.end()) {
      std::vector<std::string_view> known = {"any"};
      for (const auto& api : table) known.push_back(api.name);
      return Wrong(
          absl::StrFormat("'%s' is no request of the protocol%s", name, Guess(name, known)));
    }
    apis.push_back(it->key);
  }
  return apis;
}

constexpr char kBlanks[] = " \t\r\n";

// Words with blanks between them; a value in quotes may have some itself, and keeps its quotes.
absl::StatusOr<std::vector<std::string>> WordsOf(std::string_view text) {
  std::vector<std::string> words;
  while (true) {
    text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
    if (text.empty()) return words;
    size_t end = std::min(text.find_first_of(kBlanks), text.size());
    const size_t quote = text.find('=') + 1;
    if (quote != 0 && quote < end && (text[quote] == '"' || text[quote] == '\'')) {
      for (end = quote + 1; end < text.size() && text[end] != text[quote]; ++end) {
        if (text[end] == '\\') ++end;
      }
      if (end >= text.size()) return Wrong(absl::StrFormat("%s: its quote has no end", text));
      ++end;
      if (end < text.size() && std::string_view(kBlanks).find(text[end]) == std::string::npos) {
        return Wrong(absl::StrFormat("%s: a blank is expected behind its quotes", text));
      }
    }
    words.emplace_back(text.substr(0, end));
    text.remove_prefix(end);
  }
}

absl::Status ParseCondition(const std::string& word, Rule* rule) {
  const size_t equals = word.find('=');
  const std::string key = word.substr(0, equals);
  std::string value = equals == std::string::npos ? "" : word.substr(equals + 1);
  const bool quoted = value.size() > 1 && (value[0] == '"' || value[0] == '\'');
  if (quoted) value = value.substr(1, value.size() - 2);
  if (value.empty() && !quoted) {
    return Wrong(absl::StrFormat(
        "'%s' is no condition; expected topic=NAME or another, then ->; %s", word, kExample));
  }
  const std::pair<const char*, std::optional<std::string>*> patterns[] = {
      {"topic", &rule->topic},     {"client", &rule->client},
      {"group", &rule->group},     {"transactional-id", &rule->transactional_id},
      {"service", &rule->service},
  };
  for (const auto& [name, pattern] : patterns) {
    if (key != name) continue;
    *pattern = value;
    return absl::OkStatus();
  }
  if (key == "partition") {
    int32_t number = -1;
    if (!absl::SimpleAtoi(value, &number) || number < 0) {
      return Wrong(absl::StrFormat("partition=%s: a number from 0 on is expected", value));
    }
    rule->partition = number;
  } else if (key == "nth") {
    if (!absl::SimpleAtoi(value, &rule->nth) || rule->nth < 1) {
      return Wrong(absl::StrFormat("nth=%s: a number from 1 on is expected", value));
    }
  } else if (key == "share") {
    if (!value.ends_with('%') ||
        !absl::SimpleAtod(value.substr(0, value.size() - 1), &rule->share) ||
        !(rule->share > 0 && rule->share <= 100)) {
      return Wrong(absl::StrFormat("share=%s: a part like 5%% is expected", value));
    }
    rule->share /= 100;
  } else {
    const std::string_view known[] = {"topic",   "partition", "client", "group", "transactional-id",
                                      "service", "nth",       "share"};
    return Wrong(absl::StrFormat("'%s' is no condition%s", key, Guess(key, known)));
  }
  return absl::OkStatus();
}

absl::StatusOr<Micros> ParseTime(std::string_view effect, Words words) {
  absl::Duration time;
  if (words.empty() || !absl::ParseDuration(words[0], &time) || time <= absl::ZeroDuration() ||
      time > kLongest) {
    return Wrong(
        absl::StrFormat("'%s' needs a time up to 24h: %s 500ms, %s 2s", effect, effect, effect));
  }
  return Micros(absl::ToInt64Microseconds(time));
}

absl::StatusOr<KafkaError> ParseError(const std::string& word) {
  std::vector<std::string_view> names;
  for (int16_t code = -1; code <= kafka::kMaxErrorCode; ++code) {
    const KafkaError error = kafka::ErrorFromCode(code);
    if (error == KafkaError::kNone) continue;
    if (Plain(kafka::Name(error)) == Plain(word) || std::to_string(code) == word) return error;
    names.push_back(kafka::Name(error));
  }
  for (const char* effect : {"delay", "slow", "throttle", "close", "silence", "half"}) {
    names.emplace_back(effect);
  }
  return Wrong(absl::StrFormat("'%s' is neither an error of the protocol nor an effect%s", word,
                               Guess(word, names)));
}

// Takes the effect from the front of `words`.
absl::StatusOr<Effect> TakeEffect(Words* words) {
  using Kind = Effect::Kind;
  if (words->empty()) return Wrong(absl::StrFormat("nothing follows ->; %s", kExample));
  const std::string name = absl::AsciiStrToLower(words->front());
  *words = words->subspan(1);
  Effect effect;
  const std::pair<const char*, Kind> timed[] = {
      {"delay", Kind::kDelay}, {"slow", Kind::kSlow}, {"throttle", Kind::kThrottle}};
  for (const auto& [word, kind] : timed) {
    if (name != word) continue;
    effect.kind = kind;
    Q_ASSIGN_OR_RETURN(effect.time, ParseTime(word, *words));
    *words = words->subspan(1);
    return effect;
  }
  if (name == "half") {
    effect.kind = Kind::kHalf;
    return effect;
  }
  if (name == "close") {
    effect.kind = Kind::kClose;
  } else if (name == "silence") {
    effect.kind = Kind::kSilence;
  } else {
    Q_ASSIGN_OR_RETURN(effect.error, ParseError(name));
  }
  if (!words->empty() && words->front() == "after") {
    effect.after = true;
    *words = words->subspan(1);
  }
  return effect;
}

absl::Status ParseTimes(Words words, Rule* rule) {
  if (words.empty()) return absl::OkStatus();
  const std::string& word = words[0];
  if (word == "once") {
    rule->times = 1;
  } else if (!word.starts_with('x') || !absl::SimpleAtoi(word.substr(1), &rule->times) ||
             rule->times < 1) {
    return Wrong(
        absl::StrFormat("'%s' is not expected there: an effect ends with xN or once", word));
  }
  if (words.size() > 1) return Wrong(absl::StrFormat("'%s' follows the end of the rule", words[1]));
  return absl::OkStatus();
}

bool Matches(const std::optional<std::string>& pattern, const std::string& text) {
  return !pattern.has_value() || fnmatch(pattern->c_str(), text.c_str(), 0) == 0;
}

bool MatchesAny(const std::optional<std::string>& pattern, const std::vector<std::string>& texts) {
  return !pattern.has_value() || std::any_of(texts.begin(), texts.end(), [&](const auto& text) {
    return Matches(pattern, text);
  });
}

}  // namespace

bool Rule::FitsApi(ApiKey api) const {
  return apis.empty() || std::find(apis.begin(), apis.end(), api) != apis.end();
}

bool Rule::FitsPart(const Call::Part& part) const {
  return Matches(topic, part.topic) &&
         (!partition.has_value() || part.partition < 0 || part.partition == *partition);
}

bool Rule::Fits(const Call& call) const {
  if (call.of_login && apis.empty()) return false;
  if (!FitsApi(call.api) || !Matches(client, call.client)) return false;
  if (!Matches(service, call.service) || !MatchesAny(group, call.groups)) return false;
  if (!MatchesAny(transactional_id, call.transactional_ids)) return false;
  if (!topic.has_value() && !partition.has_value()) return true;
  return std::any_of(call.parts.begin(), call.parts.end(),
                     [this](const Call::Part& part) { return FitsPart(part); });
}

absl::StatusOr<Rule> ParseRule(std::string_view text) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> all, WordsOf(text));
  const auto arrow = std::find(all.begin(), all.end(), "->");
  if (arrow == all.begin() || arrow == all.end()) {
    return Wrong(absl::StrFormat("a rule is REQUEST [CONDITION...] -> EFFECT; %s", kExample));
  }
  Rule rule;
  rule.text = absl::StrJoin(all, " ");
  Q_ASSIGN_OR_RETURN(rule.apis, ParseApis(all.front()));
  for (auto it = all.begin() + 1; it != arrow; ++it) {
    Q_RETURN_IF_ERROR(ParseCondition(*it, &rule));
  }
  Words rest(arrow + 1, all.end());
  Q_ASSIGN_OR_RETURN(rule.effect, TakeEffect(&rest));
  Q_RETURN_IF_ERROR(ParseTimes(rest, &rule));
  if (rule.nth > 0 && rule.times > 1) {
    return Wrong("nth= strikes once: it does not go with xN");
  }
  return rule;
}

std::string PatternFor(std::string_view name) {
  std::string pattern;
  for (const char c : name) {
    if (std::string_view("*?[\\\"").find(c) != std::string::npos) pattern += '\\';
    pattern += c;
  }
  const bool plain = !name.empty() && name.find_first_of(" \t\r\n\"'") == std::string::npos;
  return plain ? pattern : absl::StrFormat("\"%s\"", pattern);
}

}  // namespace quorate::chaos
