// cli/shared/name_pattern.h
//
// NamePattern is how Kafka's tools take several topics at once: names or regular expressions with
// commas between them, each of which matches a name as a whole.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"

namespace quorate {

class NamePattern {
 public:
  // ERRORS: kInvalidArgument: neither a name nor a regular expression.
  static absl::StatusOr<NamePattern> Of(const std::string& text);

  bool Matches(const std::string& name) const { return matches_(name); }

 private:
  // Hides std::regex, which is slow to compile and reports errors by exceptions.
  using Matcher = std::function<bool(const std::string&)>;

  explicit NamePattern(Matcher matches) : matches_(std::move(matches)) {}

  Matcher matches_;
};

}  // namespace quorate
