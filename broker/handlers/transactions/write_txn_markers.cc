// WriteTxnMarkers (27): a coordinator ends transactions in partitions led here; so may an operator,
// with Kafka's tools, where no coordinator does.
#include "proto/kafka/messages/write_txn_markers.h"

#include <memory>
#include <utility>
#include <vector>

#include "broker/handlers/serve.h"
#include "broker/txn/marker_sender.h"
#include "broker/txn/marker_writer.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::WriteTxnMarkersRequest;
using kafka::WriteTxnMarkersResponse;

struct MarkersCall {
  Reply<WriteTxnMarkersResponse> reply;
  WriteTxnMarkersResponse response;
  size_t missing;
};

void Write(MarkerWriter* markers, const WriteTxnMarkersRequest::WritableTxnMarker& asked,
           const std::shared_ptr<MarkersCall>& gather, size_t number) {
  TransactionMarker marker;
  marker.producer_id = ProducerId(asked.producer_id);
  marker.producer_epoch = ProducerEpoch(asked.producer_epoch);
  marker.commit = asked.transaction_result;
  marker.coordinator_epoch = asked.coordinator_epoch;
  marker.ends_older_epochs_only = asked.transaction_version >= kEpochPerTransaction;
  std::vector<MarkerTarget> targets;
  auto& out = gather->response.markers[number];
  out.producer_id = asked.producer_id;
  for (const auto& topic : asked.topics) {
    auto& topic_out = out.topics.emplace_back();
    topic_out.name = topic.name;
    for (size_t i = 0; i < topic.partition_indexes.size(); ++i) {
      const int32_t partition = topic.partition_indexes[i];
      topic_out.partitions.emplace_back().partition_index = partition;
      const bool knows_epoch = i < topic.leader_epochs.size();
      targets.push_back({{topic.name, partition},
                         knows_epoch ? LeaderEpoch(topic.leader_epochs[i]) : kNoLeaderEpoch});
    }
  }
  markers->Write(marker, targets, [gather, number](const std::vector<KafkaError>& errors) {
    size_t next = 0;
    for (auto& topic : gather->response.markers[number].topics) {
      for (auto& partition : topic.partitions) partition.error_code = Code(errors.at(next++));
    }
    if (--gather->missing == 0) gather->reply.Send(gather->response);
  });
}

// Every partition has the error.
WriteTxnMarkersResponse MarkersErrorResponse(const WriteTxnMarkersRequest& request,
                                             KafkaError error) {
  WriteTxnMarkersResponse response;
  for (const auto& marker : request.markers) {
    auto& out = response.markers.emplace_back();
    out.producer_id = marker.producer_id;
    for (const auto& topic : marker.topics) {
      auto& topic_out = out.topics.emplace_back();
      topic_out.name = topic.name;
      for (const int32_t partition : topic.partition_indexes) {
        topic_out.partitions.push_back({partition, Code(error)});
      }
    }
  }
  return response;
}

void WriteTxnMarkers(const RequestContext& context, const WriteTxnMarkersRequest& request,
                     Reply<WriteTxnMarkersResponse> reply, MarkerOrder* order,
                     MarkerWriter* markers) {
  Access& access = reply.access();
  if (!access.HasOnCluster(AclOperation::kAlter) &&
      !access.AllowsCluster(AclOperation::kClusterAction)) {
    return reply.Send(MarkersErrorResponse(request, KafkaError::kClusterAuthorizationFailed));
  }
  if (context.internal() && request.sender_id >= 0 &&
      !order->Admit(NodeId(request.sender_id), BrokerEpoch(request.sender_epoch),
                    request.sender_connection)) {
    return reply.CloseConnection(
        absl::AbortedError("the coordinator has sent its markers again since"));
  }
  const size_t count = request.markers.size();
  auto gather = std::make_shared<MarkersCall>(MarkersCall{std::move(reply), {}, count});
  gather->response.markers.resize(count);
  if (count == 0) return gather->reply.Send(gather->response);
  for (size_t i = 0; i < count; ++i) Write(markers, request.markers[i], gather, i);
}

}  // namespace

void ServeWriteTxnMarkers(HandlerRegistry& registry, const BrokerParts& parts) {
  registry.Register<WriteTxnMarkersRequest, WriteTxnMarkersResponse>(
      Listeners::kBoth, Rights::kAsked,
      [order = std::make_shared<MarkerOrder>(), markers = std::get<MarkerWriter*>(parts)](
          const RequestContext& context, const WriteTxnMarkersRequest& request,
          Reply<WriteTxnMarkersResponse> reply) {
        WriteTxnMarkers(context, request, std::move(reply), order.get(), markers);
      });
}

}  // namespace quorate
