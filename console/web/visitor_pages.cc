#include "console/web/visitor_pages.h"

#include <string>
#include <utility>

#include "base/status_macros.h"
#include "broker/auth/authorizer.h"
#include "console/web/frame.h"
#include "console/web/map_page.h"
#include "console/web/web_request.h"

namespace quorate {

VisitorPages::VisitorPages(WebEnv env, Network* network)
    : env_(std::move(env)),
      brokers_(env_, network),
      condition_(&env_, network, ConditionReader::Scope::kNodes),
      group_condition_(&env_, network, ConditionReader::Scope::kGroups),
      overview_(&env_),
      topics_(&env_),
      metadata_(&env_),
      messages_(&env_),
      groups_(&env_),
      clients_(&env_),
      actions_(&env_) {
  env_.brokers = &brokers_;
  env_.condition = &condition_;
  env_.group_condition = &group_condition_;
  overview_.AddTo(&router_);
  metadata_.AddTo(&router_);
  groups_.AddTo(&router_);
  actions_.AddTo(&router_);
  router_.Add("/map", [this](const HttpMessage& request, HttpServer::Reply reply) {
    reply(MapPage(env_, WebRequest(request.target)));
  });
  router_.Add("/clients", [this](const HttpMessage& request, HttpServer::Reply reply) {
    clients_.Answer(WebRequest(request.target), std::move(reply));
  });
  router_.Add("/topics", [this](const HttpMessage& request, HttpServer::Reply reply) {
    topics_.List(WebRequest(request.target), std::move(reply));
  });
  router_.Add("/topics/", [this](const HttpMessage& request, HttpServer::Reply reply) {
    const WebRequest wanted(request.target);
    if (wanted.path().size() == 1) return topics_.List(wanted, std::move(reply));
    if (wanted.path().size() == 2) return topics_.Topic(wanted, std::move(reply));
    if (wanted.path().size() == 3 && wanted.part(2) == "messages") {
      return messages_.Answer(wanted, std::move(reply));
    }
    reply(Refused("topics", absl::NotFoundError("There is no such page about a topic.")));
  });
}

void VisitorPages::Answer(const HttpMessage& request, HttpServer::Reply reply) {
  const WebRequest wanted(request.target);
  const absl::Status allowed = CheckRights(wanted);
  if (!allowed.ok()) return reply(Refused(wanted.part(0), allowed));
  router_.Handle(request, std::move(reply));
}

// Before anything is looked up: who has no right does not learn what exists. Lists leave out what
// he may not see.
absl::Status VisitorPages::CheckRights(const WebRequest& wanted) const {
  using enum AclOperation;
  if (wanted.part(0) == "topics") {
    if (wanted.path().size() == 1) return absl::OkStatus();
    return env_.Check(wanted.path().size() == 2 ? kDescribe : kRead, ResourceType::kTopic,
                      wanted.part(1));
  }
  // These look at the rights for each thing that they name.
  const bool is_own_action =
      wanted.part(0) == "do" && (wanted.part(1) == "produce" || wanted.part(1) == "reset");
  if (wanted.part(0) == "map" || is_own_action) return absl::OkStatus();
  if (wanted.part(0) == "groups") {
    const std::string& group = GroupIn(wanted);
    return group.empty() ? absl::OkStatus() : env_.Check(kDescribe, ResourceType::kGroup, group);
  }
  // All other pages, also those still to come, may tell what the metadata log has: as AskNode.
  Q_RETURN_IF_ERROR(env_.Check(kDescribe, ResourceType::kCluster, kClusterName));
  Q_RETURN_IF_ERROR(env_.Check(kDescribeConfigs, ResourceType::kCluster, kClusterName));
  if (env_.ShowsCluster()) return absl::OkStatus();
  return env_.visitor.has_logged_in() ? absl::PermissionDeniedError(kMetadataLogHidden)
                                      : absl::UnauthenticatedError(kMetadataLogHidden);
}

}  // namespace quorate
