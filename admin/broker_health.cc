#include "admin/broker_health.h"

#include <algorithm>

#include "base/status_macros.h"
#include "client/check_code.h"
#include "proto/kafka/messages/ask_node.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

// The broker gives up on the controller before this, so only a stalled broker takes that long.
constexpr int kHealthTimeoutMs = 3000;

BrokerHealth HealthOf(const pb::BrokerStall& stall, Micros round_trip) {
  return {Millis(stall.io_ms()), stall.path(), Millis(stall.loop_ms()), round_trip};
}

}  // namespace

void AddControllerDisk(const pb::DescribeDiskResponse& response, ControllerDisks* disks) {
  (*disks)[response.node_id()] = {HealthOf(response.stall(), Micros(0)), response.slow_syncs(),
                                  Millis(response.longest_sync_ms()), response.longest_sync_path()};
}

absl::StatusOr<BrokerHealthView> DescribeBrokerHealth(BrokerChannel& any) {
  kafka::AskNodeRequest request;
  request.node_id = pb::DescribeQuorumResponse::CONTROLLERS;
  Q_ASSIGN_OR_RETURN(const auto response,
                     any.Call(request, std::min(any.timeout_ms(), kHealthTimeoutMs)));
  Q_RETURN_IF_ERROR(CheckAnswer(response));
  pb::DescribeQuorumResponse quorum;
  if (!quorum.ParseFromArray(response.answer.data(), static_cast<int>(response.answer.size())))
    return absl::DataLossError("the controller's response cannot be read");
  BrokerHealthView view;
  view.controller = quorum.status().leader_id();
  for (const auto& broker : quorum.brokers()) {
    BrokerHealth& health = view.brokers[broker.broker_id()];
    health = HealthOf(broker.stall(), Micros(broker.round_trip_us()));
    health.duplicate_address = broker.duplicate_address();
    health.duplicate_time = broker.duplicate_time_ms();
  }
  for (const auto& disk : quorum.controller_disks())
    AddControllerDisk(disk, &view.controller_disks);
  for (const auto& wait : quorum.restart_waits())
    view.restart_waits[wait.node_id()] = wait.waits_for();
  return view;
}

}  // namespace quorate
