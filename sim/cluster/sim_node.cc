#include "sim/cluster/sim_node.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/fault_point.h"
#include "base/metadata_topic.h"
#include "base/sim/process.h"
#include "base/status_macros.h"
#include "broker/broker.h"
#include "metadata/config/replica_selector.h"
#include "node/node_directory.h"
#include "node/node_settings.h"
#include "node/open_directories.h"
#include "node/rescue/rescue.h"
#include "node/threads/pool_width.h"
#include "raft/raft_node.h"
#include "sim/checkers/share_checker.h"
#include "sim/cluster/file_damage.h"
#include "storage/log_files.h"

namespace quorate::sim {
namespace {

constexpr Millis kMaxClockJumped = std::chrono::minutes(30);
// 22 characters, as Kafka's tools make them.
constexpr char kClusterId[] = "c2ltdWxhdGVkLWNsdXN0ZX";

// Of the first disk of a node's metadata log.
Uuid FirstDirectoryOf(NodeId node) { return Uuid({0x5d, static_cast<uint8_t>(node.value())}); }

raft::VoterSet FirstVoters(int nodes) {
  std::map<NodeId, raft::Voter> voters;
  for (int i = 1; i <= nodes; ++i) {
    voters[NodeId(i)] = {FirstDirectoryOf(NodeId(i)), {HostOf(NodeId(i)), 9093}};
  }
  return raft::VoterSet(std::move(voters));
}

std::string MixedGroupProperties(const Scenario& scenario) {
  const MixedGroupPlan& plan = scenario.mixed_group;
  if (plan.members == 0) return "";
  return absl::StrFormat(
      "group.consumer.min.session.timeout.ms=1000\n"
      "group.consumer.session.timeout.ms=%d\n"
      "group.consumer.min.heartbeat.interval.ms=400\n"
      "group.consumer.heartbeat.interval.ms=400\n"
      "group.consumer.assignment.interval.ms=%d\n"
      "group.initial.rebalance.delay.ms=300\n%s",
      plan.timeout.count(), plan.assignment_interval.count(),
      scenario.upgrade_at > Micros(0) ? "quorate.upgrade.way.back.ms=0\n" : "");
}

std::string ShareAndStreamsProperties(const Scenario& scenario) {
  const ShareAndStreamsPlan& plan = scenario.share_and_streams;
  if (plan.members == 0) return "";
  std::string text;
  for (const char* type : {"share", "streams"}) {
    text += absl::StrFormat(
        "group.%1$s.min.session.timeout.ms=1000\n"
        "group.%1$s.session.timeout.ms=%2$d\n"
        "group.%1$s.min.heartbeat.interval.ms=400\n"
        "group.%1$s.heartbeat.interval.ms=400\n"
        "group.%1$s.assignment.interval.ms=%3$d\n",
        type, plan.timeout.count(), plan.assignment_interval.count());
  }
  return text + absl::StrFormat(
                    "group.share.min.record.lock.duration.ms=1000\n"
                    "group.share.record.lock.duration.ms=%d\n"
                    "group.share.delivery.count.limit=%d\n"
                    "group.share.partition.max.record.locks=100\n"
                    "group.share.initialize.retry.interval.ms=2000\n"
                    "share.coordinator.state.topic.num.partitions=%d\n"
                    "share.coordinator.state.topic.replication.factor=3\n"
                    "share.coordinator.state.topic.min.isr=2\n"
                    "share.coordinator.state.topic.prune.interval.ms=1500\n"
                    "share.coordinator.cold.partition.snapshot.interval.ms=4000\n"
                    "share.coordinator.snapshot.update.records.per.snapshot=%d\n"
                    "share.coordinator.write.timeout.ms=2000\n"
                    "group.streams.initial.rebalance.delay.ms=300\n"
                    "group.streams.num.standby.replicas=%d\n",
                    plan.lock_duration.count(), ShareChecker::kDeliveryLimit,
                    ShareAndStreamsPlan::kStatePartitions, plan.updates_per_snapshot,
                    plan.standby_replicas);
}

std::string RackProperties(const Scenario& scenario, NodeId node) {
  if (!scenario.has_racks) return "";
  return absl::StrFormat("broker.rack=%s\nreplica.selector.class=%s\n",
                         RackOf(scenario, node.value()), kRackAwareSelector);
}

std::string QuotaAndTokenProperties(const Scenario& scenario) {
  std::string text;
  if (scenario.quota_samples > 0) {
    text = absl::StrFormat("quota.window.num=%d\ncontroller.quota.window.num=1\n",
                           scenario.quota_samples);
  }
  if (!scenario.has_tokens) return text;
  // Expired tokens stay in the image for a while.
  return text + absl::StrFormat(
                    "delegation.token.secret.key=seed-%d\n"
                    "delegation.token.expiry.time.ms=8000\n"
                    "delegation.token.expiry.check.interval.ms=15000\n",
                    scenario.seed);
}

}  // namespace

std::string HostOf(NodeId node) { return "node" + std::to_string(node.value()); }

SimNode::SimNode(const Surroundings& surroundings, NodeId id)
    : around_(surroundings),
      id_(id),
      host_(HostOf(id)),
      disk_(surroundings.world.random()),
      pool_latency_(surroundings.scenario.pool),
      log_dirs_(AllLogDirs()) {
  around_.internet.AddHost(host_);
  if (!around_.scenario.sync_times.empty())
    slow_.sync_time = around_.scenario.sync_times.at(static_cast<size_t>(id.value() - 1));
  disk_.on_sync = [this] {
    WaitForDisk(slow_.sync_time);
    World& world = around_.world;
    const auto is_writing = [](const SimPool& writer) { return writer.is_working(); };
    const bool is_on_writer = up() && std::ranges::any_of(running_->writer_threads, is_writing);
    // A pool counts the time of its work.
    if (world.current_loop() == nullptr && !is_on_writer) return;
    const Micros time(
        world.random().Between(pool_latency_.low.count(), pool_latency_.high.count()));
    if (!is_on_writer) return world.Spend(time);
    for (SimPool& writer : running_->writer_threads) writer.Spend(time);
  };
}

SimNode::~SimNode() { Crash(End::kProcess); }

std::string SimNode::Properties() const {
  const bool dynamic = around_.scenario.dynamic_voters;
  const int listed = metadata_.listed_voters.value_or(around_.scenario.controllers);
  const bool is_listed = id_.value() <= listed;
  std::string voters;
  for (int i = 1; i <= listed; ++i) {
    if (i > 1) voters += ",";
    if (!dynamic) voters += std::to_string(i) + "@";
    voters += HostOf(NodeId(i)) + ":9093";
  }
  const char* key = dynamic ? "controller.quorum.bootstrap.servers" : "controller.quorum.voters";
  std::string snapshots;
  if (around_.scenario.snapshot_bytes > 0) {
    snapshots = absl::StrFormat(
        "metadata.log.max.record.bytes.between.snapshots=%d\n"
        "metadata.max.retention.bytes=0\n"
        "quorate.metadata.snapshot.piece.bytes=%d\n",
        around_.scenario.snapshot_bytes, around_.scenario.snapshot_piece_bytes);
  }
  std::string memory;
  if (around_.scenario.request_memory_bytes > 0) {
    memory =
        absl::StrFormat("queued.max.request.bytes=%d\n", around_.scenario.request_memory_bytes);
  }
  std::string users;
  if (around_.scenario.users > 0) {
    users =
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n"
        "super.users=User:ANONYMOUS\n"
        "sasl.enabled.mechanisms=SCRAM-SHA-256\n"
        "connections.max.reauth.ms=8000\n";
  }
  std::string other_listeners;
  if (around_.scenario.users > 0) {
    other_listeners += absl::StrFormat(",SASL_PLAINTEXT://%s:%d", host_, kUserPort);
  }
  if (is_listed) other_listeners += ",CONTROLLER://" + host_ + ":9093";
  return absl::StrFormat(
             "process.roles=broker%s\n"
             "node.id=%d\n"
             "listeners=PLAINTEXT://%s:9092%s\n"
             "controller.listener.names=CONTROLLER\n"
             "%s=%s\n"
             "quorate.internal.listener=%s:9094\n"
             "quorate.allow.insecure.listeners=true\n"
             "quorate.scrub.interval.ms=%d\n"
             "log.cleaner.backoff.ms=%d\n"
             "log.retention.check.interval.ms=%d\n"
             "log.dirs=%s\n"
             "auto.create.topics.enable=false\n"
             "min.insync.replicas=2\n"
             "offsets.topic.num.partitions=2\n"
             "offsets.topic.replication.factor=3\n"
             "transaction.state.log.num.partitions=2\n"
             "transaction.abort.timed.out.transaction.cleanup.interval.ms=500\n"
             "group.min.session.timeout.ms=1000\n"
             "replica.lag.time.max.ms=%d\n"
             "replica.fetch.wait.max.ms=%d\n"
             "controller.quorum.fetch.timeout.ms=%d\n"
             "broker.heartbeat.interval.ms=%d\n"
             "broker.session.timeout.ms=%d\n%s",
             is_listed ? ",controller" : "", id_.value(), host_, other_listeners, key, voters,
             host_, around_.scenario.scrub_ms, 2 * around_.scenario.heartbeat_ms,
             around_.scenario.brief_writers > 0 || around_.scenario.profile == Profile::kRecovery
                 ? 1000
                 : 300'000,
             absl::StrJoin(log_dirs_, ","), around_.scenario.replica_lag_ms,
             around_.scenario.fetch_wait_ms, around_.scenario.quorum_fetch_timeout_ms,
             around_.scenario.heartbeat_ms, 3 * around_.scenario.heartbeat_ms,
             // Misplaced, it is taken out where it belongs, and named where it does not.
             around_.scenario.two_disks != misplaces_metadata_
                 ? absl::StrFormat("metadata.log.dir=%s\n", kMetadataDirectory)
                 : "") +
         snapshots + memory + users + MixedGroupProperties(around_.scenario) +
         ShareAndStreamsProperties(around_.scenario) + QuotaAndTokenProperties(around_.scenario) +
         RackProperties(around_.scenario, id_);
}

SimNode::Running::Running(SimNode& node, Process& its_process)
    : process(its_process),
      files(node.disk_, &its_process),
      pool(process, node.pool_latency_, PoolWidth::LeastFor(node.log_dirs_.size())),
      quorum_pool(process, node.pool_latency_, /*threads=*/1),
      validation_pool(process, PoolLatency(), node.around_.scenario.threads.validation_threads),
      network(node.around_.internet, process, &pool),
      control_network(node.around_.internet, process, process.control_loop(), nullptr),
      rpc_server(node.around_.exchange, process),
      rpc_client(node.around_.exchange, process),
      older_level_client(rpc_client, node.around_.world,
                         MonoTime(node.around_.scenario.upgrade_at)),
      state_stores(files, process.random()),
      secrets(process.random()) {}

absl::Status SimNode::Running::RunRescue(SimNode& node, const ServerConfig& config,
                                         const std::vector<std::string>& others) {
  Q_ASSIGN_OR_RETURN(RescuePlan plan, PlanRescue(files, config, others));
  plan.jitter = DrawRescueJitter(process.random());
  if (MUTANT("reuse-epochs-after-rescue")) plan.epochs_skipped = plan.jitter = 0;
  Q_RETURN_IF_ERROR(Rescue(files, config, plan));
  if (node.on_wipe) node.on_wipe(node);
  return absl::OkStatus();
}

absl::Status SimNode::Running::Start(SimNode& node, Begin begin) {
  std::vector<std::string> warnings;
  Q_ASSIGN_OR_RETURN(ServerConfig config, ParseServerConfig(NodeSettings(), node.Properties(),
                                                            "server.properties", {}, &warnings));
  // As the server does it: the metadata log's directory comes last.
  std::vector<std::string> directories = config.log_dirs;
  if (config.metadata_dir_is_set()) directories.push_back(config.metadata_log_dir);
  for (const std::string& directory : directories) {
    Q_RETURN_IF_ERROR(files.CreateDirectories(directory));
  }
  FormatOptions format;
  format.cluster_id = kClusterId;
  format.node_id = node.id_;
  format.ignore_formatted = true;
  if (node.around_.scenario.dynamic_voters && node.metadata_.disk == 0 && node.is_controller()) {
    // As `quorate format --initial-controllers` does it.
    format.metadata_directory = kMetadataDirectory;
    format.metadata_directory_id = FirstDirectoryOf(node.id_);
    format.first_voters = FirstVoters(node.around_.scenario.controllers);
  }
  if (!node.metadata_wiped_) {
    Q_RETURN_IF_ERROR(FormatDirectories(files, directories, format, process.random()).status());
  }
  if (begin != Begin::kAsUsual) Q_RETURN_IF_ERROR(RunRescue(node, config, {}));
  if (begin == Begin::kRescuingTwice) Q_RETURN_IF_ERROR(RunRescue(node, config, {kCopyDirectory}));
  Q_ASSIGN_OR_RETURN(OpenedDirectories opened, OpenDirectories(files, &config, process.random()));
  locks = std::move(opened.locks);
  const NodeIdentity& identity = opened.identity;
  NoteStrandedMoves(node, identity.directory_ids);
  notes_at_start = identity.notes;
  NodeSeams seams;
  seams.control_loop = &process.control_loop();
  seams.data_loop = &process.loop();
  seams.lease_loop = &process.lease_loop();
  seams.clock = &process.cluster_clock();
  seams.oldest_io = [&node] { return node.OldestIo(); };
  seams.control_network = &control_network;
  seams.pool = &pool;
  seams.quorum_pool = MUTANT("one-queue-for-all") ? &pool : &quorum_pool;
  const ThreadPlan& threads = node.around_.scenario.threads;
  if (threads.validation_threads > 0) seams.validation_pool = &validation_pool;
  seams.streams = {{}, threads.busy_bytes, threads.period};
  for (int i = 0; i < threads.stream_loops; ++i)
    seams.streams.loops.push_back(&process.AddStreamLoop());
  AddDisks(node, config, &seams);
  seams.data_network = &network;
  seams.rpc_server = &rpc_server;
  seams.rpc_client = &older_level_client;
  seams.state_stores = &state_stores;
  seams.image_store_delay = node.around_.scenario.image_store_delay;
  seams.control_random = &process.random();
  seams.data_random = &process.random();
  seams.secrets = &secrets;
  seams.image_follower = node.around_.image_follower;
  seams.on_fatal = [&node, incarnation = node.incarnation_](const absl::Status& why) {
    node.OnFatal(incarnation, why);
  };
  const std::string image_store =
      config.metadata_log_dir + "/" + std::string(Node::kImageStoreName);
  if (process.random().Chance(node.around_.scenario.lost_store)) {
    Q_RETURN_IF_ERROR(files.RemoveTree(image_store));
  }
  this->node = std::make_unique<Node>(seams, config, identity);
  Q_RETURN_IF_ERROR(this->node->StartControl());
  started = true;
  node.metadata_.key = this->node->raft().core().config().self;
  return this->node->StartData();
}

void SimNode::Start(Begin begin) {
  if (up()) return;
  ++incarnation_;
  died_in_write_ = false;
  if (std::exchange(other_log_dirs_, false) && on_wipe) on_wipe(*this);
  clock_jumped_ = Millis(0);
  World& world = around_.world;
  const int64_t skew_high = around_.scenario.wall_skew_high.count();
  if (clock_is_wrong() && --wrong_starts_ < 0) clock_wrong_by_ = Millis(0);
  const Millis skew = Millis(world.random().Between(-skew_high, skew_high)) + clock_wrong_by_;
  processes_.push_back(std::make_unique<Process>(world, host_, world.random().Next(), skew));
  Process& process = *processes_.back();
  if (around_.scenario.clock_drift_ppm > 0) {
    const int64_t high = around_.scenario.clock_drift_ppm;
    process.SetClockDrift(world.random().Between(-high, high));
  }
  if (pool_latency_ == around_.scenario.pool) slow_.quick_from = world.now();
  const uint64_t failed_reads = disk_.failed_reads();
  running_ = std::make_unique<Running>(*this, process);
  absl::Status status;
  world.RunAs(process, [&] { status = running_->Start(*this, begin); });
  if (!process.alive()) return;  // Its disk ended it; the crash is on its way.
  if (status.ok() && metadata_wiped_) {
    Blame("start", host_ + " runs without its metadata log and its vote");
  }
  if (status.ok()) {
    // A start need not read every segment, so a later one may be the first to refuse.
    if (!HasCorruptMetadata()) on_refusal.reset();
    NoteImageLoad();
    Note("started");
    return;
  }
  if (disk_.faults().full) {
    ++refused_starts_;
    Note("does not start: its disk is full");
    Crash(End::kProcess);
    StartLater(std::chrono::seconds(1));
    return;
  }
  if (may_halt_) {
    Note("refuses to start: " + status.ToString());
    Crash(End::kProcess);
    return;
  }
  if (disk_.failed_reads() > failed_reads || disk_.has_failed_sync()) {
    Note("does not start: its disk fails");
    Crash(End::kProcess);
    StartLater(std::chrono::seconds(1));
    return;
  }
  if (on_refusal) {
    Note("refuses to start: " + status.ToString());
    Crash(End::kProcess);
    std::exchange(on_refusal, std::nullopt)->apply();
    return StartSometime();
  }
  Blame("start", absl::StrFormat("%s does not start: %s", host_, status.ToString()));
  Crash(End::kProcess);
}

bool SimNode::HasCorruptMetadata() const {
  return on_refusal && !on_refusal->corrupt_batch.empty() &&
         IsInMetadataLog(LogWithBatch(disk_, on_refusal->corrupt_batch));
}

void SimNode::NoteImageLoad() {
  const ImageStore& store = running_->node->image_store();
  ++image_loads_[store.found()];
  // Whatever a crash left of the store: what it says it is, it is (scenario E9).
  if (store.found() != ImageStore::Found::kMismatch) return;
  Blame("I6", absl::StrFormat("%s stored another state than it had", host_));
}

void SimNode::Crash(End end) {
  if (!up()) return;
  stopping_ = false;
  failure_expected_ = false;
  disk_.before_change = nullptr;
  disk_.faults().failing_syncs = 0;
  disk_.faults().is_unwritable = nullptr;
  disk_.faults().failing_writes = 0;
  if (running_->started) {
    metadata_.last_durable_end = durable_end();
    if (before_end) before_end(*this);
    if (has_corruption_ && end != End::kProcess && on_wipe) on_wipe(*this);
    metadata_.last_progress = Progress();
    metadata_.last_voters = raft().core().voters();
    snapshots_taken_ += raft().snapshots_taken();
    mended_places_ += broker().replicas().repairer().repaired_places();
    snapshots_installed_ += raft().snapshots_installed();
  }
  Process& process = running_->process;
  around_.world.RunAs(process, [&] {
    process.Kill(/*silently=*/end == End::kMachine);
    if (end == End::kProcess) {
      // The kernel may drop the pages that a failed sync has left.
      if (disk_.has_failed_sync() && around_.world.random().Chance(0.3)) disk_.DropPages();
      disk_.ProcessDied();
    } else {
      disk_.Crash();
    }
    running_.reset();
  });
}

void SimNode::ShutDown(Micros patience) {
  if (!up() || stopping_) return;
  stopping_ = true;
  const uint64_t incarnation = incarnation_;
  const auto end = [this, incarnation](const char* how) {
    if (!up() || incarnation_ != incarnation) return;
    Note(how);
    Crash(End::kProcess);
    // With the mark of an orderly stop in it.
    if (around_.scenario.two_disks) BackUpDataDisk();
  };
  World& world = around_.world;
  world.RunAs(running_->process, [&] {
    running_->node->Shutdown(
        [&world, end] { world.ScheduleIn(Micros(0), nullptr, [end] { end("shut down"); }); });
  });
  world.ScheduleIn(patience, nullptr, [end] { end("is killed, its shutdown took too long"); });
}

void SimNode::StartLater(Micros delay) {
  around_.world.ScheduleIn(delay, nullptr, [this] { Start(); });
}

void SimNode::StartSometime() {
  const int64_t high = around_.scenario.faults.restart_high.count();
  StartLater(Micros(around_.world.random().Between(50'000, high)));
}

void SimNode::CrashInWrite(int64_t changes, End end) {
  if (!up()) return;
  disk_.faults().changes_until_death = changes;
  disk_.faults().die = [this, end] {
    Note("crashed in a write");
    DieHere(end);
  };
}

void SimNode::DieHere(End end) {
  died_in_write_ = true;
  disk_.Freeze();
  running_->process.Freeze(/*silently=*/end == End::kMachine);
  around_.world.ScheduleIn(Micros(0), nullptr, [this, end] {
    Crash(end);
    StartSometime();
  });
}

void SimNode::FailReads(int count) {
  disk_.faults().failing_reads = count;
  if (count != 0 && up()) failure_expected_ = true;
}

bool SimNode::HasFailedDirectory() {
  return started() && broker().replicas().directories().failed_count() > 0;
}

bool SimNode::NeedsRestart() {
  if (!up() || !running_->started) return false;
  if (HasFailedDirectory()) return true;
  const ReplicaManagerStats stats = broker().replicas().stats();
  return stats.offline_partitions > stats.away_partitions;  // no start brings a lost disk back
}

void SimNode::SetClockDrift(int64_t ppm) {
  if (up()) running_->process.SetClockDrift(ppm);
}

std::string SimNode::RefusesToStart() {
  const SimDisk::Tree before = disk_.Copy(kDirectory);
  ++incarnation_;
  processes_.push_back(
      std::make_unique<Process>(around_.world, host_, around_.world.random().Next()));
  Process& process = *processes_.back();
  running_ = std::make_unique<Running>(*this, process);
  absl::Status status;
  around_.world.RunAs(process, [&] { status = running_->Start(*this, Begin::kAsUsual); });
  Crash(End::kProcess);
  if (status.ok()) return host_ + " runs on what is not its own";
  const SimDisk::Tree after = disk_.Copy(kDirectory);
  for (const auto& [path, contents] : before.files) {
    const auto it = after.files.find(path);
    if (it == after.files.end() || it->second != contents) {
      return absl::StrFormat("%s changed %s before it refused to run", host_, path);
    }
  }
  return "";
}

void SimNode::TryWithDirectoryOf(SimNode& other) {
  const SimDisk::Tree mine = disk_.Copy(kDirectory);
  const SimDisk::Tree others = other.disk_.Copy(kDirectory);
  disk_.Replace(kDirectory, others);
  other.disk_.Replace(kDirectory, mine);
  for (SimNode* node : {this, &other}) {
    const std::string wrong = node->RefusesToStart();
    if (!wrong.empty()) node->Blame("start", wrong);
  }
  disk_.Replace(kDirectory, mine);
  other.disk_.Replace(kDirectory, others);
}

void SimNode::TryWithoutMetadata() {
  misplaces_metadata_ = true;
  const std::string wrong = RefusesToStart();
  misplaces_metadata_ = false;
  if (wrong.empty()) return;
  Blame("start", "its metadata log lies elsewhere: " + wrong);
}

void SimNode::FailNextSync() {
  if (!up()) return;
  failure_expected_ = true;
  disk_.faults().failing_syncs = 1;
}

void SimNode::FailNextWrite() {
  if (!up()) return;
  failure_expected_ = true;
  disk_.faults().failing_writes = 1;
}

void SimNode::FailSegmentSyncs() {
  failure_expected_ = true;
  disk_.faults().is_unwritable = IsTopicSegment;
}

bool SimNode::WasQuick(MonoTime since) const {
  return up() && slow_.sync_time == Micros(0) && since >= slow_.quick_from &&
         since >= running_->process.resumed_at();
}

Micros SimNode::TakeLongestStand() {
  if (!up()) return Micros(0);
  Process& process = running_->process;
  if (around_.world.now() < slow_.quick_from || slow_.sync_time > Micros(0)) {
    process.loop().ForgetStand();
    process.control_loop().ForgetStand();
    return Micros(0);
  }
  return std::max(process.loop().TakeLongestStand(), process.control_loop().TakeLongestStand());
}

void SimNode::SlowDown(PoolLatency latency) {
  if (latency != around_.scenario.pool) {
    slow_.quick_from = MonoTime::Max();
  } else {
    // The healing may come right after the end of a slowdown, whose last syncs are still running.
    const MonoTime earlier = pool_latency_ == latency ? slow_.quick_from : MonoTime();
    slow_.quick_from = std::max(earlier, around_.world.now() + pool_latency_.high);
    if (up()) {
      Process& process = running_->process;
      slow_.quick_from =
          std::max({slow_.quick_from, process.loop().free_at(), process.control_loop().free_at()});
    }
  }
  pool_latency_ = latency;
  if (!up()) return;
  running_->pool.set_latency(latency);
  running_->quorum_pool.set_latency(latency);
  for (SimPool& pool : running_->wal_pools) pool.set_latency(latency);
  for (SimPool& writer : running_->writer_threads) writer.set_latency(latency.OfWrites());
}

void SimNode::SetOutOfDescriptors(bool out) {
  if (up()) running_->process.set_out_of_descriptors(out);
}

void SimNode::SetDiskFull(bool full) { disk_.faults().full = full; }

void SimNode::ReplaceDataDisk() {
  disk_.WipeExcept({kMetadataDirectory});
  if (on_wipe) on_wipe(*this);
}

void SimNode::WipeMetadata() {
  ReplaceMetadataDisk();
  metadata_wiped_ = !around_.scenario.dynamic_voters;
}

void SimNode::Do(const std::function<void()>& task) {
  around_.world.RunAs(running_->process, [&task] { task(); });
}

void SimNode::Call(const Endpoint& to, const std::string& method, const std::string& request,
                   const std::function<void(const absl::StatusOr<std::string>&)>& done) {
  Do([&] {
    running_->rpc_client.Call(to, method, request, std::chrono::seconds(2),
                              &running_->process.control_loop(), done);
  });
}

void SimNode::ReplaceMetadataDisk() {
  disk_.WipeExcept({kDirectory});
  OnDisksChanged(Metadata::kLost);
}

void SimNode::OnDisksChanged(Metadata metadata) {
  if (on_wipe) on_wipe(*this);
  if (metadata == Metadata::kKept) return;
  metadata_.lost_durable_end = std::max(metadata_.lost_durable_end, metadata_.last_durable_end);
  metadata_.last_durable_end = 0;
  if (metadata == Metadata::kReverted && on_revert) on_revert(*this);
  if (metadata != Metadata::kLost) return;
  ++metadata_.disk;
  metadata_.key.directory = Uuid();  // until it has started: nobody's
  metadata_.last_progress = {};
}

bool SimNode::DiskFails() {
  const bool was_hit = disk_.failed_reads() > 0 && NeedsRestart();
  return failure_expected_ || disk_.faults().failing_reads != 0 || was_hit;
}

int64_t SimNode::durable_end() const {
  if (!up() || !running_->started) return metadata_.last_durable_end;
  const RaftNode& raft = running_->node->raft();
  const int64_t known = raft.core().durable_end().value();
  if (raft.core().truncations() > 0 || raft.snapshots_installed() > 0) return known;
  return std::max(known, std::min(metadata_.last_durable_end, raft.log().recovery().end.value()));
}

SimNode::QuorumProgress SimNode::Progress() const {
  if (!up() || !running_->started) return metadata_.last_progress;
  const RaftNode& raft = running_->node->raft();
  const raft::RaftCore& core = raft.core();
  const Offset synced =
      std::min(Offset(core.durable_end().value()), raft.log().flushed_end_offset());
  const auto& changes = core.voter_history().records();
  return {.term = core.term(),
          .end = raft.log_end_index(),
          .durable_term = Term(raft.log().EpochAt(synced - 1).value_or(LeaderEpoch(0)).value()),
          .durable_end = LogIndex(synced.value()),
          .commit = raft.commit_index(),
          .has_committed_voters = std::ranges::all_of(changes, [&](const auto& change) {
            const auto& [index, voters] = change;
            return index < raft.commit_index() && index.value() < synced.value();
          })};
}

bool SimNode::paused() const { return up() && running_->process.paused(); }

void SimNode::Pause() {
  if (up()) running_->process.Pause();
}

void SimNode::StallStreamLoop(size_t index, Micros time) {
  around_.world.RunAs(running_->process.stream_loops()[index], [&] { around_.world.Spend(time); });
}

void SimNode::Resume() {
  if (up()) running_->process.Resume();
}

void SimNode::TellPeersOfHang(RpcExchange& exchange) {
  if (up()) exchange.OnHang(running_->process);
}

void SimNode::JumpClock(Millis by) {
  if (!up()) return;
  const Millis next = std::clamp(clock_jumped_ + by, -kMaxClockJumped, kMaxClockJumped);
  running_->process.JumpClock(next - clock_jumped_);
  clock_jumped_ = next;
}

void SimNode::SetClockWrong(Millis by, int starts) {
  if (up()) running_->process.JumpClock(by - clock_wrong_by_);
  clock_wrong_by_ = by;
  wrong_starts_ = starts;
}

void SimNode::HealDisk() {
  SetOutOfDescriptors(false);
  SlowDown(around_.scenario.pool);
  disk_.before_change = nullptr;
  disk_.faults().failing_syncs = 0;
  disk_.faults().is_unwritable = nullptr;
  disk_.faults().failing_writes = 0;
  disk_.faults().failing_reads = 0;
  disk_.faults().lying_syncs = false;
  disk_.faults().full = false;
  CallOffCrashInWrite();
}

void SimNode::OnFatal(uint64_t incarnation, const absl::Status& why) {
  if (!up() || incarnation_ != incarnation || !running_->process.alive()) return;
  // An error that SyncAll has hidden may reach a later process.
  if (!failure_expected_ && !may_halt_ && !disk_.has_failed_sync()) {
    Blame("fatal", absl::StrFormat("%s gives up: %s", host_, why.ToString()));
  }
  Note("gives up: " + why.ToString());
  around_.world.ScheduleIn(Micros(0), nullptr, [this, incarnation] {
    if (!up() || incarnation_ != incarnation) return;
    Crash(End::kProcess);
    StartSometime();
  });
}

const raft::VoterSet& SimNode::voters() const {
  return running_ != nullptr && running_->started ? running_->node->raft().core().voters()
                                                  : metadata_.last_voters;
}

bool SimNode::IsActiveController() const {
  return up() && running_->node->raft().leader().leader == id_;
}

}  // namespace quorate::sim
