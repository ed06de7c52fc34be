#include "broker/coordinator/coordinator_log.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

// The mutants in this file leave the other coordinators alone.
bool HoldsGroups(const CoordinatorLogOptions& options) {
  return options.topic == "__consumer_offsets";
}

}  // namespace

using kafka::KafkaError;

CoordinatorLog::CoordinatorLog(EventLoop* loop, TopicLog* log, CoordinatorLogOptions options,
                               NewFold new_fold)
    : loop_(loop), log_(log), options_(std::move(options)), new_fold_(std::move(new_fold)) {}

CoordinatorLog::~CoordinatorLog() {
  guard_.Close();
  log_->Observe(nullptr);
  for (auto& [partition, tenure] : tenures_) loop_->Cancel(tenure.retry);
}

void CoordinatorLog::Start() { log_->Observe(this); }

CoordinatorLog::Found CoordinatorLog::Find(PartitionIndex partition) const {
  const auto it = tenures_.find(partition);
  if (it == tenures_.end()) return {KafkaError::kNotCoordinator};
  // The log may know already what its observer is about to hear.
  const auto positions = log_->Find(partition);
  if (!positions.has_value() || positions->epoch != it->second.epoch) {
    return {KafkaError::kNotCoordinator};
  }
  if (!it->second.serving) return {KafkaError::kCoordinatorLoadInProgress};
  return {KafkaError::kNone, it->second.fold.get()};
}

std::vector<CoordinatorFold*> CoordinatorLog::Serving() const {
  std::vector<CoordinatorFold*> folds;
  for (const auto& [partition, tenure] : tenures_) {
    if (tenure.serving) folds.push_back(tenure.fold.get());
  }
  return folds;
}

bool CoordinatorLog::loading() const {
  return std::any_of(tenures_.begin(), tenures_.end(),
                     [](const auto& entry) { return !entry.second.serving; });
}

CoordinatorLog::Tenure* CoordinatorLog::FindTenure(PartitionIndex partition, uint64_t id) {
  const auto it = tenures_.find(partition);
  return it == tenures_.end() || it->second.id != id ? nullptr : &it->second;
}

// --- Leadership ---

void CoordinatorLog::OnBecomeLeader(PartitionIndex partition, LeaderEpoch epoch) {
  // What is true now counts; an event that it makes old is followed by a newer one (K1).
  const auto positions = log_->Find(partition);
  if (!positions.has_value()) return Drop(partition, KafkaError::kNotCoordinator);
  const auto it = tenures_.find(partition);
  if (it != tenures_.end() && it->second.epoch == positions->epoch) return;
  if (positions->epoch != epoch) {
    LOG(INFO) << options_.topic << '-' << partition << ": led in epoch " << positions->epoch
              << " by now, not " << epoch;
  }
  if (MUTANT("keep-groups-when-deposed") && HoldsGroups(options_) && it != tenures_.end()) {
    it->second.epoch = positions->epoch;
    return;
  }
  Drop(partition, KafkaError::kNotCoordinator);
  Load(partition, *positions);
}

void CoordinatorLog::OnStopLeading(PartitionIndex partition) {
  const auto positions = log_->Find(partition);
  const auto it = tenures_.find(partition);
  if (it == tenures_.end()) return;
  if (positions.has_value() && positions->epoch == it->second.epoch) return;  // led again
  if (MUTANT("keep-groups-when-deposed") && HoldsGroups(options_)) return;
  Drop(partition, KafkaError::kNotCoordinator);
}

void CoordinatorLog::OnHighWatermark(PartitionIndex partition, Offset) {
  const auto it = tenures_.find(partition);
  if (it != tenures_.end()) MaybeServe(partition, it->second);
}

// --- Loading ---

void CoordinatorLog::Load(PartitionIndex partition, const TopicLog::Positions& positions) {
  Tenure tenure;
  tenure.id = ++last_tenure_;
  tenure.epoch = positions.epoch;
  tenure.fold = new_fold_(partition);
  tenure.next = positions.start;
  tenure.end = positions.end;
  QCHECK(tenures_.emplace(partition, std::move(tenure)).second);
  ContinueLoad(partition, last_tenure_);
}

void CoordinatorLog::Feed(CoordinatorFold& fold, CoordinatorBatch batch) const {
  if (MUTANT("count-open-offsets") && HoldsGroups(options_)) batch.transactional = false;
  fold.Apply(batch);
}

void CoordinatorLog::ContinueLoad(PartitionIndex partition, uint64_t id) {
  Tenure* tenure = FindTenure(partition, id);
  if (tenure == nullptr) return;
  if (tenure->next >= tenure->end) return MaybeServe(partition, *tenure);
  log_->Read(partition, tenure->next, tenure->end,
             BUGGIFY("coordinator.load_one_batch", 0.3) ? 1 : options_.load_chunk_bytes,
             guard_.Wrap([this, partition, id](absl::StatusOr<TopicLog::Chunk> chunk) {
               OnChunk(partition, id, std::move(chunk));
             }));
}

void CoordinatorLog::OnChunk(PartitionIndex partition, uint64_t id,
                             absl::StatusOr<TopicLog::Chunk> chunk) {
  Tenure* tenure = FindTenure(partition, id);
  if (tenure == nullptr) return;
  if (chunk.ok() && BUGGIFY("coordinator.load_fails", 0.05)) {
    chunk = absl::UnavailableError("the log could not be read");
  }
  if (!chunk.ok()) return RetryLoad(partition, chunk.status());
  if (chunk->next <= tenure->next) {
    return RetryLoad(partition, absl::DataLossError("the log has a gap"));
  }
  for (CoordinatorBatch& batch : chunk->batches) Feed(*tenure->fold, std::move(batch));
  tenure->next = chunk->next;
  // Other work of the loop goes in between.
  loop_->Post(guard_.Wrap([this, partition, id] { ContinueLoad(partition, id); }));
}

void CoordinatorLog::RetryLoad(PartitionIndex partition, const absl::Status& why) {
  Drop(partition, KafkaError::kNotCoordinator);
  const auto positions = log_->Find(partition);
  if (!positions.has_value()) return;  // K3: it went while it was loaded
  LOG(ERROR) << options_.topic << '-' << partition << " could not be loaded, trying again: " << why;
  Tenure tenure;
  tenure.id = ++last_tenure_;
  tenure.epoch = positions->epoch;
  tenure.retry = loop_->RunAfter(options_.load_retry, [this, partition, id = tenure.id] {
    if (FindTenure(partition, id) != nullptr) Reload(partition);
  });
  tenures_.emplace(partition, std::move(tenure));
}

void CoordinatorLog::MaybeServe(PartitionIndex partition, Tenure& tenure) {
  if (tenure.serving || tenure.fold == nullptr || tenure.next < tenure.end) return;
  const auto positions = log_->Find(partition);
  if (!positions.has_value() || positions->epoch != tenure.epoch) return;
  // What could still be lost must not be shown: it would go back.
  if (positions->high_watermark < tenure.end) return;
  tenure.serving = true;
  tenure.fold->Serve(tenure.epoch);
}

void CoordinatorLog::Discard(PartitionIndex partition, Tenure& tenure) {
  const auto positions = log_->Find(partition);
  if (tenure.appends == 0 || !positions.has_value() || positions->epoch != tenure.epoch)
    return Reload(partition);
  tenure.serving = false;
  if (const std::unique_ptr<CoordinatorFold> fold = std::move(tenure.fold))
    fold->Stop(KafkaError::kCoordinatorLoadInProgress);
}

void CoordinatorLog::Reload(PartitionIndex partition) {
  const auto positions = log_->Find(partition);
  if (MUTANT("keep-groups-when-deposed") && HoldsGroups(options_) && !positions.has_value()) return;
  Drop(partition, positions.has_value() ? KafkaError::kCoordinatorLoadInProgress
                                        : KafkaError::kNotCoordinator);
  // Who waited may have called back and so on: look again.
  if (positions.has_value() && !tenures_.contains(partition)) Load(partition, *positions);
}

void CoordinatorLog::Drop(PartitionIndex partition, KafkaError why) {
  auto node = tenures_.extract(partition);
  if (node.empty()) return;
  loop_->Cancel(node.mapped().retry);
  if (node.mapped().fold != nullptr) node.mapped().fold->Stop(why);
}

// --- Appending ---

void CoordinatorLog::Append(PartitionIndex partition, CoordinatorWrite write, AppendEnd settle,
                            AppendEnd done) {
  QCHECK_EQ(write.records.empty(), write.marker.has_value());
  const auto it = tenures_.find(partition);
  const bool serves = it != tenures_.end() && it->second.serving;
  if (!serves ||
      (write.expected_epoch != kNoLeaderEpoch && write.expected_epoch != it->second.epoch)) {
    const absl::Status refused = kafka::KafkaStatus(KafkaError::kNotCoordinator);
    if (serves) settle(refused);
    if (done) done(refused);
    return;
  }
  PendingAppend append{partition, it->second.id, write, std::move(settle), std::move(done)};
  ++it->second.appends;
  log_->Append(
      partition, it->second.epoch, write,
      guard_.Wrap([this, append = std::move(append)](const absl::StatusOr<Offset>& base) mutable {
        OnAppended(std::move(append), base);
      }));
}

void CoordinatorLog::OnAppended(PendingAppend append, const absl::StatusOr<Offset>& base) {
  const PartitionIndex partition = append.partition;
  Tenure* tenure = FindTenure(partition, append.tenure);
  if (tenure != nullptr) {
    QCHECK_GT(tenure->appends, 0);
    --tenure->appends;
  }
  const bool has_fold = tenure != nullptr && tenure->fold != nullptr;
  if (base.ok() && has_fold) {
    CoordinatorWrite& write = append.write;
    CoordinatorBatch batch;
    batch.base = *base;
    batch.end = *base + std::max<int64_t>(static_cast<int64_t>(write.records.size()), 1);
    batch.producer_id = write.producer_id;
    batch.producer_epoch = write.producer_epoch;
    batch.transactional = write.producer_id != kNoProducerId;
    batch.marker = write.marker;
    batch.records = std::move(write.records);
    Feed(*tenure->fold, std::move(batch));
  }
  if (has_fold) {
    append.settle(base.status());
    // Whether the records are in the log, only the log can tell.
    const bool is_ahead = !base.ok() && append.write.reloads_after_failure;
    tenure = FindTenure(partition, append.tenure);
    if ((is_ahead || MayBeInLog(base.status())) && tenure != nullptr) Discard(partition, *tenure);
  } else if (tenure != nullptr) {
    Discard(partition, *tenure);
  } else if (base.ok() && tenures_.contains(partition)) {
    // They may have come into the log behind what was read since.
    Discard(partition, tenures_.at(partition));
  }
  if (append.done) append.done(base.status());
}

bool CoordinatorLog::MayBeInLog(const absl::Status& error) {
  switch (kafka::ErrorFor(error)) {
    case KafkaError::kNone:
    case KafkaError::kNotCoordinator:
    case KafkaError::kNotEnoughReplicas:
    case KafkaError::kMessageTooLarge:
    case KafkaError::kRecordListTooLarge:
    // What producers' epochs and transactions forbid.
    case KafkaError::kInvalidProducerEpoch:
    case KafkaError::kInvalidTxnState:
    case KafkaError::kTransactionCoordinatorFenced:
    case KafkaError::kDuplicateSequenceNumber:
      return false;
    default:
      return true;
  }
}

}  // namespace quorate
