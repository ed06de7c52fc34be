#include "sim/checkers/quarantine_checker.h"

#include "absl/strings/str_format.h"

namespace quorate::sim {

void QuarantineChecker::OnRecovery(const RecordSet& available) {
  for (auto& [record, must_be_readable] : must_be_readable_) {
    must_be_readable = must_be_readable && available.contains(record);
  }
}

void QuarantineChecker::OnDisksDestroyed(const RecordSet& before, const RecordSet& after) {
  for (const RecordId& record : before) {
    if (!after.contains(record)) must_be_readable_.erase(record);
  }
}

void QuarantineChecker::Check(const RecordSet& readable, const RecordSet& quarantined) {
  quarantined_ = 0;
  for (auto& [record, must_be_readable] : must_be_readable_) {
    const auto& [partition, name] = record;
    if (readable.contains(record)) {
      must_be_readable = true;
    } else if (!quarantined.contains(record)) {
      verdict_.Add(
          "quarantine",
          absl::StrFormat("%s: %s was acknowledged, and is neither readable nor in quarantine",
                          partition.ToString(), name.ToString()),
          {partition});
    } else if (must_be_readable) {
      verdict_.Add("needless-loss",
                   absl::StrFormat("%s: %s is in quarantine only, although the recovery had it",
                                   partition.ToString(), name.ToString()),
                   {partition});
    } else {
      ++quarantined_;
    }
  }
}

}  // namespace quorate::sim
