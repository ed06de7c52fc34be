// console/web/visitor_pages.h
//
// VisitorPages: the pages of the console for one visitor. They ask brokers in his name, over
// connections of their own, and what they keep of the answers is shown to nobody else.
//
//   Router --> OverviewPage, TopicPages ----> ClusterHealth: the newest metadata
//          --> MetadataPages, OverviewPage -> PastReader --> blocking pool: the metadata log
//          --> all with rates and curves --> FlowReader: the brokers' samples
//          --> MessagesPage, GroupPages ----> BrokerCaller: the brokers, as any client asks them
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include "base/network.h"
#include "console/router.h"
#include "console/web/actions.h"
#include "console/web/broker_caller.h"
#include "console/web/broker_pages.h"
#include "console/web/clients_page.h"
#include "console/web/condition_reader.h"
#include "console/web/group_pages.h"
#include "console/web/messages_page.h"
#include "console/web/metadata_pages.h"
#include "console/web/overview_page.h"
#include "console/web/schema_pages.h"
#include "console/web/topic_pages.h"
#include "console/web/web_env.h"

namespace quorate {

class VisitorPages {
 public:
  // What `env` names outlives this, but for `brokers`, `condition` and `group_condition`,
  // which are made here; so does `network`, that of the loop.
  VisitorPages(WebEnv env, Network* network);

  void Answer(const HttpMessage& request, HttpServer::Reply reply);

 private:
  void AddForms();
  // Whether the visitor has the rights for a page. ERRORS: as ConsoleDoor::Check.
  absl::Status CheckRights(const WebRequest& wanted) const;

  WebEnv env_;
  BrokerCaller brokers_;
  ConditionReader condition_;
  ConditionReader group_condition_;
  OverviewPage overview_;
  BrokerPages broker_pages_;
  TopicPages topics_;
  MetadataPages metadata_;
  MessagesPage messages_;
  GroupPages groups_;
  ClientsPage clients_;
  SchemaPages schemas_;
  Actions actions_;
  Router router_;
};

}  // namespace quorate
