#include "broker/replica/partition/partition_appends.h"

#include <glog/logging.h>

#include <utility>

#include "absl/container/inlined_vector.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/maintenance/repairer.h"
#include "broker/replica/partition/partition.h"
#include "proto/kafka/status_to_error.h"
#include "storage/log/log_appender.h"
#include "storage/log_producers.h"
#include "storage/records/record_batch.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::KafkaStatus;

std::string Text(const absl::Status& status) { return std::string(status.message()); }

// The client-visible form of what Log::AppendAsLeader refused.
absl::Status AppendError(const absl::Status& status) {
  if (absl::IsResourceExhausted(status) && Log::IsBatchTooLarge(status))
    return KafkaStatus(KafkaError::kMessageTooLarge, Text(status));
  switch (status.code()) {
    case absl::StatusCode::kDataLoss:
      return KafkaStatus(KafkaError::kCorruptMessage, Text(status));
    case absl::StatusCode::kInvalidArgument:
      return KafkaStatus(KafkaError::kInvalidRecord, Text(status));
    default:
      return KafkaStatus(KafkaError::kKafkaStorageError, Text(status));
  }
}

absl::Status VerdictError(ProducerVerdict verdict) {
  switch (verdict) {
    case ProducerVerdict::kAccept:
    case ProducerVerdict::kDuplicate:
      return absl::OkStatus();
    case ProducerVerdict::kDuplicateForgotten:
      return KafkaStatus(KafkaError::kDuplicateSequenceNumber);
    case ProducerVerdict::kFirstInDoubt:  // every client repeats what is refused with this error
      return KafkaStatus(KafkaError::kNotEnoughReplicas,
                         "an earlier batch of this producer may be on its way; retry it first");
    case ProducerVerdict::kOutOfOrderSequence:
      return KafkaStatus(KafkaError::kOutOfOrderSequenceNumber);
    // librdkafka then aborts and raises its epoch. It takes OUT_OF_ORDER_SEQUENCE_NUMBER for
    // fatal, and DUPLICATE_SEQUENCE_NUMBER for a success.
    case ProducerVerdict::kReusedSequence:
      return KafkaStatus(KafkaError::kUnknownProducerId,
                         "these sequence numbers were used by other records; abort the "
                         "transaction and get a new producer epoch");
    case ProducerVerdict::kStaleProducerEpoch:
      return KafkaStatus(KafkaError::kInvalidProducerEpoch);
    case ProducerVerdict::kStaleCoordinatorEpoch:
      return KafkaStatus(KafkaError::kTransactionCoordinatorFenced);
    case ProducerVerdict::kInvalidTxnState:
      return KafkaStatus(KafkaError::kInvalidTxnState);
    case ProducerVerdict::kNotInTransaction:
      return KafkaStatus(KafkaError::kInvalidTxnState,
                         "the partition is in no transaction of this producer");
  }
  return KafkaStatus(KafkaError::kUnknownServerError);
}

// Whether metrics count the error. The others are caused by the client, or by a leader change.
bool IsFailure(const absl::Status& refusal) {
  const KafkaError error = kafka::ErrorFor(refusal);
  return error != KafkaError::kNotLeaderOrFollower && error != KafkaError::kMessageTooLarge &&
         error != KafkaError::kCorruptMessage;
}

bool IsTransactional(const AppendRequest& request) {
  const auto batch = RecordBatchView::ParseHeader(request.batches.view());
  return batch.ok() && batch->is_transactional();
}

LeaderAppend PieceOf(const AppendQueue::Entry& append, const IntakeRules& rules) {
  LeaderAppend piece;
  piece.batches = append.intake.has_value() ? append.intake->batch : append.request.batches;
  piece.origin = append.request.origin;
  piece.connection = append.request.connection;
  piece.coordinator_asked_at = append.request.coordinator_asked_at;
  piece.ends_older_epochs_only = append.request.ends_older_epochs_only;
  piece.counts_from_zero = append.request.counts_from_zero;
  // As in Kafka, a record with acks=1 survives the end of the process.
  piece.may_be_deferred = append.request.acks == -1 || MUTANT("tail-takes-acks-one");
  if (append.intake.has_value()) {
    piece.has_valid_crc = append.intake->has_valid_crc;
    piece.stamp_log_append_time = rules.log_append_time;
    piece.newest_timestamp = append.intake->facts.newest;
  }
  return piece;
}

// The mutant ack-before-write, for an idempotent batch that `log` has just staged.
void AcknowledgeStaged(const Log& log, AppendQueue::Entry& append) {
  const auto batch = RecordBatchView::ParseHeader(append.request.batches.view());
  const ProducerEntry* const producer =
      batch.ok() ? log.producers().table().Find(batch->producer_id()) : nullptr;
  if (producer == nullptr ||
      producer->last_offset() != log.end_offset() + batch->last_offset_delta())
    return;
  AppendOutcome outcome;
  outcome.base_offset = log.end_offset();
  outcome.last_offset = producer->last_offset();
  std::exchange(append.done, [](const AppendOutcome&) {})(std::move(outcome));
}

}  // namespace

struct PartitionAppends::LeaderWrite {
  std::vector<AppendQueue::Entry> appends;  // empty once they were refused
  absl::InlinedVector<LeaderAppend, 4> pieces;
  Offset end_before;
  WriteQueue::Ticket staged;
};

PartitionAppends::PartitionAppends(PartitionEnv* env, Partition& partition, LogHandle& handle,
                                   TopicTraffic* traffic)
    : env_(env),
      partition_(partition),
      handle_(handle),
      traffic_(traffic),
      queue_(env->loop,
             {env->validation_pool != nullptr ? env->validation_pool : env->pool,
              env->validation_pool != nullptr},
             [this] {
               if (!partition_.Is<replica::Leaving>()) ScheduleDrain();
             }),
      stall_timer_(env->loop) {}

void PartitionAppends::Append(AppendRequest request, AppendDone done) {
  env_->loop->AssertOnLoop();
  LogDirectory* const disk = handle_.directory();
  WriteQueue::Ticket ticket =
      disk == nullptr ? nullptr : disk->writes().Hold(static_cast<int64_t>(request.batches.size()));
  queue_.Add(std::move(request), std::move(done), std::move(ticket));
  if (!partition_.lifecycle().current().is_between_roles() || handle_.is_writing()) ScheduleDrain();
}

void PartitionAppends::ScheduleDrain() {
  if (is_posted_) return;
  is_posted_ = true;
  Task drain = partition_.guard().Wrap([this] {
    is_posted_ = false;
    Drain();
  });
  LogDirectory* const disk = handle_.directory();
  disk == nullptr ? env_->loop->Post(std::move(drain)) : disk->writes().Admit(std::move(drain));
}

absl::Status PartitionAppends::CheckAppend(const AppendQueue::Entry& append, WallMillis now) {
  const AppendRequest& request = append.request;
  if (!request.refusal.ok()) return request.refusal;
  if (!partition_.Is<replica::Leading>()) return partition_.CheckLeader(kNoLeaderEpoch);
  if (request.expected_epoch != kNoLeaderEpoch &&
      request.expected_epoch != partition_.metadata().leader_epoch) {
    return KafkaStatus(KafkaError::kNotLeaderOrFollower);
  }
  const SpaceShortage& shortage = partition_.maintenance().shortage();
  if (shortage.lasts() && shortage.is_leaving()) {
    return KafkaStatus(KafkaError::kKafkaStorageError, "no space; another replica takes over");
  }
  if (BUGGIFY("broker.append_refused", 0.003)) return KafkaStatus(KafkaError::kNotLeaderOrFollower);
  if (request.acks == -1 && !partition_.leader().HasMinIsr()) {
    return KafkaStatus(
        KafkaError::kNotEnoughReplicas,
        absl::StrFormat("%s: %d in-sync replicas, min.insync.replicas is %d",
                        partition_.log_name().DirectoryName(),
                        partition_.leader_state()->isr().size(), partition_.config().min_isr));
  }
  return CheckBatch(append, now);
}

absl::Status PartitionAppends::CheckBatch(const AppendQueue::Entry& append, WallMillis now) {
  if (append.request.origin != AppendOrigin::kClient) return absl::OkStatus();
  if (partition_.config().closed) {
    return KafkaStatus(KafkaError::kPolicyViolation, "the topic is closed (quorate.closed)");
  }
  if (!append.intake->status.ok()) return append.intake->status;
  if (log()->producers().table().has_unknown_past() &&
      env_->repairer->producers().MustReject(partition_, append.request.batches.view())) {
    return KafkaStatus(KafkaError::kNotEnoughReplicas,
                       "the leader is asking its followers about this producer; retry");
  }
  return CheckTimes(*append.intake, partition_.config().intake, now);
}

void PartitionAppends::NoteRejected(const AppendQueue::Entry& append, const absl::Status& why) {
  if (log() == nullptr || append.request.origin != AppendOrigin::kClient) return;
  handle_.log()->producers().NoteRefused(append.request.batches.view(), append.request.connection);
  const KafkaError error = kafka::ErrorFor(why);
  // A new partition returns the latter two errors as a matter of course.
  const bool may_reorder =
      error == KafkaError::kKafkaStorageError ||
      (log()->end_offset() > Offset(0) &&
       (error == KafkaError::kNotEnoughReplicas || error == KafkaError::kNotLeaderOrFollower));
  if (may_reorder) queue_.NoteRetriableError();
}

void PartitionAppends::Reject(AppendQueue::Entry& append, absl::Status why) {
  if (IsFailure(why)) ++traffic_->failed_appends;
  append.done(partition_.Refusal(std::move(why)));
}

bool PartitionAppends::AwaitWriter() {
  WriteQueue& queue = handle_.directory()->writes();
  WriteAheadLog& wal = handle_.directory()->wal();
  const bool awaits_wal = handle_.MustAwaitWal();
  if (!handle_.is_writing() && queue.HasRoom() && !awaits_wal) return false;
  if (!std::exchange(awaits_writer_, true)) {
    const auto drain = [this](const Log* = nullptr) {
      awaits_writer_ = false;
      Drain();
    };
    if (handle_.is_writing()) {
      handle_.Run(LogHandle::Access::kWrite, drain);
    } else if (awaits_wal) {
      wal.WhenRoom(partition_.guard().Wrap(drain));
    } else {
      queue.WhenRoom(partition_.guard().Wrap(drain));
    }
  }
  if (queue.MustReject() ||
      (awaits_wal && queue.holds_too_much() && wal.Delay() >= WriteQueue::kStallAfter)) {
    const absl::Status why =
        KafkaStatus(KafkaError::kKafkaStorageError,
                    partition_.directory() + " is stalled, and its write queue is full");
    for (AppendQueue::Entry& append : queue_.TakeOfClients()) {
      NoteRejected(append, why);
      Reject(append, why);
    }
  } else if (queue.is_limited() && !stall_timer_.is_set()) {
    stall_timer_.RunAfter(WriteQueue::kStallAfter / 2, [this] { Drain(); });
  }
  return true;
}

void PartitionAppends::Drain() {
  if (queue_.empty()) return;
  const ReplicaState& current = partition_.lifecycle().current();
  const bool waits =
      partition_.Is<replica::Leading>() || (current.is_between_roles() && handle_.is_writing());
  if ((waits && AwaitWriter()) || current.is_between_roles()) return;
  const auto write = std::make_shared<LeaderWrite>();
  // A replica that does not lead rejects them unread.
  write->appends = partition_.Is<replica::Leading>()
                       ? queue_.Take(&partition_.config().intake,
                                     handle_.directory()->writes().max_staged_bytes())
                       : queue_.Take(nullptr);
  traffic_->appends += std::ssize(write->appends);
  const AgeNow now(env_->loop->clock());
  std::vector<std::pair<AppendQueue::Entry, absl::Status>> refused;
  for (AppendQueue::Entry& append : write->appends) {
    absl::Status status = CheckAppend(append, now.now());
    if (status.ok()) {
      write->pieces.push_back(PieceOf(append, partition_.config().intake));
      write->pieces.back().may_be_reordered =
          partition_.metadata().leader_epoch > LeaderEpoch(0) || queue_.had_retriable_error();
      continue;
    }
    NoteRejected(append, status);
    refused.emplace_back(std::exchange(append, {}), std::move(status));
  }
  if (!refused.empty()) std::erase_if(write->appends, [](const auto& one) { return !one.done; });
  // Callbacks may re-enter; from here on state is whole before each of them.
  if (!write->pieces.empty()) StartWrite(write, now);
  for (auto& [append, status] : refused) Reject(append, std::move(status));
}

void PartitionAppends::StartWrite(const std::shared_ptr<LeaderWrite>& write, const AgeNow& now) {
  QCHECK_EQ(write->pieces.size(), write->appends.size());
  int64_t bytes = 0;
  for (const LeaderAppend& piece : write->pieces)
    bytes += static_cast<int64_t>(piece.batches.size());
  write->staged = handle_.directory()->writes().Stage(bytes);
  write->end_before = log()->end_offset();
  write_ = write;
  handle_.Write(LogAppender::AsLeader(handle_.log()->state(), write->pieces,
                                      partition_.metadata().leader_epoch, now),
                [this, write](const LogAppender::Results& results) { OnWritten(*write, results); });
  if (MUTANT("ack-before-write") && write->appends.size() == 1)
    AcknowledgeStaged(*log(), write->appends.front());
}

void PartitionAppends::RejectWrite() {
  const std::shared_ptr<LeaderWrite> write = write_.lock();
  if (write == nullptr) return;
  for (AppendQueue::Entry& append : std::exchange(write->appends, {})) {
    Reject(append, KafkaStatus(KafkaError::kNotLeaderOrFollower));
  }
}

void PartitionAppends::RejectQueued(const absl::Status& why) {
  for (AppendQueue::Entry& append : queue_.TakeAll()) append.done(partition_.Refusal(why));
}

void PartitionAppends::OnWritten(LeaderWrite& write,
                                 std::span<const absl::StatusOr<AppendResult>> results) {
  write_.reset();
  write.staged.reset();
  std::vector<AppendQueue::Entry> appends = std::exchange(write.appends, {});
  if (partition_.Is<replica::Leaving>()) return;
  LeaderRole& leader = partition_.leader();
  QCHECK(appends.empty() || leader.leads());
  if (leader.leads()) leader.BeforeAppend(write.end_before);
  bool rolled = false;
  for (const auto& result : results) rolled = rolled || (result.ok() && result->rolled);
  if (log()->end_offset() > write.end_before) {
    log()->TrustAppended(env_->loop->Now());
    partition_.reads().watches().OnAppend();
  }
  if (rolled || BUGGIFY("broker.flush_early", 0.1)) handle_.Flush();
  if (handle_.MustFlush(log()->end_offset())) handle_.MakeDurable();
  handle_.FlushInTime();
  bool awaits_replicas = false;
  for (size_t i = 0; i < appends.size(); ++i) {
    awaits_replicas = awaits_replicas || appends[i].request.acks == -1;
    OnAppended(std::move(appends[i]), results[i]);
  }
  // The ISR may have shrunk during the write.
  if (awaits_replicas && leader.leads() && !leader.HasMinIsr()) leader.OnIsrChanged();
  leader.AfterAppend();
}

void PartitionAppends::OnAppended(AppendQueue::Entry&& append,
                                  const absl::StatusOr<AppendResult>& result) {
  absl::Status status = result.ok() ? VerdictError(result->verdict) : AppendError(result.status());
  if (result.ok() && result->verdict == ProducerVerdict::kOutOfOrderSequence &&
      partition_.high_watermark() < log()->end_offset()) {
    // This error is fatal for a producer, so a leader that may have been deposed must not send it.
    status = KafkaStatus(KafkaError::kNotEnoughReplicas,
                         "sequence numbers are missing before this batch, and earlier records are "
                         "not committed yet");
  }
  if (kafka::ErrorFor(status) == KafkaError::kKafkaStorageError) queue_.NoteRetriableError();
  if (absl::IsResourceExhausted(result.status()) && !Log::IsBatchTooLarge(result.status())) {
    LOG_EVERY_T(WARNING, 10) << partition_.log_name().DirectoryName()
                             << ": rejecting writes: " << result.status();
    partition_.maintenance().shortage().Begin(result.status());
  }
  // Clients take a duplicate for a success, whether or not its offsets are still known: the answer
  // waits until the batch it stands for is committed, wherever in the log that is.
  const bool forgotten = result.ok() && result->verdict == ProducerVerdict::kDuplicateForgotten;
  if (!status.ok() && !forgotten) return Reject(append, std::move(status));
  if (status.ok() && result->verdict == ProducerVerdict::kAccept) {
    traffic_->records_in += result->last_offset - result->first_offset + 1;
    traffic_->bytes_in += result->bytes;
  }
  AppendOutcome outcome;
  outcome.status = status;
  if (!forgotten) {
    outcome.base_offset = result->first_offset;
    outcome.last_offset = result->last_offset;
    outcome.log_append_time = result->log_append_time;
  }
  outcome.log_start_offset = log()->log_start_offset();
  outcome.leader_epoch = partition_.lifecycle().role_epoch();
  const Offset needed = forgotten ? log()->end_offset() : result->last_offset + 1;
  if (result->verdict == ProducerVerdict::kDuplicate && IsTransactional(append.request))
    return partition_.leader().AcknowledgeTransactionalRetry(std::move(append), needed,
                                                             std::move(outcome));
  partition_.leader().Acknowledge(std::move(append), needed, std::move(outcome));
}

}  // namespace quorate
