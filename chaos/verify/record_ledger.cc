#include "chaos/verify/record_ledger.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/check.h"

namespace quorate::verify {
namespace {

// "record 3", "records 3 to 7"
std::string RangeText(const char* thing, int64_t first, int64_t count) {
  return count == 1 ? absl::StrFormat("%s %d", thing, first)
                    : absl::StrFormat("%ss %d to %d", thing, first, first + count - 1);
}

}  // namespace

void RecordLedger::Append(const Run& run, std::vector<Run>* runs) {
  const bool continues = !runs->empty() && runs->back().end == run.first &&
                         runs->back().OffsetOf(run.first) == run.offset;
  if (continues) {
    runs->back().end = run.end;
  } else {
    runs->push_back(run);
  }
}

void RecordLedger::OnAcknowledged(NumberSet::Range numbers, int64_t offset) {
  QCHECK_LT(numbers.first, numbers.second);
  if (!acknowledged_.empty()) QCHECK_GE(numbers.first, acknowledged_.back().end);
  Append({numbers.first, numbers.second, offset}, &acknowledged_);
}

void RecordLedger::OnRead(int64_t number, int64_t offset) {
  if (number > last_read()) Append({number, number + 1, offset}, &read_);
}

void RecordLedger::BeginAudit(int64_t cut, int64_t log_start_offset) {
  audit_ = Audit{.cut = cut, .log_start_offset = log_start_offset};
}

void RecordLedger::OnAudited(int64_t number, int64_t offset) {
  QCHECK(audit_.has_value());
  Audit& audit = *audit_;
  if (is_audited()) return;
  if (audit.found.Contains(number)) return Append({number, number + 1, offset}, &audit.duplicated);
  if (number < audit.highest && !abandoned_.Contains(number))
    Append({number, number + 1, offset}, &audit.reordered);
  audit.found.Add({number, number + 1});
  audit.highest = std::max(audit.highest, number);
}

void RecordLedger::Report(Violation::Kind kind, const Run& run, const std::string& what,
                          Violations* violations) const {
  const int64_t count = run.end - run.first;
  const std::string place =
      run.offset < 0 ? "an unknown offset" : RangeText("offset", run.offset, count);
  violations->Add({.kind = kind,
                   .text = absl::StrFormat("%s: %s, %s at %s", partition_.ToString(),
                                           RangeText("record", run.first, count), what, place),
                   .count = count,
                   .partition = partition_,
                   .first_number = run.first,
                   .offset = run.offset});
}

int64_t RecordLedger::Judge(Violations* violations) const {
  if (!audit_.has_value()) return 0;
  int64_t expired = 0;
  NumberSet judged = audit_->found;
  const auto find_lost = [&](const std::vector<Run>& runs, const char* what) {
    for (const Run& run : runs) {
      const int64_t end = std::min({run.end, audit_->cut, audit_->highest});
      if (run.first >= end) continue;
      for (const auto& [first, last] : judged.MissingIn({run.first, end})) {
        // Without an offset, any record may have been among the deleted ones.
        const int64_t deleted = audit_->log_start_offset == 0 ? 0
                                : run.offset < 0              ? last - first
                                                 : audit_->log_start_offset - run.OffsetOf(first);
        const int64_t kept = first + std::clamp<int64_t>(deleted, 0, last - first);
        expired += kept - first;
        if (kept < last)
          Report(Violation::Kind::kLost, {kept, last, run.OffsetOf(kept)}, what, violations);
      }
      judged.Add({run.first, end});
    }
  };
  find_lost(acknowledged_, "acknowledged");
  find_lost(read_, "not acknowledged, but read by a consumer");
  for (const Run& run : audit_->duplicated)
    Report(Violation::Kind::kDuplicated, run, "stored again", violations);
  for (const Run& run : audit_->reordered)
    Report(Violation::Kind::kReordered, run, "stored after later ones", violations);
  return expired;
}

size_t RecordLedger::footprint() const {
  return acknowledged_.size() + read_.size() + abandoned_.range_count() +
         (audit_.has_value() ? audit_->found.range_count() : 0);
}

}  // namespace quorate::verify
