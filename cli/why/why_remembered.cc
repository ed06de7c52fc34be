// quorate why DIRECTORY: what a node that may be gone remembers of clients, groups and disks.
#include <algorithm>
#include <filesystem>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/posix/posix_file_system.h"
#include "cli/why/why.h"
#include "diagnosis/client_troubles.h"
#include "diagnosis/group_findings.h"
#include "history/moment.h"
#include "node/event_journal.h"

namespace quorate {
namespace {

constexpr size_t kMostClients = 10;
constexpr char kMetadataLog[] = "__cluster_metadata-0";

// The last day of a journal.
std::vector<pb::NodeEvent> LastDay(const std::string& directory, std::string_view journal) {
  PosixFileSystem files;
  std::vector<pb::NodeEvent> events = EventJournal::Read(&files, directory, journal);
  if (events.empty()) return events;
  const WallMillis begin = events.back().time_ms() - kDayMs;
  std::erase_if(events, [begin](const auto& event) { return event.time_ms() < begin; });
  return events;
}

std::string Sentence(const WhyFinding& finding) {
  const std::string because = BecauseText(finding);
  return absl::StrFormat("recorded by this node, since %s: %s%s", TimeText(finding.since),
                         WhatText(finding), because.empty() ? "" : " (" + because + ")");
}

}  // namespace

std::vector<std::string> RememberedIn(const std::string& directory) {
  std::filesystem::path place = std::filesystem::path(directory).lexically_normal();
  if (place.filename().empty()) place = place.parent_path();  // a slash at its end
  if (place.filename() == kMetadataLog) place = place.parent_path();
  std::vector<RememberedEvent> incidents;
  for (pb::NodeEvent& event : LastDay(place, EventJournal::kIncidents)) {
    incidents.push_back({-1, 0, std::move(event)});
  }
  std::vector<std::string> words;
  for (const ClientTrouble& trouble : SumUp(incidents)) {
    if (words.size() == kMostClients) break;
    if (trouble.harms() && !trouble.of_own_tool()) words.push_back(Sentence(FindingOf(trouble)));
  }
  for (const WhyFinding& slow : SlowNow(incidents)) words.push_back(Sentence(slow));
  const std::vector<pb::NodeEvent> groups = LastDay(place, EventJournal::kGroups);
  if (!groups.empty()) {
    for (const WhyFinding& restless : RestlessGroups(groups, groups.back().time_ms())) {
      words.push_back(Sentence(restless));
    }
  }
  return words;
}

}  // namespace quorate
