#include "controller/marker_debts.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "metadata/deleted_topics.h"
#include "metadata/features.h"
#include "metadata/internal_topics.h"
#include "metadata/kinds.h"
#include "metadata/owed_markers.h"
#include "proto/quorate/markers.pb.h"

namespace quorate {
namespace {

// REQUIRES: the marker has a topic id.
TopicPartition PartitionOf(const pb::OwedMarkerRecord& marker) {
  return {Uuid::FromBytes(marker.topic_id()), PartitionIndex(marker.partition())};
}

bool IsOwed(const MetadataImage& image, const pb::OwedMarkerRecord& marker) {
  return IsMarkerOwed(image, PartitionOf(marker), ProducerId(marker.producer_id()));
}

bool IsVoid(const MetadataImage& image, const Uuid& topic) {
  return image.FindTopic(topic) == nullptr && !IsDeletedTopic(image, topic);
}

void PutOwedMarker(const pb::OwedMarkerRecord& marker, bool gone, ChangeSet* changes) {
  pb::MetadataRecord record;
  *record.mutable_owed_marker() = marker;
  record.mutable_owed_marker()->set_gone(gone);
  changes->Add(record);
  changes->EndUnit();
}

}  // namespace

void NoteOwedMarkers(const pb::OweMarkersRequest& request, ChangeSet* changes) {
  const MetadataImage image = changes->image();
  const TopicImage* const ids = image.FindTopicByName(kTransactionTopic);
  if (ids == nullptr || FeatureLevel(image, kMetadataLevelFeature, 0) < kDisksLevel) return;
  std::map<std::string, WallMillis> deleted;
  for (const auto& topic : DeletedTopics(image)) deleted[topic.topic_id()] = topic.deleted_ms();
  for (const auto& marker : request.markers()) {
    const auto topic = deleted.find(marker.owed().topic_id());
    const PartitionState* const coordinator =
        ids->FindPartition(PartitionIndex(marker.coordinator_partition()));
    if (topic == deleted.end() || topic->second != marker.deleted_ms() || coordinator == nullptr ||
        coordinator->leader_epoch.value() != marker.owed().coordinator_epoch() ||
        IsOwed(changes->image(), marker.owed())) {
      continue;
    }
    PutOwedMarker(marker.owed(), /*gone=*/false, changes);
  }
}

void ForgetWrittenMarkers(const pb::SettleMarkersRequest& request, ChangeSet* changes) {
  for (const auto& marker : request.markers()) {
    if (KeyOfMarker(marker.owed()).empty() || !IsOwed(changes->image(), marker.owed())) continue;
    const PartitionState* const state = changes->image().FindPartition(PartitionOf(marker.owed()));
    if (state == nullptr || state->leader_epoch.value() != marker.leader_epoch()) continue;
    PutOwedMarker(marker.owed(), /*gone=*/true, changes);
  }
}

bool HasVoidMarkers(const MetadataImage& image) {
  const std::vector<Uuid> topics = TopicsWithOwedMarkers(image);
  return std::any_of(topics.begin(), topics.end(),
                     [&image](const Uuid& topic) { return IsVoid(image, topic); });
}

void ForgetVoidMarkers(ChangeSet* changes) {
  const MetadataImage image = changes->image();
  for (const Uuid& topic : TopicsWithOwedMarkers(image)) {
    if (!IsVoid(image, topic)) continue;
    for (const auto& marker : MarkersOwedTo(image, topic))
      PutOwedMarker(marker, /*gone=*/true, changes);
  }
}

}  // namespace quorate
