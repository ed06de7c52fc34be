#include "chaos/verify/topic_deletions.h"

#include <algorithm>

#include "proto/kafka/error.h"

namespace quorate::verify {

void TopicDeletions::OnMetadata(int32_t source, const kafka::MetadataResponse& response,
                                MonoTime now) {
  const size_t enough = std::min<size_t>(response.brokers.size(), 2);
  for (const auto& said : response.topics) {
    const std::string name = said.name.value_or("");
    const bool is_unknown = said.error_code == Code(kafka::KafkaError::kUnknownTopicOrPartition);
    // A broker may not know a new topic yet. Other errors say nothing about its existence.
    if (is_unknown ? !topics_.contains(name) : said.partitions.empty()) continue;
    Topic& topic = topics_[name];
    if (topic.deletion.has_value() && topic.deletion->is_recreated) continue;
    const MonoTime since = topic.deletion.has_value() ? topic.deletion->since : now;
    if (is_unknown) {
      topic.deletion = {since};
      if (source >= 0) topic.unknown_to.insert(source);
      topic.was_confirmed_unknown |= topic.unknown_to.size() >= enough;
      continue;
    }
    if (topic.id.is_zero()) topic.id = said.topic_id;
    const bool was_unknown = topic.unknown_to.erase(source) > 0;
    const bool is_new = said.topic_id.is_zero() ? was_unknown && topic.was_confirmed_unknown
                                                : said.topic_id != topic.id;
    topic.deletion = is_new ? std::optional(Deletion{since, true}) : std::nullopt;
  }
}

std::optional<TopicDeletions::Deletion> TopicDeletions::Of(const std::string& topic) const {
  const auto found = topics_.find(topic);
  return found == topics_.end() ? std::nullopt : found->second.deletion;
}

}  // namespace quorate::verify
