#include "client/blocking/aws/aws_ini_file.h"

#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/check.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

// Only botocore passes the settings of this section on to all others.
constexpr char kInheritedTitle[] = "DEFAULT";

// Takes the lines of one file.
class AwsIniParser {
 public:
  absl::Status Take(absl::string_view line) {
    static const RE2 kTitle(R"(^\[([^\]]+)\])", RE2::Latin1);
    ++number_;
    if (absl::StrContains(line, '\0')) return NotIni();
    const std::string text(absl::StripAsciiWhitespace(line));
    if (text.empty() || text[0] == '#' || text[0] == ';') return absl::OkStatus();
    const size_t indentation = line.size() - absl::StripLeadingAsciiWhitespace(line).size();
    if (above_ && indentation > above_->indentation) return TakeIndented(text);
    if (std::string title; RE2::PartialMatch(text, kTitle, &title)) return TakeTitle(title);
    if (sections_.empty() || text[0] == '[') return NotIni();
    return TakeSetting(text, indentation);
  }

  std::vector<AwsIniSection> Finish() {
    std::set<std::string> inherited;
    for (const AwsIniSection& section : sections_) {
      if (section.title != kInheritedTitle) continue;
      for (const auto& [key, unused] : section.settings) inherited.insert(key);
    }
    std::erase_if(sections_, [](const AwsIniSection& one) { return one.title == kInheritedTitle; });
    for (AwsIniSection& section : sections_) {
      const auto is_own = [&](const std::string& key) { return section.settings.contains(key); };
      if (!std::ranges::all_of(inherited, is_own))
        section.defect = "gets settings from [DEFAULT] in only some AWS SDKs; move them into it";
    }
    return std::move(sections_);
  }

 private:
  // The setting that the following lines belong to, if they are indented further.
  struct Parent {
    std::string key;
    size_t indentation = 0;
    bool has_value = false;
  };

  absl::Status Error(const char* what) const {
    return absl::InvalidArgumentError(absl::StrFormat("line %d %s", number_, what));
  }
  absl::Status NotIni() const {
    return Error("is not valid; the file must be in UTF-8, and have sections such as [default]");
  }
  void NoteDefect(const char* what) {
    std::string& defect = sections_.back().defect;
    if (defect.empty()) defect = absl::StrFormat("has %s in line %d", what, number_);
  }

  absl::Status TakeTitle(const std::string& title) {
    if (title != kInheritedTitle && !titles_.insert(title).second)
      return Error("repeats a section");
    sections_.push_back({.title = title});
    keys_.clear();
    above_.reset();
    return absl::OkStatus();
  }

  absl::Status TakeSetting(const std::string& text, size_t indentation) {
    Q_ASSIGN_OR_RETURN(const auto setting, Split(text, "=:"));
    const auto& [key, value] = setting;
    if (!keys_.insert(key).second) return Error("repeats a setting of its section");
    above_ = Parent{.key = key, .indentation = indentation, .has_value = !value.empty()};
    // No SDK takes a key with a dot for an indented one.
    if (!absl::StrContains(key, '.')) Store(key, value);
    return absl::OkStatus();
  }

  absl::Status TakeIndented(const std::string& text) {
    if (!above_ || above_->has_value) {
      NoteDefect("text that is indented under a value or its comment");
      return absl::OkStatus();
    }
    const std::string prefix = above_->key + ".";
    Q_ASSIGN_OR_RETURN(const auto setting, Split(text, "="));
    Store(prefix + setting.first, setting.second);
    return absl::OkStatus();
  }

  absl::StatusOr<std::pair<std::string, std::string>> Split(absl::string_view text,
                                                            const char* separators) {
    const size_t at = text.find_first_of(separators);
    if (at == 0 || at == absl::string_view::npos) return Error("must have the form NAME = VALUE");
    std::string key = absl::AsciiStrToLower(absl::StripAsciiWhitespace(text.substr(0, at)));
    // As in "endpoint_url http://host", where the colon separates.
    if (key.find_first_of(" \t") != std::string::npos) NoteDefect("a setting without =");
    return std::pair(std::move(key), std::string(absl::StripAsciiWhitespace(text.substr(at + 1))));
  }

  void Store(const std::string& key, std::string value) {
    static const RE2 kComment(R"(\s+[#;].*)", RE2::Latin1);
    QCHECK(!sections_.empty());
    if (key != "credential_process") RE2::Replace(&value, kComment, "");
    sections_.back().settings[key] = std::move(value);
  }

  int number_ = 0;  // of the line
  std::vector<AwsIniSection> sections_;
  std::set<std::string> titles_;
  std::set<std::string> keys_;  // of the last section, without the indented ones
  std::optional<Parent> above_;
};

}  // namespace

absl::StatusOr<std::vector<AwsIniSection>> ParseAwsIniFile(const std::string& text) {
  const std::string lines =
      absl::StrReplaceAll(absl::StripPrefix(text, "\xEF\xBB\xBF"), {{"\r\n", "\n"}});
  AwsIniParser parser;
  for (const absl::string_view line : absl::StrSplit(lines, absl::ByAnyChar("\r\n")))
    Q_RETURN_IF_ERROR(parser.Take(line));
  return parser.Finish();
}

}  // namespace quorate
