#include "cli/chaos/conclusion_output.h"

#include <algorithm>
#include <functional>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "chaos/verify/metadata_offsets.h"
#include "chaos/verify/verify_pages.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"

namespace quorate {

void AddMetadataOffsets(MetadataAddress place, verify::Observation* observation) {
  // Controllers are often behind a firewall that drops packets.
  constexpr int kUnnamedControllersMs = 2000;
  const auto is_of_partition = [](const verify::ClusterEvent& event) {
    return !event.partition.topic.empty();
  };
  if (std::ranges::none_of(observation->events, is_of_partition)) return;
  place.on_kafka = MetadataAddress::OnKafka::kReadLog;
  if (place.controllers.empty())
    place.client.timeout_ms = std::min(place.client.timeout_ms, kUnnamedControllersMs);
  const absl::StatusOr<std::shared_ptr<MetadataPast>> past = OpenPast(place);
  const absl::Status found =
      past.ok() ? verify::FindMetadataOffsets(**past, observation) : past.status();
  if (!found.ok() && !place.controllers.empty())
    SayOnStderr("note: the metadata log cannot be read: " +
                Printable(std::string(found.message())));
}

void PrintGaps(const verify::Conclusion& conclusion, size_t most) {
  const verify::Observation& seen = conclusion.observation;
  const std::string least = verify::SecondsText(seen.least_gap);
  if (conclusion.gaps.empty()) return PrintLine("There was no gap of " + least + " or more.");
  std::vector<verify::ExplainedGap> gaps = conclusion.gaps;
  std::ranges::stable_sort(gaps, std::greater(), &verify::ExplainedGap::length);
  gaps.resize(std::min(gaps.size(), most));
  std::ranges::stable_sort(gaps, {}, &verify::ExplainedGap::begin);
  std::vector<std::vector<std::string>> rows;
  rows.reserve(gaps.size());
  for (const verify::ExplainedGap& gap : gaps) {
    rows.push_back({seen.time.Text(gap.begin),
                    (gap.is_open ? "> " : "") + verify::SecondsText(gap.length), gap.KindText(),
                    gap.PartitionsText(), gap.Explanation()});
  }
  PrintTable({"TIME (UTC)", "GAP", "IN", "PARTITIONS", "CAUSE"}, rows);
  if (gaps.size() < conclusion.gaps.size()) {
    PrintLine(absl::StrFormat("These are the longest of %d gaps; --report and -o json list more.",
                              std::ssize(conclusion.gaps) + seen.omitted_gaps));
  }
}

void PrintDoubts(const verify::Observation& observation) {
  for (const std::string& what : observation.not_checked)
    PrintLine("not checked: " + Printable(what));
  for (const std::string& why : observation.undecided) PrintLine("inconclusive: " + Printable(why));
}

absl::Status WriteReports(const ReportOptions& options, const verify::Conclusion& conclusion) {
  return options.Write(verify::ReportOfConclusion(conclusion, options.subject));
}

int ExitCodeOf(chaos::TestOutcome outcome) {
  if (outcome == chaos::TestOutcome::kFailed) return kExitProblemsFound;
  return outcome == chaos::TestOutcome::kPassed ? kExitDone : kExitPartly;
}

}  // namespace quorate
