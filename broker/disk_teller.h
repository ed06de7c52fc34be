// broker/disk_teller.h
//
// DiskTeller looks at the log directories of this broker from time to time, for its heartbeats: the
// controller places new replicas by that (metadata/disks.h). A broker with one directory has
// nothing to tell, unless that one is cordoned.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/guard.h"
#include "broker/replica/replica_api.h"

namespace quorate {

class EventLoop;

class DiskTeller {
 public:
  // Gets a serialised DisksRecord. `is_urgent`: a directory is closed to new replicas, or open
  // again.
  using Tell = std::function<void(std::string disks, bool is_urgent)>;

  // The pointers outlive this.
  DiskTeller(EventLoop* loop, ReplicaApi* replicas, Tell tell)
      : loop_(loop), replicas_(replicas), tell_(std::move(tell)) {}
  ~DiskTeller() { guard_.Close(); }

  // Looks now, and goes on doing so as long as there is something to tell. Call it at the start,
  // and when settings have changed.
  void Look();

 private:
  void OnDirectories(const std::vector<DirectoryOutline>& directories);

  EventLoop* const loop_;
  ReplicaApi* const replicas_;
  const Tell tell_;
  std::vector<bool> closed_;  // each directory at the last look
  int looks_ = 0;             // only the answer to the latest look counts
  Guard guard_;
};

}  // namespace quorate
