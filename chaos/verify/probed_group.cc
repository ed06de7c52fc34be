#include "chaos/verify/probed_group.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"

namespace quorate::verify {
namespace {

// Longer than brokers take to learn of a new coordinator.
constexpr Micros kBehindForGood = std::chrono::seconds(15);
constexpr size_t kMaxDelayedCommits = 16;

}  // namespace

ProbedGroup::ProbedGroup(ClusterWatcher& cluster, const ProbedPartition& partition,
                         sim::GapLog& stalls)
    : partition_(partition),
      stalls_(stalls),
      key_(PartitionGap::Kind::kWrites, partition.name()),
      client_(cluster.NewClient()),
      member_(client_,
              {.group = absl::StrFormat("%s-%d", client_.name(), partition.name().index),
               .alone = true,
               .next_offset = [this] { return NextOffset(); }},
              {partition.name()}, *this, *this) {
  client_.on_outcome = [this] { OnOutcome(); };
}

void ProbedGroup::OnOutcome() {
  has_failed_ |= !trouble().text.empty();
  if (std::exchange(is_committing_, false) && trouble().may_take_effect) delayed_.push_back(sent_);
  if (delayed_.size() > kMaxDelayedCommits) delayed_.pop_front();
}

void ProbedGroup::OnCommitAcked(const std::string& /*group*/, const Name& /*partition*/,
                                int64_t offset) {
  acknowledged_ = offset;
  stalls_.OnProgress(key_, client_.loop().Now());
  stalls_.Await(key_, client_.loop().Now() + sim::SimGroupMember::kSteadyPause);
}

void ProbedGroup::OnCommittedRead(const std::string& /*group*/, const Name& /*partition*/,
                                  int64_t floor, int64_t offset) {
  if (is_audited_) return;
  const MonoTime now = client_.loop().Now();
  fetched_ = offset;
  // After a failure of the coordinator, a loss is far more likely to have brought it back.
  const bool is_late_commit = !has_failed_ && std::ranges::count(delayed_, offset) > 0;
  has_failed_ = offset < floor && !is_late_commit;
  behind_since_ = has_failed_ ? std::optional(behind_since_.value_or(now)) : std::nullopt;
  is_audited_ = is_auditing_ && (!has_failed_ || now - *behind_since_ >= kBehindForGood);
  if (is_audited_) stalls_.OnProgress(key_, now);
}

std::optional<int64_t> ProbedGroup::NextOffset() {
  is_committing_ = !is_auditing_ && !behind_since_.has_value() && partition_.read() > 0;
  return is_committing_ ? std::optional(std::max(partition_.position(), sent_)) : std::nullopt;
}

void ProbedGroup::Judge(const TimeBase& time, Violations* violations) const {
  if (!is_audited_ || !behind_since_.has_value()) return;
  violations->Add(
      {.kind = Violation::Kind::kOffsetWentBack,
       .text = absl::StrFormat("group %s committed offset %d of %s, and has had %s since %s",
                               name(), acknowledged_, partition_.name().ToString(),
                               fetched_ < 0 ? "none" : absl::StrFormat("offset %d", fetched_),
                               time.Text(*behind_since_)),
       .partition = partition_.name(),
       .offset = acknowledged_,
       .group = name()});
}

}  // namespace quorate::verify
