#include "admin/deleted_topics.h"

#include <algorithm>

#include "admin/log_dirs.h"
#include "admin/topics.h"
#include "base/status_macros.h"
#include "metadata/deleted_topics.h"
#include "proto/kafka/messages/delete_topics.h"
#include "proto/kafka/messages/restore_topics.h"

namespace quorate {

Partial<absl::StatusOr<TopicSize>> SizeOfTopic(BrokerClients& clients, const std::string& topic) {
  return CollectGaps([&](Gaps* gaps) -> absl::StatusOr<TopicSize> {
    Q_ASSIGN_OR_RETURN(const TopicMetadata metadata, MetadataOfTopic(clients, topic));
    TopicSize size{.partitions = static_cast<int>(metadata.partitions.size())};
    for (const ReplicaSize& replica : ReplicaSizesOf(clients, topic).Take(gaps))
      size.bytes += replica.bytes;
    return size;
  });
}

absl::StatusOr<WallMillis> DeleteTopics(BrokerChannel& broker,
                                        const std::vector<std::string>& topics, bool permanently) {
  if (topics.empty()) return 0;
  kafka::DeleteTopicsRequest request;
  for (const std::string& topic : topics) request.topics.emplace_back().name = topic;
  request.topic_names = topics;  // before version 6
  request.now = permanently;
  request.tell_kept = true;
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  Q_RETURN_IF_ERROR(CheckEach(response.responses));
  return response.responses.empty() ? 0 : response.responses[0].kept_until_ms;
}

absl::StatusOr<std::vector<DeletedTopicView>> DeletedTopicsIn(MetadataPast* past) {
  const StatePath path({"deleted_topic"});
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(std::nullopt, RecordFocus(path)));
  std::vector<DeletedTopicView> topics;
  for (const pb::DeletedTopicRecord& topic : DeletedTopics(walk.image())) {
    topics.push_back({topic.name(), Uuid::FromBytes(topic.topic_id()), topic.partitions_size(),
                      topic.deleted_ms(), topic.kept_until_ms()});
  }
  std::stable_sort(topics.begin(), topics.end(),
                   [](const auto& a, const auto& b) { return a.deleted_ms > b.deleted_ms; });
  return topics;
}

absl::StatusOr<std::vector<DisplacedTopic>> RestoreTopics(BrokerChannel& client,
                                                          const std::vector<TopicToRestore>& topics,
                                                          bool dry_run) {
  kafka::RestoreTopicsRequest request;
  request.validate_only = dry_run;
  for (const TopicToRestore& topic : topics) {
    auto& asked = request.topics.emplace_back();
    if (topic.id.is_zero()) {
      asked.name = topic.name;
    } else {
      asked.topic_id = topic.id;
    }
  }
  Q_ASSIGN_OR_RETURN(const auto answer, client.Send(request));
  std::vector<DisplacedTopic> displaced;
  for (const auto& result : answer.topics) {
    Q_RETURN_IF_ERROR(CheckAnswer(result));
    if (result.displaced_id.is_zero()) continue;
    displaced.push_back(
        {result.name.value_or(""), result.displaced_name.value_or(""), result.displaced_id});
  }
  return displaced;
}

absl::Status RestoreDisplaced(BrokerChannel& broker, const DisplacedTopic& topic) {
  // Once each replica that is up is in sync, the displaced logs have left their directories.
  const auto is_in_place = [](const auto& one) {
    return one.leader_id >= 0 &&
           one.isr_nodes.size() + one.offline_replicas.size() >= one.replica_nodes.size();
  };
  const MonoTime deadline = broker.clock().Now() + Millis(broker.timeout_ms());
  for (; broker.clock().Now() < deadline; broker.Sleep(Millis(50))) {
    const auto older = MetadataOfTopic(broker, topic.name);
    if (!older.ok() && !kafka::CarriedError(older.status())) return older.status();
    if (older.ok() && std::ranges::all_of(older->partitions, is_in_place))
      return RestoreTopics(broker, {{topic.name_now, topic.id}}, /*dry_run=*/false).status();
  }
  return absl::DeadlineExceededError("its replicas are not in sync yet");
}

std::string NameOfDeletedTopic(BrokerChannel& broker, const Uuid& id) {
  kafka::RestoreTopicsRequest request;
  request.validate_only = true;
  request.topics.emplace_back().topic_id = id;
  const auto response = broker.Send(request);
  return response.ok() && !response->topics.empty() ? response->topics[0].name.value_or("") : "";
}

}  // namespace quorate
