// console/web/web_console.h
//
// WebConsole is what a person sees at a node's HTTP port. Start here.
//
//   Router --> ConsoleDoor: who is it? --> VisitorPages, his own
//
// Pages are made on the server, as Html (html.h) within a frame (frame.h), and only read; what
// changes something is in actions.h.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <cstddef>
#include <list>
#include <map>
#include <memory>

#include "base/network.h"
#include "broker/http_auth/door.h"
#include "client/kafka_links.h"
#include "console/flow/broker_asker.h"
#include "console/flow/flow_sampler.h"
#include "console/router.h"
#include "console/web/flow_reader.h"
#include "console/web/past_reader.h"
#include "console/web/web_env.h"

namespace quorate {

class VisitorPages;

class WebConsole {
 public:
  // For one more, the pages go of him who was here longest ago and waits for none. If all wait, the
  // new one is told to come again.
  static constexpr size_t kMostVisitors = 32;

  // What `env` names outlives this, but for `past`, `door` and what VisitorPages makes; so do what
  // `log` names and `network`, that of the loop.
  WebConsole(WebEnv env, PastReader::Env log, Network* network, std::unique_ptr<ConsoleDoor> door);
  ~WebConsole();

  // It outlives the router.
  void AddTo(Router* router);
  // It has to hear of each image.
  ConsoleDoor& door() { return *door_; }
  // Of this node's broker, for the pages of all nodes.
  FlowSampler& sampler() { return sampler_; }

 private:
  struct Visit {
    std::unique_ptr<VisitorPages> pages;
    MonoTime last;
    std::shared_ptr<char> owed = std::make_shared<char>();  // each answer to come has a copy
  };

  void Answer(const Visitor& visitor, const HttpMessage& request, HttpServer::Reply reply);
  void AskToActFor(const BrokerImage& broker, const Visitor& visitor, BrokerConsent::Done done);
  // False: all visitors wait for a page.
  bool MakeRoom();

  const std::unique_ptr<ConsoleDoor> door_;
  PastReader past_;
  WebEnv env_;
  Network* const network_;
  BrokerAsker all_brokers_;
  FlowSampler sampler_;
  FlowReader flow_;
  std::map<Visitor, Visit> visits_;
  std::list<KafkaLinks> consent_links_;
  Guard guard_;
};

}  // namespace quorate
