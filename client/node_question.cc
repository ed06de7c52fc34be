#include "client/node_question.h"

#include "base/bytes.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

kafka::AskNodeRequest NodeRequest(int32_t node, const pb::NodeQuestion& question) {
  kafka::AskNodeRequest request;
  request.node_id = node;
  request.question = SharedBytes::FromString(question.SerializeAsString());
  return request;
}

absl::StatusOr<pb::NodeAnswer> AnswerOfNode(const kafka::AskNodeResponse& response) {
  if (response.error_code != 0) {
    return kafka::KafkaStatus(kafka::ErrorFromCode(response.error_code),
                              response.error_message.value_or(""));
  }
  pb::NodeAnswer answer;
  if (!answer.ParseFromArray(response.answer.data(), static_cast<int>(response.answer.size()))) {
    return absl::DataLossError("the node's response cannot be read");
  }
  return answer;
}

}  // namespace quorate
