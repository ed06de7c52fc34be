// InitProducerId (22): an id for an idempotent producer, or the next epoch of a transactional one.
#include "proto/kafka/messages/init_producer_id.h"

#include <utility>

#include "broker/control/producer_id_allocator.h"
#include "broker/handlers/for_version.h"
#include "broker/handlers/serve.h"
#include "broker/txn/transaction_coordinator.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::InitProducerIdRequest;
using kafka::InitProducerIdResponse;
using kafka::KafkaError;

constexpr int16_t kInitProducerFencedVersion = 4;

InitProducerIdResponse ProducerIdErrorResponse(KafkaError error) {
  InitProducerIdResponse response;
  response.error_code = Code(error);
  response.producer_epoch = -1;
  return response;
}

// Why the client gets no producer id; kNone if it may have one.
KafkaError InitProducerIdError(const InitProducerIdRequest& request, Access& access) {
  if (request.transactional_id.has_value()) {
    return access.AllowsTransaction(AclOperation::kWrite, *request.transactional_id)
               ? KafkaError::kNone
               : KafkaError::kTransactionalIdAuthorizationFailed;
  }
  // Who may write to some topic may do so with an idempotent producer (KIP-679). The last
  // question has the refusal remembered.
  const bool allowed = access.HasOnCluster(AclOperation::kIdempotentWrite) ||
                       access.AllowsAnyTopic(AclOperation::kWrite) ||
                       access.AllowsCluster(AclOperation::kIdempotentWrite);
  return allowed ? KafkaError::kNone : KafkaError::kClusterAuthorizationFailed;
}

// Without a transactional id an id and epoch in the request mean nothing: the answer is always a
// fresh id.
void GiveId(ProducerIdAllocator* producer_ids, Reply<InitProducerIdResponse> reply) {
  producer_ids->Allocate([reply = std::move(reply)](absl::StatusOr<ProducerId> id) mutable {
    // The error is one that every client repeats.
    if (!id.ok())
      return reply.Send(ProducerIdErrorResponse(KafkaError::kCoordinatorLoadInProgress));
    InitProducerIdResponse response;
    response.producer_id = id->value();
    response.producer_epoch = 0;
    reply.Send(response);
  });
}

void InitProducerId(const RequestContext& context, const InitProducerIdRequest& request,
                    Reply<InitProducerIdResponse> reply, ProducerIdAllocator* producer_ids,
                    TransactionCoordinator* transactions) {
  if (const KafkaError refusal = InitProducerIdError(request, reply.access());
      refusal != KafkaError::kNone) {
    return reply.Send(ProducerIdErrorResponse(refusal));
  }
  if ((request.producer_id == -1) != (request.producer_epoch == -1)) {
    return reply.Send(ProducerIdErrorResponse(KafkaError::kInvalidRequest));
  }
  if (!request.transactional_id.has_value()) return GiveId(producer_ids, std::move(reply));
  if (request.transactional_id->empty()) {
    return reply.Send(ProducerIdErrorResponse(KafkaError::kInvalidRequest));
  }
  transactions->Initialise(*request.transactional_id,
                           {ProducerId(request.producer_id), ProducerEpoch(request.producer_epoch)},
                           request.transaction_timeout_ms,
                           [version = context.version(), reply = std::move(reply)](
                               KafkaError error, ProducerName name) mutable {
                             if (error != KafkaError::kNone) {
                               return reply.Send(ProducerIdErrorResponse(
                                   ForVersion(error, version, kInitProducerFencedVersion)));
                             }
                             InitProducerIdResponse response;
                             response.producer_id = name.id.value();
                             response.producer_epoch = name.epoch.value();
                             reply.Send(response);
                           });
}

}  // namespace

void ServeInitProducerId(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, InitProducerId);
}

}  // namespace quorate
