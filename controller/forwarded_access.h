// controller/forwarded_access.h
//
// The controller's own authorization of the requests that brokers forward, as in Kafka. A broker
// with the same settings has already removed what the client may not do, so a denial here covers
// the whole request.
//
// Runs on the Raft loop.
#pragma once

#include <string_view>

#include "absl/status/status.h"
#include "controller/controller_config.h"
#include "metadata/metadata_image.h"
#include "proto/quorate/controller.pb.h"
#include "security/rights/acl.h"

namespace quorate {

// Checks one request. All arguments outlive it.
class ForwardedAccess {
 public:
  ForwardedAccess(const ControllerConfig& config, const MetadataImage& image,
                  const pb::CallerHeader& caller)
      : config_(config), image_(image), caller_(caller) {}

  // Whether the call is for a client, and this controller enforces ACLs.
  bool applies() const { return config_.allows && caller_.principal().starts_with("User:"); }

  // REQUIRES: applies(). ERRORS: TOPIC_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED.
  absl::Status Check(const pb::CreateTopicsRequest& request) const;
  absl::Status Check(const pb::DeleteTopicsRequest& request) const;
  absl::Status Check(const pb::RestoreTopicsRequest& request) const;
  absl::Status Check(const pb::CreatePartitionsRequest& request) const;
  absl::Status Check(const pb::AlterConfigsRequest& request) const;
  absl::Status Check(const pb::UpgradeRequest& request) const;
  absl::Status Check(const pb::AlterTokenRequest& request) const;
  absl::Status Check(const pb::AlterQuotasRequest&) const {
    return OnCluster(AclOperation::kAlterConfigs);
  }
  absl::Status Check(const pb::ListMovesRequest&) const {
    return OnCluster(AclOperation::kDescribe);
  }
  absl::Status Check(const pb::DescribeQuorumRequest&) const {
    return OnCluster(AclOperation::kDescribe);
  }
  // Any other request changes the cluster.
  absl::Status Check(const google::protobuf::MessageLite&) const {
    return OnCluster(AclOperation::kAlter);
  }

 private:
  absl::Status OnCluster(AclOperation operation) const {
    return Require(operation, ResourceType::kCluster, kClusterName);
  }
  absl::Status OnTopic(AclOperation operation, std::string_view name) const {
    return Require(operation, ResourceType::kTopic, name);
  }
  absl::Status Require(AclOperation operation, ResourceType type, std::string_view name) const;

  const ControllerConfig& config_;
  const MetadataImage& image_;
  const pb::CallerHeader& caller_;
};

}  // namespace quorate
