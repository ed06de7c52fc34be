#include "controller/upgrade_control.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <string>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "controller/level_gate.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using Update = pb::UpdateFeaturesRequest::Update;

// Empty if the feature may have that level. `now`: the one that it has.
std::string WhyNot(const Update& update, const Feature& feature, int32_t now,
                   const QuorumStatus& quorum) {
  const int32_t level = update.level();
  if (level < feature.min || level > feature.max) {
    return absl::StrFormat("this version has the levels %d to %d", feature.min, feature.max);
  }
  if (feature.name == "kraft.version" && !quorum.dynamic_voters) {
    return level == 0
               ? ""
               : "`quorate quorum upgrade -c server.properties` makes voters that can be changed";
  }
  if (level < now && !update.may_lower()) return "it is lower, and no downgrade was asked for";
  if (level > now && update.may_lower()) return "it is higher, and a downgrade was asked for";
  if (level == now || level >= feature.lowest_set) return "";
  return absl::StrFormat("the cluster cannot work as at a level below %d", feature.lowest_set);
}

absl::Status UpdateFeature(const Update& update, const QuorumStatus& quorum, ChangeSet* changes) {
  const auto refuse = [&update](const std::string& why) {
    return kafka::KafkaStatus(
        kafka::KafkaError::kInvalidUpdateVersion,
        absl::StrFormat("feature %s cannot have level %d: %s", update.feature().substr(0, 100),
                        update.level(), why));
  };
  const auto* const feature =
      std::find_if(std::begin(kFeatures), std::end(kFeatures),
                   [&update](const Feature& one) { return one.name == update.feature(); });
  if (feature == std::end(kFeatures)) {
    return update.level() == 0 ? absl::OkStatus() : refuse("this version does not have it");
  }
  if (update.level() > feature->earlier && !IsAvailable(changes->image(), *feature)) {
    return refuse("upgrade every node, then run `quorate upgrade finish`");
  }
  const int32_t now = FinalizedLevel(changes->image(), *feature);
  if (const std::string why = WhyNot(update, *feature, now, quorum); !why.empty()) {
    return refuse(why);
  }
  if (update.level() == now || update.level() < feature->lowest_set) return absl::OkStatus();
  pb::MetadataRecord record;
  record.mutable_feature_level()->set_name(update.feature());
  record.mutable_feature_level()->set_level(update.level());
  return changes->AddEntry(record, quorum);
}

QuorumStatus WithoutUnseenVoters(QuorumStatus quorum) {
  std::erase_if(quorum.replicas,
                [](const QuorumReplicaStatus& replica) { return replica.last_fetch_age_ms < 0; });
  return quorum;
}

}  // namespace

void UpgradeControl::MaybeRaise(int32_t level, const QuorumStatus& quorum, MonoTime now,
                                ChangeSet* changes) {
  const int32_t has = FeatureLevel(changes->image(), kMetadataLevelFeature, 0);
  if (level <= has) return;
  if (has == 0 && changes->image().partition_count() == 0) {
    // A new cluster has its guarantees from its first topic on, even if a controller starts late.
    return IgnoreError(changes->RequireLevel(level, WithoutUnseenVoters(quorum)),
                       "the broker asks again");
  }
  if (!CheckAllFollow(level, changes->image(), quorum).ok()) return all_upgraded_.reset();
  if (!all_upgraded_) all_upgraded_ = now;
  if (has >= kFirstLevelWithWayBack && now - *all_upgraded_ < config_.way_back) return;
  IgnoreError(changes->RequireLevel(level, quorum), "every node has it");
}

absl::Status UpgradeControl::Finish(const QuorumStatus& quorum, ChangeSet* changes) {
  return changes->RequireLevel(MetadataLevel(), quorum);
}

void UpgradeControl::Describe(const MetadataImage& image, const QuorumStatus& quorum, MonoTime now,
                              pb::UpgradeResponse* out) const {
  out->set_metadata_level(FeatureLevel(image, kMetadataLevelFeature, 0));
  bool all_have_more = true;
  for (const auto& [node, level] : LevelsOfNodes(image, quorum)) {
    auto* const told = out->add_nodes();
    told->set_node_id(node.value());
    told->set_metadata_level(level);
    all_have_more = all_have_more && level > out->metadata_level();
  }
  const Micros left = std::max(config_.way_back - (now - all_upgraded_.value_or(now)), Micros(0));
  out->set_way_back_ms(all_have_more ? std::chrono::duration_cast<Millis>(left).count() : -1);
}

absl::Status UpgradeControl::UpdateFeatures(const pb::UpdateFeaturesRequest& request,
                                            const QuorumStatus& quorum, ChangeSet* changes) {
  for (const Update& update : request.updates()) {
    Q_RETURN_IF_ERROR(UpdateFeature(update, quorum, changes));
  }
  return absl::OkStatus();
}

}  // namespace quorate
