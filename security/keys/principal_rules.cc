#include "security/keys/principal_rules.h"

#include <re2/re2.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "security/keys/java_pattern.h"
#include "security/keys/letter_case.h"

namespace quorate {

// What a rule puts in place of what its pattern finds: text, then a group of the pattern.
struct ReplacementPiece {
  std::string text;
  int group = -1;  // 0: all that was found; -1: none
};

namespace {

// Takes the number of a group off `text`: as many digits as name one of `groups`. -1: the first
// digit names none.
int TakeGroup(std::string_view* text, int groups) {
  int group = -1;
  while (!text->empty() && text->front() >= '0' && text->front() <= '9') {
    const int longer = std::max(group, 0) * 10 + (text->front() - '0');
    if (longer > groups) break;
    group = longer;
    text->remove_prefix(1);
  }
  return group;
}

// Reads "$1@$2": a backslash takes the next character's meaning away, and a group that the pattern
// does not have is plain text, as long as the pattern has any.
absl::StatusOr<std::vector<ReplacementPiece>> ParseReplacement(std::string_view text,
                                                               const JavaPattern& pattern) {
  const int groups = pattern.group_count();
  std::vector<ReplacementPiece> pieces(1);
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c == '\\') {
      pieces.back().text += text.front();  // there is one, or the rule would not end here
      text.remove_prefix(1);
    } else if (c != '$') {
      pieces.back().text += c;
    } else if (const size_t end = text.find('}'); text.starts_with('{') && end != text.npos) {
      pieces.back().group = pattern.GroupNamed(std::string(text.substr(1, end - 1)));
      if (pieces.back().group < 0) return absl::InvalidArgumentError("no group has that name");
      pieces.emplace_back();
      text.remove_prefix(end + 1);
    } else if (text.empty() || std::isdigit(static_cast<unsigned char>(text.front())) == 0) {
      return absl::InvalidArgumentError("after $ the number of a group is missing (a $ is \\$)");
    } else if (const int group = TakeGroup(&text, groups); group >= 0) {
      pieces.back().group = group;
      pieces.emplace_back();
    } else if (groups == 0) {
      return absl::InvalidArgumentError("its pattern has no group (...) for $ to name");
    } else {
      pieces.back().text += c;
    }
  }
  return pieces;
}

}  // namespace

struct PrincipalRules::Rule {
  explicit Rule(JavaPattern compiled) : pattern(std::move(compiled)) {}

  // What Java's String.replaceAll makes of `subject`: it replaces all that the pattern finds, which
  // may be less than the whole and more than one place (".*" also finds the nothing at the end).
  absl::StatusOr<std::string> Replaced(std::string_view subject) const;

  JavaPattern pattern;
  std::vector<ReplacementPiece> replacement;
  char letters = '\0';  // 'L': small ones; 'U': capital ones; else as they are
};

absl::StatusOr<std::string> PrincipalRules::Rule::Replaced(std::string_view subject) const {
  std::string out;
  size_t done = 0;  // the bytes of `subject` that `out` stands for
  size_t next = 0;  // where to look on
  while (next <= subject.size()) {
    Q_ASSIGN_OR_RETURN(const auto found,
                       pattern.Match(subject, next, JavaPattern::Extent::kAnywhere));
    if (found.empty()) break;
    const auto begin = static_cast<size_t>(found[0].data() - subject.data());
    out += subject.substr(done, begin - done);
    for (const ReplacementPiece& piece : replacement) {
      out += piece.text;
      if (piece.group >= 0) out += std::string(found[static_cast<size_t>(piece.group)]);
    }
    done = begin + found[0].size();
    next = done;
    if (!found[0].empty()) continue;
    // Nothing was found: look on behind the next character, which may have several bytes.
    do {
      ++next;
    } while (next < subject.size() && (static_cast<unsigned char>(subject[next]) & 0xc0) == 0x80);
  }
  return out.append(subject.substr(std::min(done, subject.size())));
}

PrincipalRules::PrincipalRules() : rules_{nullptr} {}

absl::StatusOr<PrincipalRules> PrincipalRules::Parse(std::string_view rules) {
  // A pattern and a replacement may hold commas; a slash in them stands behind a backslash.
  static const RE2 kOne(
      R"(\s*(DEFAULT|RULE:(?:\\.|[^\\/])*/(?:\\.|[^\\/])*/[LU]?.*?|.*?)\s*(?:,\s*|$))");
  static const RE2 kParts(R"(RULE:((?:\\.|[^\\/])*)/((?:\\.|[^\\/])*)/([LU]?))");
  PrincipalRules parsed;
  parsed.rules_.clear();
  re2::StringPiece rest(rules);
  while (!rest.empty()) {
    std::string text;
    const bool taken = RE2::Consume(&rest, kOne, &text);
    const auto error = [&text](std::string_view why) {
      return absl::InvalidArgumentError(
          absl::StrFormat("rule \"%s\": %s", Printable(text), Printable(why)));
    };
    if (!taken) return error("is not on one line");
    if (text.empty()) continue;
    if (text == "DEFAULT") {
      parsed.rules_.push_back(nullptr);
      continue;
    }
    std::string pattern;
    std::string replacement;
    std::string letters;
    if (!RE2::FullMatch(text, kParts, &pattern, &replacement, &letters)) {
      return error("is neither DEFAULT nor RULE:pattern/replacement/, with L or U behind it");
    }
    const auto compiled = JavaPattern::Compile(pattern);
    if (!compiled.ok()) return error(std::string(compiled.status().message()));
    const auto rule = std::make_shared<Rule>(*compiled);
    auto pieces = ParseReplacement(replacement, rule->pattern);
    if (!pieces.ok()) return error(std::string(pieces.status().message()));
    rule->replacement = *std::move(pieces);
    if (!letters.empty()) rule->letters = letters.front();
    parsed.rules_.push_back(rule);
  }
  return parsed;
}

absl::StatusOr<std::string> PrincipalRules::NameOf(std::string_view subject) const {
  for (const std::shared_ptr<const Rule>& rule : rules_) {
    if (rule == nullptr) return std::string(subject);
    Q_ASSIGN_OR_RETURN(const auto found,
                       rule->pattern.Match(subject, 0, JavaPattern::Extent::kWhole));
    if (found.empty()) continue;
    Q_ASSIGN_OR_RETURN(std::string name, rule->Replaced(subject));
    if (rule->letters == 'L') return LowerCase(name);
    if (rule->letters == 'U') return UpperCase(name);
    return name;
  }
  return absl::NotFoundError(
      absl::StrFormat("no rule makes a user of the certificate of \"%s\"", Printable(subject)));
}

}  // namespace quorate
