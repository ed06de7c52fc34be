#include "history/decision_log.h"

#include <algorithm>
#include <iterator>

#include "base/check.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "history/bookkeeping.h"
#include "history/cause_words.h"
#include "history/change_summary.h"
#include "history/record_subject.h"

namespace quorate {
namespace {

// After a longer pause, the same cause is another event.
constexpr int64_t kMaxRunPauseMs = 10'000;

// True if no client asked for it, and it changes nothing but existing partitions.
bool IsOwnPartitionDecision(const PastDecision& decision, const Cause& cause) {
  return !cause.trigger.empty() && cause.client_id.empty() && !decision.changes.empty() &&
         std::ranges::all_of(decision.changes, IsPartitionUpdate);
}

// The line lacks `what`.
DecisionLine LineOfDecision(const PastDecision& decision) {
  const MetadataBatch& batch = *decision.batch;
  const absl::StatusOr<Cause> cause = DecodeCause(batch.cause);
  DecisionLine line;
  line.offset = decision.records.front();
  line.begin = batch.first;
  line.end = batch.end();
  line.time = batch.append_time;
  line.cause = cause.value_or(Cause());
  line.why = cause.ok() ? ReasonOf(*cause) : std::string(cause.status().message());
  return line;
}

// For a decision whose records change no visible field.
ChangePhrase RecordCountPhrase(const PastDecision& decision) {
  const auto first = static_cast<size_t>(decision.records.front() - decision.batch->first);
  const std::string type = TypeOf(decision.batch->records[first]);
  const int64_t count = std::ssize(decision.records);
  return {.lead = "wrote " + Counted(count, count == 1 ? type + " record" : "record")};
}

}  // namespace

absl::StatusOr<std::vector<DecisionLine>> DecisionLog::ReadOlder(size_t max_decisions,
                                                                 int64_t max_records) {
  QCHECK(has_older_);
  Q_ASSIGN_OR_RETURN(Timeline timeline,
                     LatestDecisions(past_, query_.selection, max_decisions, max_records));
  has_older_ = timeline.more;
  std::vector<DecisionLine> lines;
  for (PastDecision& decision : timeline.decisions) {
    query_.selection.before = decision.batch->first;
    Add(std::move(decision), &lines);
  }
  if (!has_older_) FinishRun(&lines);
  return lines;
}

void DecisionLog::Add(PastDecision decision, std::vector<DecisionLine>* lines) {
  DecisionLine line = LineOfDecision(decision);
  if (query_.selection.hides_bookkeeping()) {
    std::erase_if(decision.changes, [&line](const PartChange& change) {
      return IsBookkeepingChange(change, line.cause.trigger);
    });
    if (decision.changes.empty()) return;
  }
  line.what = SummarizeChanges(decision.changes);
  if (line.what.empty()) line.what = {RecordCountPhrase(decision)};
  const bool is_routine_isr = IsRoutineIsrDecision(decision);
  const bool can_fold =
      query_.folds_runs && (is_routine_isr || IsOwnPartitionDecision(decision, line.cause));
  if (!can_fold || !ContinuesRun(line, is_routine_isr)) FinishRun(lines);
  if (!can_fold) return lines->push_back(std::move(line));
  if (run_) {
    run_->line.begin = line.begin;
    ++run_->line.decisions;
    if (run_->line.cause.principal != line.cause.principal)
      run_->line.cause = {.principal = "leaders"};
  } else {
    run_ = Run{std::move(line), is_routine_isr};
  }
  run_->oldest_time = decision.batch->append_time;
  for (const PartChange& change : decision.changes) run_->tally.Add(change);
}

bool DecisionLog::ContinuesRun(const DecisionLine& older, bool is_routine_isr) const {
  if (!run_ || run_->is_routine_isr != is_routine_isr) return false;
  return is_routine_isr ||
         (older.cause == run_->line.cause && run_->oldest_time - older.time <= kMaxRunPauseMs);
}

void DecisionLog::FinishRun(std::vector<DecisionLine>* lines) {
  if (!run_) return;
  DecisionLine& line = lines->emplace_back(std::move(run_->line));
  if (line.decisions > 1) {
    line.what = {run_->tally.Phrase()};
    if (run_->is_routine_isr) line.why = Counted(line.decisions, "routine ISR change");
  }
  run_.reset();
}

}  // namespace quorate
