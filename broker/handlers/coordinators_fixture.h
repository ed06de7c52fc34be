// broker/handlers/coordinators_fixture.h
//
// HandlerFixture with the coordinators of groups and transactions, whose logs are in memory, and
// all APIs served.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "base/testing/memory_network.h"
#include "broker/control/broker_links.h"
#include "broker/coordinator/fake_topic_log.h"
#include "broker/group/group_coordinator.h"
#include "broker/handlers/handler_fixture.h"
#include "broker/share/share_coordinator.h"
#include "broker/share/share_fetch_service.h"
#include "broker/share/share_service.h"
#include "broker/streams/streams_service.h"
#include "broker/txn/marker_sender.h"
#include "broker/txn/marker_writer.h"
#include "broker/txn/owed_markers.h"
#include "broker/txn/transaction_coordinator.h"
#include "broker/txn/transaction_gate.h"

namespace quorate {

class CoordinatorsFixture : public HandlerFixture {
 protected:
  static constexpr PartitionIndex kPartition{0};  // the only one of the coordinators' topics

  CoordinatorsFixture() {
    std::get<TransactionGate*>(parts) = &gate;
    std::get<GroupCoordinator*>(parts) = groups;
    std::get<TransactionCoordinator*>(parts) = &transactions;
    std::get<MarkerWriter*>(parts) = &marker_writer;
    std::get<BrokerLinks*>(parts) = &links;
    std::get<ShareCoordinator*>(parts) = &share_state;
    std::get<ShareService*>(parts) = &shares;
    std::get<ShareFetchService*>(parts) = &share_fetches;
    std::get<StreamsService*>(parts) = &streams;
    groups->AddService(&shares);
    groups->AddService(&streams);
    share_state.Start();
    groups->Start();
    transactions.Start();
    ServeAll(registry, parts);
    SetImage(BaseRecords());
  }
  static GroupCoordinatorOptions GroupOptions() {
    GroupCoordinatorOptions options;
    options.limits.initial_rebalance_delay = Micros(0);
    options.topic_replication_factor = 2;
    return options;
  }
  static TransactionCoordinatorOptions TransactionOptions() {
    TransactionCoordinatorOptions options;
    options.topic_replication_factor = 2;
    return options;
  }
  // Broker 1, this one, leads the partitions of both topics.
  void SetOffsetsTopic(const std::vector<std::string>& more = {}) {
    using namespace quorate::testing;  // NOLINT: short names of records
    std::vector<std::string> records = BaseRecords();
    for (const auto& [name, id] :
         {std::pair(kOffsetsTopic, 50), std::pair(kTransactionTopic, 51)}) {
      records.push_back(TopicRecord(std::string(name), TestUuid(id)));
      records.push_back(PartitionRecord(TestUuid(id), 0, {1, 2}));
    }
    records.insert(records.end(), more.begin(), more.end());
    SetImage(records);
    log.Lead(kPartition, 0);
    transactions_log.Lead(kPartition, 0);
    loop.RunPosted();
  }

  FakeTopicLog log{&loop};  // of offsets
  FakeTopicLog transactions_log{&loop};
  TestPool assignor_pool{&loop};
  GroupCoordinator group_coordinator{{&loop, &random, &log, &images, nullptr, &assignor_pool},
                                     GroupOptions()};
  GroupCoordinator* const groups = &group_coordinator;
  FakeTopicLog share_log{&loop};
  ShareCoordinator share_state{{&loop, &share_log, &images}, {.topic_partitions = 1}};
  ShareService shares{groups->writer(), &share_state, {}};
  ShareFetchService share_fetches{{&loop, &images, &replicas, &share_state, NodeId(1)}};
  StreamsService streams{groups->writer(), {}};
  MemoryNetwork network{&loop};
  BrokerLinks links{&loop, &network, &images, std::chrono::seconds(3)};
  MarkerWriter marker_writer{&loop, &images, &replicas, groups};
  OwedMarkers owed_markers{{&loop, &channel, &marker_writer,
                            CallingBroker{"cluster", NodeId(1), [] { return BrokerEpoch(7); }}}};
  MarkerSender marker_sender{{&loop, &images, &links, &marker_writer, NodeId(1),
                              [] { return BrokerEpoch(7); }, &owed_markers}};
  TransactionCoordinator transactions{{&loop, &transactions_log, &images, &marker_sender,
                                       [this](auto done) { done(ProducerId(++last_producer_id)); }},
                                      TransactionOptions()};
  TransactionGate gate{{&loop, &images, &replicas, &links, &transactions, NodeId(1)}};
  int64_t last_producer_id = 500;
};

}  // namespace quorate
