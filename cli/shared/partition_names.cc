#include "cli/shared/partition_names.h"

#include <algorithm>
#include <optional>
#include <set>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "admin/topics.h"
#include "base/status_macros.h"
#include "history/past_answers.h"
#include "metadata/config/config_text.h"
#include "node/config/config_keys.h"

namespace quorate {

absl::StatusOr<NamedPartitions> ParseNamedPartitions(std::string_view text) {
  const size_t colon = text.find(':');
  NamedPartitions named;
  named.topic = std::string(TrimBlanks(text.substr(0, colon)));
  bool is_valid = !named.topic.empty();
  if (colon != std::string_view::npos) {
    const std::vector<std::string> words = absl::StrSplit(std::string(text.substr(colon + 1)), ',');
    for (const std::string& word : words) {
      const std::optional<int64_t> number = ParseInteger(TrimBlanks(word));
      is_valid = is_valid && number && *number >= 0 && *number <= INT32_MAX;
      if (is_valid) named.partitions.push_back(static_cast<int32_t>(*number));
    }
  }
  if (is_valid) return named;
  return absl::InvalidArgumentError(
      absl::StrFormat("'%s': a topic expected, or some of its partitions as orders:0,2", text));
}

absl::StatusOr<std::map<std::string, TopicPartitions>> TopicsOf(BrokerClients& clients) {
  Q_ASSIGN_OR_RETURN(const auto answer, MetadataOfAll(clients));
  std::map<std::string, TopicPartitions> topics;
  for (const auto& topic : answer.topics) {
    TopicPartitions& out = topics[topic.name.value_or("")];
    out.is_internal = topic.is_internal;
    for (const auto& one : topic.partitions) out.partitions.push_back(one.partition_index);
    std::sort(out.partitions.begin(), out.partitions.end());
  }
  return topics;
}

absl::StatusOr<std::vector<PartitionName>> PartitionsNamed(BrokerClients& clients,
                                                           const std::vector<std::string>& texts) {
  Q_ASSIGN_OR_RETURN(const auto topics, TopicsOf(clients));
  std::set<PartitionName> found;
  std::vector<std::string> missing;
  for (const std::string& text : texts) {
    Q_ASSIGN_OR_RETURN(const NamedPartitions named, ParseNamedPartitions(text));
    const auto topic = topics.find(named.topic);
    if (topic == topics.end()) {
      std::vector<std::string> names;
      for (const auto& [name, partitions] : topics) names.push_back(name);
      return NotThere("topic", named.topic, names);
    }
    const std::vector<int32_t>& all = topic->second.partitions;
    for (const int32_t one : named.partitions.empty() ? all : named.partitions) {
      found.emplace(named.topic, one);
      if (std::binary_search(all.begin(), all.end(), one)) continue;
      missing.push_back(absl::StrFormat("%s-%d", named.topic, one));
    }
  }
  if (!missing.empty()) {
    return absl::OutOfRangeError(
        absl::StrFormat("The partitions \"%s\" do not exist", absl::StrJoin(missing, ",")));
  }
  return std::vector<PartitionName>(found.begin(), found.end());
}

}  // namespace quorate
