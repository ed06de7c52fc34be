// console/web/broker_pages.h
//
//   /brokers                     all brokers, with their leaders and replicas
//   /brokers/2?page=1&span=day   one: its findings, traffic, disks, topics, listeners and configs
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include "base/guard.h"
#include "console/router.h"
#include "console/web/web_env.h"
#include "console/web/web_request.h"

namespace quorate {

// See the top of this file.
class BrokerPages {
 public:
  // `env` outlives it and the router.
  explicit BrokerPages(const WebEnv* env) : env_(env) {}

  // REQUIRES: the router serves only users for whom WebEnv::ShowsCluster holds.
  void AddTo(Router* router);

 private:
  void ShowList(HttpServer::Reply reply);
  void ShowBroker(NodeId id, const WebRequest& request, HttpServer::Reply reply);

  const WebEnv* const env_;
  Guard guard_;
};

}  // namespace quorate
