#include "backup/cluster_backup.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "backup/partition_copy.h"
#include "base/error_reason.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "proto/kafka/cut_step.h"
#include "proto/kafka/messages/take_cut.h"

namespace quorate {
namespace {

// A round that takes longer is followed by another one, but not indefinitely.
constexpr Millis kFreshCut{10'000};
constexpr int kMaxRefreshes = 2;

// Brokers take the cut among themselves, so it can name a leader that this client cannot reach.
std::string CauseAt(const BrokerClients& clients, int32_t leader, const absl::Status& error) {
  const auto found = clients.brokers().find(leader);
  if (found == clients.brokers().end())
    return absl::StrFormat("broker %d is down, or lacks the listener that this command uses",
                           leader);
  for (const auto& [id, address] : clients.brokers()) {
    if (id != leader && address == found->second)
      return absl::StrFormat("brokers %d and %d both advertise %s; correct advertised.listeners",
                             id, leader, address);
  }
  return std::string(error.message());
}

// An estimate, which takes all records of a partition to have the same size.
int64_t BacklogOf(const pb::Cut& cut, const pb::BackupManifest& copies) {
  double bytes = 0;
  for (int i = 0; const pb::PartitionCut& at : cut.partitions()) {
    const int64_t left =
        at.high_watermark() - std::max(CopiedEnd(copies.partitions(i++)), at.log_start());
    if (left > 0)
      bytes += static_cast<double>(at.size_bytes()) * static_cast<double>(left) /
               static_cast<double>(at.high_watermark() - at.log_start());
  }
  return static_cast<int64_t>(bytes);
}

}  // namespace

absl::StatusOr<std::string> ClusterBackup::Attempt(BrokerClients& brokers) {
  backlog_.reset();
  was_overtaken_ = false;
  absl::Status status = writer_.Tick(0);
  Micros previous = Micros::max();
  while (status.ok()) {
    const MonoTime begun = brokers.clock().Now();
    status = TakeCut(brokers);
    if (status.ok() && !backlog_) backlog_ = BacklogOf(cut_, writer_.manifest());
    if (status.ok()) status = CopyAll(brokers);
    const Micros took = brokers.clock().Now() - begun;
    // Then each further round would end with an older cut.
    is_falling_behind_ = took >= std::exchange(previous, took);
    if (!status.ok() || took < kFreshCut || is_falling_behind_ || ++refreshes_ > kMaxRefreshes)
      break;
  }
  kafka::TakeCutRequest release;
  release.step = kafka::kReleaseCut;
  for (const auto& [id, address] : brokers.brokers())
    IgnoreError(brokers.At(id).Call(release, 1000).status(), "the hold ends by itself");
  Q_RETURN_IF_ERROR(status);
  std::vector<int64_t> ends;
  for (const pb::PartitionCut& partition : cut_.partitions())
    ends.push_back(partition.high_watermark());
  return writer_.Commit(metadata_, ends);
}

bool ClusterBackup::MayRetry(const absl::Status& error) const {
  using enum kafka::KafkaError;
  if (!writer_.failure().ok() || HasReason(error, ErrorReason::kNotQuorate)) return false;
  if (const auto code = kafka::CarriedError(error))
    return code != kClusterAuthorizationFailed && code != kTopicAuthorizationFailed &&
           code != kSaslAuthenticationFailed;
  return !absl::IsCancelled(error) && !absl::IsInvalidArgument(error) &&
         !absl::IsFailedPrecondition(error);
}

absl::Status ClusterBackup::TakeCut(BrokerClients& brokers) {
  kafka::TakeCutRequest request;
  request.step = kafka::kTakeCut;
  request.holds_cleanup = holds_cleanup_;
  request.with_credentials = !writer_.options().credentials_key.empty();
  const auto response = brokers.Send(request);
  if (absl::IsUnavailable(response.status()) && !kafka::CarriedError(response.status()))
    return absl::UnavailableError(std::string(response.status().message()) +
                                  "; the broker is down, or too old for backups");
  Q_RETURN_IF_ERROR(response.status());
  absl::Status malformed = absl::DataLossError("the cut is malformed");
  if (!cut_.ParseFromArray(response->cut.data(), static_cast<int>(response->cut.size())))
    return malformed;
  Q_ASSIGN_OR_RETURN(metadata_, MakePortable(cut_.image()));
  cut_.clear_image();
  Q_ASSIGN_OR_RETURN(const MetadataImage image, ImageOf(metadata_.records));
  pb::BackupManifest wanted;
  wanted.set_cluster_id(cut_.cluster_id());
  wanted.set_time_ms(cut_.time_ms());
  wanted.set_metadata_index(cut_.metadata_index());
  wanted.set_first_batch(cut_.first_batch());
  wanted.set_metadata_level(FeatureLevel(image, kMetadataLevelFeature, 0));
  for (const pb::PartitionCut& at : cut_.partitions()) {
    const TopicImage* const topic =
        at.topic_id().size() == 16 ? image.FindTopic(Uuid::FromBytes(at.topic_id())) : nullptr;
    if (topic == nullptr || at.log_start() > at.high_watermark()) return malformed;
    pb::BackupPartition& partition = *wanted.add_partitions();
    partition.set_topic(topic->name);
    partition.set_topic_id(at.topic_id());
    partition.set_partition(at.partition());
    partition.set_size_bytes(at.log_start() < at.high_watermark() ? at.size_bytes() : 0);
  }
  if (MUTANT("report-false-leaderless") && !wanted.partitions().empty())
    return kafka::KafkaStatus(kafka::KafkaError::kReplicaNotAvailable,
                              "partition " + NameOf(wanted.partitions(0)) + " has no leader");
  return writer_.Begin(std::move(wanted), metadata_);
}

absl::Status ClusterBackup::CopyAll(BrokerClients& brokers) {
  absl::Status first_error;
  std::set<int32_t> unreachable;
  for (int i = 0; const pb::PartitionCut& at : cut_.partitions()) {
    pb::BackupPartition* const partition = writer_.partition(i++);
    if (unreachable.contains(at.leader())) continue;
    absl::Status status =
        CopyPartition(brokers.At(at.leader()), at, metadata_.incarnations, &writer_, partition);
    if (status.ok()) continue;
    if (kafka::CarriedError(status) == kafka::KafkaError::kTopicAuthorizationFailed)
      return kafka::KafkaStatus(
          kafka::KafkaError::kTopicAuthorizationFailed,
          absl::StrFormat("broker %d denies Read on topic %s; check the ACLs and its super.users",
                          at.leader(), partition->topic()));
    if (!MayRetry(status)) return status;
    was_overtaken_ |= kafka::CarriedError(status) == kafka::KafkaError::kOffsetOutOfRange;
    if (absl::IsDeadlineExceeded(status)) unreachable.insert(at.leader());
    first_error.Update(absl::UnavailableError("partition " + NameOf(*partition) + ": " +
                                              CauseAt(brokers, at.leader(), status)));
  }
  return first_error;
}

}  // namespace quorate
