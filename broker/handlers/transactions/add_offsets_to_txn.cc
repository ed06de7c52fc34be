// AddOffsetsToTxn (25): the transaction will commit offsets of a group.
#include "proto/kafka/messages/add_offsets_to_txn.h"

#include <string>
#include <utility>

#include "broker/group/group_coordinator.h"
#include "broker/handlers/coordinator_kind.h"
#include "broker/handlers/for_version.h"
#include "broker/handlers/serve.h"
#include "broker/txn/transaction_coordinator.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::AddOffsetsToTxnRequest;
using kafka::AddOffsetsToTxnResponse;
using kafka::KafkaError;

constexpr int16_t kAddOffsetsFencedVersion = 2;

void AddOffsetsToTxn(const RequestContext& context, const AddOffsetsToTxnRequest& request,
                     Reply<AddOffsetsToTxnResponse> reply, ImageView* images, TopicCreator* topics,
                     GroupCoordinator* groups, TransactionCoordinator* transactions) {
  const bool may_write =
      reply.access().AllowsTransaction(AclOperation::kWrite, request.transactional_id);
  const bool may_read = reply.access().AllowsGroup(AclOperation::kRead, request.group_id);
  auto answer = [version = context.version(), reply = std::move(reply)](KafkaError error) mutable {
    AddOffsetsToTxnResponse response;
    response.error_code = Code(ForVersion(error, version, kAddOffsetsFencedVersion));
    reply.Send(response);
  };
  if (!may_write) return answer(KafkaError::kTransactionalIdAuthorizationFailed);
  if (!may_read) return answer(KafkaError::kGroupAuthorizationFailed);
  if (request.transactional_id.empty()) return answer(KafkaError::kInvalidRequest);
  // A client may look for its group's coordinator, which makes the topic, only after this.
  EnsureTopic(GroupCoordinators(groups), images, topics,
              [groups, transactions, request,
               answer = std::move(answer)](const absl::Status& status) mutable {
                if (!status.ok()) return answer(KafkaError::kCoordinatorNotAvailable);
                transactions->AddPartitions(
                    request.transactional_id,
                    {ProducerId(request.producer_id), ProducerEpoch(request.producer_epoch)},
                    {{std::string(kOffsetsTopic), groups->PartitionFor(request.group_id).value()}},
                    /*for_broker=*/false, std::move(answer));
              });
}

}  // namespace

void ServeAddOffsetsToTxn(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, AddOffsetsToTxn);
}

}  // namespace quorate
