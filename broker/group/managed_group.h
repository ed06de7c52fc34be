// broker/group/managed_group.h
//
// ManagedGroup is what the coordinator needs from a share group (KIP-932) or a streams group
// (KIP-1071), and what the two have in common. As in a ConsumerGroup, each change takes effect at
// once and adds its records to the output.
//
//   Replay, Replay, .. --> Start --> heartbeats, Tick, MaybeStartJob --> TakeOutput
//
// Pure. Its owner calls Tick at NextDeadline.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "broker/group/consumer_group.h"

namespace quorate {

// Group ids are shared by all types.
enum class GroupType : uint8_t { kClassic, kConsumer, kShare, kStreams };
// As in ListGroups.
std::string_view ToString(GroupType type);

// What the key of a share or streams record in __consumer_offsets says.
struct ManagedKey {
  GroupType type;
  std::string group_id;
  bool is_of_member;
};
// nullopt: it is another record.
std::optional<ManagedKey> ParseManagedKey(std::string_view key);

// What a group knows of the world during one call.
struct ManagedContext {
  GroupTime time;
  ImagePtr image;
  uint64_t topics_version = 1;  // as in ConsumerContext
  ConsumerTimings timings;
  size_t batch_bytes_max = 0;
};

// FNV-1a over the topics of a target, which is the same in every process.
class TopicsHash {
 public:
  void Add(const Uuid& topic, size_t partitions);
  int64_t value() const { return static_cast<int64_t>(hash_); }

 private:
  uint64_t hash_ = 0xcbf29ce484222325;
};

// What a member of either type has.
struct ManagedMember {
  std::string id;
  std::string client_id;
  std::string client_host;
  bool has_profile = false;  // false only while loading: the other records alone make no member
  PartitionSet target;
  MemberProgress progress;
  MonoTime session_deadline = MonoTime::Max();
  uint64_t last_request = 0;      // only this heartbeat may still be completed
  bool knows_assignment = false;  // this coordinator has sent it
};

// A share or streams group.
class ManagedGroup {
 public:
  // A job runs on any thread, and its result is applied to the group that made it.
  using JobResult = absl::AnyInvocable<void(const ManagedContext&)>;
  using Job = absl::AnyInvocable<JobResult()>;

  virtual ~ManagedGroup() = default;

  // Accepts whatever compaction leaves. ERRORS: as DecodeRecord.
  virtual absl::Status Replay(const LogRecord& record) = 0;
  // Ends the load; all timeouts start now. Adds nothing to the output.
  virtual void Start(const ManagedContext& context) = 0;
  // Removes the members whose time is up.
  virtual void Tick(const ManagedContext& context) = 0;
  // Follows the topics, and returns a job if a new target is due and none is being computed.
  virtual std::optional<Job> MaybeStartJob(const ManagedContext& context) = 0;

  virtual size_t size() const = 0;
  virtual std::string_view State() const = 0;
  // All that the log has of the group, in an order that Kafka's replay accepts.
  virtual std::vector<LogRecord> Records() const = 0;
  // As CheckConsumerCommit and CheckConsumerFetch.
  virtual kafka::KafkaError CheckCommit(const CommitRequest& request) const = 0;
  virtual kafka::KafkaError CheckFetch(const std::optional<std::string>& member_id,
                                       int32_t epoch) const = 0;
  virtual std::set<std::string> SubscribedTopics() const = 0;

  const std::string& id() const { return id_; }
  GroupType type() const { return type_; }
  // False if the log has only leftovers of the group.
  bool exists() const { return exists_; }
  bool is_computing() const { return is_computing_; }
  int32_t epoch() const { return group_.epoch; }
  const TargetEpoch& target() const { return target_; }
  GroupListing Listing() const;
  std::vector<LogRecord> Tombstones() const { return TombstonesFor(Records()); }
  // May be earlier than necessary.
  MonoTime NextDeadline() const { return next_deadline_; }
  ConsumerOutput TakeOutput() { return std::exchange(output_, {}); }

 protected:
  ManagedGroup(GroupType type, std::string id) : type_(type), id_(std::move(id)) {}

  virtual LogRecord EpochRecord() const = 0;
  virtual LogRecord TargetEpochRecord() const = 0;

  // Writes `unit` together with the next group epoch. An empty group has its target at once.
  void RaiseEpoch(std::vector<LogRecord> unit, const ManagedContext& context);
  void WakeAt(MonoTime time) { next_deadline_ = std::min(next_deadline_, time); }
  void RenewSession(ManagedMember& member, const ManagedContext& context);
  // True, and a job counts as running, if the target is outdated and may be computed now.
  bool MayStartJob(const ManagedContext& context);
  // Ends the job that started at group epoch `epoch`. False if its result is obsolete, because the
  // group was empty in the meantime.
  bool EndJob(int32_t epoch, const ManagedContext& context);
  // EndJob, after which the members `ids` that are still there get `targets`.
  template <typename Members, typename TargetRecordOf>
  void TakeTargets(int32_t epoch, const std::vector<std::string>& ids,
                   std::vector<PartitionSet> targets, const ManagedContext& context,
                   Members* members, TargetRecordOf record_of) {
    QCHECK_EQ(ids.size(), targets.size());
    if (!EndJob(epoch, context)) return;
    for (size_t i = 0; i < ids.size(); ++i) {
      const auto member = members->find(ids[i]);
      if (member == members->end() || member->second.target == targets[i]) continue;
      member->second.target = std::move(targets[i]);
      Write({record_of(member->second)});
    }
    // It comes last, so a coordinator that loads only a part computes the target again.
    Write({TargetEpochRecord()});
  }
  // The heartbeat interval for a member; a short one if its assignment is about to change.
  static Micros IntervalFor(bool awaits_assignment, const ManagedContext& context);
  // The result is valid until the next call.
  GroupEvent& Note(GroupEvent::Kind kind, const ManagedMember* member);
  // In reverse order, which Kafka's replay expects.
  static std::vector<LogRecord> TombstonesFor(std::vector<LogRecord> records);
  void Write(std::vector<LogRecord> unit) { output_.units.push_back(std::move(unit)); }

  // Gives `restore` the record's key and value; the value of a tombstone is null.
  template <typename Key, typename Value, typename Restore>
  static absl::Status Decode(const LogRecord& record, Restore restore) {
    Q_ASSIGN_OR_RETURN(const Key key, Key::FromBytes(SharedBytes::Copy(record.key)));
    Value value;
    if (record.value) {
      Q_ASSIGN_OR_RETURN(value, Value::FromBytes(SharedBytes::Copy(*record.value)));
    }
    restore(key, record.value ? &value : nullptr);
    return absl::OkStatus();
  }

  // Bounds one turn of the loop when many sessions end together, as they do after a load.
  static constexpr int kMaxRemovalsPerTick = 100;

  const GroupType type_;
  const std::string id_;
  bool exists_ = false;
  GroupEpoch group_;
  TargetEpoch target_;
  bool is_computing_ = false;
  MonoTime next_job_;  // the end of the assignment interval
  MonoTime next_deadline_ = MonoTime::Max();

 private:
  ConsumerOutput output_;
};

}  // namespace quorate
