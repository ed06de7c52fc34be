#include "diagnosis/deletion_findings.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "diagnosis/setting_origin.h"
#include "history/state_path.h"

namespace quorate {
namespace {

using Weight = WhyFinding::Weight;

// A setting that somebody changed within this time may not do what was meant.
constexpr std::string_view kDeletingKeys[] = {"retention.ms", "retention.bytes", "cleanup.policy"};

}  // namespace

WhyFinding FindingOf(const UnreadLoss& loss) {
  WhyFinding finding;
  finding.weight = loss.has_members ? Weight::kNow : Weight::kWas;
  finding.kind = "group-records-gone";
  finding.what = absl::StrFormat(
      "%d records of %s were deleted unread by group %s: it is at %d of partition %d, which begins "
      "at %d",
      loss.records, loss.topic, loss.group, loss.committed, loss.partition, loss.begin);
  finding.because = "retention, or somebody who deleted records, was faster than the group";
  finding.next = "auto.offset.reset of its consumers says where they go on";
  finding.topic = loss.topic;
  return finding;
}

absl::Status ExplainDeletions(MetadataPast* past, WallMillis now, WhyFindings* findings) {
  const auto is_asked = [](const WhyFinding& finding) { return !finding.topic.empty(); };
  if (std::none_of(findings->begin(), findings->end(), is_asked)) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(std::nullopt, RecordFocus(StatePath())));
  for (WhyFinding& finding : *findings) {
    if (!is_asked(finding)) continue;
    std::optional<SettingOrigin> newest;
    for (const std::string_view key : kDeletingKeys) {
      Q_ASSIGN_OR_RETURN(auto origin, OriginOf(past, walk.image(), finding.topic, key));
      if (origin && (!newest || origin->time > newest->time)) newest = std::move(origin);
    }
    if (!newest) continue;
    finding.because = newest->Text();
    if (finding.weight == Weight::kNext) {
      finding.next = newest->undo + "   # typed now, none of these is lost";
      continue;
    }
    finding.next = newest->undo + "   # for what is written from now on";
    if (now - newest->time < kDayMs) finding.weight = Weight::kNow;
  }
  return absl::OkStatus();
}

}  // namespace quorate
