// broker/coordinator/fake_topic_log.h
//
// FakeTopicLog keeps the partitions of a coordinator's topic in memory. The test decides when
// appends are committed, who leads, and what fails. Appends are committed at once unless the test
// says otherwise.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/event_loop.h"
#include "broker/coordinator/topic_log.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

class FakeTopicLog final : public TopicLog {
 public:
  explicit FakeTopicLog(EventLoop* loop) : loop_(loop) {}

  // TopicLog
  void Observe(Observer* observer) override { observer_ = observer; }
  std::optional<Positions> Find(PartitionIndex partition) const override {
    const auto it = partitions_.find(partition);
    if (it == partitions_.end() || !it->second.leading) return std::nullopt;
    const Partition& p = it->second;
    return Positions{p.epoch, p.start, p.committed, p.end()};
  }
  void Append(PartitionIndex partition, LeaderEpoch epoch, const CoordinatorWrite& write,
              AppendDone done) override {
    if (hold) {
      held_.push_back([=, this, done = std::move(done)]() mutable {
        Append(partition, epoch, write, std::move(done));
      });
      return;
    }
    Partition& p = partitions_[partition];
    if (!p.leading || p.epoch != epoch) {
      return done(kafka::KafkaStatus(kafka::KafkaError::kNotLeaderOrFollower));
    }
    if (!refuse.ok()) return done(refuse);
    const Offset base = p.end();
    CoordinatorBatch batch;
    batch.producer_id = write.producer_id;
    batch.producer_epoch = write.producer_epoch;
    batch.transactional = write.producer_id != kNoProducerId;
    batch.marker = write.marker;
    batch.records = write.records;
    Add(partition, std::move(batch));
    p.waiting.emplace_back(base, std::move(done));
    ++appends;
    if (commit_at_once) Commit(partition);
  }
  void Read(PartitionIndex partition, Offset from, Offset upper, int64_t, ReadDone done) override {
    ++reads;
    if (!fail_read.ok()) return done(std::exchange(fail_read, absl::OkStatus()));
    Chunk chunk;
    chunk.next = from;
    for (const CoordinatorBatch& batch : partitions_[partition].batches) {
      if (batch.base < from || batch.end > upper || chunk.batches.size() == chunk_batches) continue;
      chunk.batches.push_back(batch);
      chunk.next = batch.end;
    }
    loop_->Post(
        [chunk = std::move(chunk), done = std::move(done)]() mutable { done(std::move(chunk)); });
  }
  void Trim(PartitionIndex partition, Offset before) override {
    partitions_[partition].start = std::max(partitions_[partition].start, before);
  }

  // Puts a batch into the log as another leader would have; it is not committed yet.
  void Add(PartitionIndex partition, CoordinatorBatch batch) {
    Partition& p = partitions_[partition];
    batch.base = p.end();
    batch.end = batch.base + std::max<int64_t>(static_cast<int64_t>(batch.records.size()), 1);
    p.batches.push_back(std::move(batch));
  }
  void Add(PartitionIndex partition, std::vector<LogRecord> records) {
    CoordinatorBatch batch;
    batch.records = std::move(records);
    Add(partition, std::move(batch));
  }
  // Appends that were held come into the log now.
  void Release() {
    hold = false;
    for (auto& append : std::exchange(held_, {})) append();
  }
  // Everything appended is now held by all replicas.
  void Commit(PartitionIndex partition) {
    SetCommitted(partition);
    loop_->Post([this, partition, high_watermark = partitions_[partition].committed] {
      if (observer_ != nullptr) observer_->OnHighWatermark(partition, high_watermark);
    });
    auto waiting = std::exchange(partitions_[partition].waiting, {});
    for (auto& [base, done] : waiting) done(base);
  }
  // What waits is answered with `status`; the records stay, uncommitted.
  void FailWaiting(PartitionIndex partition, const absl::Status& status) {
    auto waiting = std::exchange(partitions_[partition].waiting, {});
    for (auto& [base, done] : waiting) done(status);
  }
  void Lead(PartitionIndex partition, int epoch) {
    Partition& p = partitions_[partition];
    p.leading = true;
    p.epoch = LeaderEpoch(epoch);
    FailWaiting(partition, kafka::KafkaStatus(kafka::KafkaError::kNotLeaderOrFollower));
    loop_->Post([this, partition, epoch] {
      if (observer_ != nullptr) observer_->OnBecomeLeader(partition, LeaderEpoch(epoch));
    });
  }
  // With `lose_tail`, what was not committed is gone.
  void StopLeading(PartitionIndex partition, bool lose_tail = false) {
    Partition& p = partitions_[partition];
    p.leading = false;
    FailWaiting(partition, kafka::KafkaStatus(kafka::KafkaError::kNotLeaderOrFollower));
    while (lose_tail && p.end() > p.committed) p.batches.pop_back();
    loop_->Post([this, partition] {
      if (observer_ != nullptr) observer_->OnStopLeading(partition);
    });
  }
  const std::vector<CoordinatorBatch>& batches(PartitionIndex partition) {
    return partitions_[partition].batches;
  }
  // As Commit, but nobody hears of it.
  void SetCommitted(PartitionIndex partition) {
    partitions_[partition].committed = partitions_[partition].end();
  }
  Observer* observer() { return observer_; }

  bool hold = false;  // appends wait for Release
  bool commit_at_once = true;
  size_t chunk_batches = 3;
  absl::Status refuse;     // of all appends
  absl::Status fail_read;  // of the next read
  int appends = 0;
  int reads = 0;

 private:
  struct Partition {
    Offset end() const { return batches.empty() ? Offset(0) : batches.back().end; }

    bool leading = false;
    LeaderEpoch epoch = kNoLeaderEpoch;
    std::vector<CoordinatorBatch> batches;
    Offset start{0};
    Offset committed{0};
    std::deque<std::pair<Offset, AppendDone>> waiting;  // by the offset of their first record
  };
  EventLoop* const loop_;
  Observer* observer_ = nullptr;
  std::map<PartitionIndex, Partition> partitions_;
  std::vector<absl::AnyInvocable<void()>> held_;
};

}  // namespace quorate
