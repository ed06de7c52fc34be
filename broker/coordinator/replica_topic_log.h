// broker/coordinator/replica_topic_log.h
//
// ReplicaTopicLog is the TopicLog over ReplicaManager: records travel in record batches, appended
// with acks=all; reading and decoding happen on the blocking pool.
//
// Thread-compatible: owned by the loop that owns ReplicaManager.
#pragma once

#include <map>
#include <string>

#include "base/blocking_pool.h"
#include "base/clock.h"
#include "base/guard.h"
#include "broker/coordinator/topic_log.h"
#include "broker/replica/partition/partition_observer.h"
#include "broker/replica/replica_manager.h"

namespace quorate {

class EventLoop;

class ReplicaTopicLog final : public TopicLog, public PartitionObserver {
 public:
  // An append that is not committed after `append_timeout` fails. All pointers outlive this, or
  // `replicas` is stopped before.
  ReplicaTopicLog(EventLoop* loop, BlockingPool* pool, ReplicaManager* replicas, std::string topic,
                  Micros append_timeout = std::chrono::seconds(5));
  ~ReplicaTopicLog() override;
  ReplicaTopicLog(const ReplicaTopicLog&) = delete;
  ReplicaTopicLog& operator=(const ReplicaTopicLog&) = delete;

  // TopicLog
  void Observe(Observer* observer) override;
  std::optional<Positions> Find(PartitionIndex partition) const override;
  void Append(PartitionIndex partition, LeaderEpoch epoch, const CoordinatorWrite& write,
              AppendDone done) override;
  void Read(PartitionIndex partition, Offset from, Offset upper, int64_t max_bytes,
            ReadDone done) override;
  void Trim(PartitionIndex partition, Offset before) override;

  // PartitionObserver
  void OnBecomeLeader(const TopicPartition& partition, LeaderEpoch epoch) override;
  void OnStopLeading(const TopicPartition& partition) override;
  void OnHighWatermark(const TopicPartition& partition, Offset high_watermark) override;

 private:
  void OnRead(const TopicPartition& id, Offset from, Offset upper,
              absl::StatusOr<LogReadResult> read, ReadDone done);
  EventLoop* const loop_;
  BlockingPool* const pool_;
  ReplicaManager* const replicas_;
  const std::string topic_;
  const Micros append_timeout_;
  Observer* observer_ = nullptr;
  // Led here; the topic may have been deleted and created anew, so ids may differ for a moment.
  std::map<PartitionIndex, TopicPartition> led_;
  Guard guard_;
};

}  // namespace quorate
