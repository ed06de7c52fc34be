// broker/group/consumer_records.h
//
// The records of consumer groups in __consumer_offsets, as Kafka 4.3 writes them.
//
//   type 3   group           -> group epoch, hash of the subscribed topics
//   type 5   group, member   -> profile
//   type 6   group           -> epoch and time of the target assignment
//   type 7   group, member   -> target
//   type 8   group, member   -> progress
//   type 16  group, pattern  -> matching topics
//
// Each record sets one field of a snapshot and needs no other, so replay accepts whatever
// compaction leaves.
//
// Pure.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "broker/coordinator/coordinator_fold.h"
#include "broker/group/consumer_member.h"

namespace quorate {

// Rises when members, subscriptions or subscribed topics change.
struct GroupEpoch {
  int32_t epoch = 1;
  int64_t topics_hash = 0;  // of the topics in the target
};

// The group epoch for which the target was computed. It starts at 1, because a member takes it
// and 0 means a join.
struct TargetEpoch {
  int32_t epoch = 1;
  WallMillis time = 0;  // of the computation, or when the last member left
};

// The topics that a pattern selected.
struct PatternMatches {
  TopicNames topics;
  LogIndex image_index{0};
  WallMillis time = 0;
};

// A consumer group as the log has it.
struct ConsumerGroupSnapshot {
  std::optional<GroupEpoch> group;  // nullopt: the group does not exist
  TargetEpoch target;
  std::map<std::string, StoredMember> members;  // an entry without a profile is no member
  std::map<std::string, std::shared_ptr<const PatternMatches>> patterns;
};

// A null value gives the tombstone.
LogRecord GroupEpochRecord(const std::string& group, const GroupEpoch* value);
LogRecord TargetEpochRecord(const std::string& group, const TargetEpoch* value);
LogRecord ProfileRecord(const std::string& group, const std::string& member,
                        const MemberProfile* value);
LogRecord TargetRecord(const std::string& group, const std::string& member,
                       const PartitionSet* value);
LogRecord ProgressRecord(const std::string& group, const std::string& member,
                         const MemberProgress* value);
LogRecord PatternRecord(const std::string& group, const std::string& pattern,
                        const PatternMatches* value);
// Adds the three records of a member, or their tombstones.
void AddMemberRecords(const std::string& group, const std::string& member,
                      const StoredMember* value, std::vector<LogRecord>* records);

// An upper bound of the bytes that they take in a batch, without its header.
size_t BatchBytesOf(const LogRecord& record);
size_t BatchBytesOf(const std::vector<LogRecord>& records);

bool IsConsumerRecord(std::string_view key);

// Applies the record to the snapshot that `snapshot_of` returns for its group.
// REQUIRES: IsConsumerRecord. ERRORS: as DecodeRecord; `snapshot_of` is then not called.
using SnapshotOfGroup = absl::FunctionRef<ConsumerGroupSnapshot&(const std::string& group)>;
absl::Status ReplayConsumerRecord(const LogRecord& record, SnapshotOfGroup snapshot_of);

}  // namespace quorate
