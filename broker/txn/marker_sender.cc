#include "broker/txn/marker_sender.h"

#include <glog/logging.h>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/txn/owed_markers.h"
#include "proto/kafka/messages/write_txn_markers.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int16_t kWriteMarkersVersion = 2;

kafka::WriteTxnMarkersRequest ToWire(const TransactionMarker& marker,
                                     const std::vector<MarkerTarget>& targets) {
  kafka::WriteTxnMarkersRequest request;
  auto& out = request.markers.emplace_back();
  out.producer_id = marker.producer_id.value();
  out.producer_epoch = marker.producer_epoch.value();
  out.transaction_result = marker.commit;
  out.coordinator_epoch = marker.coordinator_epoch;
  out.transaction_version = marker.ends_older_epochs_only ? kEpochPerTransaction : 0;
  for (const auto& [partition, leader_epoch] : targets) {
    kafka::TopicEntry(out.topics, partition.topic).partition_indexes.push_back(partition.partition);
    out.topics.back().leader_epochs.push_back(leader_epoch.value());
  }
  return request;
}

// The errors of `targets`, in their order; those that are not answered count as not done.
std::vector<KafkaError> FromWire(const absl::StatusOr<kafka::WriteTxnMarkersResponse>& response,
                                 const std::vector<MarkerTarget>& targets) {
  std::map<TransactionPartition, KafkaError> answered;
  if (response.ok() && response->markers.size() == 1) {
    for (const auto& topic : response->markers[0].topics) {
      for (const auto& partition : topic.partitions) {
        answered[{topic.name, partition.partition_index}] =
            kafka::ErrorFromCode(partition.error_code);
      }
    }
  }
  std::vector<KafkaError> errors;
  for (const MarkerTarget& target : targets) {
    const auto it = answered.find(target.partition);
    errors.push_back(it == answered.end() ? KafkaError::kNetworkException : it->second);
  }
  return errors;
}

}  // namespace

void MarkerSender::Send(const TransactionMarker& marker, PartitionIndex coordinator,
                        TransactionPartitions partitions, Guard::Watch owner, Task done) {
  auto job = std::make_shared<Job>(
      Job{marker, coordinator, std::move(partitions), std::move(owner), std::move(done)});
  env_.loop->Post(guard_.Wrap([this, job] { Ask(job); }));
}

void MarkerSender::AddDisplaced(Job& job, const MetadataImage& image) const {
  TransactionPartitions added;
  for (const TransactionPartition& partition : job.left) {
    for (auto& other :
         env_.owed->displaced().PartitionsFor(image, partition, job.marker.began_at)) {
      if (job.displaced.insert(other).second) added.insert(std::move(other));
    }
  }
  job.left.merge(added);
}

void MarkerSender::Ask(const JobPtr& job) {
  if (job->owner.gone() || !job->done) return;
  const ImagePtr image = env_.images->image();
  AddDisplaced(*job, *image);
  std::map<NodeId, std::vector<MarkerTarget>> by_leader;
  std::erase_if(job->left, [&](const TransactionPartition& partition) {
    if (!env_.owed->Note(job->marker, job->coordinator, partition)) return false;
    const TopicImage* const topic = image->FindTopicByName(partition.topic);
    const PartitionState* const state =
        topic == nullptr ? nullptr : topic->FindPartition(PartitionIndex(partition.partition));
    if (state == nullptr) return true;
    const MarkerTarget target{partition, state->leader_epoch};
    if (state->leader != kNoNode && job->on_way.insert(target).second) {
      by_leader[state->leader].push_back(target);
    }
    return false;
  });
  env_.loop->RunAfter(kRetry, guard_.Wrap([this, job] { Ask(job); }));
  for (const auto& [leader, targets] : by_leader) {
    if (leader != env_.self) {
      AskRemote(job, leader, targets);
      continue;
    }
    env_.writer->Write(
        job->marker, targets,
        guard_.Wrap([this, job, targets = targets](const std::vector<KafkaError>& errors) {
          OnAnswer(job, targets, errors);
        }));
  }
  FinishIfDone(job);
}

void MarkerSender::AskRemote(const JobPtr& job, NodeId leader,
                             const std::vector<MarkerTarget>& targets) {
  kafka::WriteTxnMarkersRequest request = ToWire(job->marker, targets);
  request.sender_id = env_.self.value();
  request.sender_epoch = env_.broker_epoch().value();
  request.sender_connection = env_.links->Open(leader);
  env_.links->Call(leader, request, kWriteMarkersVersion,
                   guard_.Wrap([this, job, targets](
                                   const absl::StatusOr<kafka::WriteTxnMarkersResponse>& response) {
                     OnAnswer(job, targets, FromWire(response, targets));
                   }));
}

void MarkerSender::OnAnswer(const JobPtr& job, const std::vector<MarkerTarget>& targets,
                            const std::vector<KafkaError>& errors) {
  for (size_t i = 0; i < targets.size(); ++i) {
    job->on_way.erase(targets[i]);
    // A later epoch of the producer is there only if this transaction has ended there.
    const bool ended =
        errors[i] == KafkaError::kNone || errors[i] == KafkaError::kInvalidProducerEpoch;
    if (ended && !BUGGIFY("txn.marker_again", 0.05)) {
      job->left.erase(targets[i].partition);
      continue;
    }
    LOG_EVERY_T(WARNING, 10) << targets[i].partition.topic << '-' << targets[i].partition.partition
                             << " has no marker yet of the transaction of producer "
                             << job->marker.producer_id << ", trying again: " << errors[i];
  }
  FinishIfDone(job);
}

void MarkerSender::FinishIfDone(const JobPtr& job) {
  if (job->owner.gone() || !job->left.empty() || !job->done) return;
  std::exchange(job->done, nullptr)();
}

}  // namespace quorate
