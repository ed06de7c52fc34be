// diagnosis/deletion_findings.h
//
// Records that were deleted before somebody read them, in words, and who wanted them deleted.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "diagnosis/findings.h"
#include "history/metadata_past.h"

namespace quorate {

// What a group had not read of a topic, and is gone.
struct UnreadLoss {
  std::string group;
  bool has_members = false;  // else it may have served its time
  std::string topic;
  int64_t records = 0;
  // One of the partitions, where the group is in it, and where that begins now.
  int32_t partition = 0;
  int64_t committed = 0;
  int64_t begin = 0;
};
WhyFinding FindingOf(const UnreadLoss& loss);

// The records of `topic`, or of any if that is "", that were deleted before the group read them: a
// finding for each topic. `Group` is what the tools, or the console, know of a group.
template <typename Group>
WhyFindings DeletedUnread(const Group& group, const std::string& topic) {
  std::map<std::string, UnreadLoss> losses;  // by topic
  for (const auto& [name, position] : group.positions) {
    if (position.lost() == 0 || (!topic.empty() && name.first != topic)) continue;
    const auto [loss, is_new] = losses.try_emplace(name.first);
    if (is_new) {
      loss->second = {group.id,    !group.members.empty(), name.first,    0,
                      name.second, position.committed,     position.begin};
    }
    loss->second.records += position.lost();
  }
  WhyFindings findings;
  for (const auto& [name, loss] : losses) findings.push_back(FindingOf(loss));
  return findings;
}

// Names the settings behind findings that have a `topic`, who made them, and what takes them back.
// A setting that was changed within a day is trouble now, whoever reads; unless the records are
// still there (kNext). BLOCKS. ERRORS: as
// MetadataPast::From.
absl::Status ExplainDeletions(MetadataPast* past, WallMillis now, WhyFindings* findings);

}  // namespace quorate
