// chaos/verify/observation.h
//
// An Observation is all that a test of a cluster has seen. Every report is made from one.
//
// Values.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/clock.h"
#include "checking/gap_log.h"

namespace quorate::verify {

using sim::ClientTrouble;
using sim::PartitionGap;
using sim::PartitionName;

inline constexpr int32_t kNoBroker = -1;

// Relates the times of a test to the wall clock.
struct TimeBase {
  MonoTime begin;
  WallMillis wall_ms = 0;  // at `begin`

  int64_t ElapsedMs(MonoTime at) const { return (at - begin) / Millis(1); }
  WallMillis WallAt(MonoTime at) const { return wall_ms + ElapsedMs(at); }
  // "03:14:07.120", in UTC.
  std::string Text(MonoTime at) const;
};

// "0.25 s"
std::string SecondsText(Micros time);

// A change of the cluster, at the time when a client learned of it.
struct ClusterEvent {
  enum class Kind {
    kUnreachable,  // new connections to the broker fail
    kSilent,       // it does not respond
    kReachable,    // ends either of them
    kUnlisted,     // the metadata no longer lists it
    kListed,
    kNewAddress,
    kLeaderMoved,  // to `broker`, which may be kNoBroker
    kLeftIsr,
    kJoinedIsr,
  };
  Kind kind;
  MonoTime at;
  int32_t broker = kNoBroker;
  PartitionName partition = {};  // of the last three kinds, as is the epoch
  int32_t leader_epoch = -1;
  int32_t previous_leader = kNoBroker;
  std::string address = {};      // the new one
  int64_t metadata_offset = -1;  // of the record that decided it; -1: unknown
  bool is_reassignment = false;  // The partition's replicas have changed too.

  // "broker 2 is unreachable"
  std::string Text() const;
};

// A partition when the test began.
struct PartitionStart {
  PartitionName name;
  int32_t leader = kNoBroker;
  std::vector<int32_t> replicas = {};
  // When it first got a new leader epoch without a reassignment, during the test.
  std::optional<MonoTime> election = std::nullopt;
};

// Something that the test itself did, or that happened to it.
struct Span {
  MonoTime begin;
  MonoTime end;
  std::string text = {};

  Micros length() const { return end - begin; }
};

// A time in which partitions of one topic were unavailable, for the same cause.
struct Outage {
  bool is_offline = false;  // Otherwise they were below min.insync.replicas.
  std::string topic;
  std::vector<int32_t> partitions;
  std::string cause;
  MonoTime begin;
  MonoTime end;
  bool is_open = false;  // It had not ended when the test did.
};

// A broken guarantee.
struct Violation {
  enum class Kind {
    kLost,
    kDuplicated,
    kReordered,
    kOffsetWentBack,
    kBrokenTransaction,
    kLongGap,
    kOffline,
    kUnderMinIsr,
    kUnderReplicated,
    kRecordsRemoved,
    kGroupRewound,
    kOther,
  };
  Kind kind;
  std::string text;
  int64_t count = 1;  // of records, offsets, transactions, gaps or partitions
  // Where another client can check it; -1 and empty strings do not apply.
  PartitionName partition = {};
  int64_t first_number = -1;  // of `count` consecutive records, or of a transaction
  int64_t offset = -1;
  std::string group = {};
};
inline constexpr size_t kViolationKinds = 12;

// The violations of a test. It counts all, and keeps the first kKept of each kind.
class Violations {
 public:
  static constexpr size_t kKept = 1000;

  void Add(Violation violation);
  const std::vector<Violation>& kept() const { return kept_; }
  int64_t CountOf(Violation::Kind kind) const { return counts_.at(static_cast<size_t>(kind)); }
  int64_t total() const;

 private:
  std::vector<Violation> kept_;
  std::array<int64_t, kViolationKinds> counts_{};
  std::array<size_t, kViolationKinds> added_{};
};

// How much work the clients got done.
struct Figures {
  int64_t written = 0;  // acknowledged records
  int64_t read = 0;
  int64_t commits = 0;       // of offsets
  int64_t transactions = 0;  // committed
};

// See the top of this file.
struct Observation {
  TimeBase time;
  MonoTime end;
  std::vector<int32_t> brokers;  // all that were seen, ascending
  // When each one closed a connection. One that restarts at once may leave no other trace.
  std::multimap<int32_t, MonoTime> disconnects;
  std::vector<PartitionStart> partitions;
  std::vector<ClusterEvent> events;  // by time
  Micros least_gap{0};               // shorter waits are not gaps
  std::vector<PartitionGap> gaps;
  int64_t omitted_gaps = 0;  // the shortest ones, if there were very many
  std::vector<Span> stalls;  // of the test's own process
  std::vector<Span> faults;  // that the test injected
  // The longest time without an offset commit in one group, and without the end of a transaction.
  Span commit_stall;
  Span transaction_stall;
  // Of the cluster's other topics.
  int64_t watched_partitions = 0;
  Micros sample_period{0};             // 0: they were not watched
  std::vector<Outage> outages;         // by their beginning
  std::map<int32_t, int64_t> lagging;  // see OutageLog
  Figures figures;
  std::set<Violation::Kind> checked;  // the kinds that it looked for
  Violations violations;
  std::vector<std::string> not_checked;  // parts that were skipped, each with its reason
  std::vector<std::string> undecided;    // why the test cannot pass, even without a violation
};

}  // namespace quorate::verify
