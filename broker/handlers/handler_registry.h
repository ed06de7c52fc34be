// broker/handlers/handler_registry.h
//
// HandlerRegistry maps API keys to handlers: it decodes header and request, runs the handler, and
// knows what to advertise: what is registered, without Quorate's own APIs.
//
// serve.h says how an API gets its handler.
//
// A request of an unknown key or version, or one that cannot be decoded, ends its connection;
// ApiVersions of an unknown version is answered in version 0 (KIP-511).
//
// Thread-compatible: owned by the connections' loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/handlers/api_meter.h"
#include "broker/handlers/clients_seen.h"
#include "broker/handlers/connected_clients.h"
#include "broker/handlers/request_context.h"
#include "broker/net/frame_handler.h"
#include "proto/kafka/api.h"
#include "proto/kafka/header.h"

namespace quorate {

class EventLoop;

// On which listeners an API is served.
enum class Listeners { kClient, kBoth };  // kBoth: also on the replication listener
// Whether an API asks the authoriser (Reply::access) before it answers. One that says so and does
// not ask gives no answer.
enum class Rights { kAsked, kNone };

class HandlerRegistry final : public FrameHandler {
 public:
  explicit HandlerRegistry(EventLoop* loop);

  // REQUIRES: no handler of that key yet.
  template <typename Request, typename Response, typename F>
  void Register(Listeners where, Rights rights, F handler) {
    static_assert(Request::kApiKey == Response::kApiKey);
    Add(Request::kApiKey, where,
        [rights, handler = std::move(handler)](const RequestContext& context, kafka::Reader& in,
                                               Responder responder) {
          Request request;
          // Bytes behind the message are ignored: librdkafka 2.16 sends some behind Metadata.
          if (absl::Status read = request.Decode(in, context.version()); !read.ok()) {
            Refuse(context, kafka::KafkaError::kInvalidRequest);
            responder.Close(read);
            return;
          }
          Reply<Response> reply(std::move(responder), context);
          if (rights == Rights::kNone) reply.access().NeedsNothing();
          if constexpr (requires { request.group_id.has_value(); }) {
            reply.SetGroup(request.group_id.value_or(""));
          } else if constexpr (requires { request.group_id; }) {
            reply.SetGroup(request.group_id);
          }
          handler(context, std::move(request), std::move(reply));
        });
  }

  // Who decides what clients may do; outlives the registry. Until then everybody may do all.
  void SetAuthorizer(const Authorizer* authorizer) { authorizer_ = authorizer; }
  // `quotas` outlives the registry.
  void SetQuotas(ClientQuotas* quotas) { quotas_ = quotas; }
  // Takes the tokens of clients that log in by SaslHandshake 0: what follows it has no header.
  using TokenHandler = std::function<void(std::shared_ptr<const ConnectionInfo> connection,
                                          std::string token, Responder responder)>;
  void OnBareToken(TokenHandler handler) { on_bare_token_ = std::move(handler); }

  // `observer` hears of every connection that closed, by its id.
  void OnClosed(std::function<void(uint64_t connection)> observer) {
    closed_observers_.push_back(std::move(observer));
  }

  // `sink` hears of what clients are refused, from the next request on; not of followers and
  // people's tools.
  void OnRefusal(RefusalSink sink);

  // What a listener of that kind tells clients that it serves, by key.
  std::vector<kafka::ApiVersionRange> Served(bool internal) const;

  // Who has asked for metadata, as each client does again and again.
  const ClientsSeen& clients_seen() const { return clients_seen_; }
  ConnectedClients& connected() { return connected_; }

  // Of each API that was asked for.
  std::vector<ApiReading> Read() const;

  // FrameHandler
  uint64_t NewConnectionId() override { return ++last_connection_; }
  void HandleFrame(std::shared_ptr<const ConnectionInfo> connection, SharedBytes frame,
                   Responder responder) override;
  void OnConnectionFault(const ConnectionInfo& connection, ConnectionFault fault) override;
  void OnConnectionClosed(const ConnectionInfo& connection) override;

 private:
  using Run = std::function<void(const RequestContext&, kafka::Reader&, Responder)>;
  struct Entry {
    Listeners where = Listeners::kClient;
    Run run;
    ApiMeter meter;
  };
  void Add(int16_t key, Listeners where, Run run);
  // Runs a request of `bytes` under its quotas.
  void RunMetered(const Run& run, RequestContext& context, size_t bytes, kafka::Reader& in,
                  Responder responder);
  // A request that ends its connection.
  static void Refuse(const RequestContext& context, kafka::KafkaError error) {
    RefusalTeller(context.refusals, context.connection, context.header).Tell(error);
  }

  EventLoop* const loop_;
  std::map<int16_t, Entry> entries_;
  ApiMeter followers_fetches_;  // the others are in entries_
  std::vector<std::function<void(uint64_t)>> closed_observers_;
  RefusalSink refusals_;
  const Authorizer* authorizer_ = nullptr;
  ClientQuotas* quotas_ = nullptr;
  TokenHandler on_bare_token_;
  ClientsSeen clients_seen_;
  ConnectedClients connected_;
  uint64_t last_connection_ = 0;
};

}  // namespace quorate
