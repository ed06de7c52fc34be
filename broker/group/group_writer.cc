#include "broker/group/group_writer.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "broker/group/consumer_views.h"
#include "metadata/config/topic_config.h"
#include "metadata/internal_topics.h"
#include "metadata/kinds.h"

namespace quorate {

using kafka::KafkaError;

namespace {

GroupError CheckProtocol(const MetadataImage& image, const Feature& feature, GroupType type,
                         bool is_listed) {
  const auto error = [type](KafkaError code, std::string_view why) {
    return GroupError{code, absl::StrFormat("the %s group protocol %s", ToString(type), why)};
  };
  constexpr KafkaError kOff = KafkaError::kUnsupportedVersion;
  if (!is_listed) return error(kOff, "is not in group.coordinator.rebalance.protocols");
  if (FinalizedLevel(image, feature) > 0) return {};
  // The level of a new cluster rises by itself, and UNSUPPORTED_VERSION would stop the client.
  if (FeatureLevel(image, kMetadataLevelFeature, 0) < kFirstLevelWithWayBack) {
    return error(KafkaError::kCoordinatorLoadInProgress,
                 "is available once every node has started with this version");
  }
  if (!IsAvailable(image, feature)) {
    return error(kOff,
                 "needs a finished upgrade: upgrade every node, then run `quorate upgrade finish`");
  }
  return error(kOff, absl::StrFormat("is switched off by the feature %s=0", feature.name));
}

}  // namespace

const GroupError& ProtocolCheck::ErrorAt(const ImagePtr& image) const {
  if (checked_image_.lock() == image) return error_;
  checked_image_ = image;
  error_ = CheckProtocol(*image, feature_, type_, is_listed_);
  return error_;
}

void GroupWriter::RefreshSettings() {
  constexpr int32_t kHeaderBytes = 61;
  const ImagePtr& image = env_.images->image();
  if (settings_image_.lock() == image) return;
  settings_image_ = image;
  const TopicConfig config =
      ResolveTopicConfig(*image, kOffsetsTopic, env_.node_id, env_.static_configs);
  batch_bytes_max_ = std::max(config.max_message_bytes - kHeaderBytes, 0);
  below_min_isr_.clear();
  if (const TopicImage* topic = image->FindTopicByName(kOffsetsTopic)) {
    for (const auto& [index, state] : topic->partitions) {
      if (state.isr.size() <
          std::min<size_t>(config.min_insync_replicas, state.replication_factor()))
        below_min_isr_.insert(index);
    }
  }
}

size_t GroupWriter::BatchBytesMax() {
  RefreshSettings();
  return batch_bytes_max_;
}

bool GroupWriter::CanWrite(const GroupShard& shard) {
  RefreshSettings();
  const auto paused = paused_until_.find(shard.partition());
  return !below_min_isr_.contains(shard.partition()) &&
         (paused == paused_until_.end() || env_.loop->Now() >= paused->second);
}

// Each group compares the version at its next heartbeat, so an image costs nothing per group.
void GroupWriter::OnImage(const MetadataImage& image, const MetadataDelta& delta) {
  if (!delta.topics_created.empty() || !delta.topics_deleted.empty() ||
      (!delta.partitions.empty() && image.partition_count() != delta.previous->partition_count()))
    ++topics_version_;
}

void GroupWriter::Take(GroupSlot& slot, ConsumerOutput output) const {
  for (const GroupEvent& event : output.events) {
    if (env_.on_event) env_.on_event(event);
  }
  for (std::vector<LogRecord>& unit : output.units) slot.journal()->writes.Add(std::move(unit));
}

void GroupWriter::MaybeAppend(GroupShard& shard, GroupSlot& slot) {
  GroupJournal& journal = *slot.journal();
  if (journal.writes.empty() || std::exchange(journal.is_appending, true)) return;
  env_.loop->Post(journal.guard.Wrap([this, &shard, &slot] { Append(shard, slot); }));
}

void GroupWriter::Append(GroupShard& shard, GroupSlot& slot) {
  constexpr size_t kUsualBatchBytes = 128 << 10;
  GroupJournal& journal = *slot.journal();
  RefreshSettings();
  CoordinatorWrite write;
  write.records = journal.writes.StartAppend(std::min(batch_bytes_max_, kUsualBatchBytes));
  write.reloads_after_failure = !MUTANT("keep-state-after-failed-append");
  std::optional<GroupListing> listing = journal.listing;
  if (slot.managed != nullptr && journal.writes.is_all_in_flight())
    listing = slot.managed->group->Listing();
  if (slot.consumer_group() != nullptr && journal.writes.is_all_in_flight())
    listing = ListingOf(*slot.consumer_group());
  log_.Append(
      shard.partition(), std::move(write),
      [this, &shard, &slot, listing = std::move(listing)](const absl::Status& status) {
        if (status.ok()) slot.journal()->listing = listing;
        OnAppended(shard, slot, status);
      },
      nullptr);
}

void GroupWriter::OnAppended(GroupShard& shard, GroupSlot& slot, const absl::Status& status) {
  constexpr Micros kPauseAfterFailure = Millis(250);
  if (!status.ok()) {
    LOG(WARNING) << "group " << slot.group.id() << " was not written: " << status.message();
    paused_until_[shard.partition()] = env_.loop->Now() + kPauseAfterFailure;
    if (!MUTANT("keep-state-after-failed-append")) return;
  }
  std::vector<GroupWaiter> waiters = slot.journal()->writes.FinishAppend();
  slot.journal()->is_appending = false;
  MaybeAppend(shard, slot);
  if (slot.IsDowngrading() && slot.journal()->writes.empty()) {
    slot.consumer.reset();
    shard.Rearm(slot);
  }
  WakeAll(std::move(waiters),
          status.ok() ? KafkaError::kNone : KafkaError::kCoordinatorNotAvailable);
}

}  // namespace quorate
