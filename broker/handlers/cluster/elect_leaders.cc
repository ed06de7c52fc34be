// ElectLeaders (43): a person has preferred replicas lead again, or any replica where none does.
#include "proto/kafka/messages/elect_leaders.h"

#include <string>
#include <utility>

#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::ElectLeadersRequest;
using kafka::ElectLeadersResponse;
using kafka::KafkaError;

constexpr int8_t kPreferred = 0;
constexpr int8_t kUnclean = 1;

pb::ElectLeadersRequest ToProto(const ElectLeadersRequest& request) {
  pb::ElectLeadersRequest out;
  out.set_unclean(request.election_type == kUnclean);
  out.set_all(!request.topic_partitions.has_value());
  if (out.all()) return out;
  for (const auto& topic : *request.topic_partitions) {
    auto* const asked = out.add_topics();
    asked->set_name(topic.topic);
    for (const int32_t partition : topic.partitions) asked->add_partitions(partition);
  }
  return out;
}

ElectLeadersResponse FromProto(const pb::ElectLeadersResponse& answer) {
  ElectLeadersResponse response;
  for (const auto& topic : answer.topics()) {
    auto& out = response.replica_election_results.emplace_back();
    out.topic = topic.name();
    for (const auto& partition : topic.partitions()) {
      auto& result = out.partition_result.emplace_back();
      result.partition_id = partition.partition();
      CopyError(partition, &result);
    }
  }
  return response;
}

// Version 0 has no place for an error of the whole call: each partition gets it.
ElectLeadersResponse ElectionErrorResponse(const ElectLeadersRequest& request, int16_t version,
                                           KafkaError error, const std::string& why) {
  ElectLeadersResponse response;
  response.error_code = Code(error);
  if (version > 0 || !request.topic_partitions.has_value()) return response;
  for (const auto& topic : *request.topic_partitions) {
    auto& out = response.replica_election_results.emplace_back();
    out.topic = topic.topic;
    for (const int32_t partition : topic.partitions) {
      out.partition_result.push_back({partition, Code(error), why});
    }
  }
  return response;
}

void ElectLeaders(const RequestContext& context, const ElectLeadersRequest& request,
                  Reply<ElectLeadersResponse> reply, AdminCalls* admin) {
  if (!reply.access().AllowsCluster(AclOperation::kAlter)) {
    constexpr KafkaError kError = KafkaError::kClusterAuthorizationFailed;
    return reply.Send(
        ElectionErrorResponse(request, context.version(), kError, std::string(Message(kError))));
  }
  if (request.election_type != kPreferred && request.election_type != kUnclean) {
    return reply.Send(ElectionErrorResponse(request, context.version(), KafkaError::kInvalidRequest,
                                            "unknown kind of election"));
  }
  admin->Forward<pb::ElectLeadersResponse>(
      context, "Controller.ElectLeaders", ToProto(request), AdminTimeout(request.timeout_ms),
      [request, version = context.version(),
       reply = std::move(reply)](const absl::StatusOr<pb::ElectLeadersResponse>& answer) mutable {
        if (answer.ok()) return reply.Send(FromProto(*answer));
        reply.Send(ElectionErrorResponse(request, version, kafka::ErrorFor(answer.status()),
                                         std::string(answer.status().message())));
      });
}

}  // namespace

void ServeElectLeaders(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, ElectLeaders);
}

}  // namespace quorate
