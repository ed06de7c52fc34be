// DescribeAcls (29), CreateAcls (30) and DeleteAcls (31): the rules for what users may do.
#include "metadata/acls.h"

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/create_acls.h"
#include "proto/kafka/messages/delete_acls.h"
#include "proto/kafka/messages/describe_acls.h"
#include "proto/quorate/controller.pb.h"
#include "security/rights/acl_filter.h"
#include "security/rights/acl_text.h"
#include "security/rights/acl_validation.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

constexpr char kNoAuthorizer[] = "No Authorizer is configured.";

absl::Status Wrong(std::string message) {
  return KafkaStatus(KafkaError::kInvalidRequest, std::move(message));
}

// Why nobody, or not this client, may do `operation` with ACLs.
absl::Status MayNot(const Authorizer* authorizer, AclOperation operation, Access& access) {
  if (!access.AllowsCluster(operation)) return NoRightOnCluster();
  if (!authorizer->enabled()) return KafkaStatus(KafkaError::kSecurityDisabled, kNoAuthorizer);
  return absl::OkStatus();
}

// Which ACLs a request means. DescribeAcls is one filter, DeleteAcls has several.
template <typename Asked>
AclFilter FilterOf(const Asked& asked) {
  return {asked.resource_type_filter, asked.pattern_type_filter, asked.resource_name_filter,
          asked.principal_filter,     asked.host_filter,         asked.operation,
          asked.permission_type};
}

void DescribeAcls(const RequestContext&, const kafka::DescribeAclsRequest& request,
                  Reply<kafka::DescribeAclsResponse> reply, ImageView* images,
                  const Authorizer* authorizer) {
  kafka::DescribeAclsResponse response;
  const AclFilter filter = FilterOf(request);
  const absl::Status refused = MayNot(authorizer, AclOperation::kDescribe, reply.access());
  if (!refused.ok()) return reply.Refuse(refused);
  if (!IsKnown(filter)) {
    return reply.Refuse(Wrong("The AclBindingFilter must not contain UNKNOWN elements."));
  }
  using Resource = std::tuple<ResourceType, std::string, PatternType>;
  std::map<Resource, kafka::DescribeAclsResponse::DescribeAclsResource> resources;
  for (const Acl& acl : AclsIn(*images->image())) {
    if (!Fits(filter, acl)) continue;
    auto& out = resources[{acl.resource, acl.name, acl.pattern}];
    out.resource_type = static_cast<int8_t>(acl.resource);
    out.resource_name = acl.name;
    out.pattern_type = static_cast<int8_t>(acl.pattern);
    out.acls.push_back({acl.principal, acl.host, static_cast<int8_t>(acl.operation),
                        static_cast<int8_t>(acl.permission)});
  }
  for (auto& [key, resource] : resources) response.resources.push_back(std::move(resource));
  reply.Send(response);
}

// Why the ACL cannot be, in Kafka's words.
absl::Status WhatIsWrong(const kafka::CreateAclsRequest::AclCreation& asked) {
  if (!ResourceTypeOf(asked.resource_type)) return Wrong("Invalid resourceType");
  if (!PatternTypeOf(asked.resource_pattern_type)) return Wrong("Invalid patternType");
  if (!AclOperationOf(asked.operation)) return Wrong("Invalid operation");
  if (!AclPermissionOf(asked.permission_type)) return Wrong("Invalid permissionType");
  if (asked.resource_name.empty()) return Wrong("Resource name should not be empty");
  const bool is_cluster = asked.resource_type == static_cast<int8_t>(ResourceType::kCluster);
  if (is_cluster && asked.resource_name != kClusterName) {
    return Wrong(
        absl::StrFormat("The only valid name for the CLUSTER resource is %s", kClusterName));
  }
  if (asked.principal.find(':') == std::string::npos) {
    return Wrong(
        absl::StrFormat("Could not parse principal from `%s` (no colon is present "
                        "separating the principal type from the principal name)",
                        asked.principal));
  }
  return absl::OkStatus();
}

void CreateAcls(const RequestContext& context, const kafka::CreateAclsRequest& request,
                Reply<kafka::CreateAclsResponse> reply, AdminCalls* admin, ImageView* images,
                const Authorizer* authorizer) {
  kafka::CreateAclsResponse response;
  const absl::Status refused = MayNot(authorizer, AclOperation::kAlter, reply.access());
  pb::AlterAclsRequest forward;
  for (const auto& asked : request.creations) {
    auto& out = response.results.emplace_back();
    if (const absl::Status wrong = refused.ok() ? WhatIsWrong(asked) : refused; !wrong.ok()) {
      SetError(&out, wrong);
      continue;
    }
    const Acl acl{*ResourceTypeOf(asked.resource_type),
                  *PatternTypeOf(asked.resource_pattern_type),
                  asked.resource_name,
                  asked.principal,
                  asked.host,
                  *AclOperationOf(asked.operation),
                  *AclPermissionOf(asked.permission_type)};
    if (const std::string why = WhyInvalid(acl); !why.empty()) {
      SetError(&out, Wrong("The ACL could never match: " + why));
      continue;
    }
    // A controller of the previous version would store it.
    if (NeedsNormalizing(acl) && !KnowsHostRanges(*images->image())) {
      SetError(&out, KafkaError::kUnsupportedVersion,
               "This host needs a finished upgrade: quorate upgrade check");
      continue;
    }
    *forward.add_added() = RecordOf(acl).acl();
  }
  if (forward.added().empty()) return reply.Send(response);
  admin->Forward<pb::AlterAclsResponse>(
      context, "Controller.AlterAcls", std::move(forward), kAdminTimeout,
      [response,
       reply = std::move(reply)](const absl::StatusOr<pb::AlterAclsResponse>& answer) mutable {
        for (auto& out : response.results) {
          if (!answer.ok() && out.error_code == 0) SetError(&out, answer.status());
        }
        reply.Send(response);
      });
}

pb::AclFilter FilterToProto(const AclFilter& filter) {
  pb::AclFilter out;
  out.set_resource_type(filter.resource);
  out.set_pattern_type(filter.pattern);
  if (filter.name) out.set_resource_name(*filter.name);
  if (filter.principal) out.set_principal(*filter.principal);
  if (filter.host) out.set_host(*filter.host);
  out.set_operation(filter.operation);
  out.set_permission(filter.permission);
  return out;
}

void DeleteAcls(const RequestContext& context, const kafka::DeleteAclsRequest& request,
                Reply<kafka::DeleteAclsResponse> reply, AdminCalls* admin,
                const Authorizer* authorizer) {
  kafka::DeleteAclsResponse response;
  const absl::Status refused = MayNot(authorizer, AclOperation::kAlter, reply.access());
  pb::AlterAclsRequest forward;
  std::vector<size_t> asked;  // where the answer to each forwarded filter belongs
  for (const auto& filter : request.filters) {
    auto& out = response.filter_results.emplace_back();
    const AclFilter meant = FilterOf(filter);
    if (!refused.ok()) {
      SetError(&out, refused);
    } else if (!IsKnown(meant)) {
      SetError(&out, Wrong("The filter has unknown elements"));
    } else {
      asked.push_back(response.filter_results.size() - 1);
      *forward.add_removed() = FilterToProto(meant);
    }
  }
  if (asked.empty()) return reply.Send(response);
  admin->Forward<pb::AlterAclsResponse>(
      context, "Controller.AlterAcls", std::move(forward), kAdminTimeout,
      [response, asked,
       reply = std::move(reply)](const absl::StatusOr<pb::AlterAclsResponse>& answer) mutable {
        for (size_t i = 0; i < asked.size(); ++i) {
          auto& out = response.filter_results[asked[i]];
          SetError(&out, answer.status());
          if (!answer.ok()) continue;
          for (const pb::AclRecord& acl : answer->removed(static_cast<int>(i)).acls()) {
            out.matching_acls.push_back(
                {0, std::nullopt, static_cast<int8_t>(acl.resource_type()), acl.resource_name(),
                 static_cast<int8_t>(acl.pattern_type()), acl.principal(), acl.host(),
                 static_cast<int8_t>(acl.operation()), static_cast<int8_t>(acl.permission())});
          }
        }
        reply.Send(response);
      });
}

}  // namespace

void ServeDescribeAcls(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DescribeAcls);
}

void ServeCreateAcls(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, CreateAcls);
}

void ServeDeleteAcls(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DeleteAcls);
}

}  // namespace quorate
