// TxnOffsetCommit (28): offsets that count once their transaction is committed.
#include "proto/kafka/messages/txn_offset_commit.h"

#include <chrono>
#include <utility>
#include <vector>

#include "broker/control/image_view.h"
#include "broker/group/group_coordinator.h"
#include "broker/handlers/groups/offset_entries.h"
#include "broker/handlers/serve.h"
#include "broker/txn/transaction_gate.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::TxnOffsetCommitRequest;
using kafka::TxnOffsetCommitResponse;
using TxnEntries = OffsetEntries<TxnOffsetCommitResponse::TxnOffsetCommitResponseTopic>;

constexpr int16_t kLoadInProgressVersion = 2;
constexpr int16_t kCommitAbortableVersion = 4;
constexpr int16_t kCommitAddsPartitionsVersion = 5;
constexpr int16_t kCommitByTopicIdVersion = 6;
constexpr Micros kPatience = std::chrono::seconds(2);

// Why the client may not commit offsets of this group in this transaction; kNone if it may.
KafkaError TxnCommitError(const TxnOffsetCommitRequest& request, Access& access) {
  if (!access.AllowsTransaction(AclOperation::kWrite, request.transactional_id)) {
    return KafkaError::kTransactionalIdAuthorizationFailed;
  }
  return access.AllowsGroup(AclOperation::kRead, request.group_id)
             ? KafkaError::kNone
             : KafkaError::kGroupAuthorizationFailed;
}

CommitRequest ToTxnCommit(const MetadataImage& image, int16_t version,
                          const TxnOffsetCommitRequest& request, Access& access,
                          TxnEntries* entries) {
  CommitRequest commit;
  commit.group_id = request.group_id;
  commit.generation = request.generation_id_or_member_epoch;
  commit.member_id = request.member_id;
  commit.instance_id = request.group_instance_id;
  const bool by_id = version >= kCommitByTopicIdVersion;
  if (by_id) commit.unknown_group = KafkaError::kGroupIdNotFound;
  commit.knows_member_epochs = by_id;
  entries->Add(image, request.topics, by_id, access, TxnCommitError(request, access), &commit);
  return commit;
}

// Why the offsets were not let in, as clients know it from here.
KafkaError ErrorOf(const absl::Status& refused, int16_t version) {
  switch (const KafkaError error = kafka::ErrorFor(refused)) {
    case KafkaError::kNotLeaderOrFollower:
      return KafkaError::kNotCoordinator;
    case KafkaError::kNotEnoughReplicas:
      return version >= kLoadInProgressVersion ? KafkaError::kCoordinatorLoadInProgress
                                               : KafkaError::kCoordinatorNotAvailable;
    case KafkaError::kTransactionAbortable:
      return version >= kCommitAbortableVersion ? error : KafkaError::kInvalidTxnState;
    default:
      return error;
  }
}

void TxnOffsetCommit(const RequestContext& context, const TxnOffsetCommitRequest& request,
                     Reply<TxnOffsetCommitResponse> reply, ImageView* images, TransactionGate* gate,
                     GroupCoordinator* groups) {
  const int16_t version = context.version();
  const ImagePtr image = images->image();
  TxnEntries entries;
  CommitRequest commit = ToTxnCommit(*image, version, request, reply.access(), &entries);
  const size_t count = commit.entries.size();
  auto answer = [entries = std::move(entries),
                 reply = std::move(reply)](const std::vector<KafkaError>& errors) mutable {
    TxnOffsetCommitResponse response;
    response.topics = std::move(entries).Finish(errors);
    reply.Send(response);
  };
  if (count == 0) return answer({});
  if (request.group_id.empty()) return answer(std::vector(count, KafkaError::kInvalidGroupId));
  const TopicImage* const topic = image->FindTopicByName(kOffsetsTopic);
  if (topic == nullptr) return answer(std::vector(count, KafkaError::kNotCoordinator));
  const TransactionWriter writer{request.transactional_id, ProducerId(request.producer_id),
                                 ProducerEpoch(request.producer_epoch),
                                 version >= kCommitAddsPartitionsVersion};
  gate->Admit(
      writer, {topic->id, groups->PartitionFor(request.group_id)}, kPatience,
      [groups, version, writer, commit = std::move(commit),
       answer = std::move(answer)](absl::StatusOr<Admission> admission) mutable {
        if (!admission.ok()) {
          return answer(std::vector(commit.entries.size(), ErrorOf(admission.status(), version)));
        }
        commit.transaction = {writer.producer_id, writer.producer_epoch, admission->expected_epoch,
                              admission->coordinator_asked_at};
        groups->Commit(commit, std::move(answer));
      });
}

}  // namespace

void ServeTxnOffsetCommit(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, TxnOffsetCommit);
}

}  // namespace quorate
