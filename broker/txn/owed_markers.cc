#include "broker/txn/owed_markers.h"

#include <chrono>
#include <vector>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "metadata/deleted_topics.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/owed_markers.h"
#include "proto/quorate/markers.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr Micros kPause = Millis(50);
constexpr Micros kOwedMarkersTimeout = std::chrono::seconds(5);

TransactionMarker MarkerOf(const pb::OwedMarkerRecord& owed) {
  TransactionMarker marker;
  marker.producer_id = ProducerId(owed.producer_id());
  marker.producer_epoch = ProducerEpoch(static_cast<int16_t>(owed.producer_epoch()));
  marker.commit = owed.commit();
  marker.coordinator_epoch = owed.coordinator_epoch();
  marker.ends_older_epochs_only = owed.ends_older_epochs_only();
  marker.is_owed = true;
  return marker;
}

void Fill(const TransactionMarker& marker, const TopicPartition& partition,
          pb::OwedMarkerRecord* owed) {
  owed->set_topic_id(partition.topic_id.ToBytes());
  owed->set_partition(partition.partition.value());
  owed->set_producer_id(marker.producer_id.value());
  owed->set_producer_epoch(marker.producer_epoch.value());
  owed->set_commit(marker.commit);
  owed->set_coordinator_epoch(marker.coordinator_epoch);
  owed->set_ends_older_epochs_only(marker.ends_older_epochs_only);
}

TopicPartition PartitionOf(const pb::OwedMarkerRecord& owed) {
  return {Uuid::FromBytes(owed.topic_id()), PartitionIndex(owed.partition())};
}

// A later epoch of producer or coordinator is in the log only if this transaction has ended there.
bool HasEnded(KafkaError error) {
  return error == KafkaError::kNone || error == KafkaError::kInvalidProducerEpoch ||
         error == KafkaError::kTransactionCoordinatorFenced;
}

}  // namespace

OwedMarkers::~OwedMarkers() {
  guard_.Close();
  for (const ControllerCallId call : {noting_, settling_}) {
    if (call != ControllerCallId::kNone) env_.channel->Cancel(call);
  }
}

void OwedMarkers::OnImage(const ImagePtr& image, const MetadataDelta& delta) {
  image_ = image;
  displaced_.OnImage(*image, delta, env_.loop->clock().WallNow());
  if (TouchesDeletedTopics(delta)) ReadDeletedTopics();
  if (!delta.partitions.empty() && !TopicsWithOwedMarkers(*image).empty()) SettleSoon();
}

void OwedMarkers::ReadDeletedTopics() {
  deleted_.clear();
  for (const pb::DeletedTopicRecord& topic : DeletedTopics(*image_)) {
    const Deleted deleted{Uuid::FromBytes(topic.topic_id()), topic.partitions_size(),
                          topic.deleted_ms()};
    deleted_.emplace(topic.name(), deleted);
    const size_t displaced = topic.name().rfind(kDisplacedSuffix);
    if (displaced != std::string::npos)
      deleted_.emplace(topic.name().substr(0, displaced), deleted);
  }
}

template <typename Request>
void OwedMarkers::Call(std::string_view method, Request request, ControllerCallId* call) {
  if (request.markers().empty() || *call != ControllerCallId::kNone) return;
  env_.caller.Fill(request.mutable_caller());
  *call = env_.channel->Call(
      method, request.SerializeAsString(), {.deadline = env_.loop->Now() + kOwedMarkersTimeout},
      [call](const absl::StatusOr<std::string>&) { *call = ControllerCallId::kNone; });
}

// --- At the coordinator ---

bool OwedMarkers::Note(const TransactionMarker& marker, PartitionIndex coordinator,
                       const TransactionPartition& partition) {
  const auto [begin, end] = deleted_.equal_range(partition.topic);
  if (begin == end || MUTANT("forget-owed-markers") ||
      FeatureLevel(*image_, kMetadataLevelFeature, 0) < kDisksLevel) {
    return true;
  }
  bool is_noted = true;
  for (auto it = begin; it != end; ++it) {
    const Deleted& topic = it->second;
    const TopicPartition id{topic.id, PartitionIndex(partition.partition)};
    if (partition.partition >= topic.partitions || IsMarkerOwed(*image_, id, marker.producer_id) ||
        (marker.began_at - topic.deleted_ms > kDeletionLag.count() &&
         CountMarkersOwedTo(*image_, topic.id) >= kMostOfTopic)) {
      continue;
    }
    is_noted = false;
    if (to_note_.empty()) env_.loop->Post(guard_.Wrap([this] { SendNotes(); }));
    to_note_.insert({{id, marker.producer_id}, {marker, coordinator, topic.deleted_ms}});
  }
  return is_noted;
}

void OwedMarkers::SendNotes() {
  pb::OweMarkersRequest request;
  for (const auto& [debt, note] : std::exchange(to_note_, {})) {
    auto* const out = request.add_markers();
    Fill(note.marker, debt.first, out->mutable_owed());
    out->set_deleted_ms(note.deleted_ms);
    out->set_coordinator_partition(note.coordinator.value());
  }
  Call("Controller.OweMarkers", std::move(request), &noting_);
}

// --- At the leader ---

void OwedMarkers::SettleSoon() {
  if (std::exchange(settles_soon_, true)) return;
  env_.loop->RunAfter(kPause, guard_.Wrap([this] { Settle(); }));
}

void OwedMarkers::Settle() {
  settles_soon_ = false;
  const ImagePtr image = image_;
  const auto earlier = std::exchange(written_, {});
  pb::SettleMarkersRequest request;
  for (const Uuid& id : TopicsWithOwedMarkers(*image)) {
    const TopicImage* const topic = image->FindTopic(id);
    if (topic == nullptr) continue;
    for (const pb::OwedMarkerRecord& owed : MarkersOwedTo(*image, id)) {
      const PartitionState* const state = image->FindPartition(PartitionOf(owed));
      if (state == nullptr || state->leader != env_.caller.node_id) continue;
      SettleSoon();
      const auto known =
          earlier.find({{PartitionOf(owed), ProducerId(owed.producer_id())}, state->leader_epoch});
      if (known == earlier.end()) {
        Write(owed, topic->name, state->leader_epoch);
        continue;
      }
      written_.insert(*known);
      if (!known->second) continue;
      auto* const out = request.add_markers();
      *out->mutable_owed() = owed;
      out->set_leader_epoch(state->leader_epoch.value());
    }
  }
  Call("Controller.SettleMarkers", std::move(request), &settling_);
}

void OwedMarkers::Write(const pb::OwedMarkerRecord& owed, const std::string& topic,
                        LeaderEpoch epoch) {
  const std::pair key(Debt(PartitionOf(owed), ProducerId(owed.producer_id())), epoch);
  written_[key] = false;
  env_.writer->Write(MarkerOf(owed), {{{topic, owed.partition()}, epoch}},
                     guard_.Wrap([this, key](const std::vector<KafkaError>& errors) {
                       if (HasEnded(errors[0])) {
                         written_[key] = true;
                       } else {
                         written_.erase(key);
                       }
                     }));
}

}  // namespace quorate
