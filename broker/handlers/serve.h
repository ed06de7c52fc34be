// broker/handlers/serve.h
//
// How an API gets its handler: a function that names the parts of the broker it needs, and one line
// that serves it. The schemas say which APIs there are; one without such a line does not link.
//
//   void Heartbeat(const RequestContext& context, const kafka::HeartbeatRequest& request,
//                  Reply<kafka::HeartbeatResponse> reply, GroupCoordinator* groups) { ... }
//
//   void ServeHeartbeat(HandlerRegistry& registry, const BrokerParts& parts) {
//     Serve(registry, Listeners::kClient, Rights::kAsked, parts, Heartbeat);
//   }
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <tuple>
#include <type_traits>
#include <utility>

#include "broker/handlers/handler_registry.h"

namespace quorate {

class AdminCalls;
class BrokerLinks;
class ClientsSeen;
class ConnectedClients;
class DelegationTokens;
class FetchSessionCache;
class GroupCoordinator;
class ImageView;
class Logins;
class MarkerWriter;
class NodeAnswers;
class ProducerIdAllocator;
class ReplicaApi;
class SchemaService;
class ShareCoordinator;
class ShareFetchService;
class ShareService;
class StreamsService;
class TopicCreator;
class TransactionCoordinator;
class TransactionGate;
struct BrokerConfig;
namespace pb {
class OffsetChange;
}

// What a broker has, each of its own type. Each outlives the registry; null only in tests, and
// what the comments say.
using BrokerParts =
    std::tuple<EventLoop*, const BrokerConfig*, ImageView*, AdminCalls*, ReplicaApi*, TopicCreator*,
               ProducerIdAllocator*, FetchSessionCache*, TransactionGate*, GroupCoordinator*,
               TransactionCoordinator*, MarkerWriter*, Logins*, const Authorizer*,
               const ClientsSeen*, ConnectedClients*, const ClientQuotas*, const DelegationTokens*,
               const std::function<void(const pb::OffsetChange&)>*,  // OffsetAudit::Sink
               NodeAnswers*,  // null: this node tells nothing about itself
               BrokerLinks*,  // for questions of people to other nodes
               SchemaService*, ShareCoordinator*, ShareService*, ShareFetchService*,
               StreamsService*>;

// Registers `handler`. REQUIRES: the API has no handler yet.
template <typename Request, typename Response, typename... Needs>
void Serve(HandlerRegistry& registry, Listeners where, Rights rights, const BrokerParts& parts,
           void (*handler)(const RequestContext&, Request, Reply<Response>, Needs*...)) {
  registry.Register<std::remove_cvref_t<Request>, Response>(
      where, rights,
      [handler, ... needs = std::get<Needs*>(parts)](const RequestContext& context,
                                                     std::remove_cvref_t<Request> request,
                                                     Reply<Response> reply) {
        handler(context, std::move(request), std::move(reply), needs...);
      });
}

// One for each API, beside its handler.
#define QUORATE_API(name, key) \
  void Serve##name(HandlerRegistry& registry, const BrokerParts& parts);
#include <functional>

#include "proto/kafka/api_list.inc"
#undef QUORATE_API

// All APIs.
void ServeAll(HandlerRegistry& registry, const BrokerParts& parts);

}  // namespace quorate
