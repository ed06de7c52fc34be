// cli/shared/name_pattern.h
//
// NamePattern is how Kafka's tools take several topics at once: names or Java's regular expressions
// with commas between them, each of which matches a name as a whole.
#pragma once

#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "security/keys/java_pattern.h"

namespace quorate {

class NamePattern {
 public:
  // ERRORS: kInvalidArgument: neither a name nor a regular expression.
  static absl::StatusOr<NamePattern> Of(const std::string& text);

  // ERRORS: kInvalidArgument: the expression needs too many steps for this name.
  absl::StatusOr<bool> Matches(const std::string& name) const;

 private:
  NamePattern(std::string text, JavaPattern pattern)
      : text_(std::move(text)), pattern_(std::move(pattern)) {}

  std::string text_;
  JavaPattern pattern_;
};

}  // namespace quorate
