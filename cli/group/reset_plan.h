// cli/group/reset_plan.h
//
// What `quorate group reset` is about to do: where each group goes on, before anything is changed.
//
// BLOCKS, but for WishOf without a file.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/group_changes.h"
#include "admin/group_view.h"
#include "cli/group/group_options.h"
#include "cli/shared/offset_goal.h"

namespace quorate {

// What all groups have in common.
struct ResetWish {
  OffsetGoal goal;
  std::vector<OffsetLine> lines;  // of kFile
};

// ERRORS: kInvalidArgument: the options do not say what is wished for; as ReadLines.
absl::StatusOr<ResetWish> WishOf(const GroupOptions& options);

// What is to become of one group.
struct ResetPlan {
  GroupView view;
  std::string missing;   // that there is no such group yet, and the nearest; empty: there is
  GroupOffsets offsets;  // where it goes on
  // Those of `offsets` that must not be written, because that would discard share state.
  std::set<PartitionName> kept = {};
};

// By group. What is out of a partition's range is noted on stderr. A group with members keeps its
// offsets: that is an error or, with options.kafka_output, said on stdout, and its plan is empty.
// ERRORS: kFailedPrecondition: members, or nothing that could be shifted; as PartitionsNamed.
absl::StatusOr<std::map<std::string, ResetPlan>> PlansFor(BrokerClients& clients,
                                                          const GroupOptions& options,
                                                          const ResetWish& wish);

// Says `text` on stderr, behind all that is printed so far.
void Note(const std::string& text);

}  // namespace quorate
