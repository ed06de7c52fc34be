#include "backup/partition_copy.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "proto/kafka/messages/fetch.h"

namespace quorate {
namespace {

// A compacted partition is copied again once its chunks exceed twice its log by this much.
constexpr int64_t kCompactedSlackBytes = 1 << 20;
constexpr int kMaxRestarts = 3;

class PartitionCopy {
 public:
  PartitionCopy(BrokerChannel& leader, const pb::PartitionCut& cut, const Incarnations& live,
                BackupWriter* writer, pb::BackupPartition* partition)
      : leader_(leader), cut_(cut), live_(live), writer_(*writer), copy_(*partition) {}

  absl::Status Run() {
    FitToCut();
    Q_RETURN_IF_ERROR(CheckSameHistory());
    while (!is_done_ && !IsAtCut()) {
      Q_ASSIGN_OR_RETURN(const Fetched fetched, Fetch(NextFetch()));
      if (fetched.diverging_epoch.end_offset >= 0) {
        Q_RETURN_IF_ERROR(
            Truncate(fetched.diverging_epoch.epoch, fetched.diverging_epoch.end_offset));
      } else if (CopiedEnd(copy_) == end()) {
        is_done_ = true;
      } else {
        Q_RETURN_IF_ERROR(Take(fetched));
      }
    }
    return absl::OkStatus();
  }

 private:
  using Fetched = kafka::FetchResponse::PartitionData;

  int64_t end() const { return cut_.high_watermark(); }
  int32_t last_epoch() const {
    return copy_.chunks().empty() ? -1 : copy_.chunks().rbegin()->last_epoch();
  }
  bool IsAtCut() const {
    return CopiedEnd(copy_) == end() &&
           (copy_.chunks().empty() || last_epoch() == cut_.last_epoch());
  }
  // Compaction beyond it has applied records, or outcomes of transactions, that the cut lacks.
  int64_t max_gaps_to() const { return std::max(cut_.last_stable(), cut_.gaps_to()); }

  void FitToCut() {
    auto& chunks = *copy_.mutable_chunks();
    chunks.erase(chunks.begin(), std::ranges::find_if(chunks, [this](const auto& chunk) {
                   return chunk.end_offset() > cut_.log_start();
                 }));
    const bool is_bloated =
        cut_.gaps_to() > 0 && ChunkBytes(copy_) > 2 * cut_.size_bytes() + kCompactedSlackBytes;
    // An unclean election can lower each of the three offsets.
    const bool went_back = CopiedEnd(copy_) > end() || copy_.log_start() > cut_.log_start() ||
                           (copy_.gaps_to() > max_gaps_to() && !MUTANT("ignore-gaps-beyond-cut"));
    if (chunks.empty() || is_bloated || went_back) RestartCopy(&copy_, cut_.log_start());
    const bool has_moved = copy_.is_trimmed_since() || copy_.log_start() < cut_.log_start();
    copy_.set_is_trimmed_since(has_moved && !chunks.empty() &&
                               chunks[0].first_offset() < cut_.log_start());
    copy_.set_is_compacted_since(
        !chunks.empty() && (copy_.is_compacted_since() ||
                            cut_.gaps_to() > std::max(copy_.copied_after(), cut_.log_start())));
    copy_.set_log_start(cut_.log_start());
  }

  kafka::FetchRequest NextFetch() const {
    kafka::FetchRequest request;
    request.for_backup = true;
    request.min_bytes = 1;  // so that it waits for the disk
    request.max_bytes = writer_.options().fetch_bytes;
    request.topics.emplace_back().topic_id = Uuid::FromBytes(copy_.topic_id());
    auto& wanted = request.topics.back().partitions.emplace_back();
    wanted.partition = copy_.partition();
    wanted.current_leader_epoch = cut_.leader_epoch();
    wanted.fetch_offset = CopiedEnd(copy_);
    wanted.last_fetched_epoch = last_epoch();
    wanted.partition_max_bytes = request.max_bytes;
    return request;
  }

  // Repeats a request whose records a quota has withheld.
  absl::StatusOr<Fetched> Fetch(const kafka::FetchRequest& request) {
    while (true) {
      Q_RETURN_IF_ERROR(writer_.Tick(0));
      Q_ASSIGN_OR_RETURN(auto response, leader_.Send(request));
      Q_ASSIGN_OR_RETURN(auto topic, OnlyResult(std::move(response.responses)));
      Q_ASSIGN_OR_RETURN(Fetched fetched, OnlyResult(std::move(topic.partitions)));
      Q_RETURN_IF_ERROR(AwaitQuota(Millis(response.throttle_time_ms)));
      if (response.throttle_time_ms == 0 || !fetched.records.empty() ||
          fetched.diverging_epoch.end_offset >= 0 ||
          request.topics[0].partitions[0].fetch_offset == end())
        return fetched;
    }
  }

  // A cluster whose disks were rolled back repeats its leader epochs with other records. That
  // restarts all brokers, so the last batch is compared once the process that served it has ended.
  absl::Status CheckSameHistory() {
    const auto has_served = [this](const auto& broker) {
      return broker.second == copy_.served_by();
    };
    if (!copy_.chunks().empty() && std::ranges::none_of(live_, has_served)) {
      kafka::FetchRequest request = NextFetch();
      auto& wanted = request.topics[0].partitions[0];
      --wanted.fetch_offset;
      wanted.last_fetched_epoch = -1;
      wanted.partition_max_bytes = 1;  // one batch
      Q_ASSIGN_OR_RETURN(const Fetched fetched, Fetch(request));
      const SharedBytes bytes = fetched.records.bytes();
      if (bytes.empty() && fetched.gaps_to < CopiedEnd(copy_))
        return absl::AbortedError("its leader sent no records");
      const auto batch = RecordBatchView::Parse(bytes.view());
      if (!batch.ok() || batch->next_offset().value() != CopiedEnd(copy_) ||
          batch->crc() != copy_.chunks().rbegin()->last_crc())
        RestartCopy(&copy_, cut_.log_start());
    }
    copy_.set_served_by(live_.contains(cut_.leader()) ? live_.at(cut_.leader()) : "");
    return absl::OkStatus();
  }

  // The leader verifies what it sends, so these bytes changed on their way or in the last seconds.
  static absl::Status CorruptionError(const absl::Status& error) {
    return absl::DataLossError("its leader sent a corrupt batch: " + std::string(error.message()));
  }

  absl::Status AwaitQuota(Millis left) {
    constexpr Millis kSlice{200};
    if (left > Millis(0) && writer_.options().on_throttled) writer_.options().on_throttled();
    for (; left > Millis(0); left -= kSlice) {
      Q_RETURN_IF_ERROR(writer_.Tick(0));
      leader_.Sleep(std::min(left, kSlice));
    }
    return absl::OkStatus();
  }

  absl::Status Restart() {
    if (++restarts_ > kMaxRestarts)
      return absl::AbortedError("it is compacted faster than it is copied");
    Q_RETURN_IF_ERROR(writer_.Flush());
    RestartCopy(&copy_, cut_.log_start());
    return absl::OkStatus();
  }

  absl::Status Truncate(int32_t epoch, int64_t offset) {
    Q_RETURN_IF_ERROR(writer_.Flush());
    const int64_t before = CopiedEnd(copy_);
    while (!copy_.chunks().empty() && (CopiedEnd(copy_) > offset || last_epoch() > epoch))
      copy_.mutable_chunks()->RemoveLast();
    // Records that are lost now may have replaced earlier ones.
    return CopiedEnd(copy_) == before || copy_.gaps_to() > CopiedEnd(copy_) ? Restart()
                                                                            : absl::OkStatus();
  }

  // False if the copy may hold records whose tombstones or markers it can no longer get.
  bool FollowPurges(const Fetched& fetched) {
    if (copy_.chunks().empty()) {
      copy_.set_copied_epoch(cut_.leader_epoch());
      copy_.set_copied_after(fetched.compacted_to);
    }
    const bool has_begun_since =
        copy_.copied_epoch() == cut_.leader_epoch() && fetched.purged_to <= copy_.copied_after();
    if (copy_.chunks().empty() || has_begun_since) copy_.set_purged_to(fetched.purged_to);
    return fetched.purged_to == copy_.purged_to() ||
           CopiedEnd(copy_) >= std::max(fetched.purged_to, copy_.purged_to()) ||
           MUTANT("ignore-purged-tombstones");
  }

  absl::Status Take(const Fetched& fetched) {
    if (fetched.gaps_to < 0 || fetched.high_watermark < end())
      return absl::AbortedError("its leader sent no records");
    if (fetched.gaps_to > max_gaps_to() && !MUTANT("ignore-gaps-beyond-cut"))
      return absl::AbortedError("it was compacted after the cut");
    if (!FollowPurges(fetched)) return Restart();
    const int64_t position = CopiedEnd(copy_);
    BatchSequence sequence{position, fetched.gaps_to, last_epoch(), copy_.chunks().empty()};
    const SharedBytes bytes = fetched.records.bytes();
    size_t length = 0;
    const absl::Status valid =
        ForEachBatch(bytes.view(), [&](const RecordBatchView& batch) -> absl::Status {
          if (is_done_ = is_done_ || batch.base_offset().value() >= end(); is_done_)
            return absl::OkStatus();
          length += batch.bytes().size();
          return sequence.Add(batch);
        });
    if (!valid.ok()) return CorruptionError(valid);
    is_done_ = is_done_ || length == 0 || sequence.next >= end();
    if (sequence.next > end() || sequence.last_epoch > cut_.leader_epoch() ||
        (is_done_ && sequence.next < end() && fetched.gaps_to < end()))
      return CorruptionError(absl::DataLossError(
          absl::StrFormat("the batches end at offset %d in epoch %d, and the cut at %d in epoch %d",
                          sequence.next, sequence.last_epoch, end(), cut_.leader_epoch())));
    if (fetched.gaps_to > position) copy_.set_gaps_to(std::max(copy_.gaps_to(), fetched.gaps_to));
    copy_.set_times_right_from(
        std::max(copy_.times_right_from(), std::min(fetched.times_right_from, sequence.next)));
    return length == 0 ? absl::OkStatus()
                       : writer_.Append(&copy_, bytes.Slice(0, length), sequence);
  }

  BrokerChannel& leader_;
  const pb::PartitionCut& cut_;
  const Incarnations& live_;
  BackupWriter& writer_;
  pb::BackupPartition& copy_;
  bool is_done_ = false;
  int restarts_ = 0;
};

}  // namespace

absl::Status CopyPartition(BrokerChannel& leader, const pb::PartitionCut& cut,
                           const Incarnations& live, BackupWriter* writer,
                           pb::BackupPartition* partition) {
  return PartitionCopy(leader, cut, live, writer, partition).Run();
}

}  // namespace quorate
