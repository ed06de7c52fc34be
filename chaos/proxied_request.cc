#include "chaos/proxied_request.h"

#include <algorithm>
#include <utility>

#include "chaos/director.h"
#include "chaos/message_parts.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/find_coordinator.h"
#include "proto/kafka/messages/produce.h"
#include "proto/kafka/messages/share_fetch.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;
using kafka::Tree;

template <typename Message>
void ReplaceBody(const Message& message, ProxiedRequest* request) {
  kafka::Writer out;
  EncodeRequestHeader(out, request->header);
  const size_t body = out.size();
  message.Encode(out, request->version());
  request->frame = SharedBytes::FromString(out.ToString());
  request->body = request->frame.Slice(body, request->frame.size() - body);
}

// Makes a fetch one without a session, and with a director a short one.
void DeclineSession(bool is_directed, ProxiedRequest* request) {
  kafka::Reader in(request->body);
  auto fetch = kafka::DecodeMessage<kafka::FetchRequest>(in, request->version());
  if (!fetch.ok()) return;
  fetch->session_id = 0;
  fetch->session_epoch = -1;
  if (is_directed) {
    fetch->max_wait_ms = std::min<int32_t>(fetch->max_wait_ms, Director::kLongestFetch.count());
  }
  ReplaceBody(*fetch, request);
}

void ShortenShareFetch(ProxiedRequest* request) {
  kafka::Reader in(request->body);
  auto fetch = kafka::DecodeMessage<kafka::ShareFetchRequest>(in, request->version());
  if (!fetch.ok()) return;
  fetch->max_wait_ms = std::min<int32_t>(fetch->max_wait_ms, Director::kLongestFetch.count());
  ReplaceBody(*fetch, request);
}

}  // namespace

std::vector<OutPiece> Framed(const SharedBytes& frame) {
  kafka::Writer size;
  size.Int32(static_cast<int32_t>(frame.size()));
  std::vector<OutPiece> pieces = size.Finish();
  if (frame.size() > 0) pieces.emplace_back(frame);
  return pieces;
}

ProxiedRequest UnreadRequest(SharedBytes frame) {
  ProxiedRequest request;
  request.frame = std::move(frame);
  request.header.api_version = -1;
  return request;
}

ProxiedRequest ReadRequest(SharedBytes frame, bool is_directed) {
  ProxiedRequest request = UnreadRequest(std::move(frame));
  kafka::Reader in(request.frame);
  absl::StatusOr<kafka::RequestHeader> header = DecodeRequestHeader(in);
  // Other APIs than the codec's, and versions that it lacks, go to the broker as they are.
  if (!header.ok() || !kafka::ApiFor(header->key()).Decodes(header->api_version)) return request;
  request.header = *std::move(header);
  request.body = in.Rest();
  if (request.api() == ApiKey::kProduce) {
    const auto produce = kafka::DecodeMessage<kafka::ProduceRequest>(in, request.version());
    request.answered = !produce.ok() || produce->acks != 0;
    request.awaits_replicas = produce.ok() && produce->acks == -1;
  } else if (request.api() == ApiKey::kFindCoordinator) {
    const auto find = kafka::DecodeMessage<kafka::FindCoordinatorRequest>(in, request.version());
    if (find.ok()) request.coordinator_key = find->key;
  } else if (request.api() == ApiKey::kFetch) {
    DeclineSession(is_directed, &request);
  } else if (request.api() == ApiKey::kShareFetch && is_directed) {
    ShortenShareFetch(&request);
  }
  return request;
}

bool IsLookup(const ProxiedRequest& request) {
  return !request.readable() || request.of_login || request.api() == ApiKey::kApiVersions ||
         request.api() == ApiKey::kMetadata || request.api() == ApiKey::kFindCoordinator;
}

std::vector<OutPiece> Reframed(const ProxiedRequest& request, const Tree& body) {
  kafka::Writer out;
  EncodeRequestHeader(out, request.header);
  EncodeRequest(out, request.api(), request.version(), body);
  return out.FinishFrame();
}

std::vector<OutPiece> ShareSessionEnd(const ProxiedRequest& request, Tree body) {
  const auto& schema = kafka::RequestSchema(request.api());
  FieldOf(schema, body, "ShareSessionEpoch")->number = -1;
  FieldOf(schema, body, "Topics")->parts.clear();
  return Reframed(request, body);
}

SharedBytes Edited(const ProxiedRequest& request, const SharedBytes& frame,
                   absl::FunctionRef<void(Tree*)> edit) {
  kafka::Reader in(frame);
  const auto correlation = DecodeResponseHeader(in, request.api(), request.version());
  absl::StatusOr<Tree> answer = DecodeResponse(in, request.api(), request.version());
  if (!correlation.ok() || !answer.ok()) return frame;  // an error in another version
  edit(&*answer);
  kafka::Writer out;
  EncodeResponseHeader(out, request.api(), request.version(), *correlation);
  EncodeResponse(out, request.api(), request.version(), *answer);
  return SharedBytes::FromString(out.ToString());
}

SharedBytes WithTwinOfBroker(const kafka::RequestHeader& header, const SharedBytes& metadata) {
  ProxiedRequest request;
  request.header = header;
  return Edited(request, metadata, [](Tree* answer) {
    const auto& schema = ResponseSchema(ApiKey::kMetadata);
    std::vector<Tree>& brokers = FieldOf(schema, *answer, "Brokers")->parts;
    if (brokers.size() != 1) return;
    Tree twin = brokers.front();
    ++twin.parts.front().number;  // NodeId
    brokers.push_back(std::move(twin));
  });
}

}  // namespace quorate::chaos
