#include "admin/broker_health.h"

#include <algorithm>

#include "base/status_macros.h"
#include "client/check_code.h"
#include "proto/kafka/messages/ask_node.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

// AskNode's node id for the active controller, as in broker/handlers/cluster/ask_node.cc.
constexpr int32_t kActiveControllerId = -2;
// The broker gives up on the controller before this, so only a stalled broker takes that long.
constexpr int kHealthTimeoutMs = 3000;

}  // namespace

absl::StatusOr<BrokerHealthView> DescribeBrokerHealth(BrokerChannel& any) {
  kafka::AskNodeRequest request;
  request.node_id = kActiveControllerId;
  Q_ASSIGN_OR_RETURN(const auto response,
                     any.Call(request, std::min(any.timeout_ms(), kHealthTimeoutMs)));
  Q_RETURN_IF_ERROR(CheckAnswer(response));
  pb::DescribeQuorumResponse quorum;
  if (!quorum.ParseFromArray(response.answer.data(), static_cast<int>(response.answer.size())))
    return absl::DataLossError("the controller's response cannot be read");
  BrokerHealthView view;
  view.controller = quorum.status().leader_id();
  for (const auto& broker : quorum.brokers()) {
    view.brokers[broker.broker_id()] = {Millis(broker.stall().io_ms()), broker.stall().path(),
                                        Millis(broker.stall().loop_ms()),
                                        Micros(broker.round_trip_us())};
  }
  return view;
}

}  // namespace quorate
