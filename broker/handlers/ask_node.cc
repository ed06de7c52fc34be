// AskNode (31000): what people's tools ask a node about itself.
#include "proto/kafka/messages/ask_node.h"

#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "broker/control/broker_config.h"
#include "broker/control/broker_links.h"
#include "broker/control/node_answers.h"
#include "broker/handlers/rights_used.h"
#include "broker/handlers/serve.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/question.pb.h"

namespace quorate {
namespace {

using kafka::AskNodeRequest;
using kafka::AskNodeResponse;

AskNodeResponse AskNodeResponseOf(std::string bytes) {
  AskNodeResponse response;
  response.answer = SharedBytes::FromString(std::move(bytes));
  return response;
}

// The metadata log tells the settings, and to measure disks loads them. A question of a later
// version, which another node may know, could do both: it is not set, or has unknown fields.
bool MayAsk(const pb::NodeQuestion& question, Access& access) {
  if (access.IsOpen()) return true;
  using Question = pb::NodeQuestion;
  const bool known = question.question_case() != Question::QUESTION_NOT_SET &&
                     question.GetReflection()->GetUnknownFields(question).empty();
  const auto is = [&](Question::QuestionCase which) {
    return !known || question.question_case() == which;
  };
  const bool reads_settings = is(Question::kListMetadataFiles) || is(Question::kReadMetadataFile);
  return access.AllowsCluster(AclOperation::kDescribe) &&
         (!reads_settings || access.AllowsCluster(AclOperation::kDescribeConfigs)) &&
         (!is(Question::kMeasureSyncs) || access.AllowsCluster(AclOperation::kAlter));
}

void PassOn(BrokerLinks* links, const AskNodeRequest& request, Reply<AskNodeResponse> reply) {
  const NodeId node(request.node_id);
  links->Call(
      node, request, AskNodeRequest::kMaxVersion,
      [node, reply = std::move(reply)](absl::StatusOr<AskNodeResponse> answer) mutable {
        if (answer.ok()) return reply.Send(*answer);
        reply.Refuse(kafka::KafkaStatus(kafka::KafkaError::kBrokerNotAvailable,
                                        absl::StrFormat("node %d did not answer: %s", node.value(),
                                                        std::string(answer.status().message()))));
      });
}

void AskNode(const RequestContext& context, const AskNodeRequest& request,
             Reply<AskNodeResponse> reply, const BrokerConfig* config, NodeAnswers* answers,
             BrokerLinks* links, const Authorizer* authorizer, const ClientsSeen* clients,
             ConnectedClients* connected, EventLoop* loop) {
  pb::NodeQuestion question;
  if (!question.ParseFromString(std::string(request.question.view()))) question.Clear();
  if (!MayAsk(question, reply.access())) return reply.Refuse(NoRightOnCluster());
  const bool other = request.node_id >= 0 && NodeId(request.node_id) != config->node_id;
  // Whoever passes a question on knows whom it is for.
  if (other && context.internal()) {
    return reply.Refuse(absl::InvalidArgumentError("this is another node"));
  }
  if (other) return PassOn(links, request, std::move(reply));
  if (question.has_read_rights()) {
    return reply.Send(AskNodeResponseOf(TellRightsUsed(*authorizer, *clients, loop->clock())));
  }
  if (question.has_list_clients()) {
    pb::NodeAnswer answer;
    connected->Tell(loop->Now(), answer.mutable_clients());
    return reply.Send(AskNodeResponseOf(answer.SerializeAsString()));
  }
  if (answers == nullptr) return reply.Refuse(absl::UnimplementedError("this node does not tell"));
  answers->Answer(std::string(request.question.view()),
                  [reply = std::move(reply)](absl::StatusOr<std::string> answer) mutable {
                    if (!answer.ok()) return reply.Refuse(answer.status());
                    reply.Send(AskNodeResponseOf(*std::move(answer)));
                  });
}

}  // namespace

void ServeAskNode(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kBoth, Rights::kAsked, parts, AskNode);
}

}  // namespace quorate
