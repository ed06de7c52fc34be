// controller/cluster_control.h
//
// ClusterControl decides about brokers: registration, broker epochs, fencing, controlled shutdown,
// producer id blocks. Its decisions are records; BrokerLeases knows which brokers are alive.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <functional>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/ids.h"
#include "controller/change_set.h"
#include "controller/controller_config.h"
#include "controller/replication_control.h"

namespace quorate {

namespace pb {
class CallerHeader;
class RegisterBrokerRequest;
}  // namespace pb

class ClusterControl {
 public:
  ClusterControl(const ControllerConfig* config, const ReplicationControl* replication)
      : config_(*config), replication_(*replication) {}

  // Checks every message of a broker for its epoch (invariant I21): applying a stale message would
  // lose data.
  // ERRORS: INCONSISTENT_CLUSTER_ID, BROKER_ID_NOT_REGISTERED, STALE_BROKER_EPOCH.
  absl::Status EpochGuard(const MetadataImage& image, const pb::CallerHeader& caller) const;
  // The same for calls that tools (broker id -1) may make, too.
  absl::Status ClientGuard(const MetadataImage& image, const pb::CallerHeader& caller) const;

  // Registers a process as a broker, fenced at first. `on_epoch` gets its broker epoch, in the
  // slice that has the registration. The leaderships and ISR memberships of an older registration
  // end. If its process did not stop cleanly, or lost a log directory, its replicas also leave the
  // ELRs (scenarios B5, B15). If the metadata names the directory of each replica, this is decided
  // for each directory, and replicas in an absent directory wait for it. If the registered process
  // repeats its request without a change, it gets the same epoch again. `alive`: the process of the
  // older registration seems alive. That is disregarded if it has announced its shutdown, and the
  // request shows that it has completed it. ERRORS: INCONSISTENT_CLUSTER_ID, INVALID_REGISTRATION,
  // DUPLICATE_BROKER_REGISTRATION.
  absl::Status Register(const pb::RegisterBrokerRequest& request, bool alive, ChangeSet* changes,
                        const std::function<void(BrokerEpoch)>& on_epoch) const;

  // All log directories of the broker now have a note of its process, so an older copy of a
  // directory can be recognised from now on. No record if the metadata already says so.
  void NoteDirectories(NodeId broker, ChangeSet* changes) const;
  // These log directories of the broker have failed, and their replicas with them. No record if the
  // metadata already says so, or cannot say it yet: the broker ends then.
  void FailDirectories(NodeId broker, const std::vector<Uuid>& failed, ChangeSet* changes) const;
  // Its failed directories work again, except for `still_failed`. Their eligible replicas can lead.
  void ReturnDirectories(NodeId id, const std::vector<Uuid>& still_failed,
                         ChangeSet* changes) const;
  // Fences the broker and moves everything off it; nothing if it is fenced already.
  void Fence(NodeId broker, ChangeSet* changes) const;
  // Unfences the broker, and elects leaders that are possible now; nothing if it is not fenced.
  void Unfence(NodeId broker, ChangeSet* changes) const;
  // Moves everything off a broker that wants to stop; nothing if that was done.
  void BeginShutdown(NodeId broker, ChangeSet* changes) const;
  // Forgets the broker, after fencing it. Partitions that name it go on doing so. A process that
  // runs registers again. ERRORS: BROKER_ID_NOT_REGISTERED.
  absl::Status Unregister(NodeId broker, ChangeSet* changes) const;
  // Finishes the removal of brokers and log directories that cannot lead, which a former controller
  // may have left half done.
  void FinishRemovals(ChangeSet* changes) const;

  // Allocates `count` (> 0) producer ids from `first` on, which is free (producer_ids.h).
  void AllocateProducerIds(const pb::CallerHeader& caller, ProducerId first, int32_t count,
                           ChangeSet* changes) const;

 private:
  // Only behind the registration, from which on the wrong disk counts as an old copy.
  void Reinstate(NodeId id, const ReplicationControl::Disks& disks, ChangeSet* changes) const;
  void SetFenced(const BrokerImage& broker, bool fenced, ChangeSet* changes) const;

  const ControllerConfig& config_;
  const ReplicationControl& replication_;
};

}  // namespace quorate
