#include "security/login/jaas.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
constexpr std::string_view kSigns = "=;{}";
constexpr std::string_view kQuotes = "\"'";

bool IsBlank(char c) { return static_cast<unsigned char>(c) <= ' '; }
bool IsOctal(char c) { return c >= '0' && c <= '7'; }
bool EndsLine(char c) { return c == '\n' || c == '\r'; }
bool EndsWord(char c) {
  return IsBlank(c) || c == '/' || kSigns.find(c) != std::string_view::npos ||
         kQuotes.find(c) != std::string_view::npos;
}

bool IsFlag(std::string_view text) {
  return text == "required" || text == "requisite" || text == "sufficient" || text == "optional";
}

// Whether Java would put one of its properties into `value`: "${user.home}/x". Not for "${{x}}".
bool HasJavaProperty(std::string_view value) {
  for (size_t at = value.find("${"); at != std::string_view::npos; at = value.find("${", at + 2)) {
    if (!value.substr(at + 2).starts_with('{') && value.find('}', at) != std::string_view::npos) {
      return true;
    }
  }
  return false;
}

// Reads a text part by part; the next part is always known.
class JaasReader {
 public:
  explicit JaasReader(std::string_view text) : text_(text) {
    if (text_.starts_with(kByteOrderMark)) text_.remove_prefix(kByteOrderMark.size());
    Advance();
  }

  bool at_end() const { return next_ == Next::kEnd; }
  // Steps over the next part if it is this sign.
  bool Take(char sign);
  absl::StatusOr<std::string> TakeText(std::string_view what);
  absl::StatusOr<JaasModule> TakeModule();

  // The error if something else comes next than `what`. It does not say what: that may be a piece
  // of a password.
  absl::Status Missing(std::string_view what) const;

 private:
  enum class Next { kText, kSign, kEnd, kOpenQuote };

  void Advance();
  void SkipComments();
  void ReadQuoted(char quote);
  void ReadEscaped();

  std::string_view text_;
  size_t at_ = 0;  // behind the next part
  // The next part: what it is, where it begins, and its text without quotes.
  Next next_ = Next::kEnd;
  size_t begin_ = 0;
  std::string part_;
};

void JaasReader::SkipComments() {
  while (at_ < text_.size()) {
    if (IsBlank(text_[at_])) {
      ++at_;
    } else if (text_.substr(at_).starts_with("/*")) {
      at_ = text_.find("*/", at_ + 2);
      at_ = at_ == std::string_view::npos ? text_.size() : at_ + 2;
    } else if (text_[at_] == '/' || text_[at_] == '#') {
      while (at_ < text_.size() && !EndsLine(text_[at_])) ++at_;
    } else {
      return;
    }
  }
}

void JaasReader::Advance() {
  SkipComments();
  begin_ = at_;
  part_.clear();
  if (at_ == text_.size()) {
    next_ = Next::kEnd;
  } else if (const char c = text_[at_]; kQuotes.find(c) != std::string_view::npos) {
    ++at_;
    ReadQuoted(c);
  } else if (kSigns.find(c) != std::string_view::npos) {
    ++at_;
    next_ = Next::kSign;
    part_ = c;
  } else {
    next_ = Next::kText;
    while (at_ < text_.size() && !EndsWord(text_[at_])) part_ += text_[at_++];
  }
}

void JaasReader::ReadQuoted(char quote) {
  next_ = Next::kOpenQuote;
  while (at_ < text_.size() && !EndsLine(text_[at_])) {
    const char c = text_[at_++];
    if (c == quote) {
      next_ = Next::kText;
      return;
    }
    if (c != '\\') {
      part_ += c;
    } else if (at_ < text_.size()) {
      ReadEscaped();
    }
  }
}

// Reads what stands behind a backslash.
void JaasReader::ReadEscaped() {
  static constexpr std::string_view kLetters = "abfnrtv";
  static constexpr std::string_view kMeanings = "\a\b\f\n\r\t\v";
  const char first = text_[at_++];
  if (const size_t letter = kLetters.find(first); letter != std::string_view::npos) {
    part_ += kMeanings[letter];
    return;
  }
  if (!IsOctal(first)) {
    part_ += first;
    return;
  }
  int character = first - '0';
  for (int more = first <= '3' ? 2 : 1; more > 0 && at_ < text_.size() && IsOctal(text_[at_]);
       --more) {
    character = character * 8 + text_[at_++] - '0';
  }
  if (character >= 0x80) part_ += static_cast<char>(0xc0 | character >> 6);
  part_ += static_cast<char>(character >= 0x80 ? 0x80 | (character & 0x3f) : character);
}

bool JaasReader::Take(char sign) {
  if (next_ != Next::kSign || part_.front() != sign) return false;
  Advance();
  return true;
}

absl::StatusOr<std::string> JaasReader::TakeText(std::string_view what) {
  if (next_ != Next::kText) return Missing(what);
  std::string text = std::move(part_);
  Advance();
  return text;
}

absl::StatusOr<JaasModule> JaasReader::TakeModule() {
  JaasModule module;
  Q_ASSIGN_OR_RETURN(module.name, TakeText("the name of a login module"));
  module.flag = absl::AsciiStrToLower(part_);
  if (next_ != Next::kText || !IsFlag(module.flag)) return Missing("\"required\"");
  Advance();
  while (!Take(';')) {
    if (next_ != Next::kText) return Missing("';'");
    Q_ASSIGN_OR_RETURN(const std::string option, TakeText("an option"));
    if (!Take('=')) return Missing("'=' (or quotes around the value before it)");
    Q_ASSIGN_OR_RETURN(module.options[option], TakeText("the value of an option"));
  }
  return module;
}

absl::Status JaasReader::Missing(std::string_view what) const {
  if (at_end())
    return absl::InvalidArgumentError(absl::StrFormat("%s is missing at the end", what));
  const std::string_view before = text_.substr(0, begin_);
  const size_t line_begin = before.rfind('\n') + 1;  // 0 on the first line
  return absl::InvalidArgumentError(absl::StrFormat(
      "%s is missing at line %d, column %d", next_ == Next::kOpenQuote ? "the closing quote" : what,
      std::count(before.begin(), before.end(), '\n') + 1, begin_ - line_begin + 1));
}

}  // namespace

std::string_view JaasModule::short_name() const {
  return std::string_view(name).substr(name.rfind('.') + 1);
}

std::string JaasModule::Option(std::string_view key) const {
  const auto found = options.find(key);
  return found == options.end() ? "" : found->second;
}

JaasModule FindJaasModule(const std::vector<JaasModule>& modules, std::string_view short_name) {
  const auto found = std::ranges::find(modules, short_name, &JaasModule::short_name);
  return found == modules.end() ? JaasModule() : *found;
}

absl::StatusOr<std::vector<JaasModule>> ParseJaas(std::string_view text) {
  JaasReader reader(text);
  std::vector<JaasModule> modules;
  do {
    Q_ASSIGN_OR_RETURN(JaasModule module, reader.TakeModule());
    modules.push_back(std::move(module));
  } while (!reader.at_end());
  return modules;
}

absl::StatusOr<std::map<std::string, std::vector<JaasModule>, std::less<>>> ParseJaasFile(
    std::string_view text) {
  JaasReader reader(text);
  std::map<std::string, std::vector<JaasModule>, std::less<>> sections;
  while (!reader.at_end()) {
    Q_ASSIGN_OR_RETURN(const std::string name, reader.TakeText("the name of a section"));
    if (!reader.Take('{')) return reader.Missing("'{'");
    std::vector<JaasModule> modules;
    while (!reader.Take('}')) {
      Q_ASSIGN_OR_RETURN(JaasModule module, reader.TakeModule());
      if (std::any_of(module.options.begin(), module.options.end(),
                      [](const auto& option) { return HasJavaProperty(option.second); })) {
        return absl::InvalidArgumentError(absl::StrFormat(
            "section %s: a value has a property of Java, ${...}: write what it stands for",
            Printable(name)));
      }
      modules.push_back(std::move(module));
    }
    if (!reader.Take(';')) return reader.Missing("';' behind '}'");
    if (!sections.emplace(name, std::move(modules)).second) {
      return absl::InvalidArgumentError(
          absl::StrFormat("section %s is there twice", Printable(name)));
    }
  }
  return sections;
}

}  // namespace quorate
