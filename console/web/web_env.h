// console/web/web_env.h
//
// What the pages of the console ask, for one visitor. Owned by the HTTP loop, as they are.
#pragma once

#include <string_view>

#include "absl/status/status.h"
#include "admin/partial.h"
#include "base/ids.h"
#include "broker/http_auth/visitor.h"
#include "metadata/metadata_image.h"
#include "security/rights/acl.h"

namespace quorate {

class BlockingPool;
class BrokerAsker;
class BrokerCaller;
class ClusterHealth;
class ConditionReader;
class ConsoleDoor;
class EventLoop;
class FlowReader;
class NodeReader;
class OverviewPage;
class PastReader;
struct ConsoleRegistry;

struct WebEnv {
  EventLoop* loop = nullptr;
  BlockingPool* pool = nullptr;
  NodeReader* reader = nullptr;
  const ClusterHealth* cluster = nullptr;  // has the newest image
  PastReader* past = nullptr;
  BrokerCaller* brokers = nullptr;
  ConditionReader* condition = nullptr;
  ConditionReader* group_condition = nullptr;
  NodeId node = kNoNode;         // this one
  ConfigMap static_broker = {};  // its server.properties
  ConsoleDoor* door = nullptr;
  // The same for all visitors: pages show of their answers what the visitor may see.
  BrokerAsker* all_brokers = nullptr;
  FlowReader* flow = nullptr;
  Visitor visitor = {};  // for whom the pages are made
  OverviewPage* overview = nullptr;
  const ConsoleRegistry* external_registry = nullptr;  // null: the settings name none

  // ConsoleDoor's, for this visitor.
  bool Shows(AclOperation operation, ResourceType type, std::string_view name) const;
  absl::Status Check(AclOperation operation, ResourceType type, std::string_view name) const;
  // Whether he may see what the metadata log has.
  bool ShowsCluster() const;

  // "<what> of broker 2: <why>" for each broker that is down, and each line of `unreachable`.
  Gaps BrokerGaps(std::string_view what, const Gaps& unreachable = {}) const;
};

}  // namespace quorate
