#include "broker/handlers/security/ask_node_acls.h"

#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include "broker/handlers/serve.h"
#include "proto/kafka/status_to_error.h"
#include "security/rights/acl_advice.h"
#include "security/rights/acl_text.h"

namespace quorate {
namespace {

// Beside Describe. A question of a later version, which another node may know, needs the most.
std::vector<AclOperation> ClusterOperationsFor(const pb::NodeQuestion& question) {
  using enum AclOperation;
  using Question = pb::NodeQuestion;
  const bool is_known = Question::GetReflection()->GetUnknownFields(question).empty();
  switch (is_known ? question.question_case() : Question::QUESTION_NOT_SET) {
    case Question::kDescribeTokenKey:
    case Question::kReadEvents:
    case Question::kListRevocations:
    case Question::kReadOffsetChanges:
    case Question::kDescribeDisks:
    case Question::kReadRights:
    case Question::kListCertificates:
    case Question::kReadFlow:
    case Question::kPollControllers:
      return {};
    case Question::kListMetadataFiles:
    case Question::kReadMetadataFile:
    case Question::kReadIncidents:
    case Question::kListClients:
    case Question::kReadFetchPositions:
      return {kDescribeConfigs};
    case Question::kMeasureSyncs:
    case Question::kDisconnectUser:
      return {kAlter};
    case Question::kReloadKeys:
      return {kAlterConfigs};
    case Question::QUESTION_NOT_SET:
      break;
  }
  return {kDescribeConfigs, kAlter};
}

// Returns whether it removed any.
template <typename Field, typename Predicate>
bool KeepOnly(Field* field, Predicate keeps) {
  const auto end =
      std::remove_if(field->begin(), field->end(), [&](auto& one) { return !keeps(one); });
  const bool removes = end != field->end();
  field->erase(end, field->end());
  return removes;
}

class NodeAnswerFilter {
 public:
  NodeAnswerFilter(const MetadataImage& image, const Access& access)
      : image_(image), access_(access) {}

  bool ShowsGroup(const std::string& name) const { return Shows(ResourceType::kGroup, name); }
  bool ShowsAllTopics() const {
    return std::ranges::all_of(image_.topics(), [this](const auto& topic) {
      return Shows(ResourceType::kTopic, topic.second.name);
    });
  }
  bool ShowsTopicId(const std::string& id) const {
    const TopicImage* const topic =
        id.size() == 16 ? image_.FindTopic(Uuid::FromBytes(id)) : nullptr;
    return topic != nullptr && Shows(ResourceType::kTopic, topic->name);
  }

  void Apply(pb::Events* events) const {
    KeepOnly(events->mutable_events(), [this](const pb::NodeEvent& event) {
      const pb::Refusal& refusal = event.refusal();
      const pb::OffsetChange& change = event.offset_change();
      const bool is_of_group =
          event.has_offset_change() && change.kind() != pb::OffsetChange::RECORDS_DELETED;
      return (!is_of_group || ShowsGroup(change.group())) &&
             (change.topic().empty() || Shows(ResourceType::kTopic, change.topic())) &&
             (!event.has_group() || ShowsGroup(event.group().group())) &&
             (refusal.group().empty() || ShowsGroup(refusal.group())) &&
             (refusal.topic().empty() || Shows(ResourceType::kTopic, refusal.topic()));
    });
    for (pb::NodeEvent& event : *events->mutable_events()) {
      if (!event.has_group()) continue;
      KeepOnly(event.mutable_group()->mutable_partitions(),
               [this](const auto& one) { return Shows(ResourceType::kTopic, one.topic()); });
    }
    if (HasOnCluster(AclOperation::kDescribeConfigs)) return;
    for (pb::NodeEvent& event : *events->mutable_events()) {
      if (event.has_offset_change()) event.mutable_offset_change()->clear_principal();
    }
  }

  void Apply(pb::Flow* flow) const {
    KeepOnly(flow->mutable_topics(), [this](const auto& one) { return ShowsTopicId(one.id()); });
    KeepOnly(flow->mutable_groups(), [this](const auto& one) { return ShowsGroup(one.id()); });
    for (auto& group : *flow->mutable_groups()) {
      const auto shows = [this](const auto& name) { return Shows(ResourceType::kTopic, name); };
      if (!KeepOnly(group.mutable_topics(), shows)) continue;
      // These are sums over all of its topics.
      group.set_lag(0);
      group.set_lag_is_partial(true);
      group.set_reads(NAN);
      group.set_writes(NAN);
    }
  }

  void Apply(pb::Clients* clients) const {
    for (auto& client : *clients->mutable_clients()) {
      KeepOnly(client.mutable_topics(), [this](const auto& id) { return ShowsTopicId(id); });
      KeepOnly(client.mutable_groups(), [this](const auto& name) { return ShowsGroup(name); });
    }
  }

  void Apply(pb::FetchPositions* positions) const {
    KeepOnly(positions->mutable_positions(),
             [this](const auto& one) { return Shows(ResourceType::kTopic, one.topic()); });
  }

  void Apply(pb::RightsUsed* used) const {
    if (HasOnCluster(AclOperation::kAlter)) return;  // It could grant itself any ACL.
    const bool shows_settings = HasOnCluster(AclOperation::kDescribeConfigs);
    if (!shows_settings) {
      KeepOnly(used->mutable_uses(), [used](const auto& use) {
        return std::ranges::count(used->super_users(), use.principal()) == 0;
      });
      used->clear_super_users();
      KeepOnly(used->mutable_clients(),
               [](const auto& one) { return one.principal() == kAnonymous; });
    }
    used->set_is_filtered(KeepOnly(used->mutable_uses(), [this](const auto& use) {
      const auto type = ResourceTypeOf(use.resource_type());
      return type && Shows(*type, use.resource_name());
    }));
  }

 private:
  bool Shows(ResourceType type, const std::string& name) const {
    return access_.WouldAllow(AclOperation::kDescribe, type, name);
  }
  bool HasOnCluster(AclOperation operation) const {
    return access_.WouldAllow(operation, ResourceType::kCluster, kClusterName);
  }

  const MetadataImage& image_;
  const Access& access_;
};

}  // namespace

absl::Status AuthorizeQuestion(const pb::NodeQuestion& question, const MetadataImage& image,
                               Access& access) {
  using kafka::KafkaError;
  if (access.IsOpen()) return absl::OkStatus();
  if (!access.AllowsCluster(AclOperation::kDescribe)) return NoRightOnCluster();
  for (const AclOperation operation : ClusterOperationsFor(question)) {
    if (!access.AllowsCluster(operation)) return NoRightOnCluster();
  }
  if ((question.has_list_metadata_files() || question.has_read_metadata_file()) &&
      access.HidesMetadataLog())
    return kafka::KafkaStatus(KafkaError::kTopicAuthorizationFailed, kMetadataLogHidden);
  const NodeAnswerFilter filter(image, access);
  const pb::ReadFlow& flow = question.read_flow();
  if (flow.has_of_topic() && !filter.ShowsTopicId(flow.of_topic()))
    return kafka::KafkaStatus(KafkaError::kTopicAuthorizationFailed);
  if (flow.has_of_group() && !filter.ShowsGroup(flow.of_group()))
    return kafka::KafkaStatus(KafkaError::kGroupAuthorizationFailed);
  // A group's curve is its lag in whichever topics it has read.
  if (flow.has_of_group() && !filter.ShowsAllTopics())
    return kafka::KafkaStatus(KafkaError::kTopicAuthorizationFailed);
  return absl::OkStatus();
}

void FilterNodeAnswer(const MetadataImage& image, const Access& access, pb::NodeAnswer* answer) {
  const NodeAnswerFilter filter(image, access);
  if (answer->has_events()) filter.Apply(answer->mutable_events());
  if (answer->has_flow()) filter.Apply(answer->mutable_flow());
  if (answer->has_clients()) filter.Apply(answer->mutable_clients());
  if (answer->has_fetch_positions()) filter.Apply(answer->mutable_fetch_positions());
  if (answer->has_rights_used()) filter.Apply(answer->mutable_rights_used());
}

}  // namespace quorate
