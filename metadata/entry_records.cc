#include "metadata/entry_records.h"

#include "metadata/partition_recovery.h"

namespace quorate {
namespace {

void FillListener(const BrokerListener& from, pb::ListenerEndpoint* to) {
  to->set_name(from.name);
  to->set_host(from.host);
  to->set_port(from.port);
  to->set_security_protocol(from.security_protocol);
}

}  // namespace

void FillReplicas(const ReplicaList& from, google::protobuf::RepeatedField<int32_t>* to) {
  to->Clear();
  for (NodeId id : from) to->Add(id.value());
}

void FillMove(const PartitionMove& move, pb::Move* to) {
  FillReplicas(move.adding, to->mutable_adding());
  FillReplicas(move.removing, to->mutable_removing());
  to->set_bytes_per_second(move.bytes_per_second);
}

std::vector<std::string> RecordsOf(const BrokerImage& broker) {
  pb::MetadataRecord record;
  pb::RegisterBrokerRecord* to = record.mutable_register_broker();
  to->set_broker_id(broker.id.value());
  to->set_incarnation_id(broker.incarnation.ToBytes());
  to->set_broker_epoch(broker.epoch.value());
  for (const BrokerListener& listener : broker.listeners) {
    FillListener(listener, to->add_listeners());
  }
  FillListener(broker.replication_listener, to->mutable_replication_listener());
  to->set_rack(broker.rack);
  to->set_fenced(broker.fenced);
  for (const Uuid& id : broker.log_directories) to->add_log_directory_ids(id.ToBytes());
  to->set_min_insync_replicas(broker.min_insync_replicas);
  for (const Uuid& id : broker.noted_by) to->add_noted_by(id.ToBytes());
  std::vector<std::string> records = {record.SerializeAsString()};
  if (!broker.in_controlled_shutdown && broker.failed_directories.empty()) return records;
  pb::BrokerChangeRecord* const change = record.mutable_broker_change();  // of what comes later
  change->set_broker_id(broker.id.value());
  change->set_broker_epoch(broker.epoch.value());
  if (broker.in_controlled_shutdown) change->set_in_controlled_shutdown(true);
  for (const Uuid& id : broker.failed_directories) {
    change->mutable_failed_directories()->add_values(id.ToBytes());
  }
  records.push_back(record.SerializeAsString());
  return records;
}

pb::MetadataRecord RecordOf(const TopicImage& topic) {
  pb::MetadataRecord record;
  record.mutable_topic()->set_name(topic.name);
  record.mutable_topic()->set_topic_id(topic.id.ToBytes());
  return record;
}

pb::MetadataRecord RecordOf(const Uuid& topic, PartitionIndex index, const PartitionState& state) {
  pb::MetadataRecord record;
  pb::PartitionRecord* to = record.mutable_partition();
  to->set_topic_id(topic.ToBytes());
  to->set_partition(index.value());
  FillReplicas(state.replicas, to->mutable_replicas());
  FillReplicas(state.isr, to->mutable_isr());
  FillReplicas(state.elr, to->mutable_elr());
  FillReplicas(state.last_known_elr, to->mutable_last_known_elr());
  to->set_leader(state.leader.value());
  to->set_leader_epoch(state.leader_epoch.value());
  to->set_partition_epoch(state.partition_epoch.value());
  to->set_leader_recovering(state.leader_recovering);
  for (const Uuid& id : state.directories) to->add_directories(id.ToBytes());
  if (!state.move.empty()) FillMove(state.move, to->mutable_move());
  if (state.recovery != PartitionRecovery())
    *to->mutable_recovery() = RecoveryToProto(state.recovery);
  return record;
}

pb::MetadataRecord RecordOf(const ConfigResource& resource, std::string_view key,
                            std::string_view value) {
  pb::MetadataRecord record;
  pb::ConfigRecord* to = record.mutable_config();
  to->set_resource_type(static_cast<pb::ConfigRecord::ResourceType>(resource.type));
  to->set_resource_name(resource.name);
  to->set_name(std::string(key));
  to->set_value(std::string(value));
  return record;
}

std::string RecordOfProducerIds(ProducerId next) {
  pb::MetadataRecord record;
  record.mutable_producer_ids()->set_broker_id(-1);
  record.mutable_producer_ids()->set_broker_epoch(-1);
  record.mutable_producer_ids()->set_next_producer_id(next.value());
  return record.SerializeAsString();
}

}  // namespace quorate
