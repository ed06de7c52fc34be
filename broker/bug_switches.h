// broker/bug_switches.h
//
// Known bugs of a broker that the simulator can switch on, to show that its checkers
// find them ("mutants", tests/sim/mutants). All are off in a real node. J4 and the like are
// scenarios.
//
// A value.
#pragma once

#include "broker/coordinator/bug_switches.h"
#include "broker/handlers/bug_switches.h"
#include "broker/net/bug_switches.h"
#include "broker/replica/bug_switches.h"
#include "broker/schemas/bug_switches.h"
#include "broker/txn/bug_switches.h"

namespace quorate {

// Of how ACLs are read.
struct AclBugSwitches {
  // P2: a prefixed ACL counts for its own name alone.
  bool prefixes_are_names = false;
  // P2: a literal ACL counts for all names that begin so.
  bool names_are_prefixes = false;
  // P3: an ALLOW wins over a DENY.
  bool denials_lose = false;

  bool any() const { return prefixes_are_names || names_are_prefixes || denials_lose; }
};

struct BrokerBugSwitches {
  // F9: followers' requests wait for the memory that clients' requests have taken.
  bool followers_share_memory = false;
  // Only the data loop renews the broker's lease, so a stalled write gets the broker fenced.
  bool renew_lease_on_data_loop = false;
  // acks=1 is acknowledged although the broker's lease has lapsed.
  bool ack_without_lease = false;
  ConnectionBugSwitches connections;
  ReplicaBugSwitches replicas;
  CoordinatorBugSwitches coordinators;
  TransactionBugSwitches transactions;
  SchemaBugSwitches schemas;
  RequestBugSwitches requests;
  AclBugSwitches acls;
};

}  // namespace quorate
