#include "controller/log_comparison.h"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "absl/container/inlined_vector.h"
#include "absl/functional/function_ref.h"
#include "base/check.h"
#include "metadata/partition_recovery.h"

namespace quorate {
namespace {

using ReportList = absl::InlinedVector<const ReplicaReport*, 4>;

// The leader epoch of the record before `offset`, if the summary reaches back so far.
std::optional<LeaderEpoch> EpochBefore(const LogSummary& log, Offset offset) {
  std::optional<LeaderEpoch> found;
  if (offset > log.end) return found;
  for (const auto& [epoch, start] : log.epochs) {
    if (start < offset) found = epoch;
  }
  return found;
}

// The offset below which all records of `log` are committed in the partition's current history.
Offset CommittedEndOf(const LogSummary& log, const PartitionState& state) {
  // A log that retention has emptied may know no epoch.
  const bool may_have_diverged =
      log.last_epoch != kNoLeaderEpoch && log.last_epoch < FirstCompleteEpoch(state);
  return may_have_diverged ? Offset(0) : log.high_watermark;
}

// True if `log` certainly has every committed record that `other` has.
bool CoversLog(const LogSummary& log, const LogSummary& other, const PartitionState& state) {
  const Offset committed = CommittedEndOf(log, state);
  if (other.end <= committed) return true;
  if (log.end < CommittedEndOf(other, state)) return false;
  // A log that retention has emptied has no record that could differ.
  const bool is_prefix = log.last_epoch == other.last_epoch || other.last_epoch == kNoLeaderEpoch
                             ? other.end <= log.end
                             : EpochBefore(log, other.end) == other.last_epoch;
  if (is_prefix) return true;
  const std::optional<LeaderEpoch> own = EpochBefore(log, committed);
  const std::optional<LeaderEpoch> others = EpochBefore(other, committed);
  if (own && others && own != others) return true;
  // A higher epoch alone proves nothing: a still later leader may have committed the other tail.
  return log.last_epoch > other.last_epoch && log.last_epoch >= LastCommitEpoch(state);
}

// The open log with the highest last epoch and end offset that `qualifies`; null if there is none.
const ReplicaReport* FurthestLog(const PartitionState& state, const ReportList& open,
                                 absl::FunctionRef<bool(const LogSummary&)> qualifies) {
  const ReplicaList intact = IntactCandidates(state);
  const auto rank = [&](const ReplicaReport* one) {
    return std::tuple(one->log->last_epoch, one->log->end, Contains(intact, one->broker),
                      !Contains(state.move.adding, one->broker));
  };
  const ReplicaReport* furthest = nullptr;
  for (const ReplicaReport* const one : open) {
    if ((furthest == nullptr || rank(one) > rank(furthest)) && qualifies(*one->log)) furthest = one;
  }
  return furthest;
}

// The last epoch and the end of `log`, without a tail of skipped epochs.
std::pair<LeaderEpoch, Offset> EndBeforeSkippedTail(const LogSummary& log,
                                                    const PartitionState& state) {
  if (!IsSkippedEpoch(log.last_epoch, state)) return {log.last_epoch, log.end};
  const LeaderEpoch first_skipped = state.recovery.skipped_epochs.begin;
  const auto tail = std::ranges::find_if(
      log.epochs, [&](const auto& entry) { return entry.first >= first_skipped; });
  const bool reaches_back = tail != log.epochs.begin() && tail != log.epochs.end();
  return reaches_back ? std::pair(std::prev(tail)->first, tail->second)
                      : std::pair(first_skipped - 1, log.high_watermark);
}

// Chooses among candidates with different tails.
NodeId ResolveConflict(const PartitionState& state, const ReportList& witnesses) {
  QCHECK_GE(witnesses.size(), 2u);
  const auto end_of = [&](const ReplicaReport* one) {
    return EndBeforeSkippedTail(*one->log, state);
  };
  const auto furthest = end_of(std::ranges::max(witnesses, {}, end_of));
  const auto is_furthest = [&](const LogSummary& log) {
    return EndBeforeSkippedTail(log, state) == furthest;
  };
  return FurthestLog(state, witnesses, is_furthest)->broker;
}

struct ReportTally {
  ReportList open;
  ReportList witnesses;          // the open logs of intact candidates
  bool has_pending = false;      // an active broker has yet to report
  bool lacks_candidate = false;  // an intact candidate may still report
  bool has_faulty_candidate = false;
  bool has_all_replicas = true;  // each log is open, on its right disk
};

ReportTally TallyReports(const PartitionState& state, std::span<const ReplicaReport> reports) {
  using enum ReplicaReport::State;
  const ReplicaList intact = IntactCandidates(state);
  ReportTally tally;
  tally.has_faulty_candidate = !state.recovery.damaged.empty();
  for (const ReplicaReport& report : reports) {
    const bool is_open = report.state == kOpen;
    QCHECK_EQ(is_open, report.log != nullptr);
    if (is_open) tally.open.push_back(&report);
    if (report.state == kPending) tally.has_pending = true;
    if (!is_open || HasWrongDisk(report.broker, state.recovery)) tally.has_all_replicas = false;
    if (!Contains(intact, report.broker)) continue;
    if (is_open) {
      tally.witnesses.push_back(&report);
    } else if (report.state == kFaulty) {
      tally.has_faulty_candidate = true;
    } else {
      tally.lacks_candidate = true;
    }
  }
  return tally;
}

}  // namespace

std::optional<LeaderChoice> ChooseLeader(const PartitionState& state,
                                         std::span<const ReplicaReport> reports,
                                         bool allows_unclean) {
  using enum LeaderChoice::Basis;
  QCHECK_EQ(state.leader, kNoNode);
  QCHECK_EQ(reports.size(), state.replicas.size());
  const ReportTally tally = TallyReports(state, reports);
  const ReportList& witnesses = tally.witnesses;
  const auto covered = [&](const LogSummary& log) {
    return std::ranges::count_if(
        witnesses, [&](const ReplicaReport* one) { return CoversLog(log, *one->log, state); });
  };
  const bool flushes =
      std::ranges::all_of(witnesses, [](const ReplicaReport* one) { return one->log->flushes; });

  // Of two candidates that flush, at least one has all committed records.
  const ReplicaReport* best =
      FurthestLog(state, witnesses, [&](const LogSummary& log) { return covered(log) >= 2; });
  if (flushes && best != nullptr) return LeaderChoice{best->broker, kProven};

  // Otherwise any replica may have records that the candidates have lost.
  if (tally.has_pending || tally.open.empty()) return std::nullopt;
  const auto any = [](const LogSummary&) { return true; };
  if (!witnesses.empty() && (!tally.lacks_candidate || (flushes && tally.has_faulty_candidate))) {
    best = FurthestLog(state, tally.open, [&](const LogSummary& log) {
      return covered(log) == std::ssize(witnesses);
    });
    if (best == nullptr) return LeaderChoice{ResolveConflict(state, witnesses), kUnproven};
    const bool candidates_lost_records = std::ranges::all_of(witnesses, [&](const auto* one) {
      return one->log->end < CommittedEndOf(*best->log, state);
    });
    const bool is_in_doubt = tally.has_faulty_candidate || candidates_lost_records;
    return LeaderChoice{best->broker, is_in_doubt ? kUnproven : kProven};
  }
  if (!allows_unclean && !tally.has_all_replicas) return std::nullopt;
  return LeaderChoice{FurthestLog(state, tally.open, any)->broker,
                      allows_unclean ? kUnclean : kUnproven};
}

}  // namespace quorate
