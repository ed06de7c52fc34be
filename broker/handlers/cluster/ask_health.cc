#include "broker/handlers/cluster/ask_health.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "broker/handlers/serve.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

// Enough for two round trips on a slow network, and for a controller to find its loop blocked.
constexpr Millis kHealthTimeout{2000};

// Responds when both calls have ended.
class HealthAnswer {
 public:
  explicit HealthAnswer(Reply<kafka::AskNodeResponse> reply) : reply_(std::move(reply)) {}

  void OnQuorum(const absl::StatusOr<pb::DescribeQuorumResponse>& quorum) {
    quorum_error_ = quorum.status();
    answer_.mutable_status()->set_leader_id(quorum.ok() ? quorum->status().leader_id() : -1);
    if (quorum.ok()) {
      *answer_.mutable_brokers() = quorum->brokers();
      *answer_.mutable_restart_waits() = quorum->restart_waits();
    }
    MaybeSend();
  }

  void OnDisks(const std::vector<std::string>& responses) {
    for (const std::string& bytes : responses) {
      pb::DescribeDiskResponse disk;
      if (disk.ParseFromString(bytes)) *answer_.add_controller_disks() = std::move(disk);
    }
    MaybeSend();
  }

 private:
  void MaybeSend() {
    QCHECK_GT(outstanding_, 0);
    if (--outstanding_ > 0) return;
    if (!quorum_error_.ok() && answer_.controller_disks().empty())
      return reply_.Refuse(quorum_error_);
    if (reply_.access().HidesAnyTopic()) {  // The path of a segment names its topic.
      for (auto& broker : *answer_.mutable_brokers()) broker.mutable_stall()->clear_path();
      for (auto& disk : *answer_.mutable_controller_disks()) {
        disk.mutable_stall()->clear_path();
        disk.clear_longest_sync_path();
      }
    }
    kafka::AskNodeResponse response;
    response.answer = SharedBytes::FromString(answer_.SerializeAsString());
    reply_.Send(response);
  }

  Reply<kafka::AskNodeResponse> reply_;
  pb::DescribeQuorumResponse answer_;
  absl::Status quorum_error_;
  int outstanding_ = 2;
};

}  // namespace

void AskHealth(const RequestContext& context, Reply<kafka::AskNodeResponse> reply,
               AdminCalls* admin) {
  if (!reply.access().AllowsCluster(AclOperation::kDescribe))
    return reply.Refuse(NoRightOnCluster());
  const auto answer = std::make_shared<HealthAnswer>(std::move(reply));
  admin->Forward<pb::DescribeQuorumResponse>(
      context, "Controller.DescribeQuorum", pb::DescribeQuorumRequest(), kHealthTimeout,
      [answer](const auto& quorum) { answer->OnQuorum(quorum); });
  admin->CallEach("Controller.DescribeDisk", kHealthTimeout,
                  [answer](const auto& responses) { answer->OnDisks(responses); });
}

}  // namespace quorate
