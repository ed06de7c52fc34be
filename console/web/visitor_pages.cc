#include "console/web/visitor_pages.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/status_macros.h"
#include "broker/auth/authorizer.h"
#include "console/web/frame.h"
#include "console/web/map_page.h"
#include "console/web/reassignments_page.h"
#include "console/web/security_pages.h"
#include "console/web/topic_actions.h"
#include "console/web/web_request.h"

namespace quorate {

namespace {

constexpr const FormAction* kFormActions[] = {&kCreateTopicAction, &kEditConfigAction,
                                              &kProduceMessageAction};

// The action whose form is at /topics/<topic>/<tab>; null for any other page.
const FormAction* FormAt(const WebRequest& wanted) {
  for (const FormAction* const action : kFormActions) {
    if (wanted.path().size() == 3 && wanted.part(2) == action->tab) return action;
  }
  return nullptr;
}

}  // namespace

VisitorPages::VisitorPages(WebEnv env, Network* network)
    : env_(std::move(env)),
      brokers_(env_, network),
      condition_(&env_, network, ConditionReader::Scope::kNodes),
      group_condition_(&env_, network, ConditionReader::Scope::kGroups),
      overview_(&env_),
      broker_pages_(&env_),
      topics_(&env_),
      metadata_(&env_),
      messages_(&env_),
      groups_(&env_),
      clients_(&env_),
      schemas_(&env_),
      actions_(&env_) {
  env_.brokers = &brokers_;
  env_.condition = &condition_;
  env_.group_condition = &group_condition_;
  env_.overview = &overview_;
  overview_.AddTo(&router_);
  broker_pages_.AddTo(&router_);
  metadata_.AddTo(&router_);
  groups_.AddTo(&router_);
  actions_.AddTo(&router_);
  AddForms();
  const auto add = [this](const char* path,
                          HttpResponse (*page)(const WebEnv&, const WebRequest&)) {
    router_.Add(path, [this, page](const HttpMessage& request, HttpServer::Reply reply) {
      reply(page(env_, WebRequest(request.target)));
    });
  };
  add("/map", MapPage);
  add("/users", UsersPage);
  add("/acls", AclsPage);
  router_.Add("/reassignments", [this](const HttpMessage& request, HttpServer::Reply reply) {
    ShowReassignments(env_, WebRequest(request.target), std::move(reply));
  });
  router_.Add("/clients", [this](const HttpMessage& request, HttpServer::Reply reply) {
    clients_.Answer(WebRequest(request.target), std::move(reply));
  });
  router_.Add("/schemas", [this](const HttpMessage& request, HttpServer::Reply reply) {
    schemas_.Answer(WebRequest(request.target), std::move(reply));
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
    if (const FormAction* const action = FormAt(wanted))
      return reply(ShowForm(*action, env_, wanted, wanted.part(1)));
    reply(Refused("topics", absl::NotFoundError("There is no such page about a topic.")));
  });
}

void VisitorPages::AddForms() {
  router_.Add("/create-topic", [this](const HttpMessage& request, HttpServer::Reply reply) {
    reply(ShowForm(kCreateTopicAction, env_, WebRequest(request.target), ""));
  });
  for (const FormAction* const action : kFormActions) {
    router_.AddAction(UrlOf({"do", action->name}), [this, action](const HttpMessage& request,
                                                                  HttpServer::Reply reply) {
      const char mark = request.target.find('?') == std::string::npos ? '?' : '&';
      SubmitForm(*action, env_, WebRequest(request.target + mark + request.body), std::move(reply));
    });
  }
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
    const bool has_records = wanted.path().size() > 2 && FormAt(wanted) == nullptr;
    return env_.Check(has_records ? kRead : kDescribe, ResourceType::kTopic, wanted.part(1));
  }
  // These look at the rights for each thing that they name.
  const bool is_own_action =
      wanted.part(0) == "do" &&
      (wanted.part(1) == "produce" || wanted.part(1) == "reset" ||
       std::ranges::count(kFormActions, std::string_view(wanted.part(1)), &FormAction::name) > 0);
  if (wanted.part(0) == "map" || wanted.part(0) == "schemas" || wanted.part(0) == "create-topic" ||
      is_own_action)
    return absl::OkStatus();
  // As the Kafka APIs that list these.
  if (wanted.part(0) == "users" || wanted.part(0) == "acls" || wanted.part(0) == "reassignments")
    return env_.Check(kDescribe, ResourceType::kCluster, kClusterName);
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
