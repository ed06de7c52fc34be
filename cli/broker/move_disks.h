// cli/broker/move_disks.h
//
// quorate rebalance --disks: moves replicas between the disks of each broker. The command plans;
// the moves are the brokers', and go on without it.
#pragma once

#include "cli/terminal/terminal.h"

namespace quorate {

struct DiskMoveOptions {
  ClientOptions client;
  bool dry_run = false;
  bool no_wait = false;
  bool cancel = false;  // the moves under way
};

// Returns the exit code.
int RebalanceDisks(const DiskMoveOptions& options);

}  // namespace quorate
