// Fetch (1): incremental sessions, long polling, file slices straight to the socket. A replica id
// is honoured on the replication listener alone (scenario B13).
#include "proto/kafka/messages/fetch.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/control/broker_config.h"
#include "broker/control/image_view.h"
#include "broker/handlers/connected_clients.h"
#include "broker/handlers/records/client_rack.h"
#include "broker/handlers/records/fetch_rights.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topics/topic_rules.h"
#include "broker/readings/traffic.h"
#include "broker/replica/fetch/fetch_session.h"
#include "broker/replica/replica_api.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::ErrorFor;
using kafka::FetchRequest;
using kafka::FetchResponse;
using kafka::KafkaError;
using PartitionData = FetchResponse::PartitionData;

constexpr int16_t kFirstWithTopicIds = 13;
constexpr int16_t kFirstWithRacks = 11;
constexpr int16_t kFirstWithTopLevelError = 7;
constexpr int16_t kFirstWithStorageError = 6;

// A partition that was refused before anything was read.
struct RejectedPartition {
  std::string topic;
  Uuid topic_id;
  int32_t partition = 0;
  KafkaError error = KafkaError::kNone;
};

// One fetch on its way.
struct FetchCall {
  FetchCall(const RequestContext& context, ImageView* images, FetchSessionCache* sessions,
            Reply<FetchResponse>&& reply)
      : images(images),
        sessions(sessions),
        connection(context.connection),
        version(context.version()),
        reply(std::move(reply)) {}

  ImageView* images;
  FetchSessionCache* sessions;
  std::shared_ptr<const ConnectionInfo> connection;
  int16_t version;
  bool is_follower = false;
  Isolation isolation = Isolation::kReadUncommitted;
  Reply<FetchResponse> reply;
  FetchId parked_as = FetchId::kNone;  // if it has to wait
  StuckClients* stuck = nullptr;       // only for a consumer that names its rack
  // Only for a consumer that waits for records, unlike a tool that looks at some.
  FetchPositions* positions = nullptr;
  const Clock* clock = nullptr;  // with `positions`
  FetchSessionContext session;   // without its partitions, once they are being read
  // Of this request's topics, before topic ids.
  absl::InlinedVector<std::pair<Uuid, std::string>, 1> names;
  std::vector<RejectedPartition> refused;
  std::vector<FetchPartitionResult> forbidden;  // partitions of the session
};

// Waiting fetches by connection, to be dropped with it.
class ParkedFetches {
 public:
  explicit ParkedFetches(ReplicaApi* replicas) : replicas_(replicas) {}
  void Add(uint64_t connection, FetchId id) { parked_[connection].insert(id); }
  void Remove(uint64_t connection, FetchId id) {
    auto found = parked_.find(connection);
    if (found == parked_.end()) return;
    found->second.erase(id);
    if (found->second.empty()) parked_.erase(found);
  }
  void OnClosed(uint64_t connection) {
    auto node = parked_.extract(connection);
    if (node.empty()) return;
    for (FetchId id : node.mapped()) replicas_->CancelFetch(id);
  }

 private:
  ReplicaApi* const replicas_;
  std::map<uint64_t, std::set<FetchId>> parked_;
};

// As in Kafka, where the aborted transactions are null once a partition was looked at.
bool WasLookedAt(KafkaError error) {
  return error != KafkaError::kUnknownTopicId && error != KafkaError::kUnknownTopicOrPartition &&
         error != KafkaError::kTopicAuthorizationFailed;
}

void SetUnread(PartitionData* out, int32_t partition, KafkaError error) {
  out->partition_index = partition;
  out->error_code = Code(error);
  out->high_watermark = -1;
  out->last_stable_offset = -1;
  out->log_start_offset = -1;
}

// The place for a partition of this topic: the last topic's, if it is the same one.
PartitionData* AddPartition(FetchResponse* response, const std::string& name, const Uuid& id) {
  auto& topics = response->responses;
  if (topics.empty() || topics.back().topic_id != id || topics.back().topic != name) {
    auto& topic = topics.emplace_back();
    topic.topic = name;
    topic.topic_id = id;
  }
  return &topics.back().partitions.emplace_back();
}

void FillFetchedPartition(const FetchCall& call, FetchPartitionResult& result, PartitionData* out,
                          std::set<NodeId>* new_leaders) {
  out->preferred_read_replica = result.preferred_replica.value();
  if (!result.status.ok()) {
    KafkaError error =
        call.version < kFirstWithTopicIds ? ErrorByName(result.status) : ErrorFor(result.status);
    if (error == KafkaError::kKafkaStorageError && call.version < kFirstWithStorageError) {
      error = KafkaError::kNotLeaderOrFollower;
    }
    SetUnread(out, result.partition.partition.value(), error);
    if (WasLookedAt(error)) out->aborted_transactions.reset();
    out->high_watermark = result.high_watermark.value();
    out->last_stable_offset = result.last_stable_offset.value();
    out->log_start_offset = result.log_start_offset.value();
    if (result.current_leader.leader != kNoNode) {
      out->current_leader.leader_id = result.current_leader.leader.value();
      out->current_leader.leader_epoch = result.current_leader.epoch.value();
      new_leaders->insert(result.current_leader.leader);
    }
    return;
  }
  out->partition_index = result.partition.partition.value();
  out->high_watermark = result.high_watermark.value();
  out->last_stable_offset = result.last_stable_offset.value();
  out->log_start_offset = result.log_start_offset.value();
  if (result.diverging.has_value()) {
    out->diverging_epoch.epoch = result.diverging->epoch.value();
    out->diverging_epoch.end_offset = result.diverging->end_offset.value();
  }
  out->aborted_transactions.reset();
  if (call.isolation == Isolation::kReadCommitted) {
    auto& aborted = out->aborted_transactions.emplace();
    for (const AbortedTransaction& transaction : result.aborted) {
      auto& entry = aborted.emplace_back();
      entry.producer_id = transaction.producer_id.value();
      entry.first_offset = transaction.first_offset.value();
    }
  }
  out->times_right_from = result.times_right_from.value();
  out->gaps_to = result.gaps_to.value();
  out->purged_to = result.purged_to.value();
  out->compacted_to = result.compacted_to.value();
  out->trimmed_producers = std::move(result.trimmed_producers);
  for (FileSlice& slice : result.records) out->records.Add(std::move(slice));
}

// Withholds the records if the client is over its quota. Its session offers them again.
void ApplyFetchQuota(QuotaMeter& quota, FetchResult* result) {
  int64_t bytes = 0;
  for (const FetchPartitionResult& partition : result->partitions) bytes += partition.record_bytes;
  if (quota.AdmitFetch(bytes)) return;
  for (FetchPartitionResult& partition : result->partitions) {
    if (partition.record_bytes == 0) continue;
    partition.records.clear();
    partition.aborted.clear();
    partition.record_bytes = 0;
    partition.is_quiet = false;
    partition.gaps_to = kNoOffset;  // or a backup would take the records for compacted away
  }
}

void RespondToFetch(FetchCall& call, FetchResult result) {
  if (QuotaMeter* const quota = call.reply.quota()) ApplyFetchQuota(*quota, &result);
  if (call.stuck != nullptr) {
    for (const FetchPartitionResult& partition : result.partitions) {
      call.stuck->OnFetched(call.connection->id, partition.partition, partition.preferred_replica,
                            *call.images->image());
    }
  }
  if (call.positions != nullptr && call.reply.wanted()) {
    for (const FetchPartitionResult& sent : result.partitions) {
      if (sent.record_bytes > 0 && sent.offsets > 0)
        call.positions->OnSent(call.connection->id, sent.partition, sent.offsets,
                               call.clock->Now());
    }
  }
  std::move(call.forbidden.begin(), call.forbidden.end(), std::back_inserter(result.partitions));
  call.sessions->Finish(call.session, &result);
  const ImagePtr image = call.images->image();
  FetchResponse response;
  response.session_id = call.session.session_id;
  response.takes_durable_offset = call.is_follower;
  std::set<NodeId> new_leaders;
  for (const RejectedPartition& refused : call.refused) {
    SetUnread(AddPartition(&response, refused.topic, refused.topic_id), refused.partition,
              refused.error);
  }
  const std::string no_name;
  std::map<Uuid, std::string> names;  // made only if a topic has gone meanwhile
  for (FetchPartitionResult& partition : result.partitions) {
    const std::string* name = &no_name;
    if (call.version < kFirstWithTopicIds) {
      const TopicImage* topic = image->FindTopic(partition.partition.topic_id);
      if (topic == nullptr && names.empty()) names.insert(call.names.begin(), call.names.end());
      const auto named = names.find(partition.partition.topic_id);
      if (topic != nullptr) {
        name = &topic->name;
      } else if (named != names.end()) {
        name = &named->second;
      } else {
        // The session knows a topic that is gone, and this version has no way to name it: a full
        // request by name will tell.
        return call.reply.Refuse(KafkaError::kFetchSessionIdNotFound);
      }
    }
    FillFetchedPartition(
        call, partition,
        AddPartition(&response, *name,
                     call.version < kFirstWithTopicIds ? Uuid() : partition.partition.topic_id),
        &new_leaders);
  }
  AddEndpoints(*image, new_leaders, *call.connection, &response);
  call.reply.Send(response);
}

// Tells `error` at the top, or at every partition where the version has no top.
void RefuseAll(const RequestContext& context, const FetchRequest& request, KafkaError error,
               Reply<FetchResponse> reply) {
  reply.access().NeedsNothing();  // whoever it is hears only of the request
  FetchResponse response;
  if (context.version() >= kFirstWithTopLevelError) {
    response.error_code = Code(error);
  } else {
    for (const auto& topic : request.topics) {
      for (const auto& partition : topic.partitions) {
        SetUnread(AddPartition(&response, topic.topic, topic.topic_id), partition.partition, error);
      }
    }
  }
  reply.Send(response);
}

FetchPartition ToFetchPartition(const Uuid& id, const FetchRequest::FetchPartition& asked) {
  FetchPartition out;
  out.partition = {id, PartitionIndex(asked.partition)};
  out.current_leader_epoch = LeaderEpoch(asked.current_leader_epoch);
  out.fetch_offset = Offset(asked.fetch_offset);
  out.last_fetched_epoch = LeaderEpoch(asked.last_fetched_epoch);
  out.log_start_offset = Offset(asked.log_start_offset);
  out.durable_offset = Offset(asked.durable_offset);
  out.max_bytes = asked.partition_max_bytes;
  out.high_watermark = Offset(asked.high_watermark);
  out.wants_producers = asked.wants_producers;
  return out;
}

// Turns the request's topics into ids; those that cannot be go to call.refused.
FetchSessionRequest ToSessionRequest(const FetchRequest& request, bool follower, FetchCall* call) {
  const MetadataImage& image = *call->images->image();
  const bool by_id = call->version >= kFirstWithTopicIds;
  Access& access = call->reply.access();
  const bool is_open = access.IsOpen();
  FetchSessionRequest out;
  out.session_id = request.session_id;
  out.session_epoch = request.session_epoch;
  out.follower = follower;
  out.metadata = image.index();
  for (const auto& topic : request.topics) {
    Uuid id = topic.topic_id;
    KafkaError refusal = KafkaError::kUnknownTopicId;  // if there is no id
    if (!by_id) {
      const TopicImage* found = image.FindTopicByName(topic.topic);
      id = found == nullptr ? Uuid() : found->id;
      refusal = KafkaError::kUnknownTopicOrPartition;
      // Of those that are there TakeForbidden asks.
      if (!is_open && found == nullptr && !access.AllowsTopic(AclOperation::kRead, topic.topic)) {
        refusal = KafkaError::kTopicAuthorizationFailed;
      }
      call->names.emplace_back(id, topic.topic);
    }
    for (const auto& partition : topic.partitions) {
      if (id.is_zero()) {
        call->refused.push_back({topic.topic, topic.topic_id, partition.partition, refusal});
      } else {
        out.partitions.push_back(ToFetchPartition(id, partition));
      }
    }
  }
  for (const auto& topic : request.forgotten_topics_data) {
    Uuid id = topic.topic_id;
    if (!by_id) {
      const TopicImage* found = image.FindTopicByName(topic.topic);
      if (found == nullptr) continue;
      id = found->id;
    }
    for (int32_t partition : topic.partitions) {
      out.forgotten.push_back({id, PartitionIndex(partition)});
    }
  }
  return out;
}

// Whether the client's rights to what it reads are looked at; `again`: after it waited for records.
bool IsJudged(FetchCall& call, bool again) {
  Access& access = call.reply.access();
  if (access.IsOpen()) return false;
  if (again) return !MUTANT("parked-fetches-keep-rights");
  const bool keeps = MUTANT("sessions-keep-rights") && call.session.incremental;
  if (keeps) access.NeedsNothing();
  return !keeps;
}

// What the request says about its sender.
FetchSpec SpecOfSender(const RequestContext& context, const FetchRequest& request, int32_t replica,
                       const BrokerConfig& config, const MetadataImage& image) {
  const bool follower = replica >= 0;
  FetchSpec spec;
  spec.internal = context.internal();
  spec.replica = follower ? NodeId(replica) : kNoNode;
  spec.replica_epoch = BrokerEpoch(follower ? request.replica_state.replica_epoch : -1);
  spec.any_replica = replica == kLooksIntoReplicas;
  spec.of_console = context.header.client_id == kConsoleClientId;
  spec.for_backup = request.for_backup;
  spec.may_use_follower = context.version() >= kFirstWithRacks && !follower && !spec.internal &&
                          !spec.any_replica && !spec.of_console && !spec.for_backup;
  if (!spec.may_use_follower) return spec;
  spec.locality = LocalityOf(request.rack_id, config);
  spec.nearby = BrokersNear(request.rack_id, context.connection->listener, config, image);
  spec.connection = context.connection->id;
  return spec;
}

void NoteConsumer(const RequestContext& context, const FetchRequest& request,
                  const FetchSessionRequest& session, ConnectedClients* clients, const Clock* clock,
                  FetchCall* call) {
  const uint64_t connection = context.connection->id;
  for (size_t i = 0; i < std::min(session.partitions.size(), ConnectedClients::kMostTopics); ++i)
    clients->OnTopic(connection, session.partitions[i].partition.topic_id);
  if (request.max_wait_ms <= 0 || context.internal()) return;
  call->positions = &clients->positions();
  call->clock = clock;
  for (const FetchPartition& asked : session.partitions) {
    // Otherwise made-up partitions could use up the room of real ones.
    if (call->images->image()->FindPartition(asked.partition) != nullptr)
      call->positions->OnAsked(connection, asked.partition, asked.fetch_offset, context.received);
  }
}

void Fetch(const RequestContext& context, const FetchRequest& request, Reply<FetchResponse> reply,
           const std::shared_ptr<ParkedFetches>& parked, const BrokerConfig* config,
           ImageView* images, ReplicaApi* replicas, FetchSessionCache* sessions,
           ConnectedClients* clients, const Clock* clock) {
  const bool old_field = context.version() < 15 && !MUTANT("ignore-old-replica-ids");
  const int32_t replica = old_field ? request.replica_id : request.replica_state.replica_id;
  const bool follower = replica >= 0;
  const NodeId proven = context.connection->node;
  const bool pretends = proven != kNoNode && proven != NodeId(replica);
  if (follower && (!context.internal() || pretends) && !MUTANT("believe-replica-ids")) {
    return RefuseAll(context, request, KafkaError::kClusterAuthorizationFailed, std::move(reply));
  }
  if (request.cluster_id.has_value() && *request.cluster_id != config->cluster_id) {
    return RefuseAll(context, request, KafkaError::kInconsistentClusterId, std::move(reply));
  }
  auto call = std::make_shared<FetchCall>(context, images, sessions, std::move(reply));
  call->is_follower = follower;
  if (request.isolation_level == 1) call->isolation = Isolation::kReadCommitted;
  const uint64_t connection = context.connection->id;
  FetchSessionRequest session = ToSessionRequest(request, follower, call.get());
  if (!follower) NoteConsumer(context, request, session, clients, clock, call.get());
  if (follower) replicas->CompleteFetchOf(NodeId(replica));
  call->session = call->refused.empty()
                      ? sessions->Begin(connection, std::move(session))
                      : sessions->BeginSessionless(connection, std::move(session));
  if (!call->session.error.ok()) {
    return RefuseAll(context, request, ErrorFor(call->session.error), std::move(call->reply));
  }
  FetchSpec spec = SpecOfSender(context, request, replica, *config, *images->image());
  if (spec.may_use_follower && !request.rack_id.empty()) call->stuck = &clients->stuck();
  spec.isolation = call->isolation;
  spec.partitions = std::move(call->session.partitions);
  spec.session = std::move(call->session.others);
  if (IsJudged(*call, /*again=*/false)) {
    call->forbidden = TakeForbidden(*images->image(), call->reply.access(), &spec.partitions);
  }
  // An error is told at once.
  const bool has_error = !call->refused.empty() || !call->forbidden.empty();
  spec.max_wait = has_error ? Millis(0) : Millis(std::max(0, request.max_wait_ms));
  // A client that has gone must not keep its connection for days.
  spec.max_wait = std::min<Micros>(spec.max_wait, config->connections_max_idle);
  spec.max_bytes = std::max(0, request.max_bytes);
  if (!follower) spec.max_bytes = std::min(spec.max_bytes, config->fetch_max_bytes);
  if (context.quota != nullptr && context.quota->Limits(kFetchQuota))
    spec.max_bytes = std::min(spec.max_bytes, context.quota->FetchAllowance());
  spec.min_bytes = std::clamp(request.min_bytes, 0, spec.max_bytes);
  auto answer = [call, parked, connection](FetchResult result) {
    const bool has_waited = call->parked_as != FetchId::kNone;
    if (has_waited) parked->Remove(connection, call->parked_as);
    if (has_waited && IsJudged(*call, /*again=*/true)) {
      HideForbidden(*call->images->image(), call->reply.access(), &result.partitions);
    }
    RespondToFetch(*call, std::move(result));
  };
  call->parked_as = replicas->Fetch(std::move(spec), std::move(answer));
  if (call->parked_as != FetchId::kNone) parked->Add(connection, call->parked_as);
}

}  // namespace

void ServeFetch(HandlerRegistry& registry, const BrokerParts& parts) {
  auto* const replicas = std::get<ReplicaApi*>(parts);
  auto* const sessions = std::get<FetchSessionCache*>(parts);
  auto parked = std::make_shared<ParkedFetches>(replicas);
  registry.OnClosed([parked, sessions](uint64_t connection) {
    parked->OnClosed(connection);
    sessions->OnConnectionClosed(connection);
  });
  registry.Register<FetchRequest, FetchResponse>(
      Listeners::kBoth, Rights::kAsked,
      [parked, replicas, sessions, clients = &registry.connected(),
       loop = std::get<EventLoop*>(parts), config = std::get<const BrokerConfig*>(parts),
       images = std::get<ImageView*>(parts)](
          const RequestContext& context, const FetchRequest& request, Reply<FetchResponse> reply) {
        Fetch(context, request, std::move(reply), parked, config, images, replicas, sessions,
              clients, &loop->clock());
      });
}

}  // namespace quorate
