#include "broker/txn/marker_writer.h"

#include <chrono>
#include <memory>
#include <utility>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "metadata/owed_markers.h"
#include "proto/kafka/status_to_error.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

using kafka::KafkaError;

struct Gather {
  std::vector<KafkaError> errors;
  size_t missing = 0;
  MarkerWriter::Done done;
};

void Note(Gather& gather, size_t target, const absl::Status& status) {
  const KafkaError error = kafka::ErrorFor(status);
  // It is there already.
  gather.errors[target] = error == KafkaError::kDuplicateSequenceNumber ? KafkaError::kNone : error;
  if (--gather.missing == 0) gather.done(std::move(gather.errors));
}

}  // namespace

void MarkerWriter::Write(const TransactionMarker& marker, const std::vector<MarkerTarget>& targets,
                         Done done) {
  auto gather = std::make_shared<Gather>();
  gather->errors.resize(targets.size());
  gather->missing = targets.size() + 1;
  gather->done = std::move(done);
  const ImagePtr image = images_->image();
  for (size_t i = 0; i < targets.size(); ++i) {
    const auto note = [gather, i](const absl::Status& status) { Note(*gather, i, status); };
    const PartitionIndex index(targets[i].partition.partition);
    const TopicImage* const topic = image->FindTopicByName(targets[i].partition.topic);
    if (topic == nullptr || topic->FindPartition(index) == nullptr) {
      note(kafka::KafkaStatus(KafkaError::kUnknownTopicOrPartition));
      continue;
    }
    if (!marker.is_owed && IsMarkerOwed(*image, {topic->id, index}, marker.producer_id)) {
      note(kafka::KafkaStatus(KafkaError::kConcurrentTransactions));
      continue;
    }
    FAILPOINT("txn.before_marker");
    if (topic->name == kOffsetsTopic) {
      CoordinatorWrite write;
      write.marker = marker.commit;
      write.producer_id = marker.producer_id;
      write.producer_epoch = marker.producer_epoch;
      write.coordinator_epoch = marker.coordinator_epoch;
      write.ends_older_epochs_only = marker.ends_older_epochs_only;
      write.coordinator_asked_at = marker.coordinator_asked_at;
      write.expected_epoch = targets[i].leader_epoch;
      groups_->WriteMarker(index, std::move(write), note);
      continue;
    }
    AppendRequest append;
    append.partition = {topic->id, index};
    append.batches = SharedBytes::FromString(
        BuildEndTransactionMarker(marker.producer_id, marker.producer_epoch, marker.commit,
                                  marker.coordinator_epoch, loop_->clock().WallNow()));
    append.origin = AppendOrigin::kCoordinator;
    append.timeout = timeout_;
    append.expected_epoch = targets[i].leader_epoch;
    append.ends_older_epochs_only = marker.ends_older_epochs_only;
    append.coordinator_asked_at = marker.coordinator_asked_at;
    replicas_->Append(std::move(append),
                      [note](const AppendOutcome& outcome) { note(outcome.status); });
  }
  if (--gather->missing == 0) gather->done(std::move(gather->errors));
}

}  // namespace quorate
