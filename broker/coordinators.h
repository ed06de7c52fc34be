// broker/coordinators.h
//
// Coordinators composes a broker's coordinators of groups, transactions and schemas. The first two
// belong together, because a transaction's markers also commit the offsets of groups.
//
//   TransactionCoordinator -> MarkerSender -> MarkerWriter -> partitions, GroupCoordinator
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <functional>
#include <memory>

#include "broker/broker_options.h"
#include "broker/control/producer_id_allocator.h"
#include "broker/coordinator/replica_topic_log.h"
#include "broker/group/group_coordinator.h"
#include "broker/schemas/schema_service.h"
#include "broker/txn/hanging_transactions.h"
#include "broker/txn/owed_markers.h"
#include "broker/txn/transaction_gate.h"

namespace quorate {

class GroupTypes;
class ReplicaManager;
class TopicCreator;
struct BrokerEnv;

// The coordinators, with their logs and their connections to other brokers.
class Coordinators {
 public:
  // The pointers outlive this object.
  Coordinators(const BrokerEnv& env, const BrokerOptions& options, const CallingBroker& caller,
               ImageView* images, ControllerChannel* channel, ReplicaManager* replicas,
               TopicCreator* topics, ProducerIdAllocator* producer_ids,
               const Authorizer* authorizer, std::function<bool()> holds_lease);
  ~Coordinators();

  GroupCoordinator& groups() { return groups_; }
  GroupTypes& types() { return *types_; }
  TransactionCoordinator& transactions() { return transactions_; }
  MarkerWriter& marker_writer() { return marker_writer_; }
  OwedMarkers& owed_markers() { return owed_markers_; }
  HangingTransactions& hanging() { return hanging_; }
  TransactionGate& gate() { return gate_; }
  SchemaService& schemas() { return *schemas_; }

 private:
  // Each part may use those above it.
  ReplicaTopicLog offsets_log_;
  GroupCoordinator groups_;
  const std::unique_ptr<GroupTypes> types_;
  // Markers wait for replicas, so their connections have a longer timeout. A broker of an older
  // version also responds in order, and its markers would delay the queries.
  BrokerLinks marker_links_;
  BrokerLinks query_links_;
  MarkerWriter marker_writer_;
  OwedMarkers owed_markers_;
  MarkerSender marker_sender_;
  ReplicaTopicLog transactions_log_;
  TransactionCoordinator transactions_;
  HangingTransactions hanging_;
  TransactionGate gate_;
  const std::unique_ptr<SchemaService> schemas_;
};

}  // namespace quorate
