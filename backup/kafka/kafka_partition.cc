#include "backup/kafka/kafka_partition.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr size_t kImportPieceBytes = 1 << 20;
constexpr char kNoIntactCopy[] = "; no other directory has an intact copy of those records";

// A leader notes its epoch before it has a record of it.
LeaderEpoch NewestEpochOf(const KafkaReplica& replica) {
  LeaderEpoch newest = replica.last_epoch;
  for (const EpochStart& entry : replica.epochs) {
    if (entry.start_offset <= replica.end) newest = std::max(newest, entry.epoch);
  }
  return newest;
}

// A missing first segment looks like retention, except that Kafka then trims the epochs too.
Offset WantedStart(const std::vector<KafkaReplica>& replicas, size_t in_sync,
                   const KafkaReplica& best) {
  Offset start = best.log.start;
  if (!best.epochs.empty()) start = std::min(start, best.epochs.front().start_offset);
  for (size_t i = 0; i < in_sync && best.epochs.empty(); ++i)
    start = std::min(start, replicas[i].log.start);
  // DeleteRecords is acknowledged once all of them have moved their starts.
  for (const KafkaReplica& replica : std::span(replicas).first(in_sync))
    start = std::max(start, replica.deleted_to);
  // Another replica may be of another history, so it counts only as far as the epochs agree.
  for (const KafkaReplica& replica : replicas) {
    if (!best.epochs.empty())
      start = std::max(start, std::min(replica.deleted_to, best.epochs.front().start_offset));
  }
  return std::max(start, best.deleted_to);
}

// Where only one of two replicas is compacted, mixing them could revive a value whose tombstone is
// purged. Returns `other` without that range.
ReplicaSurvey Fillable(ReplicaSurvey other, Offset own_compacted_to) {
  const auto [from, to] = std::minmax(own_compacted_to, other.compacted_to);
  if (from == to) return other;
  const Offset first = other.compacted_to < own_compacted_to ? Offset(0) : from;
  for (const auto& [begin, end] : std::exchange(other.runs, {})) {
    if (begin < first) other.runs[begin] = std::min(end, first);
    if (end > to) other.runs[std::max(begin, to)] = end;
  }
  return other;
}

// An intact replica that was in sync proves that nothing committed is missing.
absl::Status CheckCoversFlaws(const std::vector<KafkaReplica>& replicas, size_t in_sync,
                              const KafkaReplica& best, std::vector<std::string>* notices) {
  if (!best.flaw.empty()) return absl::DataLossError(best.flaw + "; no other directory has more");
  const bool is_proven = std::ranges::any_of(std::span(replicas).first(in_sync),
                                             [](const auto& one) { return one.flaw.empty(); });
  for (const KafkaReplica& replica : std::span(replicas).first(in_sync)) {
    if (replica.flaw.empty()) continue;
    if (!is_proven && best.end < replica.log.flushed)
      return absl::DataLossError(absl::StrFormat(
          "%s; the other replicas end at offset %d or earlier", replica.flaw, best.end.value()));
    notices->push_back("another replica is used: " + replica.flaw);
  }
  return absl::OkStatus();
}

}  // namespace

bool IsMoreComplete(const KafkaReplica& one, const KafkaReplica& other) {
  // A log that retention has emptied has no last epoch.
  const bool has_epochs = std::min(one.last_epoch, other.last_epoch) != kNoLeaderEpoch;
  const auto rank = [has_epochs](const KafkaReplica& replica) {
    return std::tuple(has_epochs ? NewestEpochOf(replica) : kNoLeaderEpoch, replica.end,
                      replica.flaw.empty());
  };
  // With equal records, the epochs that a leader has noted make no difference.
  if (one.end == other.end && one.last_epoch == other.last_epoch)
    return one.flaw.empty() && !other.flaw.empty();
  return rank(one) > rank(other);
}

absl::StatusOr<KafkaPartition> KafkaPartition::Join(FileSystem& files,
                                                    std::vector<KafkaReplica> replicas,
                                                    size_t in_sync,
                                                    std::vector<std::string>* notices) {
  QCHECK(in_sync > 0 && in_sync <= replicas.size());
  auto best = replicas.begin();
  for (auto other = replicas.begin(); other != replicas.end(); ++other) {
    if (IsMoreComplete(*other, *best)) best = other;
  }
  Q_RETURN_IF_ERROR(CheckCoversFlaws(replicas, in_sync, *best, notices));
  Offset wanted_start = WantedStart(replicas, in_sync, *best);
  // A replica that was out of sync has missed deletions.
  if (best - replicas.begin() >= static_cast<int64_t>(in_sync))
    wanted_start = std::max(wanted_start, WantedStart(replicas, in_sync, replicas.front()));
  std::rotate(replicas.begin(), best, std::next(best));
  KafkaPartition partition;
  partition.replicas_ = std::move(replicas);
  Q_RETURN_IF_ERROR(partition.Plan(files, std::min(wanted_start, partition.best().end), notices));
  const std::vector<EpochStart>& epochs = partition.best().epochs;
  // Kafka also begins that file anew if it is lost, so it proves no deletion.
  if (!epochs.empty() && epochs.front().start_offset > partition.start_ &&
      partition.start_ < partition.best().end)
    notices->push_back(absl::StrFormat(
        "DELETED RECORDS MAY REAPPEAR: %s is imported from offset %d, but its leader epochs begin "
        "at %d",
        partition.best().log.path, partition.start_.value(), epochs.front().start_offset.value()));
  return partition;
}

absl::StatusOr<const ReplicaSurvey*> KafkaPartition::Matching(FileSystem& files, size_t replica,
                                                              Surveys* surveys) const {
  if (surveys->contains(replica)) return &surveys->at(replica);
  Q_ASSIGN_OR_RETURN(ReplicaSurvey survey, replicas_[replica].Survey(files, best().cleaned_to));
  // Two logs that have a record of one epoch are equal up to it.
  Offset same_to{0};
  for (const auto& [epoch, end] : survey.epoch_ends) {
    const auto own = epoch_ends_.find(epoch);
    if (own != epoch_ends_.end()) same_to = std::max(same_to, std::min(end, own->second));
  }
  if (replica > 0) {
    survey.runs.erase(survey.runs.lower_bound(same_to), survey.runs.end());
    for (auto& [from, to] : survey.runs) to = std::min(to, same_to);
  }
  return &surveys->emplace(replica, std::move(survey)).first->second;
}

absl::StatusOr<KafkaPartition::Piece> KafkaPartition::FindFiller(FileSystem& files, Offset from,
                                                                 Offset to,
                                                                 Surveys* surveys) const {
  Piece earliest{0, to, to};
  for (size_t i = 1; i < replicas_.size() && earliest.from > from; ++i) {
    Q_ASSIGN_OR_RETURN(const ReplicaSurvey* const survey, Matching(files, i, surveys));
    const ReplicaSurvey fillable = Fillable(*survey, own_compacted_to_);
    for (const auto& [begin, end] : fillable.runs) {
      const Piece piece{i, std::max(begin, from), std::min(end, to)};
      if (piece.from < piece.to && piece.from < earliest.from) earliest = piece;
    }
  }
  return earliest;
}

// The compacted records come from one replica. Among them, a missing segment may leave no trace;
// then it shows if a replica that has been compacted as far has more.
absl::Status KafkaPartition::TakeCompactedPart(FileSystem& files, Surveys* surveys,
                                               std::vector<std::string>* notices) {
  const ReplicaSurvey& own = surveys->at(0);
  const Offset intact_to = own.ReachFrom(start_);
  for (size_t i = 1; i < replicas_.size(); ++i) {
    const bool may_have_more =
        best().cleaned_to > start_ && replicas_[i].cleaned_to >= best().cleaned_to;
    if (!may_have_more && intact_to >= best().end) continue;
    Q_ASSIGN_OR_RETURN(const ReplicaSurvey* const other, Matching(files, i, surveys));
    const Offset to = std::max(own.compacted_to, other->compacted_to);
    const bool has_more =
        intact_to < to || (may_have_more && other->compacted_bytes > own.compacted_bytes);
    if (to <= start_ || !has_more || other->ReachFrom(start_) < to) continue;
    pieces_.push_back({i, start_, to});
    own_compacted_to_ = to;
    notices->push_back(
        absl::StrFormat("the compacted records come from %s, which has more of them than %s",
                        replicas_[i].log.path, best().log.path));
    break;
  }
  return absl::OkStatus();
}

absl::Status KafkaPartition::Plan(FileSystem& files, Offset wanted_start,
                                  std::vector<std::string>* notices) {
  Surveys surveys;
  Q_ASSIGN_OR_RETURN(const ReplicaSurvey* const own, Matching(files, 0, &surveys));
  epoch_ends_ = own->epoch_ends;
  for (size_t i = 0; i < best().epochs.size(); ++i) {  // These also cover lost segments.
    const Offset end =
        i + 1 < best().epochs.size() ? best().epochs[i + 1].start_offset : best().end;
    Offset& known = epoch_ends_[best().epochs[i].epoch];
    known = std::max(known, std::min(end, best().end));
  }
  start_ = wanted_start;
  own_compacted_to_ = own->compacted_to;
  Q_RETURN_IF_ERROR(TakeCompactedPart(files, &surveys, notices));
  size_bytes_ = best().size_bytes;
  for (Offset next = pieces_.empty() ? start_ : pieces_.back().to; next < best().end;) {
    Piece piece{0, next, std::min(own->ReachFrom(next), best().end)};
    if (piece.to == next) {
      const auto resumed = own->runs.upper_bound(next);
      const Offset hole_end =
          resumed == own->runs.end() ? best().end : std::min(resumed->first, best().end);
      Q_ASSIGN_OR_RETURN(piece, FindFiller(files, next, hole_end, &surveys));
      Q_RETURN_IF_ERROR(NoteHole(*own, next, piece, notices));
      if (piece.from > next) Q_RETURN_IF_ERROR(NoteOpenTransactions(files, notices));
    }
    QCHECK_GT(piece.to, next);
    if (piece.from < piece.to) pieces_.push_back(piece);
    next = piece.to;
  }
  for (const Piece& piece : pieces_)
    compacted_to_ =
        std::max(compacted_to_, std::min(piece.to, surveys.at(piece.replica).compacted_to));
  return absl::OkStatus();
}

absl::Status KafkaPartition::NoteHole(const ReplicaSurvey& own, Offset from, const Piece& filler,
                                      std::vector<std::string>* notices) {
  const auto lacks = [this](Offset first, Offset end) {
    return absl::StrFormat("%s lacks offsets %d to %d", best().log.path, first.value(),
                           end.value() - 1);
  };
  if (filler.from > from) {
    // The hole begins where the run before it ends.
    const auto after = own.runs.upper_bound(from);
    const auto corruption = after == own.runs.begin()
                                ? own.corruptions.end()
                                : own.corruptions.find(std::prev(after)->second);
    if (corruption != own.corruptions.end())
      return absl::DataLossError(corruption->second + kNoIntactCopy);
    const bool is_head = pieces_.empty();
    const char* const excuse = own.compacted_to > Offset(0) ? ", unless compaction removed them"
                               : is_head                    ? ", unless retention removed them"
                                                            : "";
    notices->push_back(
        absl::StrFormat("RECORDS ARE MISSING%s: %s, and no other directory has a matching copy",
                        excuse, lacks(from, filler.from)));
    (is_head ? start_ : gaps_to_) = filler.from;
  }
  if (filler.from == filler.to) return absl::OkStatus();
  const KafkaReplica& other = replicas_[filler.replica];
  notices->push_back(lacks(filler.from, filler.to) + "; they come from " + other.log.path);
  size_bytes_ = std::max(size_bytes_, other.size_bytes);
  return absl::OkStatus();
}

absl::Status KafkaPartition::NoteOpenTransactions(FileSystem& files,
                                                  std::vector<std::string>* notices) {
  std::map<int64_t, int64_t> open;  // first offsets, by producer id
  for (const Piece& piece : pieces_) {
    Q_RETURN_IF_ERROR(ReadPiece(files, piece, [&open](const RecordBatchView& batch) {
      if (batch.is_control()) {
        open.erase(batch.producer_id().value());
      } else if (batch.is_transactional()) {
        open.emplace(batch.producer_id().value(), batch.base_offset().value());
      }
      return absl::OkStatus();
    }));
  }
  for (const auto& [producer, first] : open) {
    first_undecided_ = std::min(first_undecided_, first);
    notices->push_back(absl::StrFormat(
        "A TRANSACTION MAY CHANGE ITS OUTCOME: in %s, the marker of producer %d's records from "
        "offset %d on may be among the missing ones. They then share the outcome of its next "
        "transaction, or are aborted",
        best().log.path, producer, first));
  }
  return absl::OkStatus();
}

absl::Status KafkaPartition::CheckOutcomesKnown() const {
  if (first_undecided_ == INT64_MAX) return absl::OkStatus();
  return absl::DataLossError(absl::StrFormat(
      "%s lacks records that may include the marker of the transaction at offset %d, so aborted "
      "records could become visible. Add a directory that has them, or pass "
      "--accept-unknown-outcomes",
      best().log.path, first_undecided_));
}

// Only reading finds a wrong CRC. The other replicas then take turns.
absl::Status KafkaPartition::ReadPiece(FileSystem& files, const Piece& piece,
                                       BatchVisitor visit) const {
  Offset next = piece.from;
  Q_ASSIGN_OR_RETURN(const std::string problem,
                     replicas_[piece.replica].Read(files, &next, piece.to, visit));
  Surveys surveys;
  for (size_t i = 0, failures = 0; next < piece.to; i = (i + 1) % replicas_.size()) {
    if (failures == replicas_.size()) return absl::DataLossError(problem + kNoIntactCopy);
    Q_ASSIGN_OR_RETURN(const ReplicaSurvey* const survey, Matching(files, i, &surveys));
    const Offset before = next;
    const Offset to = std::min(Fillable(*survey, own_compacted_to_).ReachFrom(next), piece.to);
    if (next < to) Q_RETURN_IF_ERROR(replicas_[i].Read(files, &next, to, visit).status());
    failures = next > before ? 0 : failures + 1;
  }
  return absl::OkStatus();
}

absl::Status KafkaPartition::Read(FileSystem& files, BatchSink take) const {
  std::string batches;
  const auto flush = [&] {
    return batches.empty() ? absl::OkStatus()
                           : take(SharedBytes::FromString(std::exchange(batches, {})));
  };
  BatchSequence sequence{.next = start_.value(), .gaps_to = gaps_to().value()};
  for (const Piece& piece : pieces_) {
    Q_RETURN_IF_ERROR(ReadPiece(files, piece, [&](const RecordBatchView& batch) {
      if (const absl::Status fits = sequence.Add(batch); !fits.ok())
        return absl::DataLossError(absl::StrFormat(
            "%s: %s; to use another replica, rename that directory to end in -stray",
            replicas_[piece.replica].log.path, std::string(fits.message())));
      batches += batch.bytes();
      return batches.size() >= kImportPieceBytes ? flush() : absl::OkStatus();
    }));
  }
  return flush();
}

}  // namespace quorate
