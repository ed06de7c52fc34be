#include "cli/topic/partition_filter.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/status_macros.h"
#include "node/config/config_keys.h"

namespace quorate {
namespace {

absl::StatusOr<std::optional<NamePattern>> TopicsOf(const std::string& text) {
  if (text.empty()) return std::optional<NamePattern>();
  Q_ASSIGN_OR_RETURN(NamePattern pattern, NamePattern::Of(text));
  return std::optional(std::move(pattern));
}

// Digits only; nullopt for anything else.
std::optional<int64_t> PartitionOf(std::string_view text) {
  const std::optional<int64_t> number = ParseInteger(text);
  const bool is_plain = !text.empty() && std::all_of(text.begin(), text.end(), absl::ascii_isdigit);
  return is_plain ? number : std::nullopt;
}

}  // namespace

absl::StatusOr<PartitionFilter> PartitionFilter::Of(const std::string& topics,
                                                    const std::string& partitions) {
  Rule rule;
  Q_ASSIGN_OR_RETURN(rule.topics, TopicsOf(topics));
  PartitionFilter filter;
  if (partitions.empty()) filter.rules_.push_back(rule);
  for (const std::string& word : SplitList(partitions)) {
    const std::optional<int64_t> number = PartitionOf(word);
    if (!number) {
      return absl::InvalidArgumentError(absl::StrFormat(
          "--partitions expects a comma separated list of numeric partition ids, but received: %s",
          partitions));
    }
    filter.rules_.push_back({rule.topics, *number, *number + 1});
  }
  return filter;
}

absl::StatusOr<PartitionFilter> PartitionFilter::OfRules(const std::string& rules) {
  PartitionFilter filter;
  const std::vector<std::string> texts = absl::StrSplit(rules, ',');
  for (const std::string& text : texts) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(text, absl::MaxSplits(':', 1));
    Rule& rule = filter.rules_.emplace_back();
    Q_ASSIGN_OR_RETURN(rule.topics, TopicsOf(parts.first));
    if (parts.second.empty()) continue;
    const size_t dash = parts.second.find('-');
    const std::string first = parts.second.substr(0, dash);
    const std::string last = dash == std::string::npos ? "" : parts.second.substr(dash + 1);
    const std::optional<int64_t> begin = PartitionOf(first);
    const std::optional<int64_t> end = PartitionOf(last);
    if ((!first.empty() && !begin) || (!last.empty() && !end)) {
      return absl::InvalidArgumentError(absl::StrFormat("Invalid rule specification: %s", text));
    }
    rule.begin = begin.value_or(0);
    rule.end = dash == std::string::npos ? rule.begin + 1 : end.value_or(INT64_MAX);
  }
  return filter;
}

absl::StatusOr<bool> PartitionFilter::Matches(const std::string& topic, int32_t partition) const {
  for (const Rule& rule : rules_) {
    if (partition < rule.begin || partition >= rule.end) continue;
    absl::StatusOr<bool> matches = rule.topics ? rule.topics->Matches(topic) : true;
    if (!matches.ok() || *matches) return matches;
  }
  return false;
}

}  // namespace quorate
