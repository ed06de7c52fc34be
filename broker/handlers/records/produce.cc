// Produce (0): appends one batch per partition and answers when all partitions have. The batches
// stay slices of the frame the socket was read into; their records are read where they are
// appended.
#include "proto/kafka/messages/produce.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/control/image_view.h"
#include "broker/handlers/connected_clients.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topic_rights.h"
#include "broker/handlers/topics/topic_rules.h"
#include "broker/replica/leader/batch_intake.h"
#include "broker/replica/replica_api.h"
#include "broker/txn/transaction_gate.h"
#include "metadata/schema_registry.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::ErrorFor;
using kafka::KafkaError;
using kafka::ProduceRequest;
using kafka::ProduceResponse;
using PartitionResponse = ProduceResponse::PartitionProduceResponse;

constexpr int16_t kZstdVersion = 7;
constexpr int16_t kAbortableVersion = 11;
constexpr int16_t kAddsPartitionsVersion = 12;
// How long a coordinator may take to let a transaction's records in: clients repeat what is
// refused.
constexpr Micros kGatePatience = std::chrono::seconds(2);

// The answer while its partitions come in.
struct Gather {
  Gather(const RequestContext& context, EventLoop* loop, ImageView* images, StuckClients* stuck,
         int16_t acks, Reply<ProduceResponse>&& reply)
      : loop(loop),
        images(images),
        stuck(stuck),
        connection(context.connection),
        version(context.version()),
        acks(acks),
        reply(std::move(reply)) {}

  EventLoop* loop;
  ImageView* images;
  StuckClients* stuck;
  std::shared_ptr<const ConnectionInfo> connection;
  int16_t version;
  int16_t acks;
  Reply<ProduceResponse> reply;
  ProduceResponse response;
  size_t missing = 0;
  bool failed = false;
  std::set<NodeId> new_leaders;  // named in errors; their addresses are told (KIP-951)
};

void Refuse(Gather& gather, PartitionResponse& out, KafkaError error, const std::string& message) {
  gather.failed = true;
  out.error_code = Code(error);
  out.base_offset = -1;
  if (!message.empty()) out.error_message = message;
}

void Fill(Gather& gather, PartitionResponse& out, const AppendOutcome& outcome) {
  if (!outcome.status.ok()) {
    KafkaError error = gather.version < 13 ? ErrorByName(outcome.status) : ErrorFor(outcome.status);
    // A closed topic had another name. Who holds to its id means the topic that has the name now,
    // and looks it up again.
    if (error == KafkaError::kPolicyViolation && gather.version >= 13) {
      error = KafkaError::kUnknownTopicId;
    }
    if (error == KafkaError::kTransactionAbortable && gather.version < kAbortableVersion) {
      error = KafkaError::kInvalidTxnState;
    }
    Refuse(gather, out, error, std::string(outcome.status.message()));
    for (const int32_t record : RecordsToBlame(outcome.status)) {
      auto& blamed = out.record_errors.emplace_back();
      blamed.batch_index = record;
      blamed.batch_index_error_message = std::string(outcome.status.message());
    }
    // Java's producer numbers its records anew after UNKNOWN_PRODUCER_ID only if it is told this.
    out.log_start_offset = outcome.log_start_offset.value();
    if (error == KafkaError::kNotLeaderOrFollower && outcome.current_leader.leader != kNoNode) {
      out.current_leader.leader_id = outcome.current_leader.leader.value();
      out.current_leader.leader_epoch = outcome.current_leader.epoch.value();
      gather.new_leaders.insert(outcome.current_leader.leader);
    }
    return;
  }
  out.base_offset = outcome.base_offset.value();
  out.log_append_time_ms = outcome.log_append_time;
  out.log_start_offset = outcome.log_start_offset.value();
}

// `topic` and `partition` are positions in the response.
void NoteNotLeader(const Gather& gather, size_t topic, size_t partition) {
  const MetadataImage& image = *gather.images->image();
  const auto& out = gather.response.responses[topic];
  const TopicImage* const found =
      gather.version >= 13 ? image.FindTopic(out.topic_id) : image.FindTopicByName(out.name);
  if (found == nullptr) return;
  gather.stuck->OnNotLeader(gather.connection->id,
                            {found->id, PartitionIndex(out.partition_responses[partition].index)},
                            image, gather.loop->Now());
}

void Finish(Gather& gather) {
  if (gather.acks == 0) {
    // The only way to tell the client is to make it look up leaders again.
    if (gather.failed) {
      gather.reply.CloseInsteadOf(gather.response,
                                  absl::UnavailableError("a produce with acks=0 failed"));
    } else {
      gather.reply.SendNothing();
    }
    return;
  }
  AddEndpoints(*gather.images->image(), gather.new_leaders, *gather.connection, &gather.response);
  gather.reply.Send(gather.response);
}

bool HasTransactionalRecords(const ProduceRequest& request) {
  for (const auto& topic : request.topic_data) {
    for (const auto& partition : topic.partition_data) {
      const auto batch = RecordBatchView::ParseHeader(partition.records.bytes().view());
      if (batch.ok() && batch->is_transactional()) return true;
    }
  }
  return false;
}

// Why the request as a whole cannot be served; kNone if it can.
std::pair<KafkaError, std::string> RefusalOf(const ProduceRequest& request) {
  if (request.acks < -1 || request.acks > 1) {
    return {KafkaError::kInvalidRequiredAcks, "acks must be -1, 0 or 1"};
  }
  if (!request.transactional_id.has_value() && HasTransactionalRecords(request)) {
    return {KafkaError::kTransactionalIdAuthorizationFailed,
            "records of a transaction need its transactional id"};
  }
  return {KafkaError::kNone, ""};
}

struct Piece {
  size_t topic = 0;
  size_t partition = 0;
  TopicPartition target;
  SharedBytes batch;
};
using Pieces = absl::InlinedVector<Piece, 4>;

bool IsZstd(const SharedBytes& bytes) {
  const auto batch = RecordBatchView::ParseHeader(bytes.view());
  return batch.ok() && batch->codec() == CompressionCodec::kZstd;
}

// Finds the partition's place, or fills in why it has none; true if there is something to append.
bool Resolve(Gather& gather, const MetadataImage& image, const TopicImage* topic,
             ProduceRequest::PartitionProduceData& data, PartitionResponse& out, Piece* piece) {
  out.index = data.index;
  if (topic == nullptr) {
    Refuse(
        gather, out,
        gather.version >= 13 ? KafkaError::kUnknownTopicId : KafkaError::kUnknownTopicOrPartition,
        "");
    return false;
  }
  const PartitionIndex index(data.index);
  if (topic->FindPartition(index) == nullptr) {
    Refuse(gather, out, KafkaError::kUnknownTopicOrPartition, "");
    return false;
  }
  if (IsInternalTopic(topic->name)) {
    Refuse(gather, out, KafkaError::kInvalidTopicException,
           "only the cluster itself writes to an internal topic");
    return false;
  }
  if (topic->name == kSchemasTopic && IsOwnedByRegistry(image, topic->name)) {
    Refuse(gather, out, KafkaError::kInvalidTopicException, kSchemasAreOwned);
    return false;
  }
  if (data.records.empty()) {
    Refuse(gather, out, KafkaError::kInvalidRecord, "a partition needs exactly one record batch");
    return false;
  }
  piece->batch = data.records.bytes();
  if (gather.version < kZstdVersion && IsZstd(piece->batch)) {
    Refuse(gather, out, KafkaError::kUnsupportedCompressionType,
           "zstd needs version 7 of Produce or a later one");
    return false;
  }
  piece->target = TopicPartition{topic->id, index};
  return true;
}

// Takes back what the client has no right to: it hears nothing else of such topics. Whether that is
// a matter of the transactional id, the batches say: the request's field may be missing.
// `is_refused`: by RefusalOf, which has looked at the batches of a request without that field.
void TakeBackForbidden(const ProduceRequest& request, bool is_refused, const MetadataImage& image,
                       Gather& gather, Pieces* pieces) {
  Access& access = gather.reply.access();
  if (access.IsOpen()) return;
  access.AsksForEach(request.topic_data);
  const bool may_write =
      (!request.transactional_id.has_value() && !is_refused) || !HasTransactionalRecords(request) ||
      (request.transactional_id.has_value() &&
       access.AllowsTransaction(AclOperation::kWrite, *request.transactional_id));
  std::set<size_t> refused;
  for (size_t t = 0; t < request.topic_data.size(); ++t) {
    const auto& data = request.topic_data[t];
    KafkaError error = gather.version >= 13
                           ? CheckById(access, AclOperation::kWrite, image.FindTopic(data.topic_id))
                           : CheckByName(access, AclOperation::kWrite, data.name,
                                         image.FindTopicByName(data.name));
    if (!may_write) error = KafkaError::kTransactionalIdAuthorizationFailed;
    if (error == KafkaError::kNone) continue;
    refused.insert(t);
    for (PartitionResponse& out : gather.response.responses[t].partition_responses) {
      const int32_t index = out.index;
      out = PartitionResponse();
      out.index = index;
      Refuse(gather, out, error, "");
    }
  }
  if (refused.empty()) return;
  const auto is_refused_piece = [&](const Piece& piece) { return refused.contains(piece.topic); };
  pieces->erase(std::remove_if(pieces->begin(), pieces->end(), is_refused_piece), pieces->end());
}

// Records of a transaction go through the gate first.
void AppendAdmitted(ReplicaApi* replicas, TransactionGate* gate,
                    const std::optional<std::string>& transactional_id, int16_t version,
                    AppendRequest append, AppendDone done) {
  const auto batch = RecordBatchView::ParseHeader(append.batches.view());
  if (!transactional_id.has_value() || !batch.ok() || !batch->is_transactional()) {
    return replicas->Append(std::move(append), std::move(done));
  }
  const TransactionWriter writer{*transactional_id, batch->producer_id(), batch->producer_epoch(),
                                 version >= kAddsPartitionsVersion};
  append.counts_from_zero = writer.adds_partitions;
  const TopicPartition partition = append.partition;
  const Micros patience = std::min(append.timeout, kGatePatience);
  gate->Admit(writer, partition, patience,
              [replicas, append = std::move(append),
               done = std::move(done)](const absl::StatusOr<Admission>& admission) mutable {
                if (admission.ok()) {
                  append.expected_epoch = admission->expected_epoch;
                  append.coordinator_asked_at = admission->coordinator_asked_at;
                } else {
                  append.refusal = admission.status();
                }
                replicas->Append(std::move(append), std::move(done));
              });
}

void Produce(const RequestContext& context, ProduceRequest request, Reply<ProduceResponse> reply,
             EventLoop* loop, ImageView* images, ReplicaApi* replicas, TransactionGate* gate,
             ConnectedClients* clients) {
  auto gather = std::make_shared<Gather>(context, loop, images, &clients->stuck(), request.acks,
                                         std::move(reply));
  const auto refusal = RefusalOf(request);
  const ImagePtr image = images->image();
  Pieces pieces;
  gather->response.responses.resize(request.topic_data.size());
  for (size_t t = 0; t < request.topic_data.size(); ++t) {
    auto& data = request.topic_data[t];
    auto& out = gather->response.responses[t];
    const TopicImage* topic = context.version() >= 13 ? image->FindTopic(data.topic_id)
                                                      : image->FindTopicByName(data.name);
    if (topic != nullptr) clients->OnTopic(context.connection->id, topic->id);
    out.name = data.name;
    out.topic_id = data.topic_id;
    out.partition_responses.resize(data.partition_data.size());
    for (size_t p = 0; p < data.partition_data.size(); ++p) {
      auto& partition = out.partition_responses[p];
      if (refusal.first != KafkaError::kNone) {
        partition.index = data.partition_data[p].index;
        Refuse(*gather, partition, refusal.first, refusal.second);
        continue;
      }
      Piece piece{t, p, {}, {}};
      if (Resolve(*gather, *image, topic, data.partition_data[p], partition, &piece)) {
        pieces.push_back(std::move(piece));
      }
    }
  }
  if (MUTANT("write-without-rights")) {
    gather->reply.access().NeedsNothing();
  } else {
    TakeBackForbidden(request, refusal.first != KafkaError::kNone, *image, *gather, &pieces);
  }
  const Micros timeout = Millis(std::max(1, request.timeout_ms));
  const std::optional<std::string> transactional_id = std::move(request.transactional_id);
  request = ProduceRequest();  // only the appends keep the frame from here on
  gather->missing = pieces.size();
  if (pieces.empty()) {
    Finish(*gather);
    return;
  }
  for (Piece& piece : pieces) {
    AppendRequest append;
    append.partition = piece.target;
    append.batches = std::move(piece.batch);
    append.acks = gather->acks;
    append.connection = context.connection->id;
    append.timeout = timeout;
    auto done = [gather, t = piece.topic, p = piece.partition](const AppendOutcome& outcome) {
      PartitionResponse& out = gather->response.responses[t].partition_responses[p];
      Fill(*gather, out, outcome);
      if (out.error_code == Code(KafkaError::kNotLeaderOrFollower)) NoteNotLeader(*gather, t, p);
      if (--gather->missing == 0) Finish(*gather);
    };
    AppendAdmitted(replicas, gate, transactional_id, gather->version, std::move(append),
                   std::move(done));
  }
}

}  // namespace

void ServeProduce(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, Produce);
}

}  // namespace quorate
