// admin/suggestion.h
//
// A command that a message tells the user to run:
//
//   Suggestion("consume {topic} --partition {n}", topic, 3).text()
//
// {n} takes an integer, and any other placeholder a text, which is quoted for the shell. The
// compiler checks both. Positional values precede the options, and their placeholder names the
// option that can stand for them, because a value that starts with a dash must be written
// --topic=-x. tests/cli/suggestion_tests.py gives every pattern in the sources to the real option
// parser.
//
// Pure.
#pragma once

#include <array>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace quorate {

// A literal whose placeholders match the values; kIsInteger has an element for each.
template <bool... kIsInteger>
struct SuggestionPattern {
  consteval SuggestionPattern(const char* pattern) : text(pattern) {  // NOLINT: implicit
    size_t at = 0;
    for (const bool is_integer : std::array<bool, sizeof...(kIsInteger)>{kIsInteger...}) {
      at = text.find('{', at);
      if (at == text.npos || text.substr(at++).starts_with("{n}") != is_integer) std::abort();
    }
    if (text.find('{', at) != text.npos) std::abort();
  }

  std::string_view text;
};

// A complete command line.
class Suggestion {
 public:
  template <typename... Values>
  explicit Suggestion(
      std::type_identity_t<SuggestionPattern<std::is_integral_v<Values>...>> pattern,
      const Values&... values)
      : text_(Fill(pattern.text, {TextOf(values)...})) {}

  // "quorate why topic orders", followed by `why` as a shell comment.
  std::string text(std::string_view why = "") const;

 private:
  static std::string TextOf(int64_t value) { return std::to_string(value); }
  static std::string TextOf(std::string_view value) { return std::string(value); }
  static std::string Fill(std::string_view pattern, const std::vector<std::string>& values);

  std::string text_;
};

}  // namespace quorate
