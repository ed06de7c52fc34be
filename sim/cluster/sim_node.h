// sim/cluster/sim_node.h
//
// SimNode: one machine of the cluster with its disk. It runs the production node (node) over
// the simulated world, one process after the other.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/file_cache.h"
#include "base/ids.h"
#include "base/sim/sim_disk.h"
#include "base/sim/sim_network.h"
#include "base/sim/sim_pool.h"
#include "base/sim/sim_rpc.h"
#include "base/sim/sim_state_store.h"
#include "base/sim/world.h"
#include "checking/verdict.h"
#include "metadata/image_loader.h"
#include "metadata/image_store.h"
#include "node/config/server_config.h"
#include "node/node.h"
#include "raft/core/voter_set.h"
#include "sim/cluster/older_level_client.h"
#include "sim/cluster/run_log.h"
#include "sim/cluster/scenario.h"
#include "sim/cluster/sim_secrets.h"

namespace quorate::sim {

// What all nodes of a run share.
struct Surroundings {
  World& world;
  Internet& internet;
  RpcExchange& exchange;
  const Scenario& scenario;
  Verdict& verdict;
  RunLog& log;
  ImagePublisher* image_follower = nullptr;  // hears of the metadata of all nodes; may be null
};

std::string HostOf(NodeId node);

class SimNode {
 public:
  SimNode(const Surroundings& surroundings, NodeId id);
  ~SimNode();
  SimNode(const SimNode&) = delete;
  SimNode& operator=(const SimNode&) = delete;

  enum class End {
    kProcess,        // kill -9: the page cache survives
    kMachine,        // power cut; peers notice when their patience ends
    kMachineNoticed  // power cut; peers notice at once, as by a reboot
  };

  // All of these are called from outside of the node's own events.
  // kRescuing: `quorate quorum rescue` runs first, with what is on this node's disks.
  // kRescuingTwice: and then once more, with kCopyDirectory too.
  enum class Begin { kAsUsual, kRescuing, kRescuingTwice };
  void Start(Begin begin = Begin::kAsUsual);
  void Crash(End end);
  // Shuts down in order, then stays down; crashes if that takes longer than `patience`.
  void ShutDown(Micros patience);
  // Starts, after `delay`, unless it is up by then.
  void StartLater(Micros delay);
  // The machine will crash after `changes` more changes of its disk, wherever that is.
  void CrashInWrite(int64_t changes, End end);
  void CallOffCrashInWrite() { disk_.faults().changes_until_death = -1; }
  // The process, or its machine, dies at this very point of its running event.
  // REQUIRES: called inside an event of the node.
  void DieHere(End end);
  // The next `count` reads of files fail, or all if negative, until 0 is set. The process may give
  // up because of it.
  void FailReads(int count);
  // The next sync of a file, or write to a segment, fails. The process gives up because of it and
  // is started again, or goes on with its other log directories.
  void FailNextSync();
  void FailNextWrite();
  // Syncs of the segments of topics fail until this process ends, or the next one if it is down.
  void FailSegmentSyncs();
  // Until the process ends, nothing can be changed in one of several log directories, as when the
  // kernel has made a file system read-only; "" as for TakeLogDirAway. REQUIRES: up().
  std::string FailLogDir(Random& random);
  void SlowDown(PoolLatency latency);
  // Every change and every fsync that begins within `time` waits for its end.
  void StallDisk(Micros time);
  // The same for one log directory without the metadata, whose path is returned; empty if there is
  // none. With `is_any`, it may have the metadata. The node gives it up after `limit`, as its
  // watchdog would, and must not exit.
  std::string StallLogDir(Random& random, Micros time, Micros limit, bool is_any = false);
  // Whether what it began at `since` had a disk as fast as usual and a process that ran.
  bool WasQuick(MonoTime since) const;
  // The longest time since the last call that a loop of it stood still for a disk that was not slow
  // by a fault.
  Micros TakeLongestStand();
  // Nothing that is given to the disk returns, until the process is gone: the server itself leaves
  // when a sync takes too long (base/posix/sync_watch.h), here whoever calls this has to end it.
  void Stick() { SlowDown({std::chrono::hours(24), std::chrono::hours(24)}); }
  // Writes fail for lack of space. A process that starts meanwhile may give up.
  void SetDiskFull(bool full);
  // The process can open neither files nor streams. Nothing happens while it is down.
  void SetOutOfDescriptors(bool out);
  // Ends all faults of the disk, and the lack of descriptors.
  void HealDisk();
  // The disk of the partitions is replaced by an empty one; the metadata log and the vote have a
  // disk of their own. REQUIRES: !up(), Scenario::two_disks.
  void ReplaceDataDisk();
  // --- What people do between two starts; it counts from the next start on ---

  // Also those that are away.
  std::vector<std::string> AllLogDirs() const;
  // True if, when the process started, the log directories had an unfinished copy of the log `name`
  // of `partition` from a disk that was absent, and not the log itself. REQUIRES: up().
  bool WasMovingFromAbsentDisk(const TopicPartition& partition, const std::string& name) const {
    return running_->stranded_moves.contains(partition) && !running_->names_at_start.contains(name);
  }

  // Names the log directories in another order.
  void ShuffleLogDirs(Random& random);
  // One of several log directories, but that of the metadata log, is not there until all are back;
  // "" if none can be spared.
  std::string TakeLogDirAway(Random& random);
  // An empty disk takes the place of one of them; "" as above.
  std::string ReplaceLogDir(Random& random);
  // All log directories are there again. False if they were.
  bool BringLogDirsBack(Random& random);
  // metadata.log.dir is set where it was not, or taken out, and the node is started like that: it
  // has to refuse, and leave its partitions alone. REQUIRES: !up(), it ran before.
  void TryWithoutMetadata();

  // Keeps a copy of the data disk as it is now, in place of an older one.
  void BackUpDataDisk() {
    if (!has_corruption_) backup_ = disk_.Copy(kDirectory);
  }
  bool has_backup() const { return backup_.has_value(); }
  // The data disk is put back as it was at the last backup. REQUIRES: !up(), has_backup(),
  // Scenario::two_disks.
  void RestoreDataDisk() {
    disk_.Replace(kDirectory, *backup_);
    OnDisksChanged(Metadata::kKept);
  }
  // A fault has taken records from the disks; `metadata` is what became of the metadata log.
  // REQUIRES: !up().
  enum class Metadata { kKept, kShortened, kReverted, kLost };
  void OnDisksChanged(Metadata metadata);
  // While it has, a power loss can make a corrupt batch look like a torn write.
  void set_has_corruption(bool has) { has_corruption_ = has; }
  bool has_corruption() const { return has_corruption_; }
  // Reads, writes or syncs fail, or have taken a log offline.
  bool DiskFails();
  // Of its metadata log: now, or when its latest process ended.
  struct QuorumProgress {
    Term term{0};
    LogIndex end{0};
    Term durable_term{0};  // of the last synced record
    LogIndex durable_end{0};
    LogIndex commit{0};
    bool has_committed_voters = false;
  };
  QuorumProgress Progress() const;
  // The disk of the metadata log and the vote is empty. With configured voters nobody formats it,
  // and the node must refuse to start from now on; else it is formatted and comes back as another
  // replica. REQUIRES: !up(), Scenario::two_disks.
  void WipeMetadata();
  // From now on the node may give up or refuse to start: the promise does not cover what happens.
  void ExpectHalt() { may_halt_ = true; }
  // Syncs return and nothing is on disk, until the disk is healed.
  void LieAboutSyncs() { disk_.faults().lying_syncs = true; }
  // Exchanges the data directories with another node's and starts both: each must refuse to run on
  // what is not its own, and leave it as it is. Then all is put back. REQUIRES: both are down.
  void TryWithDirectoryOf(SimNode& other);
  // Flips a bit of a file whose name ends with one of `suffixes`; says where, or "".
  std::string FlipBit(const std::vector<std::string>& suffixes, Random& random) {
    return disk_.FlipBit(kDirectory, suffixes, random);
  }
  // Its clock runs `ppm` millionths fast or slow; nothing happens while it is down.
  void SetClockDrift(int64_t ppm);
  // The same for the disk of the metadata log and the vote: the node comes back as another replica.
  // REQUIRES: !up(), Scenario::dynamic_voters.
  void ReplaceMetadataDisk();
  // From its next start on, the node's settings name the first `count` nodes as the controllers.
  void ListVoters(int count) { metadata_.listed_voters = count; }
  // SIGSTOP and SIGCONT; nothing happens while it is down.
  void Pause();
  void Resume();
  bool paused() const;
  // One stream loop runs nothing for `time`. REQUIRES: up(), and the run has that loop.
  void StallStreamLoop(size_t index, Micros time);
  // A pause lasts: peers give up its calls.
  void TellPeersOfHang(RpcExchange& exchange);
  // Somebody sets the machine's wall clock, to at most half an hour from right: a broker refuses
  // records of an hour ahead. Nothing happens while it is down.
  void JumpClock(Millis by);
  // From now on the machine's wall clock is off by `by` besides: until the process has been started
  // `starts` times more.
  void SetClockWrong(Millis by, int starts);
  bool clock_is_wrong() const { return clock_wrong_by_ != Millis(0); }

  // Called when a process that had started ends, before anything of it is gone; may be empty.
  std::function<void(SimNode&)> before_end;
  // Called when the data disk is replaced; may be empty.
  std::function<void(SimNode&)> on_wipe;
  // Called when its term and vote are reverted; may be empty.
  std::function<void(SimNode&)> on_revert;
  // What the operator does about a refused start.
  struct Remedy {
    std::function<void()> apply;
    std::string corrupt_batch;  // may be empty
  };
  // If set, the next start may be refused, and so may later ones while the metadata log has that
  // batch.
  std::optional<Remedy> on_refusal;
  // Runs `task` now, as an event of the process. REQUIRES: up().
  void Do(const std::function<void()>& task);
  // Calls a controller, as a command on this machine would. REQUIRES: up().
  void Call(const Endpoint& to, const std::string& method, const std::string& request,
            const std::function<void(const absl::StatusOr<std::string>&)>& done);

  bool up() const { return running_ != nullptr; }
  // Up, and its start is over.
  bool started() const { return up() && running_->started && running_->node->broker() != nullptr; }
  bool stopping() const { return stopping_; }
  // A fault that will end the process is under way.
  bool doomed() const {
    return stopping_ || failure_expected_ || disk_.faults().changes_until_death >= 0 ||
           disk_.faults().failing_reads != 0;
  }
  // The process that ends did so in the middle of an event: what it was writing may be there.
  bool died_in_write() const { return died_in_write_; }
  NodeId id() const { return id_; }
  // Else a broker only: an observer of the metadata quorum.
  bool is_controller() const { return id_.value() <= around_.scenario.controllers; }
  const std::string& host() const { return host_; }
  uint64_t incarnation() const { return incarnation_; }
  // What its metadata log has flushed, now or when the latest process ended. A process that lacks
  // the space to rewrite the log's tail knows less than that, until it truncates or flushes.
  int64_t durable_end() const;
  // The same for the disks of the metadata log that were replaced, the longest.
  int64_t lost_durable_end() const { return metadata_.lost_durable_end; }
  // The replica of the metadata log that this node is, or was when its latest process ended.
  const raft::ReplicaKey& replica_key() const { return metadata_.key; }
  // The voters by its log, likewise.
  const raft::VoterSet& voters() const;
  // By all processes so far but the one that runs.
  int64_t snapshots_taken() const { return snapshots_taken_; }
  int64_t mended_places() const { return mended_places_; }
  int64_t snapshots_installed() const { return snapshots_installed_; }
  // How often the process could not start for lack of space.
  uint64_t refused_starts() const { return refused_starts_; }
  // Starts by what was found in the store of the metadata image; see ImageStore::Found.
  const std::map<ImageStore::Found, uint64_t>& image_loads() const { return image_loads_; }
  // Some of its partitions are offline until it is started again, after errors of its disk.
  bool NeedsRestart();
  bool HasFailedDirectory();
  // nullptr while it is down.
  const Process* process() const { return up() ? &running_->process : nullptr; }
  // REQUIRES: up().
  RaftNode& raft() { return running_->node->raft(); }
  Broker& broker() { return *running_->node->broker(); }
  bool IsActiveController() const;
  const SimDisk& disk() const { return disk_; }
  SimDisk& disk() { return disk_; }
  static constexpr char kDirectory[] = "/data";
  static constexpr char kMetadataDirectory[] = "/metadata";
  static constexpr char kCopyDirectory[] = "/copy";  // of another node's metadata
  static constexpr int kUserPort = 9095;             // where people log in, if there are any

 private:
  // One process; destroyed from the bottom up.
  // The loop or the pool that is at work waits for the disk: for the end of a stall, and `time`.
  void WaitForDisk(Micros time, const std::string& path = "");
  PendingIo OldestIo() const;

  struct Running {
    Running(SimNode& node, Process& process);
    absl::Status Start(SimNode& node, Begin begin);
    absl::Status RunRescue(SimNode& node, const ServerConfig& config,
                           const std::vector<std::string>& others);
    // `ids`: of the directories that are there.
    void NoteStrandedMoves(SimNode& node, const std::vector<Uuid>& ids);
    // Adds the writers and the file cache.
    void AddDisks(SimNode& node, const ServerConfig& config, NodeSeams* seams);

    Process& process;
    SimFileSystem files;
    SimPool pool;
    SimPool quorum_pool;
    SimPool validation_pool;
    std::deque<SimPool> writer_threads;
    std::deque<SimPool> wal_pools;
    std::deque<DiskWriter> writers;
    std::optional<FileCache> cache;
    SimNetwork network;
    SimNetwork control_network;
    SimRpcServer rpc_server;
    SimRpcClient rpc_client;
    OlderLevelClient older_level_client;
    SimStateStores state_stores;
    SimSecrets secrets;
    std::vector<std::unique_ptr<FileLock>> locks;
    std::map<std::string, DirectoryNote> notes_at_start;
    std::unique_ptr<Node> node;
    bool started = false;  // Start was OK
    std::set<TopicPartition> stranded_moves;
    std::set<std::string> names_at_start;
  };

  std::string Properties() const;
  // Draws a log directory, but not that of the metadata log; "" if none can be spared.
  std::string AnySpareLogDir(Random& random);
  // Adds a line to the log of the run: the host's name, then `what`.
  void Note(const std::string& what) { around_.log.Node(id_.value(), host_ + " " + what); }
  // Adds a violation whose subject is this node.
  void Blame(const char* checker, const std::string& text) {
    around_.verdict.Add(checker, text, {{}, -1, id_.value()});
  }
  // Starts after a random time, as long as the scenario lets a node stay down at most.
  void StartSometime();
  bool HasCorruptMetadata() const;
  void NoteImageLoad();
  // Whether a start on a directory that is not its own is refused; says why not if it is not.
  std::string RefusesToStart();
  void OnFatal(uint64_t incarnation, const absl::Status& why);

  const Surroundings around_;
  const NodeId id_;
  const std::string host_;
  SimDisk disk_;
  PoolLatency pool_latency_;
  struct Slowness {
    Micros sync_time{0};  // Scenario::sync_times
    MonoTime stalled_from;
    MonoTime stalled_until;
    std::string directory;  // that stalls alone; empty: the whole disk does
    MonoTime quick_from;    // what a slow disk had begun is over by then
  };
  Slowness slow_;
  std::vector<std::unique_ptr<Process>> processes_;  // of all times, the running one last
  std::unique_ptr<Running> running_;
  uint64_t incarnation_ = 0;
  // Its replica of the metadata log, which checkers and faults also need while it is down.
  struct MetadataReplica {
    raft::ReplicaKey key;
    raft::VoterSet last_voters;
    QuorumProgress last_progress;
    int64_t last_durable_end = 0;
    int64_t lost_durable_end = 0;
    int disk = 0;                      // how often it was replaced
    std::optional<int> listed_voters;  // none: those of the scenario
  };
  MetadataReplica metadata_;
  bool has_corruption_ = false;
  int64_t snapshots_taken_ = 0;
  int64_t mended_places_ = 0;
  int64_t snapshots_installed_ = 0;
  Millis clock_wrong_by_{0};
  int wrong_starts_ = 0;    // left
  Millis clock_jumped_{0};  // together, of this process
  uint64_t refused_starts_ = 0;
  std::map<ImageStore::Found, uint64_t> image_loads_;
  bool died_in_write_ = false;
  bool stopping_ = false;          // ShutDown is under way
  bool failure_expected_ = false;  // a fault was injected that ends the process
  bool may_halt_ = false;          // ExpectHalt
  bool metadata_wiped_ = false;    // WipeMetadata, and not formatted
  std::optional<SimDisk::Tree> backup_;
  std::vector<std::string> log_dirs_;  // as log.dirs names them
  bool other_log_dirs_ = false;        // since the last start
  bool misplaces_metadata_ = false;    // TryWithoutMetadata
};

}  // namespace quorate::sim
