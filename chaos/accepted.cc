#include "chaos/accepted.h"

#include <fnmatch.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/json_parse.h"
#include "base/printable.h"
#include "chaos/finding.h"

namespace quorate::chaos {
namespace {

using nlohmann::json;

absl::StatusOr<AcceptedFinding> ParseLine(const std::string& line) {
  const size_t colon = line.find(": ");  // names may have colons, too
  AcceptedFinding accepted;
  if (colon != std::string::npos) {
    accepted.reason = std::string(absl::StripAsciiWhitespace(line.substr(colon + 1)));
  }
  if (accepted.reason.empty())
    return absl::InvalidArgumentError("a reason is missing, behind ': '");
  const std::vector<std::string> words =
      absl::StrSplit(line.substr(0, colon), ' ', absl::SkipWhitespace());
  const bool known =
      !words.empty() && std::any_of(kFindingKinds.begin(), kFindingKinds.end(),
                                    [&](auto kind) { return words[0] == KindName(kind); });
  if (!known) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "it has to begin with one of %s",
        absl::StrJoin(kFindingKinds, ", ",
                      [](std::string* out, auto kind) { *out += KindName(kind); })));
  }
  accepted.kind = words[0];
  for (size_t i = 1; i < words.size(); ++i) {
    const std::pair<std::string, std::string> pair =
        absl::StrSplit(words[i], absl::MaxSplits('=', 1));
    std::string* const to = pair.first == "topic"    ? &accepted.topic
                            : pair.first == "client" ? &accepted.client
                            : pair.first == "reader" ? &accepted.reader
                                                     : nullptr;
    if (to == nullptr || pair.second.empty()) {
      return absl::InvalidArgumentError(
          absl::StrFormat("'%s': topic=, client= or reader= is expected", words[i]));
    }
    *to = pair.second;
  }
  return accepted;
}

}  // namespace

absl::StatusOr<std::vector<AcceptedFinding>> ParseAccepted(const std::vector<std::string>& lines) {
  std::vector<AcceptedFinding> all;
  for (size_t i = 0; i < lines.size(); ++i) {
    const std::string line(absl::StripAsciiWhitespace(lines[i]));
    if (line.empty() || line[0] == '#') continue;
    absl::StatusOr<AcceptedFinding> accepted = ParseLine(line);
    if (!accepted.ok()) {
      return absl::InvalidArgumentError(absl::StrFormat("line %d, '%s': %s", i + 1, Printable(line),
                                                        accepted.status().message()));
    }
    all.push_back(*std::move(accepted));
  }
  return all;
}

int64_t Accept(const std::vector<AcceptedFinding>& accepted, std::string* verdict) {
  json parsed = ParseOwnJson(*verdict);
  int64_t left = 0;
  for (json& finding : parsed["findings"]) {
    const auto fits = [&finding](const std::string& pattern, const char* field) {
      return fnmatch(pattern.c_str(), finding.value(field, "").c_str(), 0) == 0;
    };
    const auto reason =
        std::find_if(accepted.begin(), accepted.end(), [&](const AcceptedFinding& one) {
          return one.kind == finding.value("kind", "") && fits(one.topic, "topic") &&
                 fits(one.client, "client") && fits(one.reader, "reader");
        });
    if (reason == accepted.end()) {
      ++left;
    } else {
      finding["accepted"] = reason->reason;
    }
  }
  *verdict = parsed.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
  return left;
}

}  // namespace quorate::chaos
