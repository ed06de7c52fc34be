#include "cli/records/skipped_records.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "admin/group_view.h"
#include "cli/shared/property.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"

namespace quorate {
namespace {

// A broker that is down must not delay the records of the others for long.
constexpr int kSkipCheckMs = 2000;

void ReportSkip(const ConsumeOptions& options, const PartitionName& name, const GroupPlace& place) {
  const std::string line = absl::StrFormat(
      "records of %s/%d: offset %d is %s, so auto.offset.reset applied; the partition starts at %d "
      "and ends at %d",
      name.first, name.second, place.committed, place.lost() > 0 ? "deleted" : "beyond the end",
      place.begin, place.end);
  // Gaps are printed when the command exits, which may be much later.
  if (!options.exit_at_end && options.idle_ms < 0) SayOnStderr("warning: skipped " + line);
  AddGaps({line}, CommandGaps());
}

}  // namespace

void ReportDeletedStart(Consumer& consumer, const ConsumeOptions& options,
                        const std::vector<PartitionName>& partitions, int64_t start) {
  if (start < 0) return;
  for (const PartitionName& name : partitions) {
    const auto range = consumer.QueryWatermarks(name.first, name.second,
                                                std::min(options.client.timeout_ms, kSkipCheckMs));
    if (range.ok() && start < range->first)
      ReportSkip(options, name, {.committed = start, .begin = range->first, .end = range->second});
  }
}

void ReportInvalidCommits(const ConsumeOptions& options, const ClientProperties& properties,
                          const std::vector<std::string>& topics) {
  const auto access = AdminAccess(properties, options.client.access);
  if (!access) return;
  auto clients =
      BlockingBrokers::Connect(*access, std::min(options.client.timeout_ms, kSkipCheckMs));
  if (!clients.ok()) return;
  const auto view =
      ViewGroup(*clients, options.group).IgnoreGaps("consume names offline partitions");
  if (!view.ok()) return;
  for (const auto& [name, place] : view->positions) {
    const bool is_invalid = place.lost() > 0 || (place.end >= 0 && place.committed > place.end);
    if (is_invalid && std::ranges::count(topics, name.first) > 0) ReportSkip(options, name, place);
  }
}

}  // namespace quorate
