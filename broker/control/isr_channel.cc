#include "broker/control/isr_channel.h"

#include <map>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

pb::AlterPartitionRequest::Partition ToProto(const IsrProposal& proposal) {
  pb::AlterPartitionRequest::Partition out;
  out.set_topic_id(proposal.partition.topic_id.ToBytes());
  out.set_partition(proposal.partition.partition.value());
  out.set_leader_epoch(proposal.leader_epoch.value());
  out.set_partition_epoch(proposal.partition_epoch.value());
  for (const IsrMember& member : proposal.isr) {
    auto* replica = out.add_new_isr();
    replica->set_broker_id(member.broker.value());
    replica->set_broker_epoch(member.epoch.value());
  }
  out.set_leader_recovering(proposal.leader_recovering);
  out.set_damaged(proposal.damaged);
  out.set_unreadable(proposal.unreadable);
  if (!proposal.noted_by.is_zero()) out.set_noted_by(proposal.noted_by.ToBytes());
  out.set_disk_full(proposal.disk_full);
  out.set_lacks_descriptors(proposal.lacks_descriptors);
  if (!proposal.directory.is_zero()) out.set_directory(proposal.directory.ToBytes());
  out.set_begins_anew(proposal.begins_anew);
  out.set_skipped_epochs(proposal.skipped_epochs);
  return out;
}

IsrOutcome FromProto(const pb::AlterPartitionResponse::Partition& in) {
  IsrOutcome out;
  if (in.error() != 0) {
    out.status = kafka::KafkaStatus(kafka::ErrorFromCode(static_cast<int16_t>(in.error())));
    return out;
  }
  out.leader = NodeId(in.leader());
  out.leader_epoch = LeaderEpoch(in.leader_epoch());
  for (int32_t id : in.isr()) out.isr.push_back(NodeId(id));
  out.partition_epoch = PartitionEpoch(in.partition_epoch());
  out.leader_recovering = in.leader_recovering();
  return out;
}

}  // namespace

IsrChannel::IsrChannel(EventLoop* loop, ControllerChannel* channel, CallingBroker caller)
    : loop_(loop), channel_(channel), caller_(std::move(caller)) {}

IsrChannel::~IsrChannel() {
  guard_.Close();
  channel_->Cancel(call_);
}

void IsrChannel::Submit(IsrProposal proposal, Done done) {
  waiting_.push_back(Item{std::move(proposal), std::move(done)});
  if (call_ == ControllerCallId::kNone) ScheduleSend();
}

void IsrChannel::WhenReady(Task task) {
  if (HasRoom() && postponed_.empty()) return task();
  postponed_.push_back(std::move(task));
}

void IsrChannel::ScheduleSend() {
  if (std::exchange(send_posted_, true)) return;
  loop_->Post(guard_.Wrap([this] {
    for (; HasRoom() && !postponed_.empty(); postponed_.pop_front()) postponed_.front()();
    send_posted_ = false;
    if (call_ == ControllerCallId::kNone && !waiting_.empty()) Send();
  }));
}

void IsrChannel::Send() {
  pb::AlterPartitionRequest request;
  caller_.Fill(request.mutable_caller());
  request.set_term(channel_->term().value());
  request.set_sequence(++last_sequence_);
  std::map<TopicPartition, Done> sent;
  while (!waiting_.empty() && sent.size() < kMaxBatch) {
    // A second proposal of the same partition waits for the next call.
    if (sent.contains(waiting_.front().proposal.partition)) break;
    Item item = std::move(waiting_.front());
    waiting_.pop_front();
    *request.add_partitions() = ToProto(item.proposal);
    sent.emplace(item.proposal.partition, std::move(item.done));
  }
  const ControllerChannel::Options options = timeout_.Begin(loop_->Now());
  call_ = channel_->CallFor<pb::AlterPartitionResponse>(
      "Controller.AlterPartition", request, options,
      [this, sent = std::move(sent)](absl::StatusOr<pb::AlterPartitionResponse> response) mutable {
        call_ = ControllerCallId::kNone;
        timeout_.End(loop_->Now());
        if (!waiting_.empty() || !postponed_.empty()) ScheduleSend();
        const Guard::Watch watch = guard_.watch();
        IsrOutcome failed;
        if (!response.ok()) {
          failed.status = response.status();
        } else if (response->header().error() != 0) {
          failed.status = absl::UnavailableError(
              absl::StrFormat("the controller rejected the request: %d %s",
                              response->header().error(), response->header().error_message()));
        } else {
          failed.status = absl::UnavailableError("the controller's response omits this partition");
          for (const auto& partition : response->partitions()) {
            if (partition.topic_id().size() != 16) continue;
            auto node = sent.extract(TopicPartition{Uuid::FromBytes(partition.topic_id()),
                                                    PartitionIndex(partition.partition())});
            if (node.empty()) continue;
            node.mapped()(FromProto(partition));
            if (watch.gone()) return;
          }
        }
        for (auto& [partition, done] : sent) {
          done(failed);
          if (watch.gone()) return;
        }
      });
}

}  // namespace quorate
