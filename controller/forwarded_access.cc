#include "controller/forwarded_access.h"

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "metadata/deleted_topics.h"
#include "proto/kafka/status_to_error.h"
#include "security/rights/right_words.h"

namespace quorate {

absl::Status ForwardedAccess::Require(AclOperation operation, ResourceType type,
                                      std::string_view name) const {
  if (config_.allows(caller_.principal(), caller_.client_host(), operation, type, name))
    return absl::OkStatus();
  return kafka::KafkaStatus(
      type == ResourceType::kTopic   ? kafka::KafkaError::kTopicAuthorizationFailed
      : type == ResourceType::kGroup ? kafka::KafkaError::kGroupAuthorizationFailed
      : type == ResourceType::kUser  ? kafka::KafkaError::kDelegationTokenAuthorizationFailed
                                     : kafka::KafkaError::kClusterAuthorizationFailed,
      absl::StrFormat("controller %d denies %s to %s, although broker %d allows it: give all nodes "
                      "the same authorizer settings and super.users",
                      config_.node_id.value(), Printable(caller_.principal()),
                      RightText(operation, type, name), caller_.broker_id()));
}

absl::Status ForwardedAccess::Check(const pb::CreateTopicsRequest& request) const {
  if (OnCluster(AclOperation::kCreate).ok()) return absl::OkStatus();
  for (const auto& topic : request.topics())
    Q_RETURN_IF_ERROR(OnTopic(AclOperation::kCreate, topic.name()));
  return absl::OkStatus();
}

absl::Status ForwardedAccess::Check(const pb::DeleteTopicsRequest& request) const {
  if (OnCluster(AclOperation::kDelete).ok()) return absl::OkStatus();
  const auto deleted = DeletedTopics(image_);
  for (const auto& topic : request.topics()) {
    if (!topic.name().empty()) Q_RETURN_IF_ERROR(OnTopic(AclOperation::kDelete, topic.name()));
    if (topic.topic_id().size() != sizeof(Uuid)) continue;
    if (const TopicImage* const live = image_.FindTopic(Uuid::FromBytes(topic.topic_id())))
      Q_RETURN_IF_ERROR(OnTopic(AclOperation::kDelete, live->name));
    for (const pb::DeletedTopicRecord& kept : deleted) {
      if (kept.topic_id() == topic.topic_id())
        Q_RETURN_IF_ERROR(OnTopic(AclOperation::kDelete, kept.name()));
    }
  }
  return absl::OkStatus();
}

absl::Status ForwardedAccess::Check(const pb::RestoreTopicsRequest& request) const {
  for (const pb::DeletedTopicRecord& kept : DeletedTopics(image_)) {
    for (const auto& topic : request.topics()) {
      if (topic.name() != kept.name() && topic.topic_id() != kept.topic_id()) continue;
      if (!OnCluster(AclOperation::kCreate).ok())
        Q_RETURN_IF_ERROR(OnTopic(AclOperation::kCreate, kept.name()));
      if (image_.FindTopicByName(kept.name()) != nullptr)
        Q_RETURN_IF_ERROR(OnTopic(AclOperation::kDelete, kept.name()));
    }
  }
  return absl::OkStatus();
}

absl::Status ForwardedAccess::Check(const pb::CreatePartitionsRequest& request) const {
  for (const auto& topic : request.topics())
    Q_RETURN_IF_ERROR(OnTopic(AclOperation::kAlter, topic.name()));
  return absl::OkStatus();
}

absl::Status ForwardedAccess::Check(const pb::AlterConfigsRequest& request) const {
  for (const auto& resource : request.resources()) {
    if (resource.type() == pb::ConfigRecord::GROUP) {
      Q_RETURN_IF_ERROR(
          Require(AclOperation::kAlterConfigs, ResourceType::kGroup, resource.name()));
      continue;
    }
    Q_RETURN_IF_ERROR(resource.type() == pb::ConfigRecord::TOPIC
                          ? OnTopic(AclOperation::kAlterConfigs, resource.name())
                          : OnCluster(AclOperation::kAlterConfigs));
  }
  return absl::OkStatus();
}

absl::Status ForwardedAccess::Check(const pb::UpgradeRequest& request) const {
  return OnCluster(request.finish() ? AclOperation::kAlter : AclOperation::kDescribe);
}

absl::Status ForwardedAccess::Check(const pb::AlterTokenRequest& request) const {
  const std::string& owner = request.token().owner();
  if (request.operation() != pb::AlterTokenRequest::CREATE || owner == caller_.principal())
    return absl::OkStatus();
  return Require(AclOperation::kCreateTokens, ResourceType::kUser, owner);
}

}  // namespace quorate
