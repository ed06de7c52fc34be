// broker/group/assignment_job.h
//
// The computation of a group's next target. A job shares only immutable data with its group, so
// it can run on the blocking pool. It also finds out whether the subscribed topics have changed,
// and encodes the records, which keeps both off the data loop.
//
// Pure.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/group/consumer_records.h"

namespace quorate {

// A snapshot of what the target depends on.
struct AssignmentJob {
  // One member with its last target.
  struct Member {
    std::string id;
    std::shared_ptr<const MemberProfile> profile;
    std::shared_ptr<const PartitionSet> target;
    // Null while its pattern is unresolved; it then keeps the topics of its target.
    std::shared_ptr<const PatternMatches> matches;
  };
  std::string group_id;
  GroupEpoch group;
  bool is_outdated = false;  // false: a target is needed only if the topics have changed
  std::string assignor;
  ImagePtr image;
  size_t batch_bytes_max = 0;
  std::vector<Member> members;
};

// The differences from the last target.
struct AssignmentResult {
  // A member whose target changes.
  struct Change {
    std::string member_id;
    std::shared_ptr<const PartitionSet> target;
    LogRecord record;
  };
  GroupEpoch group;  // the job's epoch, with the hash of the topics that it found
  std::vector<Change> changes;
  bool is_too_large = false;  // one member's records would not fit into a batch
};

AssignmentResult ComputeAssignment(AssignmentJob job);

}  // namespace quorate
