// sim/cluster/scenario.h
//
// Scenario: all that a seed decides before a run begins: topics, clients, which kinds of faults
// come and how often, how slow disks and links are.
//
// A value.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/sim/links.h"
#include "base/sim/sim_pool.h"
#include "checking/consumer.h"
#include "checking/producer.h"
#include "checking/topic_maker.h"

namespace quorate::sim {

enum class FaultKind {
  kProcessCrash,  // what is in the page cache survives
  kMachineCrash,  // what is not synced may be lost
  kCrashInWrite,  // a machine crash between two changes of its disk
  kAllCrash,      // all machines at once
  kCleanRestart,  // a shutdown in order
  kIsolate,       // one node from the other nodes, in one direction or both
  kCutLink,       // one link between two nodes, in one direction
  kStorm,         // slow links, retransmissions, resets
  kSlowDisk,      // one node's; now and then it stands still, until the process leaves
  kFailedSync,    // fsyncs fail, and their pages stay in memory alone; or a write to a segment
  kPause,         // a process, or one of its stream loops, stands still while time goes on
  kClockJump,     // a wall clock is set, for a while or for good
  kFullDisk,      // one node's, for a while
  kRing,          // partitions in which nobody reaches all: a ring, or one node as a bridge
  kLateCalls,     // calls arrive seconds later, after their repetitions or their sender's death
  kWipe,          // the disk of one node's partitions is replaced; the metadata log has its own
  kCrashAtPoint,  // a process or machine ends at a named failpoint (base/fault_point.h)
  kCrashLoop,     // a process ends again and again soon after its start
  kOldDirectory,  // one node's partitions are put back as they were some time ago (G26)
  kSwap,          // two nodes are started on each other's directories: they must refuse (G27)
  kClockDrift,    // a monotonic clock runs up to 5 % fast or slow
  kReadError,     // reads of one node's files fail, once or for a while
  kFlippedBit,  // one bit of an index, a producer snapshot or a batch of one node; or such a file,
                // or a whole segment, is gone at a process' start
  kTwice,       // calls are delivered twice
  kHalfOpen,    // a stream is dead and one of its ends does not learn it (L3, C27)
  kCutFrame,    // a part of a frame arrives, then a reset
  kCorruptFrame,     // a bit of a record flips on its way
  kAdminStorm,       // topics are made, changed and deleted by several clients at once
  kReturn,           // a topic that clients work with is deleted, and comes back
  kZombie,           // a producer stands still for long, then goes on
  kVoters,           // a voter is removed or added, or loses the disk of its metadata log
  kDescriptors,      // for a while a process can open neither files nor streams
  kRot,              // one bit of a batch flips, and nobody knows until it is read
  kHands,            // what people do to directories and settings between two starts of a node
  kWrongClock,       // one machine's wall clock is hours to years off, until a start or for good
  kMove,             // partitions move, get another target, stay after all; a broker is drained
  kFailedDirectory,  // one of several log directories takes no more writes while its broker runs
  kDiskMove,         // replicas move between the log directories of a broker, or stay after all
  // Any other nodes may crash together with one of these.
  kRevertedMachine,  // all disks of a machine return to a copy that was taken at any moment
  kEmptyMachine,     // all disks of a machine are empty
  kDamagedFile,      // any file or log of a machine is gone, or has a flipped bit
};
inline constexpr int kFaultKinds = 41;
const char* FaultName(FaultKind kind);
// As the command line has it: the name with '-' for ' '.
std::string FaultOption(FaultKind kind);
std::optional<FaultKind> FaultFromOption(std::string_view option);

// What the promise does not cover, once in a run of Profile::kBeyond; excess.h says how each has to
// end.
enum class ExcessKind {
  kWipedVoters,    // a majority of the voters loses the metadata log and the vote
  kReplacedDisks,  // the disks of all partitions are empty
  kRot,            // bits flip in the same batches of all replicas
  kLyingSyncs,     // syncs return and nothing is on disk, then all machines lose power
  kPowerCut,       // all machines lose power while a topic trusts the page cache
};
inline constexpr int kExcessKinds = 5;
const char* ExcessName(ExcessKind kind);

// Busy clients and a fault about every second or two; quiet ones and minutes between faults; the
// metadata quorum alone, with elections all the time; as the first and, once, what exceeds the
// promise; disasters, and an operator who recovers from them; as the first, with backups; disks
// and links that stay slow; or as the first, with clients of the schema registry.
enum class Profile { kDense, kSparse, kElections, kBeyond, kRecovery, kBackup, kSlow, kRegistry };
// False if the profile has faults of its own, and no FaultPlan.
inline bool HasFaultPlan(Profile profile) {
  return profile != Profile::kElections && profile != Profile::kRecovery &&
         profile != Profile::kSlow;
}
// As the command line has it.
const char* ProfileName(Profile profile);
std::optional<Profile> ProfileFromName(std::string_view name);

// What a person chooses; the seed decides the rest.
struct ScenarioOptions {
  Profile profile = Profile::kDense;
  int nodes = 0;  // 0: as the seed decides
  Millis duration{60'000};
  // BUGGIFY points: as the seed decides, or none.
  bool points = true;
  // The run dies of a signal then; zero = never. For tests of the runner.
  Millis abort_at{0};
  // Kinds of faults: as the seed decides, or all, or exactly these.
  bool all_kinds = false;
  std::optional<std::vector<FaultKind>> kinds;
  // Planned faults that do not happen: all of a kind, or single ones by their number from 1 on,
  // as ranges [first, last].
  std::set<FaultKind> without;
  std::vector<std::pair<int, int>> skipped;
};

struct FaultPlan {
  std::vector<FaultKind> kinds;  // those of this run
  std::set<FaultKind> without;   // as ScenarioOptions
  std::vector<std::pair<int, int>> skipped;
  std::optional<ExcessKind> excess;  // in runs of Profile::kBeyond ...
  Micros excess_at{0};               // ... and when
  Micros pause_mean{0};              // between faults
  // The chance that a crash hits a partition leader or the active controller, and not just anyone.
  double aimed = 0.7;
  bool Has(FaultKind kind) const {
    return std::find(kinds.begin(), kinds.end(), kind) != kinds.end();
  }
  // Whether the planned fault with this number and kind does not happen.
  bool LeavesOut(int number, FaultKind kind) const {
    return without.contains(kind) || std::ranges::any_of(skipped, [number](const auto& range) {
             return range.first <= number && number <= range.second;
           });
  }
  Micros restart_high{0};  // longest time that a node stays down
  Micros cut_high{0};      // longest time that a link stays cut
};

// A group whose members use both protocols (clients/mixed_group.h).
struct MixedGroupPlan {
  int members = 0;  // 0: the run has no such group
  int static_members = 0;
  Millis timeout{0};  // of sessions and of rebalances
  Millis assignment_interval{0};
};

// A share group (clients/share_consumer.h) and a streams group (clients/streams_member.h).
struct ShareAndStreamsPlan {
  static constexpr int32_t kStatePartitions = 2;  // of __share_group_state

  int members = 0;         // of each; 0: the run has neither
  int static_members = 0;  // of the streams group
  int standby_replicas = 0;
  Millis timeout{0};  // of sessions and of rebalances
  Millis assignment_interval{0};
  Millis lock_duration{0};
  int updates_per_snapshot = 0;
  bool is_read_committed = false;
};

// The threads that assist each broker's data loop.
struct ThreadPlan {
  int stream_loops = 0;
  int validation_threads = 0;
  // As StreamLoopOptions, for the small loads of a run.
  size_t busy_bytes = 0;
  Micros period{0};
  uint32_t writers = 0;     // bit N: the log directories of node N have writers
  size_t cached_files = 0;  // FileCache::Options::max_files; 0: no cache
};

class Stage;

struct Scenario {
  uint64_t seed = 0;
  Profile profile = Profile::kDense;
  Micros duration{0};  // until all is healed
  int nodes = 3;
  // The first so many nodes are controllers and brokers, the others brokers only.
  int controllers = 3;
  std::vector<TopicPlan> topics;
  std::vector<TopicPlan> script_topics;  // which only the script writes and reads
  bool has_os_topic = false;
  int producers = 2;
  ProducerOptions producer;
  int consumers = 2;
  // Simple consumers, each the only one that commits under its group's name.
  int committers = 0;
  ConsumerOptions consumer;
  bool has_racks = false;  // consumers read from a follower in their rack
  int group_members = 0;   // of one consumer group
  MixedGroupPlan mixed_group;
  ShareAndStreamsPlan share_and_streams;
  // Until then the nodes announce the metadata level before consumer groups, quotas and tokens.
  Micros upgrade_at{0};
  int strange_clients = 0;
  int transactors = 0;    // the first two share a transactional id
  int key_writers = 0;    // producers of a compacted topic
  int brief_writers = 0;  // producers of a topic that keeps its records for seconds
  // A topic is deleted and made anew while a producer writes to it.
  bool renews_topic = false;
  // People who log in, and whose rights change. The brokers have an authoriser then; all other
  // clients may do everything.
  int users = 0;
  bool has_tokens = false;  // the first user also works with delegation tokens
  int quota_samples = 0;    // quota.window.num; 0: the run has no quotas
  Micros rewind_pause{0};   // a consumer begins anew this often
  LinkBehaviour links;
  Micros stale_pause = std::chrono::milliseconds(200);  // between two messages of earlier epochs
  PoolLatency pool;
  // What each fsync takes beyond `pool`, for each node; empty: nothing.
  std::vector<Micros> sync_times;
  int client_patience = 1;  // the factor of the clients' timeouts
  ThreadPlan threads;
  // The metadata log has a disk of its own, so that the partitions' disk can be replaced.
  bool two_disks = false;
  // Log directories of a broker. With several, disks come and go between two starts.
  int log_dirs = 1;
  // The voters were named at formatting and can be changed; else they are configured.
  bool dynamic_voters = false;
  Millis wall_skew_high{0};
  // How soon a node stores its metadata image, and the chance that the store is gone at a start.
  Micros image_store_delay{0};
  double lost_store = 0;
  int64_t clock_drift_ppm = 0;  // the most that a process' monotonic clock is off
  Micros abort_at{0};           // ScenarioOptions::abort_at
  double points_share = 0;      // chance of each BUGGIFY point to be on
  double points_rate = 1;       // what the chances of those that are on are multiplied with
  int64_t replica_lag_ms = 0;
  int64_t fetch_wait_ms = 500;  // of a follower that is caught up
  int64_t heartbeat_ms = 500;   // between two of a broker; its session lasts three
  int64_t quorum_fetch_timeout_ms = 1000;
  // After the healing: shutdowns, leases and lags of the time before come to their ends in half of
  // it, then each question is to be answered.
  Micros settle_time = std::chrono::seconds(10);
  // Bytes of the metadata log between two snapshots, and how many bytes of one go into an answer;
  // 0: as by default, which no run reaches.
  int64_t snapshot_bytes = 0;
  int64_t snapshot_piece_bytes = 0;
  // In which a broker reads its logs back once; 0: never.
  int64_t scrub_ms = 0;
  // What all requests of clients together may take of a broker's memory; 0: as by default.
  int64_t request_memory_bytes = 0;
  FaultPlan faults;
  // A batch is damaged while its replica leads: readers see it until another one does.
  bool leader_rots = false;
  // A directed run: what happens instead of the plan of faults.
  std::function<void(Stage&)> script;
  // The script reverts a voter, so terms and offsets can repeat. It checks the records itself, in
  // place of the checkers that assume one history.
  bool script_reverts_voter = false;
};

// The rack of the broker or the consumer with this number; empty if the run has none.
std::string RackOf(const Scenario& scenario, int64_t number);

// Only transactions write to it.
TopicPlan TransactionsTopic();
// A compacted one, with producers of its own.
TopicPlan KeysTopic();
// One that keeps its records for seconds, with producers of its own.
TopicPlan BriefTopic();
// True if the log start offsets of the topic rise during a run.
bool IsTrimmedTopic(std::string_view topic);
// It comes and goes; one producer writes to it all the time.
TopicPlan RenewedTopic();
// Users with few rights write to them and read them. One's name begins with the other's.
std::vector<TopicPlan> UserTopics();
// The mixed group and the streams group subscribe to them.
std::vector<TopicPlan> MixedTopics();
// A broker creates it for the streams group.
inline constexpr char kStreamsChangelogTopic[] = "streams-changelog";
// One client writes to it with acks=1.
TopicPlan AcksOneTopic();
// Strange clients write to it, nobody else does.
TopicPlan StrangeTopic();
// Numbers of strange requests, for `skipped`, begin here; each client has so many.
inline constexpr int kFirstStrangeNumber = 100'000;
inline constexpr int kStrangeNumbers = 100'000;

// What a run takes if nothing else is chosen.
ScenarioOptions DefaultsOf(Profile profile);

// What `seed` decides. REQUIRES: options.nodes is 0 or 3 to 9.
Scenario MakeScenario(uint64_t seed, const ScenarioOptions& options);

}  // namespace quorate::sim
