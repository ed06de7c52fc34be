// broker/broker_options.h
//
// BrokerOptions: what a broker is told at its start, each part in the struct that it declares.
// node/node_config.cc fills them from server.properties.
//
// A value.
#pragma once

#include <chrono>

#include "base/clock.h"
#include "broker/control/broker_config.h"
#include "broker/group/group_coordinator.h"
#include "broker/replica/replica_manager.h"
#include "broker/share/share_options.h"
#include "broker/streams/streams_options.h"
#include "broker/txn/transaction_coordinator.h"

namespace quorate {

struct BrokerOptions {
  BrokerConfig broker;  // the broker as a whole, its listeners and handlers
  ReplicaManagerOptions replicas;
  GroupCoordinatorOptions groups;
  ShareGroupOptions shares;
  ShareStateOptions share_state;
  StreamsGroupOptions streams;
  TransactionCoordinatorOptions transactions;
  Micros offsets_commit_timeout = std::chrono::seconds(5);  // offsets.commit.timeout.ms
  bool claims_schemas_topic = false;  // quorate.schema.registry.listener is set
};

}  // namespace quorate
