// broker/control/broker_lifecycle.h
//
// BrokerLifecycle keeps this broker registered with the active controller:
//
//   (waiting) -> registering -> fenced -> active -> shutting down -> stopped
//                     ^------------+---------+      (the epoch went stale: register again)
//
// It waits at first while its image is older than what its disks rest on: with that it would take
// partitions for those of topics that were deleted.
// While registered it holds a session (a parked call, whose break tells the controller of our death
// at once) and sends heartbeats (which carry how far we have applied the metadata log, and renew
// the lease that covers a silent hang). It is active once its own image shows it unfenced.
//
// Heartbeats tell the wall clock of this machine, and their answers what time it is in the cluster.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/cluster_clock.h"
#include "base/ids.h"
#include "base/task.h"
#include "base/timer_id.h"
#include "base/uuid.h"
#include "broker/control/controller_channel.h"
#include "broker/control/lease_renewal.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;

namespace pb {
class ControllerHeader;
class HeartbeatRequest;
class HeartbeatResponse;
}  // namespace pb

// What a broker registers with.
struct BrokerRegistration {
  NodeId node_id{0};
  std::string cluster_id;
  Uuid incarnation;  // fresh for every process
  std::vector<BrokerListener> listeners;
  BrokerListener replication_listener;
  std::string rack;
  bool has_new_address = false;
  BrokerEpoch previous_epoch = kNoBrokerEpoch;  // of the last run if it stopped cleanly
  std::vector<Uuid> log_directory_ids;
  // How each was found.
  struct DirectoryState {
    Uuid noted_by;            // the process that served from it last; zero: it has no note
    bool clean = false;       // that one left it in order
    LogIndex noted_index{0};  // DirectoryNote::committed
  };
  std::vector<DirectoryState> directory_states;
  // A serialised DisksRecord, which heartbeats tell; nullopt: not known yet.
  std::optional<std::string> disks;
  // Those that have failed since, each with its path and the error. Heartbeats tell them.
  std::vector<std::pair<Uuid, std::string>> failed_directories;
  int64_t directories_version = 0;   // counts their changes
  LogIndex metadata_seen{0};         // see BrokerConfig
  std::vector<TopicPartition> kept;  // ReplicaDirectories::KeptAtStart
  int32_t min_insync_replicas = 1;   // of this broker's configuration file
  // How long another process may hold the id before this one gives up.
  Micros patience = std::chrono::seconds(10);
};

class BrokerLifecycle {
 public:
  // Hears of changes.
  class Observer {
   public:
    virtual ~Observer() = default;
    // Registered (again): messages carry this epoch from now on.
    virtual void OnRegistered(BrokerEpoch epoch) = 0;
    // The image shows this broker unfenced under its current epoch; or no longer so.
    virtual void OnActive(bool active) = 0;
    // This broker can never be part of the cluster: it belongs to another one, or another process
    // keeps its id. The process has to end.
    virtual void OnRefused(const absl::Status& why) = 0;
    // For the parts of a heartbeat, and of its successful response, that concern the replicas.
    virtual void AddToHeartbeat(pb::HeartbeatRequest*) {}
    virtual void OnHeartbeatResponse(const pb::HeartbeatResponse&) {}
  };

  BrokerLifecycle(EventLoop* loop, ControllerChannel* channel, Micros heartbeat_interval,
                  BrokerRegistration registration, ClusterClock* clock, Observer* observer,
                  const LeaseSetup& lease = {});
  ~BrokerLifecycle();
  BrokerLifecycle(const BrokerLifecycle&) = delete;
  BrokerLifecycle& operator=(const BrokerLifecycle&) = delete;

  // Begins to register, once the broker has applied as much metadata as its disks rest on
  // (BrokerRegistration::metadata_seen); goes on for ever.
  void Start();

  // Asks the controller, with each heartbeat, to see to it that every node has this metadata level
  // (metadata/kinds.h).
  void AskForLevel(int32_t level) { needed_level_ = std::max(needed_level_, level); }

  // Asks the controller, with the next heartbeat, to give up records of deleted topics.
  void AskForSpace() { needs_space_ = true; }

  // The controller shall not let this broker in before one of the next two is called: else a copy
  // of an earlier state could not be told from what it writes. Before Start.
  void WaitForNotes() { awaits_notes_ = true; }
  // All log directories have a note of this process: the controller hears of it.
  void OnDirectoriesNoted();
  // They cannot get one now, as for a full disk: that is no reason not to serve.
  void GoOnWithoutNotes();

  // The controller hears of it at once, and with each heartbeat. `why`: for people.
  void OnDirectoryFailed(const Uuid& directory, std::string why);
  void OnDirectoryReturned(const Uuid& directory);

  // Sends one now, or right after the one under way.
  void Heartbeat();

  // As DiskTeller::Tell.
  void OnDisks(std::string disks, bool is_urgent);

  // The broker has applied `image`.
  void OnImage(const MetadataImage& image);

  // Asks the controller to move leaders away, waits until it agrees that nothing is left, at most
  // `bound`, and not for controllers that have not answered for 2 s; then ends session and
  // heartbeats and runs `done` (later, on the loop).
  void Shutdown(Micros bound, Task done);

  BrokerEpoch epoch() const { return epoch_; }  // kNoBrokerEpoch until registered
  const Uuid& incarnation() const { return registration_.incarnation; }
  bool active() const { return active_; }
  LeaderLease& lease() { return renewal_.lease(); }

 private:
  enum class State { kIdle, kWaiting, kRegistering, kRegistered, kShuttingDown, kStopped };

  // Registers, unless the image is too old for that.
  void RegisterOnceCurrent();
  void Register();
  // Registers again later, or gives up.
  void HandleRefusal(int error, const std::string& why);
  void OpenSession();
  void TellTime(pb::HeartbeatRequest* request) const;
  void ScheduleHeartbeat(Micros wait);
  // True if the answer says that our epoch is no longer ours; then we register again.
  bool HandleStale(const pb::ControllerHeader& header);
  void Stop();

  EventLoop* const loop_;
  ControllerChannel* const channel_;
  const Micros heartbeat_interval_;
  BrokerRegistration registration_;
  ClusterClock* const clock_;  // the node's
  Observer* const observer_;
  LeaseRenewal renewal_;

  State state_ = State::kIdle;
  BrokerEpoch epoch_ = kNoBrokerEpoch;
  bool active_ = false;
  // Of the registration.
  struct Refusals {
    std::optional<MonoTime> since;  // the first in a row
    MonoTime last;
    MonoTime said;  // when the log was last told
  };
  Refusals refusals_;
  LogIndex applied_{0};  // index of the newest image
  int32_t needed_level_ = 0;
  bool needs_space_ = false;
  bool noted_ = false;  // OnDirectoriesNoted
  bool awaits_notes_ = false;
  int64_t asked_in_era_ = 0;  // the newest that the clock followed

  ControllerCallId registering_ = ControllerCallId::kNone;
  ControllerCallId session_ = ControllerCallId::kNone;
  ControllerCallId heartbeat_ = ControllerCallId::kNone;
  bool heartbeat_again_ = false;
  TimerId heartbeat_timer_ = TimerId::kNone;
  TimerId register_timer_ = TimerId::kNone;
  TimerId shutdown_timer_ = TimerId::kNone;
  Task stopped_;
};

}  // namespace quorate
