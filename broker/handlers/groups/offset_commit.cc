// OffsetCommit (8): answered once the offsets are safe.
#include "proto/kafka/messages/offset_commit.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "broker/control/image_view.h"
#include "broker/group/group_coordinator.h"
#include "broker/handlers/connected_clients.h"
#include "broker/handlers/groups/offset_entries.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topic_rights.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::OffsetCommitRequest;
using kafka::OffsetCommitResponse;
using Entries = OffsetEntries<OffsetCommitResponse::OffsetCommitResponseTopic>;

constexpr int16_t kGroupIdNotFoundVersion = 9;
constexpr int16_t kTopicIdVersion = 10;
// Longer retentions than a hundred years are as good as this, and cannot overflow.
constexpr int64_t kRetentionMsMax = INT64_C(100) * 365 * 24 * 3600 * 1000;

CommitRequest ToCommit(const MetadataImage& image, int16_t version,
                       const OffsetCommitRequest& request, Access& access, Entries* entries) {
  CommitRequest commit;
  commit.group_id = request.group_id;
  commit.generation = request.generation_id_or_member_epoch;
  commit.member_id = request.member_id;
  commit.instance_id = request.group_instance_id;
  if (version >= kGroupIdNotFoundVersion) commit.unknown_group = KafkaError::kGroupIdNotFound;
  if (request.retention_time_ms >= 0) {
    commit.retention = Millis(std::min(request.retention_time_ms, kRetentionMsMax));
  }
  const bool by_id = version >= kTopicIdVersion;
  const bool allowed = access.AllowsGroup(AclOperation::kRead, request.group_id);
  for (const auto& asked : request.topics) {
    const TopicImage* const topic =
        by_id ? image.FindTopic(asked.topic_id) : image.FindTopicByName(asked.name);
    KafkaError refusal = KafkaError::kGroupAuthorizationFailed;
    if (allowed) {
      refusal = by_id ? CheckById(access, AclOperation::kRead, topic)
                      : CheckByName(access, AclOperation::kRead, asked.name, topic);
    }
    auto& out = entries->Add(asked.partitions, topic, refusal, &commit);
    out.name = asked.name;
    out.topic_id = asked.topic_id;
  }
  return commit;
}

void OffsetCommit(const RequestContext& context, const OffsetCommitRequest& request,
                  Reply<OffsetCommitResponse> reply, ImageView* images, GroupCoordinator* groups,
                  ConnectedClients* clients) {
  clients->OnGroup(context.connection->id, request.group_id);
  Entries entries;
  const CommitRequest commit =
      ToCommit(*images->image(), context.version(), request, reply.access(), &entries);
  auto answer = [entries = std::move(entries),
                 reply = std::move(reply)](const std::vector<KafkaError>& errors) mutable {
    OffsetCommitResponse response;
    response.topics = std::move(entries).Finish(errors);
    reply.Send(response);
  };
  if (commit.entries.empty()) return answer({});
  groups->Commit(commit, std::move(answer));
}

}  // namespace

void ServeOffsetCommit(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, OffsetCommit);
}

}  // namespace quorate
