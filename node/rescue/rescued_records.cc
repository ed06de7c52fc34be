// The state with which a rescued quorum begins. Part of rescue.h.
#include <algorithm>
#include <string>
#include <vector>

#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "metadata/cleanup_pause.h"
#include "metadata/features.h"
#include "metadata/image_records.h"
#include "metadata/kinds.h"
#include "node/rescue/rescue.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

// Far more than the records that are not known can have used, and little of what there is.
constexpr int64_t kProducerIdsSkipped = 1'000'000'000'000;
constexpr size_t kBytesAtOnce = 1 << 20;

template <typename Partition>
void SkipEpochs(Partition* partition, int32_t epochs) {
  partition->set_leader_epoch(partition->leader_epoch() + epochs);
  partition->set_partition_epoch(partition->partition_epoch() + epochs);
}

// A partition without a complete replica continues to wait for a disk that has one.
template <typename Partition>
void KeepOnlyAwaitedDisks(Partition* partition, bool has_complete_replica) {
  const pb::Recovery old = partition->recovery();
  partition->clear_recovery();
  for (const auto& exclusion : old.exclusions()) {
    if (!has_complete_replica && exclusion.reason() == pb::Recovery::Exclusion::WRONG_DISK)
      *partition->mutable_recovery()->add_exclusions() = exclusion;
  }
}

// The topic may have been restored and written since the copy, so any replica may be the most
// complete one; but not one whose broker was removed.
void AwaitLogsOfDeleted(pb::DeletedTopicRecord::Partition* partition, const MetadataImage& image) {
  KeepOnlyAwaitedDisks(partition,
                       std::ranges::any_of(partition->whole(), [](int32_t id) { return id >= 0; }));
  partition->clear_whole();
  partition->add_whole(kNoNode.value());
  for (int i = partition->replicas_size() - 1; i >= 0 && partition->replicas_size() > 1; --i) {
    if (image.FindBroker(NodeId(partition->replicas(i))) != nullptr) continue;
    partition->mutable_replicas()->erase(partition->replicas().begin() + i);
    if (i < partition->directories_size()) partition->mutable_directories()->DeleteSubrange(i, 1);
  }
}

void MakeRescued(pb::MetadataRecord* record, const RescuePlan& plan) {
  const int32_t epochs = plan.epochs_skipped + plan.jitter;
  if (record->has_register_broker()) {
    if (!MUTANT("keep-brokers-after-rescue")) record->mutable_register_broker()->set_fenced(true);
  } else if (record->has_partition()) {
    pb::PartitionRecord* const partition = record->mutable_partition();
    SkipEpochs(partition, epochs);
    KeepOnlyAwaitedDisks(partition, partition->isr_size() + partition->elr_size() > 0);
    partition->set_leader(kNoNode.value());
    partition->clear_isr();
    partition->clear_elr();
    partition->clear_last_known_elr();
    partition->set_leader_recovering(true);
  } else if (record->has_deleted_topic()) {
    for (auto& partition : *record->mutable_deleted_topic()->mutable_partitions()) {
      SkipEpochs(&partition, epochs);
      AwaitLogsOfDeleted(&partition, plan.image);
    }
    auto& configs = *record->mutable_deleted_topic()->mutable_configs();
    const auto resumes = std::ranges::find_if(
        configs, [](const auto& one) { return MayResumeCleanup(one.name(), one.value()); });
    if (resumes != configs.end()) configs.erase(resumes);
  } else if (record->has_config() &&
             MayResumeCleanup(record->config().name(), record->config().value())) {
    // An exception to the pause was meant for the settings of its time.
    record->mutable_config()->clear_value();
  }
}

// What a rescue adds to the state of its copy.
std::vector<pb::MetadataRecord> RecordsOfRescue(const RescuePlan& plan) {
  std::vector<pb::MetadataRecord> records;
  records.emplace_back().mutable_producer_ids()->set_next_producer_id(
      plan.image.next_producer_id().value() + kProducerIdsSkipped);
  pb::FeatureLevelRecord* const level = records.emplace_back().mutable_feature_level();
  level->set_name(std::string(kMetadataLevelFeature));
  level->set_level(std::max(FeatureLevel(plan.image, kMetadataLevelFeature, 0), MetadataLevel()));
  records.emplace_back().mutable_rescue()->set_copy_time_ms(
      plan.finds.empty() ? 0 : plan.finds.front().time);
  if (!MUTANT("clean-up-after-rescue")) {
    pb::ConfigRecord* const pause = records.emplace_back().mutable_config();
    pause->set_resource_type(pb::ConfigRecord::BROKER);
    pause->set_name(std::string(kDefaultCleanupPausedKey));
    pause->set_value("true");
  }
  return records;
}

}  // namespace

std::vector<std::string> RescuedRecords(const RescuePlan& plan) {
  const MetadataImage& image = plan.image;
  std::vector<std::string> rescued;
  pb::MetadataRecord record;
  IgnoreError(WriteImageRecords(image, kBytesAtOnce,
                                [&](const std::vector<std::string>& records) {
                                  for (const std::string& bytes : records) {
                                    QCHECK(record.ParseFromString(bytes));
                                    MakeRescued(&record, plan);
                                    rescued.push_back(record.SerializeAsString());
                                  }
                                  return absl::OkStatus();
                                }),
              "only the sink has errors");
  for (const pb::MetadataRecord& added : RecordsOfRescue(plan))
    rescued.push_back(added.SerializeAsString());
  return rescued;
}

}  // namespace quorate
