#include "chaos/verdict.h"

#include <algorithm>
#include <optional>

#include "chaos/copies.h"
#include "chaos/record_hash.h"
#include "chaos/results/pending.h"
#include "chaos/skipped_records.h"

namespace quorate::chaos {
namespace {

using Kind = Finding::Kind;

Remedy RemedyFor(const CopiesFault& fault) {
  const Sending& sending = *fault.sending;
  if (fault.kind == CopiesFault::Kind::kLost) {
    return sending.acks == -1 ? Remedy::kNone : Remedy::kAllReplicas;
  }
  if (!sending.idempotent()) return Remedy::kIdempotence;
  return fault.kind == CopiesFault::Kind::kRenewed ? Remedy::kDeliveryTime : Remedy::kNone;
}

// Returns how many records cannot be judged.
int64_t JudgeWrites(const Evidence& evidence, const FinalLogs& logs, MonoTime read_at,
                    Findings* findings) {
  int64_t not_judged = 0;
  for (const auto& [partition, records] : evidence.sent) {
    const auto log = logs.find(partition);
    if (log == logs.end()) continue;  // the topic is gone
    const bool broker_times = evidence.broker_times.contains(partition);
    for (const auto& [hash, sent] : records) {
      const CopiesReport report = CompareCopies(
          sent, log->second,
          broker_times ? std::optional(HashOfCopy(hash, kNoTimestamp)) : std::nullopt, read_at);
      not_judged += report.not_judged;
      for (const CopiesFault& fault : report.faults) {
        const bool lost = fault.kind == CopiesFault::Kind::kLost;
        findings->Add({.kind = lost ? Kind::kLost : Kind::kDoubled,
                       .topic = partition.first,
                       .client = fault.sending->client,
                       .remedy = RemedyFor(fault)},
                      fault.sending->at, fault.records);
      }
    }
  }
  return not_judged;
}

void JudgeReads(const Evidence& evidence, const FinalLogs& logs, const std::vector<Work>& works,
                Findings* findings) {
  const bool are_results_right = AreResultsRight(works);
  for (const Jump& jump : evidence.jumps) {
    const auto log = logs.find(jump.partition);
    // Who goes on elsewhere by itself may want that.
    if (log == logs.end() || !IsUnintended(evidence, jump)) continue;
    const std::vector<int64_t>& offsets = log->second.offsets;
    const auto begin = std::lower_bound(offsets.begin(), offsets.end(), jump.from);
    const auto end = std::lower_bound(begin, offsets.end(), jump.to);
    if (begin == end) continue;  // there was nothing left to read
    const bool was_reset = jump.out_of_range && evidence.end_lookups.contains(jump.partition);
    const Remedy remedy =
        was_reset ? Remedy::kEarliest : RemedyForReset(evidence, jump.reader, jump.partition);
    // A stateful service resumes its changelog after its local checkpoint. Only an invariant can
    // show that this is wrong.
    const bool restores_state = IsChangelog(evidence, logs, jump.reader, jump.partition.first);
    const bool is_intended =
        restores_state || (remedy == Remedy::kNoSeek && !jump.out_of_range && are_results_right);
    findings->Add({.kind = Kind::kSkipped,
                   .topic = jump.partition.first,
                   .client = jump.client,
                   .reader = jump.reader,
                   .remedy = remedy,
                   .is_note = is_intended},
                  jump.at, end - begin);
  }
}

}  // namespace

Verdict Judge(const Evidence& evidence, const FinalLogs& logs, const std::vector<Work>& works,
              MonoTime read_at) {
  Findings findings(evidence);
  Verdict verdict;
  verdict.not_judged = JudgeWrites(evidence, logs, read_at, &findings);
  JudgeReads(evidence, logs, works, &findings);
  for (const Work& work : works) JudgeWork(evidence, logs, work, &findings);
  verdict.findings = findings.Take();
  for (Finding& finding : verdict.findings) {
    finding.is_note |=
        finding.kind == Kind::kDoubled && std::ranges::any_of(works, [&](const Work& work) {
          return work.allows_duplicates &&
                 std::ranges::count(TopicsOf(work.results), finding.topic) > 0;
        });
  }
  for (const PendingRecords& one : FindPending(evidence, logs)) verdict.pending += one.records;
  verdict.coverage = CoverageOf(evidence, works);
  return verdict;
}

}  // namespace quorate::chaos
