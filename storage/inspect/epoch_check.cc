#include "storage/inspect/epoch_check.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/byte_order.h"
#include "storage/log_files.h"
#include "storage/segment.h"

namespace quorate {
namespace {

constexpr int64_t kEpochAt = 12;

}  // namespace

void EpochCheck::Add(LeaderEpoch epoch, Offset first, Offset last, Offset segment,
                     int64_t position) {
  if (runs_.empty() || runs_.back().epoch != epoch) {
    runs_.push_back({epoch, first, last, segment, position, 0});
  }
  runs_.back().last = last;
  ++runs_.back().batches;
}

void EpochCheck::MendOrder(const LeaderEpochCache& noted, std::vector<LogFinding>* findings) {
  for (size_t i = 1; i < runs_.size(); ++i) {
    if (runs_[i - 1].epoch <= runs_[i].epoch) continue;
    const bool earlier_can_be = runs_[i - 1].batches == 1 &&
                                (i == 1 || runs_[i - 2].epoch <= runs_[i].epoch) &&
                                noted.EpochAt(runs_[i - 1].first) != runs_[i - 1].epoch;
    const size_t culprit = earlier_can_be ? i - 1 : i;
    Run& run = runs_[culprit];
    LogFinding& finding = findings->emplace_back();
    finding.file = SegmentFileName(run.segment, ".log");
    finding.what = absl::StrFormat("leader epoch %d at offset %d is out of order",
                                   run.epoch.value(), run.first.value());
    if (run.batches > 1) continue;
    const LeaderEpoch least = culprit == 0 ? LeaderEpoch(0) : runs_[culprit - 1].epoch;
    const LeaderEpoch most = culprit + 1 < runs_.size() ? runs_[culprit + 1].epoch : least;
    const LeaderEpoch told = noted.EpochAt(run.first).value_or(least);
    run.epoch =
        culprit + 1 == runs_.size() ? std::max(told, least) : std::max(std::min(told, most), least);
    finding.cure = LogFinding::Cure::kEdit;
    AppendBe32(&finding.bytes, run.epoch.value());
    finding.begin = run.position + kEpochAt;
    finding.end = finding.begin + int64_t{sizeof(int32_t)};
  }
}

std::string EpochCheck::Disagreement(const StoredLog& log, const LeaderEpochCache& noted) const {
  for (const Run& run : runs_) {
    if (run.epoch < LeaderEpoch(0) || run.last < log.start) continue;
    for (const Offset offset : {std::max(run.first, log.start), run.last}) {
      const std::optional<LeaderEpoch> epoch = noted.EpochAt(offset);
      // The file may know of a later start of the log than the checkpoints do.
      if (!log.WasFlushed(offset) || epoch == run.epoch || (!epoch && !noted.empty())) continue;
      return absl::StrFormat("it has %s at offset %d, the batch there has epoch %d",
                             epoch ? absl::StrFormat("epoch %d", epoch->value()) : "no epoch",
                             offset.value(), run.epoch.value());
    }
  }
  return {};
}

std::vector<LogFinding> EpochCheck::Finish(const StoredLog& log,
                                           const std::optional<std::string>& checkpoint) {
  const absl::StatusOr<LeaderEpochCache> parsed =
      checkpoint ? LeaderEpochCache::Parse(*checkpoint) : LeaderEpochCache();
  const LeaderEpochCache noted = parsed.value_or(LeaderEpochCache());
  std::vector<LogFinding> findings;
  MendOrder(noted, &findings);
  // Kafka leaves the file empty until the first epoch, and a power loss can leave it unwritten. A
  // start then rebuilds it from the batches.
  if (checkpoint && checkpoint->find_first_not_of('\0') == std::string::npos) return findings;
  std::string wrong = Disagreement(log, noted);
  const bool is_torn = !parsed.ok() && log.is_closed;
  if (wrong.empty() && !is_torn) return findings;
  if (!checkpoint) wrong = "it is missing";
  if (!parsed.ok()) wrong = std::string(parsed.status().message());
  LeaderEpochCache computed;
  for (const Run& run : runs_) {
    if (run.epoch >= LeaderEpoch(0)) computed.Assign(run.epoch, run.first);
  }
  findings.push_back(
      {kEpochCheckpointName, wrong, LogFinding::Cure::kReplace, computed.Serialize()});
  return findings;
}

}  // namespace quorate
