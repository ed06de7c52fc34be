#include "chaos/verify/offset_committer.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "proto/kafka/messages/offset_commit.h"
#include "proto/kafka/messages/offset_fetch.h"

namespace quorate::verify {
namespace {

constexpr Micros kCommitPause = Millis(200);
// Longer than brokers take to learn of a new coordinator.
constexpr Micros kBehindForGood = std::chrono::seconds(15);
constexpr size_t kMaxDelayedCommits = 16;

}  // namespace

OffsetCommitter::OffsetCommitter(const ProbeGround& ground, ClusterWatcher& cluster,
                                 std::string group, PartitionName partition,
                                 std::function<int64_t()> position)
    : CoordinatedClient(ground, cluster, KeyType::kGroup, std::move(group)),
      partition_(std::move(partition)),
      position_(std::move(position)) {}

void OffsetCommitter::Fetch() {
  kafka::OffsetFetchRequest request;
  request.group_id = key();
  auto& topic = request.topics.emplace().emplace_back();
  topic.name = partition_.topic;
  topic.partition_indexes = {partition_.index};
  const Step again = [this] { Fetch(); };
  Ask(7, request, again, [this, again](const kafka::OffsetFetchResponse& response) {
    using kafka::KafkaError;
    const bool is_whole = response.topics.size() == 1 && response.topics[0].partitions.size() == 1;
    const KafkaError error = response.error_code != 0 ? kafka::ErrorFromCode(response.error_code)
                             : is_whole
                                 ? kafka::ErrorFromCode(response.topics[0].partitions[0].error_code)
                                 : KafkaError::kUnknownServerError;
    if (error != KafkaError::kNone) return OnError(error, again);
    OnFetched(response.topics[0].partitions[0].committed_offset);
  });
}

void OffsetCommitter::OnFetched(int64_t offset) {
  const MonoTime now = ground_.loop.Now();
  fetched_ = offset;
  // After a failure of the coordinator, a loss is far more likely to have brought it back.
  const bool is_late_commit = trouble_.text().empty() && std::ranges::count(delayed_, offset) > 0;
  if (offset < acknowledged_ && !is_late_commit) {
    behind_since_ = behind_since_.value_or(now);
    is_audited_ = is_auditing_ && now - *behind_since_ >= kBehindForGood;
    if (is_audited_) return Stop();
    return OnError(kafka::KafkaError::kOffsetNotAvailable, [this] { Fetch(); });
  }
  behind_since_.reset();
  trouble_.Clear();
  is_audited_ = is_auditing_;
  if (is_audited_) {
    OnSuccess();
    return Stop();
  }
  const int64_t position = position_();
  if (position < 0) return After(kCommitPause, [this] { Fetch(); });
  Commit(std::max(position, sent_));
}

void OffsetCommitter::Commit(int64_t offset) {
  kafka::OffsetCommitRequest request;
  request.group_id = key();
  auto& topic = request.topics.emplace_back();
  topic.name = partition_.topic;
  auto& partition = topic.partitions.emplace_back();
  partition.partition_index = partition_.index;
  partition.committed_offset = sent_ = offset;
  partition.committed_metadata = "";
  // A retry could hide that a new coordinator has an older offset.
  const Step again = [this, offset, before = unanswered()] {
    if (unanswered() > before) delayed_.push_back(offset);
    if (delayed_.size() > kMaxDelayedCommits) delayed_.pop_front();
    Fetch();
  };
  Ask(8, request, again, [this, again, offset](const kafka::OffsetCommitResponse& response) {
    const bool is_whole = response.topics.size() == 1 && response.topics[0].partitions.size() == 1;
    if (!is_whole) return OnError(kafka::KafkaError::kUnknownServerError, again);
    const int16_t code = response.topics[0].partitions[0].error_code;
    if (code != 0) return OnError(kafka::ErrorFromCode(code), again);
    acknowledged_ = offset;
    ++commits_;
    OnSuccess();
    After(kCommitPause, [this] { Fetch(); });
  });
}

void OffsetCommitter::Judge(Violations* violations) const {
  if (!is_audited_ || !behind_since_.has_value()) return;
  violations->Add(
      {.kind = Violation::Kind::kOffsetWentBack,
       .text = absl::StrFormat("group %s committed offset %d of %s, and has had %s since %s", key(),
                               acknowledged_, partition_.ToString(),
                               fetched_ < 0 ? "none" : absl::StrFormat("offset %d", fetched_),
                               cluster_.time().Text(*behind_since_)),
       .partition = partition_,
       .offset = acknowledged_,
       .group = key()});
}

}  // namespace quorate::verify
