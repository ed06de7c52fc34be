// backup/kafka/kafka_partition.h
//
// KafkaPartition joins the replicas of one partition of a stopped Apache Kafka cluster. The most
// complete one, by last epoch and then end offset, is the history. Where it lacks a segment or is
// corrupt, another one fills in, as far as the leader epochs prove that both have the same records.
//
// Thread-safe; calls BLOCK, and only read.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/kafka/kafka_replica.h"
#include "backup/restore/restore_source.h"

namespace quorate {

// True if `one` is more complete than `other`.
bool IsMoreComplete(const KafkaReplica& one, const KafkaReplica& other);

// A value.
class KafkaPartition {
 public:
  // The first `in_sync` of `replicas` had all committed records, and of equal ones the first
  // counts. REQUIRES: in_sync > 0. ERRORS: kDataLoss if none has some flushed records; as
  // KafkaReplica.
  static absl::StatusOr<KafkaPartition> Join(FileSystem& files, std::vector<KafkaReplica> replicas,
                                             size_t in_sync, std::vector<std::string>* notices);

  // The batches from the start on, verified. ERRORS: as Join and `take`.
  absl::Status Read(FileSystem& files, BatchSink take) const;

  const KafkaReplica& best() const { return replicas_.front(); }
  Offset start() const { return start_; }
  // For a compacted topic, whose replicas have different gaps.
  void AllowGaps() { gaps_to_ = best().end; }
  // Offsets below it may be missing.
  Offset gaps_to() const { return std::max(gaps_to_, compacted_to_); }
  Offset compacted_to() const { return compacted_to_; }
  int64_t size_bytes() const { return size_bytes_; }
  // ERRORS: kDataLoss if the marker of a transaction may be among the records that no replica has.
  absl::Status CheckOutcomesKnown() const;

 private:
  // Records that come from one replica, up to an offset.
  struct Piece {
    size_t replica = 0;
    Offset from;
    Offset to;
  };
  using Surveys = std::map<size_t, ReplicaSurvey>;  // by replica, as far as they were needed

  absl::Status Plan(FileSystem& files, Offset wanted_start, std::vector<std::string>* notices);
  absl::Status TakeCompactedPart(FileSystem& files, Surveys* surveys,
                                 std::vector<std::string>* notices);
  // The survey of a replica, without the runs that may be of another history.
  absl::StatusOr<const ReplicaSurvey*> Matching(FileSystem& files, size_t replica,
                                                Surveys* surveys) const;
  // The earliest piece in [from, to) that a replica other than the best has; empty at `to` if none.
  absl::StatusOr<Piece> FindFiller(FileSystem& files, Offset from, Offset to,
                                   Surveys* surveys) const;
  // The best replica lacks the offsets from `from` up to the end of `filler`.
  absl::Status NoteHole(const ReplicaSurvey& own, Offset from, const Piece& filler,
                        std::vector<std::string>* notices);
  // For those that are open after the pieces so far.
  absl::Status NoteOpenTransactions(FileSystem& files, std::vector<std::string>* notices);
  absl::Status ReadPiece(FileSystem& files, const Piece& piece, BatchVisitor visit) const;

  std::vector<KafkaReplica> replicas_;        // the best one first
  std::map<LeaderEpoch, Offset> epoch_ends_;  // of the best one
  std::vector<Piece> pieces_;                 // ascending
  Offset start_{0};
  Offset gaps_to_{0};
  Offset compacted_to_{0};
  Offset own_compacted_to_{0};  // of the replica from which the compacted records come
  int64_t size_bytes_ = 0;
  int64_t first_undecided_ = INT64_MAX;  // the first offset of such a transaction
};

}  // namespace quorate
