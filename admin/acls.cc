#include "admin/acls.h"

#include "proto/kafka/messages/create_acls.h"
#include "proto/kafka/messages/delete_acls.h"
#include "proto/kafka/messages/describe_acls.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "security/rights/acl_text.h"

namespace quorate {
namespace {

void SetAclFilter(const AclFilter& filter, auto* out) {
  out->resource_type_filter = filter.resource;
  out->pattern_type_filter = filter.pattern;
  out->resource_name_filter = filter.name;
  out->principal_filter = filter.principal;
  out->host_filter = filter.host;
  out->operation = filter.operation;
  out->permission_type = filter.permission;
}

std::optional<Acl> AclIn(const auto& resource, const auto& entry) {
  const auto type = ResourceTypeOf(resource.resource_type);
  const auto pattern = PatternTypeOf(resource.pattern_type);
  const auto operation = AclOperationOf(entry.operation);
  const auto permission = AclPermissionOf(entry.permission_type);
  if (!type || !pattern || !operation || !permission) return std::nullopt;
  return Acl{*type,      *pattern,   resource.resource_name, entry.principal, entry.host,
             *operation, *permission};
}

}  // namespace

absl::StatusOr<std::vector<Acl>> ReadAcls(BrokerChannel& broker, const AclFilter& filter) {
  kafka::DescribeAclsRequest request;
  SetAclFilter(filter, &request);
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  std::vector<Acl> acls;
  for (const auto& resource : response.resources) {
    for (const auto& entry : resource.acls) {
      const std::optional<Acl> acl = AclIn(resource, entry);
      if (!acl)
        return absl::UnimplementedError("the cluster has an ACL that this version does not know");
      acls.push_back(*acl);
    }
  }
  return acls;
}

absl::Status CreateAcls(BrokerChannel& broker, const std::vector<Acl>& acls) {
  kafka::CreateAclsRequest request;
  for (const Acl& acl : acls) {
    auto& out = request.creations.emplace_back();
    out.resource_type = static_cast<int8_t>(acl.resource);
    out.resource_name = acl.name;
    out.resource_pattern_type = static_cast<int8_t>(acl.pattern);
    out.principal = acl.principal;
    out.host = acl.host;
    out.operation = static_cast<int8_t>(acl.operation);
    out.permission_type = static_cast<int8_t>(acl.permission);
  }
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  return CheckEach(response.results);
}

absl::StatusOr<std::vector<std::optional<Acl>>> DeleteAcls(BrokerChannel& broker,
                                                           const std::vector<AclFilter>& filters) {
  kafka::DeleteAclsRequest request;
  for (const AclFilter& filter : filters) SetAclFilter(filter, &request.filters.emplace_back());
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  Q_RETURN_IF_ERROR(CheckEach(response.filter_results));
  std::vector<std::optional<Acl>> deleted;
  for (const auto& result : response.filter_results) {
    for (const auto& one : result.matching_acls) deleted.push_back(AclIn(one, one));
  }
  return deleted;
}

absl::Status CheckMayAlterCluster(BrokerChannel& broker) {
  kafka::DescribeClusterRequest request;
  request.include_cluster_authorized_operations = true;
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  constexpr int32_t kAlterBit = 1 << static_cast<int>(AclOperation::kAlter);
  if ((response.cluster_authorized_operations & kAlterBit) != 0) return absl::OkStatus();
  return kafka::KafkaStatus(kafka::KafkaError::kClusterAuthorizationFailed,
                            "this change needs the Alter permission on the cluster");
}

}  // namespace quorate
