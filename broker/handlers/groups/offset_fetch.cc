// OffsetFetch (9): the committed offsets of one group (up to version 7) or of many.
#include "proto/kafka/messages/offset_fetch.h"

#include <optional>
#include <string>
#include <vector>

#include "broker/control/image_view.h"
#include "broker/group/group_coordinator.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topic_rights.h"
#include "metadata/deleted_topics.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::OffsetFetchRequest;
using kafka::OffsetFetchResponse;

constexpr int16_t kTopLevelErrorVersion = 2;
constexpr int16_t kManyGroupsVersion = 8;
constexpr int16_t kOffsetFetchTopicIdVersion = 10;

// A topic as asked for.
struct AskedTopic {
  std::string name;
  Uuid id;
  // Why its offsets are not told. If its id is unknown, it has no name.
  KafkaError refusal = KafkaError::kNone;
  std::vector<int32_t> partitions;
};

template <typename Partition>
void FillCommittedOffset(const MetadataImage& image, const OffsetKey& key,
                         const std::optional<CommittedOffset>& offset, Partition* out) {
  out->partition_index = key.partition;
  out->committed_offset = -1;
  out->committed_leader_epoch = -1;
  out->metadata = "";
  if (!offset.has_value()) return;
  // The topic was deleted and created anew since: its offsets mean nothing in the new one.
  const TopicImage* topic = image.FindTopicByName(key.topic);
  if (topic != nullptr && !offset->topic_id.is_zero() && offset->topic_id != topic->id) return;
  out->committed_offset = offset->offset;
  out->committed_leader_epoch = offset->leader_epoch;
  out->metadata = offset->metadata;
}

// Fills `topics` (elements with name, topic_id or not, partitions) for one group. With an error
// every partition asked for has it; with `stable` those whose offset is about to change are to be
// asked for again. Returns the error of the group as a whole.
template <typename Topics, typename SetId>
KafkaError FetchGroup(ImageView* images, GroupCoordinator* groups, Access& access,
                      const std::string& group_id, bool stable,
                      const std::optional<std::vector<AskedTopic>>& asked, SetId set_id,
                      Topics* topics) {
  const ImagePtr image = images->image();
  const bool allowed = access.AllowsGroup(AclOperation::kDescribe, group_id);
  GroupCoordinator::FetchedOffsets fetched;
  fetched.error = KafkaError::kGroupAuthorizationFailed;
  if (!asked.has_value()) {
    if (allowed) fetched = groups->FetchOffsets(group_id, std::nullopt);
    for (const auto& [key, offset] : fetched.offsets) {
      if (offset && IsDeletedTopic(*image, offset->topic_id)) continue;
      if (!access.Shows(AclOperation::kDescribe, ResourceType::kTopic, key.topic)) continue;
      if (topics->empty() || topics->back().name != key.topic) {
        const TopicImage* topic = image->FindTopicByName(key.topic);
        auto& out = topics->emplace_back();
        out.name = key.topic;
        set_id(&out, topic == nullptr ? Uuid() : topic->id);
      }
      auto& partition = topics->back().partitions.emplace_back();
      const bool unstable = stable && fetched.unstable.contains(key);
      FillCommittedOffset(*image, key, unstable ? std::nullopt : offset, &partition);
      if (unstable) partition.error_code = Code(KafkaError::kUnstableOffsetCommit);
    }
    return fetched.error;
  }
  std::vector<OffsetKey> keys;
  for (const AskedTopic& topic : *asked) {
    for (const int32_t partition : topic.partitions) keys.push_back({topic.name, partition});
  }
  if (allowed) fetched = groups->FetchOffsets(group_id, keys);
  size_t next = 0;
  for (const AskedTopic& topic : *asked) {
    auto& out = topics->emplace_back();
    out.name = topic.name;
    set_id(&out, topic.id);
    for (size_t i = 0; i < topic.partitions.size(); ++i, ++next) {
      auto& partition = out.partitions.emplace_back();
      KafkaError error = fetched.error;
      if (error == KafkaError::kNone && topic.refusal != KafkaError::kNone) {
        error = topic.refusal;
      } else if (error == KafkaError::kNone && stable && fetched.unstable.contains(keys[next])) {
        error = KafkaError::kUnstableOffsetCommit;
      }
      FillCommittedOffset(*image, keys[next],
                          error == KafkaError::kNone ? fetched.offsets[next].second : std::nullopt,
                          &partition);
      partition.error_code = Code(error);
    }
  }
  return fetched.error;
}

// Why the offsets of a topic are not told that is named by its name. There may be some of a topic
// that is gone.
KafkaError OffsetTopicError(Access& access, const std::string& topic) {
  return access.AllowsTopic(AclOperation::kDescribe, topic) ? KafkaError::kNone
                                                            : KafkaError::kTopicAuthorizationFailed;
}

OffsetFetchResponse FetchOne(ImageView* images, GroupCoordinator* groups, Access& access,
                             int16_t version, const OffsetFetchRequest& request) {
  std::optional<std::vector<AskedTopic>> asked;
  if (request.topics.has_value()) {
    asked.emplace();
    for (const auto& topic : *request.topics) {
      asked->push_back(
          {topic.name, Uuid(), OffsetTopicError(access, topic.name), topic.partition_indexes});
    }
  }
  OffsetFetchResponse response;
  const KafkaError error = FetchGroup(
      images, groups, access, request.group_id, request.require_stable, asked,
      [](auto*, const Uuid&) {}, &response.topics);
  response.error_code = Code(error);
  if (error != KafkaError::kNone && version >= kTopLevelErrorVersion) response.topics.clear();
  return response;
}

OffsetFetchResponse FetchMany(ImageView* images, GroupCoordinator* groups, Access& access,
                              int16_t version, const OffsetFetchRequest& request) {
  const ImagePtr image = images->image();
  const bool by_id = version >= kOffsetFetchTopicIdVersion;
  OffsetFetchResponse response;
  for (const auto& group : request.groups) {
    std::optional<std::vector<AskedTopic>> asked;
    if (group.topics.has_value()) {
      asked.emplace();
      for (const auto& topic : *group.topics) {
        AskedTopic& out = asked->emplace_back();
        out.name = topic.name;
        out.id = topic.topic_id;
        out.partitions = topic.partition_indexes;
        if (!by_id) {
          out.refusal = OffsetTopicError(access, topic.name);
          continue;
        }
        const TopicImage* known = image->FindTopic(topic.topic_id);
        out.refusal = CheckById(access, AclOperation::kDescribe, known);
        out.name = known == nullptr ? "" : known->name;
      }
    }
    auto& out = response.groups.emplace_back();
    out.group_id = group.group_id;
    KafkaError error = FetchGroup(
        images, groups, access, group.group_id, request.require_stable, asked,
        [](auto* topic, const Uuid& id) { topic->topic_id = id; }, &out.topics);
    if (error == KafkaError::kNone)
      error = groups->CheckFetch(group.group_id, group.member_id, group.member_epoch);
    out.error_code = Code(error);
    if (error != KafkaError::kNone) out.topics.clear();
    // All were asked for: a topic that is gone has no id to be named by.
    if (by_id && !asked.has_value()) {
      std::erase_if(out.topics, [](const auto& topic) { return topic.topic_id.is_zero(); });
    }
  }
  return response;
}

void OffsetFetch(const RequestContext& context, const OffsetFetchRequest& request,
                 Reply<OffsetFetchResponse> reply, ImageView* images, GroupCoordinator* groups) {
  const int16_t version = context.version();
  Access& access = reply.access();
  if (version < kManyGroupsVersion) {
    return reply.Send(FetchOne(images, groups, access, version, request));
  }
  access.AsksForEach(request.groups);
  reply.Send(FetchMany(images, groups, access, version, request));
}

}  // namespace

void ServeOffsetFetch(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, OffsetFetch);
}

}  // namespace quorate
