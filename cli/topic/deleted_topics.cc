#include "cli/topic/deleted_topics.h"

#include <algorithm>
#include <chrono>
#include <thread>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/metadata/metadata_source.h"
#include "cli/terminal/output.h"
#include "cli/why/why.h"
#include "cluster/topic_metadata.h"
#include "diagnosis/disk_findings.h"
#include "metadata/deleted_topics.h"
#include "proto/kafka/messages/restore_topics.h"

namespace quorate {

absl::StatusOr<TopicSize> SizeOfTopic(AdminClient& client, const std::string& topic,
                                      int timeout_ms) {
  Q_ASSIGN_OR_RETURN(const auto answer, MetadataOf(client, {topic}, timeout_ms));
  if (answer.topics.size() != 1) return absl::InternalError("the answer does not name the topic");
  Q_RETURN_IF_ERROR(CheckCode(answer.topics[0].error_code));
  TopicSize size{.partitions = static_cast<int>(answer.topics[0].partitions.size())};
  Q_ASSIGN_OR_RETURN(BrokerClients clients, BrokerClients::Of(client, timeout_ms));
  for (const auto& [id, address] : clients.brokers()) {
    const absl::StatusOr<pb::Disks> disks = DisksAt(clients, id);
    if (!disks.ok()) continue;  // it is down
    for (const auto& directory : disks->directories()) {
      for (const auto& partition : directory.partitions()) {
        if (partition.topic() == topic) size.bytes += partition.size_bytes();
      }
    }
  }
  return size;
}

std::string ToString(const TopicSize& size) {
  return absl::StrFormat("%s, %s on all replicas", Counted(size.partitions, "partition"),
                         SizeText(size.bytes));
}

absl::StatusOr<std::vector<DeletedTopicView>> ReadDeletedTopics(const ClientOptions& client) {
  Q_ASSIGN_OR_RETURN(const auto past, OpenPast({"", client}));
  return DeletedTopicsIn(past.get());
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

absl::StatusOr<std::vector<DisplacedTopic>> RestoreTopics(AdminClient& client,
                                                          const std::vector<TopicToRestore>& topics,
                                                          bool dry_run, int timeout_ms) {
  kafka::RestoreTopicsRequest request;
  request.timeout_ms = timeout_ms;
  request.validate_only = dry_run;
  for (const TopicToRestore& topic : topics) {
    auto& asked = request.topics.emplace_back();
    if (topic.id.is_zero()) {
      asked.name = topic.name;
    } else {
      asked.topic_id = topic.id;
    }
  }
  Q_ASSIGN_OR_RETURN(const auto answer, client.Call(request, timeout_ms + 1000));
  std::vector<DisplacedTopic> displaced;
  for (const auto& result : answer.topics) {
    Q_RETURN_IF_ERROR(CheckAnswer(result));
    if (result.displaced_id.is_zero()) continue;
    displaced.push_back(
        {result.name.value_or(""), result.displaced_name.value_or(""), result.displaced_id});
  }
  return displaced;
}

namespace {

// True once every replica of the topic that is up is in sync: then the logs of an older topic of
// the name have left their places.
absl::StatusOr<bool> IsInPlace(AdminClient& client, const std::string& topic, int timeout_ms) {
  Q_ASSIGN_OR_RETURN(const auto answer, MetadataOf(client, {topic}, timeout_ms));
  if (answer.topics.size() != 1 || answer.topics[0].error_code != 0) return false;
  const auto& partitions = answer.topics[0].partitions;
  return std::ranges::all_of(partitions, [](const auto& partition) {
    return partition.leader_id >= 0 &&
           partition.isr_nodes.size() + partition.offline_replicas.size() >=
               partition.replica_nodes.size();
  });
}

absl::Status WaitUntilInPlace(AdminClient& client, const std::string& topic, int timeout_ms) {
  constexpr int kLookMs = 50;
  for (int waited_ms = 0; waited_ms < timeout_ms; waited_ms += kLookMs) {
    Q_ASSIGN_OR_RETURN(const bool done, IsInPlace(client, topic, timeout_ms));
    if (done) return absl::OkStatus();
    std::this_thread::sleep_for(std::chrono::milliseconds(kLookMs));
  }
  return absl::DeadlineExceededError("its replicas are not in sync yet");
}

}  // namespace

absl::Status RestoreDisplaced(AdminClient& client, const std::vector<DisplacedTopic>& topics,
                              const ClientOptions& options) {
  const int timeout_ms = options.timeout_ms;
  for (const DisplacedTopic& topic : topics) {
    absl::Status status = WaitUntilInPlace(client, topic.name, timeout_ms);
    if (status.ok()) {
      status = RestoreTopics(client, {{topic.name_now, topic.id}}, /*dry_run=*/false, timeout_ms)
                   .status();
    }
    if (!status.ok()) {
      return absl::Status(
          status.code(),
          absl::StrFormat(
              "what was written to '%s' meanwhile is not readable yet (%s); later: %s", topic.name,
              status.message(),
              WithLogin(options, "quorate topic restore " + ShellWord(topic.name_now))));
    }
    PrintLine(absl::StrFormat("What was written meanwhile is in topic %s", topic.name_now));
  }
  return absl::OkStatus();
}

}  // namespace quorate
