#include "chaos/verify/transaction_ledger.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_format.h"
#include "base/check.h"

namespace quorate::verify {

TransactionLedger::TransactionLedger(const std::vector<PartitionName>& partitions) {
  QCHECK(!partitions.empty());
  for (const PartitionName& partition : partitions) lanes_.push_back({partition});
}

int64_t TransactionLedger::Begin() {
  outcomes_.push_back(Outcome::kUnknown);
  return begun() - 1;
}

void TransactionLedger::End(Outcome outcome) {
  QCHECK(!outcomes_.empty());
  QCHECK(outcomes_.back() == Outcome::kUnknown);
  outcomes_.back() = outcome;
  if (outcome == Outcome::kCommitted) ++committed_;
}

void TransactionLedger::BeginAudit(size_t lane, int64_t cut, bool has_deleted) {
  QCHECK_LE(cut, begun());
  Lane& audited = lanes_.at(lane);
  audited.visible.assign(static_cast<size_t>(cut), 0);
  audited.first = has_deleted ? -1 : 0;
  audited.highest = -1;
}

void TransactionLedger::OnAudited(size_t lane, int64_t number) {
  Lane& audited = lanes_.at(lane);
  if (audited.first < 0) audited.first = number;
  audited.highest = std::max(audited.highest, number);
  if (number >= std::ssize(audited.visible)) return;
  uint8_t& times = audited.visible[static_cast<size_t>(number)];
  if (times < UINT8_MAX) ++times;
}

bool TransactionLedger::is_audited() const {
  return std::ranges::all_of(
      lanes_, [](const Lane& lane) { return lane.highest >= std::ssize(lane.visible); });
}

std::string TransactionLedger::FaultOf(size_t number, PartitionName* where) const {
  const auto with = [&](auto is_wanted) {
    const auto found = std::ranges::find_if(
        lanes_, [&](const Lane& lane) { return is_wanted(lane.visible[number]); });
    if (found != lanes_.end()) *where = found->partition;
    return found != lanes_.end();
  };
  const bool is_visible = with([](uint8_t times) { return times > 0; });
  if (outcomes_[number] == Outcome::kAborted)
    return is_visible ? "was aborted, but a read_committed consumer gets its record" : "";
  if (with([](uint8_t times) { return times > 1; })) return "has its record more than once";
  if (!with([](uint8_t times) { return times == 0; })) return "";
  if (outcomes_[number] == Outcome::kCommitted) return "was committed, but lacks its record";
  return is_visible ? "is committed in other partitions, but lacks its record" : "";
}

void TransactionLedger::Judge(Violations* violations) const {
  int64_t begin = 0;
  int64_t end = begun();
  for (const Lane& lane : lanes_) {
    begin = std::max(begin, lane.first);
    end = std::min({end, lane.highest, static_cast<int64_t>(lane.visible.size())});
  }
  for (int64_t number = begin; number < end; ++number) {
    PartitionName where;
    const std::string fault = FaultOf(static_cast<size_t>(number), &where);
    if (fault.empty()) continue;
    violations->Add(
        {.kind = Violation::Kind::kBrokenTransaction,
         .text = absl::StrFormat("transaction %d %s in %s", number, fault, where.ToString()),
         .partition = where,
         .first_number = number});
  }
}

}  // namespace quorate::verify
