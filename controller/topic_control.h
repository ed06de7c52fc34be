// controller/topic_control.h
//
// TopicControl creates and deletes topics and adds partitions. Each topic of a request succeeds or
// fails by itself, and its records are committed together.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/random.h"
#include "controller/broker_reports.h"
#include "controller/change_set.h"
#include "controller/controller_config.h"
#include "controller/directory_choice.h"
#include "controller/quota_control.h"
#include "raft/metadata_quorum.h"

namespace quorate {

class DeletedTopicsControl;

namespace pb {
class CreatePartitionsRequest;
class CreatePartitionsRequest_Topic;
class CreatePartitionsResponse;
class CreateTopicsRequest;
class CreateTopicsRequest_Topic;
class CreateTopicsResponse;
class CreateTopicsResponse_Topic;
class DeleteTopicsRequest;
class DeleteTopicsResponse;
class IntList;
}  // namespace pb

// OK for 1..249 characters of [a-zA-Z0-9._-] other than "." and "..".
// ERRORS: INVALID_TOPIC_EXCEPTION with what is wrong.
absl::Status ValidateTopicName(std::string_view name);

class TopicControl {
 public:
  // `random` is for topic ids and placement. `quorum` limits the size of one topic's records, and
  // knows the nodes' metadata levels. `deleted` remembers deleted topics. `lookup` knows how many
  // replicas each directory has.
  TopicControl(const ControllerConfig* config, Random* random, const MetadataQuorum* quorum,
               const DeletedTopicsControl* deleted, const PartitionLookup* lookup,
               const BrokerReports* reports)
      : config_(*config),
        deleted_(*deleted),
        random_(*random),
        quorum_(*quorum),
        lookup_(*lookup),
        reports_(*reports),
        max_unit_bytes_(quorum->max_unit_bytes()) {}

  // Each fills one response entry per topic, in the request's order; if an entry has no error, its
  // change is in `changes`.
  void Create(const pb::CreateTopicsRequest& request, ChangeSet* changes,
              pb::CreateTopicsResponse* response, MutationBudget budget = {});
  void Delete(const pb::DeleteTopicsRequest& request, ChangeSet* changes,
              pb::DeleteTopicsResponse* response, MutationBudget budget = {});
  void AddPartitions(const pb::CreatePartitionsRequest& request, ChangeSet* changes,
                     pb::CreatePartitionsResponse* response, MutationBudget budget = {});
  MutationQuotas& quotas() { return quotas_; }

 private:
  class Collisions;

  absl::Status CreateOne(const pb::CreateTopicsRequest_Topic& topic, Collisions* collisions,
                         ChangeSet* changes, pb::CreateTopicsResponse_Topic* out);
  // Adds at most `left` partitions.
  absl::Status AddTo(const pb::CreatePartitionsRequest_Topic& topic, int64_t left,
                     ChangeSet* changes);
  // The number of partitions that the request would create.
  int64_t AskedPartitions(const pb::CreateTopicsRequest_Topic& topic) const;
  // The replicas of a topic's new partitions: those in the request, or chosen by placement.
  absl::StatusOr<std::vector<ReplicaList>> Assigned(
      const MetadataImage& image, const pb::CreateTopicsRequest_Topic& topic) const;
  absl::StatusOr<std::vector<ReplicaList>> Placed(const MetadataImage& image, int32_t partitions,
                                                  int32_t replication_factor);
  // Adds partitions `first`.. to the topic; live replicas are the first ISR. Their epochs are
  // higher than those of a deleted topic with the same name.
  void AddPartitionRecords(const Uuid& topic_id, int32_t first,
                           const std::vector<ReplicaList>& partitions, ChangeSet* changes);
  // Ends the unit, or rolls it back if it exceeds a batch or the budget.
  absl::Status EndTopic(std::string_view topic, const ChangeSet::Mark& before,
                        MutationBudget* budget, ChangeSet* changes) const;

  const ControllerConfig& config_;
  const DeletedTopicsControl& deleted_;
  Random& random_;
  const MetadataQuorum& quorum_;
  const PartitionLookup& lookup_;
  const BrokerReports& reports_;
  const size_t max_unit_bytes_;
  MutationQuotas quotas_{QuotaWindow{config_.quota_samples, config_.quota_sample}};
  // For the present request.
  std::optional<DirectoryChoice> directories_;
  std::map<std::string, LeaderEpoch> last_epochs_;  // LastEpochsOfDeleted
};

}  // namespace quorate
