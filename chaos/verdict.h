// chaos/verdict.h
//
// Judge compares what clients were told with what the logs hold. A finding needs harm: records that
// were lost, written twice, never read, never processed, or processed twice. What may be as it was
// meant is a note.
//
// Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "base/clock.h"
#include "chaos/evidence.h"
#include "chaos/finding.h"
#include "chaos/results/coverage.h"
#include "chaos/work.h"

namespace quorate::chaos {

struct Verdict {
  std::vector<Finding> findings;  // one for each kind, topic, client and remedy; earliest first
  int64_t not_judged = 0;         // records of which nobody can tell (copies.h)
  Coverage coverage;
  int64_t pending = 0;  // see results/pending.h
};

// `works`: what applications had to do, and did not do once each. `read_at`: when the logs began to
// be read; clients may have gone on since.
Verdict Judge(const Evidence& evidence, const FinalLogs& logs, const std::vector<Work>& works = {},
              MonoTime read_at = MonoTime::Max());

}  // namespace quorate::chaos
