#include "sim/cluster/scenario.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/random.h"
#include "metadata/internal_topics.h"
#include "sim/slow/slow_scenario.h"

namespace quorate::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

void AddOsTopic(Random& random, Scenario* scenario) {
  const auto partitions = static_cast<int32_t>(random.Between(1, 2));
  scenario->topics.push_back({.name = "os", .partitions = partitions, .durability = "os"});
  scenario->has_os_topic = true;
}

void DecideTopics(Random& random, Scenario* scenario) {
  TopicPlan flush;
  flush.name = "flush";
  flush.partitions = static_cast<int32_t>(random.Between(1, 3));
  flush.durability = "flush-before-ack";
  if (random.Chance(0.5)) flush.segment_ms = random.Between(1000, 10'000);
  scenario->topics.push_back(flush);
  if (random.Chance(0.4)) AddOsTopic(random, scenario);
}

// Mistakes come from faults, and from what is under way when they come, not from the number of
// records. So few runs are busy; in the others the same time is enough for several, and several
// batches of a partition are under way at once nevertheless.
void DecideLoad(Random& random, ProducerOptions* producer) {
  const double busy = static_cast<double>(random.Below(1000)) / 1000;
  if (busy < 0.05) {
    producer->pause_high = Micros(random.Between(10'000, 60'000));
  } else if (busy < 0.2) {
    producer->pause_high = Micros(random.Between(100'000, 400'000));
    producer->max_burst = 2;
  } else {
    producer->pause_high = Micros(random.Between(400'000, 3'000'000));
    producer->max_burst = 5;
  }
}

void DecideWeather(Random& random, Scenario* scenario) {
  scenario->links.low = Micros(random.Between(50, 300));
  scenario->links.high = Micros(random.Between(500, 5000));
  if (random.Chance(0.3)) scenario->links.stall = 0.002;
  if (random.Chance(0.3)) scenario->links.reset = 0.0005;
  scenario->pool.low = Micros(20);
  scenario->pool.high = Micros(random.Between(500, 20'000));
  if (random.Chance(0.3)) scenario->wall_skew_high = minutes(29);
  scenario->replica_lag_ms = random.Between(1500, 8000);
  scenario->image_store_delay = Micros(random.Chance(0.5) ? 0 : random.Between(1000, 500'000));
  scenario->lost_store = random.Chance(0.5) ? 0 : 0.1;
  DecideLoad(random, &scenario->producer);
  scenario->producer.max_filler = random.Chance(0.3) ? 2000 : 200;
}

// The promise for `os` topics does not cover a loss of more than a minority's page cache.
bool IsCovered(FaultKind kind, bool has_os_topic) {
  return !has_os_topic || kind != FaultKind::kFailedSync;
}

// Faults for which the metadata log needs a disk of its own.
bool NeedsTwoDisks(FaultKind fault) {
  return fault == FaultKind::kWipe || fault == FaultKind::kOldDirectory ||
         fault == FaultKind::kVoters;
}

void DecideFaults(Random& random, const ScenarioOptions& options, Scenario* scenario) {
  FaultPlan& plan = scenario->faults;
  SeededRandom newer(scenario->seed ^ 0x4e4557u);  // kinds that recorded seeds do not know
  // In half of the dense runs the metadata log lies beside the partitions, as people have it.
  SeededRandom disks(scenario->seed ^ 0x444953u);
  SeededRandom hands(scenario->seed ^ 0x48414eu);
  const bool one_disk = options.profile == Profile::kDense && disks.Chance(0.5);
  for (int kind = 0; kind < kFaultKinds; ++kind) {
    const auto fault = static_cast<FaultKind>(kind);
    // Rot is rare: until it is mended, no other machine may lose anything.
    bool chosen = (fault < FaultKind::kDescriptors ? random : newer)
                      .Chance(fault == FaultKind::kRot ? 0.15 : 0.5);
    if (fault == FaultKind::kHands)
      chosen = options.profile == Profile::kDense && hands.Chance(0.4);
    if (fault == FaultKind::kMove) chosen = options.profile == Profile::kDense;
    if (fault == FaultKind::kFailedDirectory || fault == FaultKind::kDiskMove) {
      chosen = plan.Has(FaultKind::kHands);
    }
    if (fault >= FaultKind::kRevertedMachine && options.profile == Profile::kBeyond) chosen = false;
    if (NeedsTwoDisks(fault)) chosen = !one_disk && (chosen || disks.Chance(0.6));
    if (options.kinds) {
      chosen =
          std::find(options.kinds->begin(), options.kinds->end(), fault) != options.kinds->end();
    }
    if ((chosen || options.all_kinds) && IsCovered(fault, scenario->has_os_topic)) {
      plan.kinds.push_back(fault);
    }
  }
  if (plan.Has(FaultKind::kHands) || plan.Has(FaultKind::kFailedDirectory) ||
      plan.Has(FaultKind::kDiskMove)) {
    scenario->log_dirs = static_cast<int>(hands.Between(2, 3));
    // They look for a log where a broker with one directory has it.
    std::erase_if(plan.kinds, [](FaultKind kind) {
      return kind == FaultKind::kRot || kind == FaultKind::kOldDirectory;
    });
  }
  scenario->dynamic_voters = plan.Has(FaultKind::kVoters);
  scenario->two_disks =
      plan.Has(FaultKind::kWipe) || plan.Has(FaultKind::kOldDirectory) || scenario->dynamic_voters;
  if (plan.Has(FaultKind::kClockDrift)) scenario->clock_drift_ppm = 50'000;
  scenario->producer.corrupt_frames = plan.Has(FaultKind::kCorruptFrame);
  // Some runs stay as real nodes are.
  scenario->points_share = !options.points || random.Chance(0.2) ? 0.0 : 0.25;
  plan.without = options.without;
  plan.skipped = options.skipped;
  plan.pause_mean = Micros(random.Between(300'000, 1'100'000));
  plan.aimed = random.Chance(0.8) ? 0.7 : 0.0;
  plan.restart_high = Micros(random.Chance(0.5) ? milliseconds(1500) : milliseconds(8000));
  plan.cut_high = Micros(random.Chance(0.5) ? milliseconds(1500) : milliseconds(10'000));
}

// Long runs with little to do: most of the time nothing happens at all.
void MakeSparse(Random& random, Scenario* scenario) {
  scenario->faults.pause_mean = Micros(random.Between(60'000'000, 180'000'000));
  scenario->points_rate = 0.02;
  // Who waits longer has less to say while nothing happens.
  scenario->replica_lag_ms *= 8;
  scenario->fetch_wait_ms = scenario->replica_lag_ms / 2;
  scenario->heartbeat_ms = random.Between(5000, 20'000);
  scenario->links.retransmission = seconds(1);
  scenario->stale_pause = seconds(5);
  scenario->quorum_fetch_timeout_ms = random.Between(8000, 30'000);
  scenario->settle_time =
      2 * milliseconds(std::max({scenario->replica_lag_ms, 3 * scenario->heartbeat_ms,
                                 scenario->quorum_fetch_timeout_ms}));
  if (random.Chance(0.5)) scenario->faults.restart_high = seconds(60);
  if (random.Chance(0.5)) scenario->faults.cut_high = seconds(60);
  scenario->group_members = 0;  // heartbeats leave no time idle
  scenario->producers = 1;
  scenario->producer.pause_low = Micros(seconds(1));
  scenario->producer.pause_high = Micros(seconds(60));
  scenario->producer.id_pause = Micros(minutes(2));
  scenario->consumers = 1;
  scenario->consumer.pause = Micros(seconds(20));
  scenario->rewind_pause = Micros(minutes(30));
}

// One excess, among few faults.
void MakeBeyond(Random& random, Scenario* scenario) {
  FaultPlan& plan = scenario->faults;
  plan.excess = static_cast<ExcessKind>(scenario->seed % kExcessKinds);
  const int64_t end = scenario->duration.count();
  plan.excess_at = Micros(random.Between(end / 3, end * 3 / 4));
  plan.pause_mean *= 3;
  scenario->two_disks = true;
  scenario->group_members = 0;
  if (plan.excess == ExcessKind::kPowerCut && !scenario->has_os_topic) {
    AddOsTopic(random, scenario);
    std::erase_if(plan.kinds, [](FaultKind kind) { return !IsCovered(kind, true); });
  }
}

// Topics with one, two and three replicas, and brokers that can fail without the quorum.
void MakeRecovery(const ScenarioOptions& options, Scenario* scenario) {
  scenario->nodes = options.nodes == 0 ? 5 : options.nodes;
  scenario->controllers = 3;
  scenario->two_disks = true;
  scenario->log_dirs = 1;
  scenario->dynamic_voters = false;
  scenario->wall_skew_high = Millis(0);  // Producer ids rely on the time after a restore.
  scenario->clock_drift_ppm = 0;
  scenario->producer = {.pause_low = milliseconds(10),
                        .pause_high = milliseconds(150),
                        .max_records = 2,
                        .max_filler = 20};
  const int64_t segment_ms = scenario->topics.front().segment_ms;
  scenario->topics = {{"one", 2, 1, "flush-before-ack", segment_ms},
                      {"two", 3, 2, "flush-before-ack", segment_ms},
                      {"three", 2, 3, "flush-before-ack", segment_ms}};
}

// A dense run with transactions and compaction, and enough calm for cuts to succeed.
Scenario MakeBackupScenario(uint64_t seed, ScenarioOptions options) {
  options.profile = Profile::kDense;
  Scenario scenario = MakeScenario(seed, options);
  scenario.profile = Profile::kBackup;
  scenario.transactors = 3;
  scenario.key_writers = 2;
  scenario.strange_clients = 0;
  scenario.faults.pause_mean *= 2;
  return scenario;
}

Scenario MakeRegistryScenario(uint64_t seed, ScenarioOptions options) {
  options.profile = Profile::kDense;
  Scenario scenario = MakeScenario(seed, options);
  scenario.profile = Profile::kRegistry;
  scenario.strange_clients = 0;
  scenario.share_and_streams = {};
  return scenario;
}

// From 20 to 200 records or so between snapshots, in pieces of one to a few batches.
void DecideSnapshots(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x5a4954u);  // of its own: recorded seeds stay what they are
  if (random.Chance(0.5)) return;
  scenario->snapshot_bytes = random.Between(2'000, 20'000);
  scenario->snapshot_piece_bytes = random.Between(256, 4'000);
}

void DecideTransactors(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x78616374u);  // of its own, as above
  if (scenario->profile == Profile::kDense && random.Chance(0.5)) scenario->transactors = 3;
}

void DecideKeyWriters(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x6b657973u);
  if (scenario->profile == Profile::kDense && random.Chance(0.5)) scenario->key_writers = 2;
}

void DecideBriefWriters(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x6272696566U);
  if (scenario->profile != Profile::kDense) return;
  if (random.Chance(0.3) || scenario->faults.Has(FaultKind::kWrongClock)) {
    scenario->brief_writers = 1;
  }
}

void DecideRenewals(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x72656e65u);
  scenario->renews_topic = scenario->profile == Profile::kDense && random.Chance(0.4);
}

void DecideUsers(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x75736572u);
  if (scenario->profile == Profile::kDense && random.Chance(0.25)) scenario->users = 2;
}

void DecideQuotasAndTokens(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x71756f74u);
  if (scenario->profile != Profile::kDense) return;
  // In a short window, even the bursts of quiet clients are throttled.
  if (random.Chance(0.2)) scenario->quota_samples = random.Chance(0.7) ? 1 : 11;
  scenario->has_tokens = scenario->users > 0 && random.Chance(0.5);
}

void DecideMixedGroup(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x6d697865u);
  if (scenario->profile != Profile::kDense || !random.Chance(0.3)) return;
  MixedGroupPlan& plan = scenario->mixed_group;
  plan.members = static_cast<int>(random.Between(2, 4));
  if (random.Chance(0.5)) plan.static_members = static_cast<int>(random.Between(1, plan.members));
  plan.timeout = Millis(random.Between(2000, 6000));
  if (random.Chance(0.5)) plan.assignment_interval = Millis(random.Between(100, 1000));
  if (random.Chance(0.25)) scenario->upgrade_at = scenario->duration / random.Between(2, 5);
}

void DecideShareAndStreams(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x73686172U);
  if (scenario->profile != Profile::kDense && scenario->profile != Profile::kRecovery) return;
  if (!random.Chance(0.25)) return;
  ShareAndStreamsPlan& plan = scenario->share_and_streams;
  plan.members = static_cast<int>(random.Between(2, 3));
  if (random.Chance(0.5)) plan.static_members = static_cast<int>(random.Between(1, plan.members));
  plan.standby_replicas = static_cast<int>(random.Below(2));
  plan.timeout = Millis(random.Between(2000, 6000));
  if (random.Chance(0.5)) plan.assignment_interval = Millis(random.Between(100, 1000));
  plan.lock_duration = Millis(random.Between(1000, 3000));
  plan.updates_per_snapshot = static_cast<int>(random.Between(2, 20));
  plan.is_read_committed = random.Chance(0.6);
}

void DecideThreads(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x74687264U);
  if (scenario->profile != Profile::kDense || !random.Chance(0.4)) return;
  scenario->threads = {.stream_loops = static_cast<int>(random.Between(1, 3)),
                       .validation_threads = static_cast<int>(random.Between(0, 2)),
                       .busy_bytes = static_cast<size_t>(random.Between(500, 1500)),
                       .period = Millis(random.Between(50, 700))};
}

void DecideRacks(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x7261636bU);
  scenario->has_racks = scenario->profile == Profile::kDense && random.Chance(0.3);
}

void DecideWriters(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x77726974U);
  // Most runs have nodes of both kinds.
  scenario->threads.writers = static_cast<uint32_t>(random.Next());
  // A real cache gets a descriptor by closing a file, which that fault does not allow.
  if (random.Chance(0.5) && !scenario->faults.Has(FaultKind::kDescriptors)) {
    scenario->threads.cached_files = static_cast<size_t>(random.Between(4, 24));
  }
}

// Little memory for requests: from one large one to a few dozen small ones.
void DecideMemory(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x4d454dU);
  if (random.Chance(0.7)) return;
  scenario->request_memory_bytes = random.Between(2'000, 50'000);
}

// Three controllers that are brokers too; three dense runs in ten have a broker more, one has two.
// Of more nodes that are asked for some are brokers only, in half of the runs.
void DecideNodes(const ScenarioOptions& options, Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x4e4f44u);
  scenario->nodes = options.nodes;
  if (options.nodes == 0) {
    const uint64_t lot = options.profile == Profile::kDense ? random.Below(10) : 0;
    scenario->nodes = lot < 6 ? 3 : lot < 9 ? 4 : 5;
    return;
  }
  scenario->controllers =
      random.Chance(0.5) ? static_cast<int>(random.Between(3, options.nodes)) : options.nodes;
}

// How often those speak who have nothing to say: half of the runs as by default.
void DecideWaits(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x574149u);
  if (random.Chance(0.5)) return;
  scenario->fetch_wait_ms =
      random.Between(scenario->replica_lag_ms / 4, scenario->replica_lag_ms / 2);
  scenario->heartbeat_ms = random.Between(500, 1500);
  scenario->quorum_fetch_timeout_ms = random.Between(500, 2000);
}

// Who reads its logs back finds rot: without that it would stay.
void DecideScrubs(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x534352u);
  const FaultPlan& plan = scenario->faults;
  if (!plan.Has(FaultKind::kRot) && !plan.Has(FaultKind::kDamagedFile) && random.Chance(0.5))
    return;
  const bool sparse = scenario->profile == Profile::kSparse;
  scenario->scrub_ms = sparse ? random.Between(60'000, 80'000) : random.Between(8'000, 20'000);
}

// Consumers that are always there for the next record, or look now and then and find several.
void DecideConsumers(Scenario* scenario) {
  SeededRandom random(scenario->seed ^ 0x434f4eu);
  if (random.Chance(0.3)) return;
  scenario->consumer.pause = Micros(random.Between(20'000, 300'000));
}

}  // namespace

const char* ProfileName(Profile profile) {
  switch (profile) {
    case Profile::kDense:
      return "dense";
    case Profile::kSparse:
      return "sparse";
    case Profile::kElections:
      return "elections";
    case Profile::kBeyond:
      return "beyond";
    case Profile::kRecovery:
      return "recovery";
    case Profile::kBackup:
      return "backup";
    case Profile::kSlow:
      return "slow";
    case Profile::kRegistry:
      return "registry";
  }
  return "?";
}

const char* ExcessName(ExcessKind kind) {
  switch (kind) {
    case ExcessKind::kWipedVoters:
      return "majority of voters wiped";
    case ExcessKind::kReplacedDisks:
      return "all data disks replaced";
    case ExcessKind::kRot:
      return "rot in all replicas";
    case ExcessKind::kLyingSyncs:
      return "lying syncs";
    case ExcessKind::kPowerCut:
      return "power cut of all";
  }
  return "?";
}

std::optional<Profile> ProfileFromName(std::string_view name) {
  for (const Profile profile :
       {Profile::kDense, Profile::kSparse, Profile::kElections, Profile::kBeyond,
        Profile::kRecovery, Profile::kBackup, Profile::kSlow, Profile::kRegistry}) {
    if (name == ProfileName(profile)) return profile;
  }
  return std::nullopt;
}

const char* FaultName(FaultKind kind) {
  static constexpr std::pair<FaultKind, const char*> kNames[] = {
      {FaultKind::kProcessCrash, "process crash"},
      {FaultKind::kMachineCrash, "machine crash"},
      {FaultKind::kCrashInWrite, "crash in a write"},
      {FaultKind::kAllCrash, "all machines crash"},
      {FaultKind::kCleanRestart, "clean restart"},
      {FaultKind::kIsolate, "isolation"},
      {FaultKind::kCutLink, "cut link"},
      {FaultKind::kStorm, "storm"},
      {FaultKind::kSlowDisk, "slow disk"},
      {FaultKind::kFailedSync, "failed sync"},
      {FaultKind::kPause, "pause"},
      {FaultKind::kClockJump, "clock jump"},
      {FaultKind::kFullDisk, "full disk"},
      {FaultKind::kRing, "ring"},
      {FaultKind::kLateCalls, "late calls"},
      {FaultKind::kWipe, "wipe"},
      {FaultKind::kCrashAtPoint, "crash at a point"},
      {FaultKind::kCrashLoop, "crash loop"},
      {FaultKind::kOldDirectory, "old directory"},
      {FaultKind::kHands, "hands"},
      {FaultKind::kSwap, "swapped directories"},
      {FaultKind::kClockDrift, "clock drift"},
      {FaultKind::kReadError, "read error"},
      {FaultKind::kFlippedBit, "flipped bit"},
      {FaultKind::kTwice, "call twice"},
      {FaultKind::kHalfOpen, "half-open stream"},
      {FaultKind::kCutFrame, "cut frame"},
      {FaultKind::kCorruptFrame, "corrupt frame"},
      {FaultKind::kAdminStorm, "admin storm"},
      {FaultKind::kReturn, "deleted topic returns"},
      {FaultKind::kZombie, "zombie producer"},
      {FaultKind::kVoters, "voters"},
      {FaultKind::kDescriptors, "no descriptors"},
      {FaultKind::kRot, "rot"},
      {FaultKind::kWrongClock, "wrong clock"},
      {FaultKind::kMove, "move"},
      {FaultKind::kFailedDirectory, "failed directory"},
      {FaultKind::kDiskMove, "disk move"},
      {FaultKind::kRevertedMachine, "reverted machine"},
      {FaultKind::kEmptyMachine, "empty machine"},
      {FaultKind::kDamagedFile, "damaged file"},
  };
  static_assert(std::size(kNames) == kFaultKinds);
  for (const auto& [known, name] : kNames) {
    if (known == kind) return name;
  }
  return "?";
}

std::string FaultOption(FaultKind kind) {
  std::string option = FaultName(kind);
  std::replace(option.begin(), option.end(), ' ', '-');
  return option;
}

std::optional<FaultKind> FaultFromOption(std::string_view option) {
  for (int kind = 0; kind < kFaultKinds; ++kind) {
    if (FaultOption(static_cast<FaultKind>(kind)) == option) return static_cast<FaultKind>(kind);
  }
  return std::nullopt;
}

std::string RackOf(const Scenario& scenario, int64_t number) {
  return scenario.has_racks ? "rack-" + std::to_string(number % 3) : "";
}

TopicPlan TransactionsTopic() {
  return {.name = "accounts", .partitions = 2, .durability = "flush-before-ack"};
}

TopicPlan KeysTopic() {
  return {.name = "keys",
          .partitions = 2,
          .durability = "flush-before-ack",
          .segment_ms = 400,
          .compacted = true};
}

TopicPlan BriefTopic() {
  return {.name = "brief",
          .partitions = 2,
          .durability = "flush-before-ack",
          .segment_ms = 500,
          .retention_ms = 8000};
}

bool IsTrimmedTopic(std::string_view topic) {
  return topic == BriefTopic().name || topic == kShareStateTopic;
}

TopicPlan RenewedTopic() {
  return {.name = "renewed", .partitions = 2, .durability = "flush-before-ack"};
}

std::vector<TopicPlan> UserTopics() {
  return {{.name = "team", .durability = "flush-before-ack"},
          {.name = "team-a", .durability = "flush-before-ack"}};
}

std::vector<TopicPlan> MixedTopics() {
  return {{.name = "mixed-a", .partitions = 3, .durability = "flush-before-ack"},
          {.name = "mixed-b", .partitions = 2, .durability = "flush-before-ack"}};
}

TopicPlan AcksOneTopic() { return {.name = "acks-one", .durability = "os"}; }

TopicPlan StrangeTopic() {
  return {.name = "odd", .partitions = 1, .durability = "flush-before-ack"};
}

ScenarioOptions DefaultsOf(Profile profile) {
  ScenarioOptions options;
  options.profile = profile;
  if (profile == Profile::kSparse) options.duration = std::chrono::hours(2);
  if (profile == Profile::kElections || profile == Profile::kBackup ||
      profile == Profile::kRegistry)
    options.duration = seconds(20);
  if (profile == Profile::kBeyond || profile == Profile::kRecovery) options.duration = seconds(30);
  return options;
}

Scenario MakeScenario(uint64_t seed, const ScenarioOptions& options) {
  if (options.profile == Profile::kBackup) return MakeBackupScenario(seed, options);
  if (options.profile == Profile::kRegistry) return MakeRegistryScenario(seed, options);
  if (options.profile == Profile::kSlow) return MakeSlowScenario(seed, options);
  SeededRandom random(seed * 0x9e3779b97f4a7c15u + 1);
  Scenario scenario;
  scenario.seed = seed;
  scenario.profile = options.profile;
  scenario.duration = options.duration;
  DecideNodes(options, &scenario);
  scenario.abort_at = options.abort_at;
  scenario.rewind_pause = Micros(seconds(20));
  DecideTopics(random, &scenario);
  DecideWeather(random, &scenario);
  DecideFaults(random, options, &scenario);
  if (random.Chance(0.4)) scenario.group_members = static_cast<int>(random.Between(1, 3));
  if (options.profile == Profile::kDense) scenario.strange_clients = 2;
  DecideWaits(&scenario);
  DecideConsumers(&scenario);
  DecideScrubs(&scenario);
  if (options.profile == Profile::kSparse) MakeSparse(random, &scenario);
  if (options.profile == Profile::kBeyond) MakeBeyond(random, &scenario);
  if (options.profile == Profile::kRecovery) MakeRecovery(options, &scenario);
  DecideSnapshots(&scenario);
  DecideMemory(&scenario);
  DecideTransactors(&scenario);
  DecideKeyWriters(&scenario);
  DecideBriefWriters(&scenario);
  DecideRenewals(&scenario);
  DecideUsers(&scenario);
  DecideQuotasAndTokens(&scenario);
  DecideMixedGroup(&scenario);
  DecideShareAndStreams(&scenario);
  DecideThreads(&scenario);
  DecideWriters(&scenario);
  DecideRacks(&scenario);
  return scenario;
}

}  // namespace quorate::sim
