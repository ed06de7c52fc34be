// AlterPartitionReassignments (45) and ListPartitionReassignments (46): partitions move to other
// brokers; decided by the controller.
#include <utility>

#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topics/topic_rules.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/alter_partition_reassignments.h"
#include "proto/kafka/messages/list_partition_reassignments.h"
#include "proto/kafka/topic_entry.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using AlterRequest = kafka::AlterPartitionReassignmentsRequest;
using AlterResponse = kafka::AlterPartitionReassignmentsResponse;
using ListRequest = kafka::ListPartitionReassignmentsRequest;
using ListResponse = kafka::ListPartitionReassignmentsResponse;

pb::MovePartitionsRequest ReassignmentToProto(const AlterRequest& request) {
  pb::MovePartitionsRequest out;
  out.set_keep_replication_factor(!request.allow_replication_factor_change);
  out.set_bytes_per_second(request.bytes_per_second);
  for (const auto& topic : request.topics) {
    auto* const asked = out.add_topics();
    asked->set_name(topic.name);
    for (const auto& partition : topic.partitions) {
      auto* const move = asked->add_partitions();
      move->set_partition(partition.partition_index);
      if (!partition.replicas) continue;
      move->mutable_target()->mutable_values()->Add(partition.replicas->begin(),
                                                    partition.replicas->end());
    }
  }
  return out;
}

// An error of the whole call is that of each partition, too.
AlterResponse ReassignmentErrorResponse(const AlterRequest& request, const absl::Status& why) {
  auto response = ResponseWith<AlterResponse>(why);
  for (const auto& topic : request.topics) {
    auto& out = response.responses.emplace_back();
    out.name = topic.name;
    for (const auto& partition : topic.partitions) {
      out.partitions.push_back(
          {partition.partition_index, response.error_code, response.error_message});
    }
  }
  return response;
}

AlterResponse ReassignmentFromProto(const pb::MovePartitionsResponse& answer) {
  auto response = ResponseWith<AlterResponse>(absl::OkStatus());
  for (const auto& topic : answer.topics()) {
    auto& out = response.responses.emplace_back();
    out.name = topic.name();
    for (const auto& partition : topic.partitions()) {
      out.partitions.push_back({partition.partition(), static_cast<int16_t>(partition.error()),
                                MessageFor(partition.error(), partition.error_message())});
    }
  }
  return response;
}

void AlterPartitionReassignments(const RequestContext& context, AlterRequest request,
                                 Reply<AlterResponse> reply, AdminCalls* admin) {
  if (!reply.access().AllowsCluster(AclOperation::kAlter)) {
    return reply.Send(ReassignmentErrorResponse(request, NoRightOnCluster()));
  }
  pb::MovePartitionsRequest forward = ReassignmentToProto(request);
  const Micros timeout = AdminTimeout(request.timeout_ms);
  admin->ForwardInOrder<pb::MovePartitionsResponse, pb::ListMovesResponse>(
      context, "Controller.ListMoves", pb::ListMovesRequest(), "Controller.MovePartitions",
      std::move(forward), timeout,
      [request = std::move(request),
       reply = std::move(reply)](const absl::StatusOr<pb::MovePartitionsResponse>& answer) mutable {
        AlterResponse response = answer.ok() ? ReassignmentFromProto(*answer)
                                             : ReassignmentErrorResponse(request, answer.status());
        if (answer.ok()) {
          response.allow_replication_factor_change = request.allow_replication_factor_change;
        }
        reply.Send(response);
      });
}

ListResponse MovesIn(const MetadataImage& image, const ListRequest& request) {
  auto response = ResponseWith<ListResponse>(absl::OkStatus());
  const auto add = [&response](const TopicImage& topic, PartitionIndex index,
                               const PartitionState* state) {
    if (state == nullptr || state->move.empty()) return;
    kafka::TopicEntry(response.topics, topic.name)
        .partitions.push_back({index.value(), NumbersOf(state->replicas),
                               NumbersOf(state->move.adding), NumbersOf(state->move.removing)});
  };
  if (!request.topics) {
    for (const auto& [id, topic] : image.topics()) {
      for (const auto& [index, state] : topic.partitions) add(topic, index, &state);
    }
    return response;
  }
  for (const auto& asked : *request.topics) {
    const TopicImage* const topic = image.FindTopicByName(asked.name);
    if (topic == nullptr) continue;
    for (const int32_t number : asked.partition_indexes) {
      add(*topic, PartitionIndex(number), topic->FindPartition(PartitionIndex(number)));
    }
  }
  return response;
}

// The controller says how new the image has to be: a move that another broker has begun is listed.
void ListPartitionReassignments(const RequestContext& context, ListRequest request,
                                Reply<ListResponse> reply, ImageView* images, AdminCalls* admin) {
  if (!reply.access().AllowsCluster(AclOperation::kDescribe)) {
    return reply.Refuse(NoRightOnCluster());
  }
  const Micros timeout = AdminTimeout(request.timeout_ms);
  admin->Forward<pb::ListMovesResponse>(
      context, "Controller.ListMoves", pb::ListMovesRequest(), timeout,
      [images, request = std::move(request),
       reply = std::move(reply)](const absl::StatusOr<pb::ListMovesResponse>& answer) mutable {
        absl::Status status = answer.status();
        if (status.ok() && images->image()->index() < LogIndex(answer->log_index())) {
          status = absl::DeadlineExceededError("this broker is behind the controller");
        }
        reply.Send(status.ok() ? MovesIn(*images->image(), request)
                               : ResponseWith<ListResponse>(status));
      });
}

}  // namespace

void ServeAlterPartitionReassignments(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, AlterPartitionReassignments);
}

void ServeListPartitionReassignments(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, ListPartitionReassignments);
}

}  // namespace quorate
