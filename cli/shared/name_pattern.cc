#include "cli/shared/name_pattern.h"

#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

namespace quorate {

absl::StatusOr<NamePattern> NamePattern::Of(const std::string& text) {
  auto pattern = JavaPattern::Compile(absl::StrReplaceAll(text, {{",", "|"}}));
  if (pattern.ok()) return NamePattern(text, *std::move(pattern));
  return absl::InvalidArgumentError(absl::StrFormat(
      "%s: neither a name nor a regular expression: %s", text, pattern.status().message()));
}

absl::StatusOr<bool> NamePattern::Matches(const std::string& name) const {
  const auto groups = pattern_.Match(name, 0, JavaPattern::Extent::kWhole);
  if (groups.ok()) return !groups->empty();
  return absl::InvalidArgumentError(absl::StrFormat("cannot match %s against the topic %s: %s",
                                                    text_, name, groups.status().message()));
}

}  // namespace quorate
