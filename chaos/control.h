// chaos/control.h
//
// ChaosControl: rules and orders by HTTP, for `quorate chaos`, test libraries and curl.
//
//   GET    /v1/rules                  those that are on, and what they struck
//   POST   /v1/rules?for=30s          the body is a rule (chaos/rule.h)
//   DELETE /v1/rules/3, /v1/rules     one, all
//   GET    /v1/brokers                where the cluster is: no rule strikes who asks there
//   GET    /v1/clients                who is connected, and what they use; ?service=NAME: one of
//   them POST   /v1/services               from now on, tell the services of an application apart
//   GET    /v1/verdict                what went wrong for clients so far (chaos/verdict.h)
//   POST   /v1/verdict                the same, with the work in the body (chaos/verdict_json.h)
//   GET    /v1/timeline               what happened second by second: a verdict that judges nothing
//   POST   /v1/failures               the body says what somebody else broke just now
//   POST   /v1/clock?by=7d            all that is there is so much older
//   POST   /v1/nodes/2/kill           also halt, stop, start, restart, pause, resume, isolate,
//                                     fill-disk, slow-disk, reset-links, heal; ?anyway=1 if too few
//                                     are left
//   POST   /v1/nodes/2/stall-disk?for=5s, /v1/nodes/2/slow-network?for=5s&round-trip=300ms
//   POST   /v1/nodes/all/outage?for=70s, /v1/nodes/2/kill?for=40s&linger=9s (chaos/event_timing.h)
//
// Answers are JSON; those that refuse have an "error". Only programs of this machine are heard.
//
// Thread-compatible: owned by the proxy's loop.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/network.h"
#include "chaos/event_timing.h"
#include "chaos/evidence.h"
#include "chaos/proxy.h"
#include "proto/http/http_server.h"

namespace quorate::chaos {

class ChaosControl {
 public:
  using Done = absl::AnyInvocable<void(const absl::Status&)>;

  // What it cannot do by itself. Each says later, on the loop, how that went.
  struct Hands {
    // Reads partitions as they are now.
    absl::AnyInvocable<void(std::set<PartitionKey> partitions,
                            absl::AnyInvocable<void(absl::StatusOr<FinalLogs>)> done)>
        read_logs;
    // Does something to a node, see LocalCluster::Order. Null, as the next one, if the processes
    // belong to somebody else.
    absl::AnyInvocable<void(int32_t node, const std::string& order, bool anyway,
                            const EventTiming& timing, Done done)>
        order_node;
    // Makes all that is there older.
    absl::AnyInvocable<void(Millis by, Done done)> age;
  };

  ChaosControl(EventLoop* loop, Network* network, ChaosProxy* proxy, Hands hands);

  // ERRORS: as Network::Listen.
  absl::Status Start(const Endpoint& at) { return server_.Start(at); }
  const Endpoint& local() const { return server_.local(); }

 private:
  void Handle(const HttpMessage& request, HttpServer::Reply reply);
  HttpResponse HandleRules(const HttpMessage& request, const std::string& path);
  void HandleNode(const HttpMessage& request, const std::string& path, HttpServer::Reply reply);

  HttpResponse HandleClients();
  // What the clients of one service use.
  HttpResponse HandleService(const std::string& name);
  void HandleVerdict(const std::string& body, HttpServer::Reply reply);
  void HandleClock(const HttpMessage& request, HttpServer::Reply reply);

  EventLoop* const loop_;
  ChaosProxy* const proxy_;
  Hands hands_;
  HttpServer server_;
};

}  // namespace quorate::chaos
