// security/keys/java_replacement.h
//
// Java's replaceFirst and replaceAll.
//
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "security/keys/java_pattern.h"

namespace quorate {

// A pattern, and the text that replaces its matches.
class JavaReplacement {
 public:
  enum class Scope { kFirst, kAll };

  // Reads "$1@$2". A backslash escapes the next character. A group that the pattern lacks is plain
  // text, as long as the pattern has any. ERRORS: kInvalidArgument.
  static absl::StatusOr<JavaReplacement> Parse(const JavaPattern& pattern, std::string_view text);

  // With kAll, ".*" also matches the empty text at the end. ERRORS: as JavaPattern::Match.
  absl::StatusOr<std::string> Apply(std::string_view subject, Scope scope) const;

 private:
  // Literal text, followed by a group of the pattern.
  struct Piece {
    std::string text;
    int group = -1;  // 0: the whole match; -1: none
  };

  JavaReplacement(JavaPattern pattern, std::vector<Piece> pieces)
      : pattern_(std::move(pattern)), pieces_(std::move(pieces)) {}

  JavaPattern pattern_;
  std::vector<Piece> pieces_;
};

}  // namespace quorate
