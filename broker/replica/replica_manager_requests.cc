// What handlers and coordinators ask of ReplicaManager.

#include <glog/logging.h>

#include <algorithm>
#include <cmath>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "broker/replica/replica_manager.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/partition_recovery.h"
#include "proto/kafka/status_to_error.h"
#include "storage/log_producers.h"

namespace quorate {
namespace {

// `left_bytes`: as in DiskMove.
DirectoryOutline::Replica CopyOf(const Partition& partition, int64_t size, int64_t left_bytes) {
  const int64_t left = left_bytes < 0 ? size : std::min(left_bytes, size);
  const Log* const log = partition.log();
  const double records =
      left == 0 ? 0 : static_cast<double>(log->end_offset() - log->log_start_offset());
  const double share = left == 0 ? 0 : static_cast<double>(left) / static_cast<double>(size);
  return {partition.id(), partition.log_name().topic, size - left, /*is_copy=*/true,
          std::llround(std::ceil(records * share))};
}

}  // namespace

void ReplicaManager::Append(AppendRequest request, AppendDone done) {
  env_.loop->AssertOnLoop();
  Partition* const partition = Find(request.partition);
  if (partition == nullptr) {
    AppendOutcome outcome;
    outcome.status = Missing(request.partition, &outcome.current_leader);
    done(std::move(outcome));
    return;
  }
  partition->Append(std::move(request), std::move(done));
}

FetchId ReplicaManager::Fetch(FetchSpec spec, FetchDone done) {
  if (stop_.has_begun) spec.max_wait = Micros(0);
  return purgatory_.Fetch(std::move(spec), std::move(done));
}

void ReplicaManager::CancelFetch(FetchId id) { purgatory_.Cancel(id); }

// Asks each partition by `ask(partition, query, done)`, and gives all answers at once, in order.
template <typename Outcome, typename Query, typename Done, typename Ask>
void ReplicaManager::AskEach(const std::vector<Query>& queries, Done done, Ask ask) {
  struct Gather {
    std::vector<Outcome> outcomes;
    Done done;
    size_t missing;

    void Take(size_t i, Outcome outcome) {
      outcomes[i] = std::move(outcome);
      if (--missing == 0) done(std::move(outcomes));
    }
  };
  // One more than there are: an answer within a call below must not be the last.
  const auto gather = std::make_shared<Gather>(
      Gather{std::vector<Outcome>(queries.size()), std::move(done), queries.size() + 1});
  for (size_t i = 0; i < queries.size(); ++i) {
    const auto take = [gather, i](Outcome outcome) { gather->Take(i, std::move(outcome)); };
    Partition* const partition = Find(queries[i].partition);
    if (partition != nullptr) {
      ask(partition, queries[i], take);
      continue;
    }
    LeaderHint hint;
    Outcome outcome;
    outcome.status = Missing(queries[i].partition, &hint);
    take(std::move(outcome));
  }
  if (--gather->missing == 0) gather->done(std::move(gather->outcomes));
}

void ReplicaManager::ListOffsets(std::vector<ListOffsetsQuery> queries, ListOffsetsDone done) {
  env_.loop->AssertOnLoop();
  AskEach<ListOffsetsOutcome>(
      queries, std::move(done),
      [](Partition* partition, const ListOffsetsQuery& query, OffsetDone take) {
        partition->reads().FindOffset(query, std::move(take));
      });
}

void ReplicaManager::Trim(std::vector<TrimQuery> queries, TrimAllDone done) {
  if (!shared_->barriers.cleanup.is_closed() || queries.empty())
    return TrimNow(std::move(queries), std::move(done));
  // It waits for a backup, but not so long that the client gives up.
  const Micros wait = std::min<Micros>(queries.front().patience / 2, std::chrono::seconds(10));
  const auto trim = std::make_shared<Task>(
      [this, queries = std::move(queries), done = std::move(done)]() mutable {
        TrimNow(std::move(queries), std::move(done));
      });
  const auto once = [trim, weak = std::weak_ptr(shared_)] {
    const auto shared = weak.lock();
    if (shared != nullptr && shared->alive && *trim) std::exchange(*trim, nullptr)();
  };
  shared_->barriers.cleanup.Await(once);
  env_.loop->RunAfter(wait, once);
}

void ReplicaManager::TrimNow(std::vector<TrimQuery> queries, TrimAllDone done) {
  // Until the log start offset is in its checkpoint, a crash would bring the records back.
  TrimAllDone once_stored = [this, done = std::move(done)](std::vector<TrimOutcome> all) mutable {
    logs_.checkpoints().AfterWrites(
        [all = std::move(all), done = std::move(done)]() mutable { done(std::move(all)); });
  };
  AskEach<TrimOutcome>(queries, std::move(once_stored),
                       [](Partition* partition, const TrimQuery& query, TrimDone take) {
                         partition->Trim(query, std::move(take));
                       });
}

std::optional<Offset> ReplicaManager::LogEndOffset(const TopicPartition& partition) const {
  const std::optional<PartitionPositions> positions = Positions(partition);
  return positions ? std::optional(positions->end_offset) : std::nullopt;
}

void ReplicaManager::CountDelivered(const TopicPartition& partition, int64_t bytes,
                                    int64_t records) {
  if (Partition* const found = Find(partition)) found->reads().CountDelivered(bytes, records);
}

std::vector<EpochEndOutcome> ReplicaManager::EndOffsetsFor(
    const std::vector<EpochEndQuery>& queries) const {
  std::vector<EpochEndOutcome> outcomes;
  outcomes.reserve(queries.size());
  for (const EpochEndQuery& query : queries) {
    Partition* const partition = Find(query.partition);
    if (partition != nullptr) {
      outcomes.push_back(partition->reads().EndOffsetFor(query));
    } else {
      LeaderHint hint;
      outcomes.emplace_back().status = Missing(query.partition, &hint);
    }
  }
  return outcomes;
}

void ReplicaManager::DescribeDirectories(const std::optional<std::set<TopicPartition>>& wanted,
                                         DirectoriesDone done) {
  std::vector<DirectoryOutline> outlines;
  for (const std::string& path : options_.log_directories) {
    outlines.push_back({.path = path,
                        .failed = logs_.directories().HasFailed(path),
                        .id = logs_.directories().IdOf(path),
                        .cordoned = logs_.directories().IsCordoned(path)});
  }
  mover_.TakeWishes();
  const auto add = [this, &outlines](const Partition& partition) {
    const DiskMove* const move = mover_.Find(partition.id());
    const int64_t size = partition.log() == nullptr ? 0 : partition.log()->size_bytes();
    for (DirectoryOutline& outline : outlines) {
      if (outline.failed) continue;
      if (outline.path == partition.directory()) {
        outline.replicas.push_back({partition.id(), partition.log_name().topic, size});
      } else if (move != nullptr && outline.path == move->to) {
        outline.replicas.push_back(CopyOf(partition, size, move->left_bytes));
      }
    }
  };
  if (wanted) {
    for (const TopicPartition& id : *wanted) {
      if (const Partition* const partition = Find(id)) add(*partition);
    }
  } else {
    for (const auto& [id, partition] : partitions_.all()) add(*partition);
  }
  env_.pool->RunThen(
      env_.loop,
      [outlines = std::move(outlines), disk_bytes = env_.disk_bytes,
       nearly_full = env_.nearly_full]() mutable {
        for (DirectoryOutline& outline : outlines) {
          if (outline.failed || !disk_bytes) continue;
          std::tie(outline.total_bytes, outline.usable_bytes) = disk_bytes(outline.path);
          outline.nearly_full = nearly_full && nearly_full(outline.path);
        }
        return std::move(outlines);
      },
      [shared = shared_, done = std::move(done)](std::vector<DirectoryOutline> outlines) mutable {
        if (shared->alive) done(std::move(outlines));
      });
}

bool ReplicaManager::IsOutdated(const std::string& directory) {
  if (!outdated_directories_) {
    outdated_directories_.emplace();
    for (const auto& [id, partition] : partitions_.all()) {
      if (HasWrongDisk(options_.broker, partition->state().recovery) &&
          outdated_directories_->insert(partition->directory()).second) {
        LOG(WARNING) << "no replica moves from or to " << partition->directory()
                     << ": it is an old or incomplete copy, and partitions wait for the right disk";
      }
    }
  }
  return outdated_directories_->contains(directory);
}

absl::Status ReplicaManager::MoveToDirectory(const TopicPartition& id,
                                             const std::string& directory) {
  using kafka::KafkaError;
  using kafka::KafkaStatus;
  if (logs_.directories().IdOf(directory).is_zero())
    return KafkaStatus(KafkaError::kLogDirNotFound);
  const Partition* const partition = Find(id);
  if (logs_.directories().HasFailed(directory) || logs_.directories().IsStalled(directory) ||
      logs_.restorable().Has(id) ||
      (partition != nullptr && partition->role() == Partition::Role::kOffline)) {
    return KafkaStatus(KafkaError::kKafkaStorageError);
  }
  if (image_->FindPartition(id) == nullptr) {
    return KafkaStatus(KafkaError::kUnknownTopicOrPartition);
  }
  if (partition == nullptr || partition->directory() != directory) {
    if (logs_.directories().IsCordoned(directory))
      return KafkaStatus(KafkaError::kInvalidReplicaAssignment);
    if (IsOutdated(directory) || (partition != nullptr && IsOutdated(partition->directory()))) {
      return KafkaStatus(KafkaError::kKafkaStorageError);
    }
    if (FeatureLevel(*image_, kMetadataLevelFeature, 0) < kDisksLevel) {
      return KafkaStatus(KafkaError::kUnsupportedVersion);
    }
  }
  mover_.Ask(id, directory);
  return partition == nullptr ? KafkaStatus(KafkaError::kReplicaNotAvailable) : absl::OkStatus();
}

std::map<NodeId, MonoTime> ReplicaManager::LeadersInDoubt() const { return fetchers_.InDoubt(); }

std::optional<PartitionPositions> ReplicaManager::Positions(const TopicPartition& id) const {
  const Partition* const partition = Find(id);
  if (partition == nullptr) return std::nullopt;
  return partition->Positions();
}

std::optional<ProducerView> ReplicaManager::ViewProducer(const TopicPartition& id,
                                                         ProducerId producer,
                                                         ProducerEpoch epoch) const {
  const auto positions = Positions(id);
  if (!positions.has_value() || !positions->is_leader) return std::nullopt;
  ProducerView view;
  view.leader_epoch = positions->leader_epoch;
  view.end = positions->end_offset;
  const ProducerEntry* entry = Find(id)->log()->producers().table().Find(producer);
  if (entry == nullptr) return view;
  view.in_transaction = entry->epoch == epoch && entry->transaction_first_offset != kNoOffset;
  view.last_marker = entry->last_marker.offset;
  if (entry->epoch < epoch && entry->transaction_first_offset != kNoOffset) {
    view.has_older_transaction = true;
    const std::optional<LeaderEpoch> begun =
        Find(id)->log()->EpochAt(entry->transaction_first_offset);
    view.has_transaction_in_doubt =
        begun.value_or(LeaderEpoch(0)) < FirstCompleteEpoch(Find(id)->state());
  }
  return view;
}

std::optional<std::vector<ProducerOutline>> ReplicaManager::Producers(
    const TopicPartition& id) const {
  const Partition* const partition = Find(id);
  if (partition == nullptr || partition->log() == nullptr) return std::nullopt;
  std::vector<ProducerOutline> producers;
  for (const auto& [producer, entry] : partition->log()->producers().table().entries()) {
    producers.push_back({producer, entry.epoch, entry.last_sequence(), entry.last_timestamp,
                         entry.coordinator_epoch, entry.transaction_first_offset});
  }
  return producers;
}

absl::StatusOr<LogReadResult> ReplicaManager::Read(const TopicPartition& id, Offset from,
                                                   Offset upper, int64_t max_bytes) const {
  const Partition* const partition = Find(id);
  if (partition == nullptr || partition->log() == nullptr) {
    return absl::NotFoundError(absl::StrFormat("partition %s-%d is not open here",
                                               id.topic_id.ToString(), id.partition.value()));
  }
  return partition->log()->Read(from, upper, max_bytes, true);
}

void ReplicaManager::ReadVerified(const TopicPartition& id, Offset from, Offset upper,
                                  int64_t max_bytes, PartitionReads::ReadDone done) {
  Partition* const partition = Find(id);
  if (partition == nullptr) return done(absl::NotFoundError("the partition is not on this broker"));
  partition->reads().ReadVerified({from, upper, max_bytes}, std::move(done));
}

void ReplicaManager::ReportCorruption(const TopicPartition& id, Offset offset) {
  const Partition* const partition = Find(id);
  if (partition != nullptr && partition->log() != nullptr) partition->log()->Distrust(offset);
}

std::string ReplicaManager::DirectoryOf(const TopicPartition& id) const {
  const Partition* const partition = Find(id);
  return partition == nullptr ? std::string() : partition->directory();
}

}  // namespace quorate
