// EndTxn (26): commits or aborts; answered once that is decided for good.
#include "proto/kafka/messages/end_txn.h"

#include <utility>

#include "broker/handlers/for_version.h"
#include "broker/handlers/serve.h"
#include "broker/txn/transaction_coordinator.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::EndTxnRequest;
using kafka::EndTxnResponse;
using kafka::KafkaError;

constexpr int16_t kProducerFencedVersion = 2;
constexpr int16_t kEpochPerTransactionVersion = 5;

void EndTxn(const RequestContext& context, const EndTxnRequest& request,
            Reply<EndTxnResponse> reply, TransactionCoordinator* transactions) {
  const bool allowed =
      reply.access().AllowsTransaction(AclOperation::kWrite, request.transactional_id);
  auto answer = [version = context.version(), reply = std::move(reply)](KafkaError error,
                                                                        ProducerName name) mutable {
    EndTxnResponse response;
    response.error_code = Code(ForVersion(error, version, kProducerFencedVersion));
    if (error == KafkaError::kNone && version >= kEpochPerTransactionVersion) {
      response.producer_id = name.id.value();
      response.producer_epoch = name.epoch.value();
    }
    reply.Send(response);
  };
  if (!allowed) return answer(KafkaError::kTransactionalIdAuthorizationFailed, {});
  if (request.transactional_id.empty()) return answer(KafkaError::kInvalidRequest, {});
  transactions->End(request.transactional_id,
                    {ProducerId(request.producer_id), ProducerEpoch(request.producer_epoch)},
                    request.committed, context.version() >= kEpochPerTransactionVersion,
                    std::move(answer));
}

}  // namespace

void ServeEndTxn(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, EndTxn);
}

}  // namespace quorate
