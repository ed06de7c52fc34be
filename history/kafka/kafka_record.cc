#include "history/kafka/kafka_record.h"

#include <cstdint>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/bytes.h"
#include "base/status_macros.h"
#include "base/uuid.h"
#include "history/kafka/kafka_translation.h"

namespace quorate {
namespace {

using kafka::Reader;

constexpr uint32_t kFrameVersion = 1;
constexpr uint32_t kNoOpType = 20;
constexpr uint32_t kBeginTransactionType = 23;
constexpr uint32_t kEndTransactionType = 24;
constexpr uint32_t kAbortTransactionType = 25;
constexpr int32_t kLeaderUnchanged = -2;

constexpr const char* kSecurityProtocols[] = {"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"};

// Keeps `value` alive no longer than the caller does.
Reader ReaderOf(std::string_view value) { return Reader(SharedBytes(nullptr, value)); }

template <typename Field>
void TakeIds(Reader& in, Field* to) {
  std::optional<std::vector<int32_t>> ids;
  in.Array(ids, true, /*null_ok=*/true);
  for (int32_t id : ids.value_or(std::vector<int32_t>())) {
    if (id >= 0) to->Add(id);
  }
}

// Null stands for a list that did not change.
void TakeChangedIds(Reader& in, pb::PartitionChangeRecord* to,
                    pb::IntList* (pb::PartitionChangeRecord::*list)()) {
  std::optional<std::vector<int32_t>> ids;
  in.Array(ids, true, /*null_ok=*/true);
  if (!ids) return;
  pb::IntList* out = (to->*list)();
  for (int32_t id : *ids) {
    if (id >= 0) out->add_values(id);
  }
}

void SkipIds(Reader& in) {
  std::vector<int32_t> ids;
  in.Array(ids, true);
}

void TakeListeners(Reader& in, pb::RegisterBrokerRecord* to) {
  for (int64_t count = in.Count(true, kMinKafkaEndpointBytes, false); count > 0; --count) {
    KafkaEndpoint endpoint = TakeKafkaEndpoint(in);
    const int16_t protocol = in.Int16();
    in.SkipTags();
    pb::ListenerEndpoint* listener = to->add_listeners();
    listener->set_name(std::move(endpoint.name));
    listener->set_host(std::move(endpoint.host));
    listener->set_port(endpoint.port);
    if (protocol >= 0 && static_cast<size_t>(protocol) < std::size(kSecurityProtocols)) {
      listener->set_security_protocol(kSecurityProtocols[protocol]);
    }
  }
}

void SkipFeatures(Reader& in) {
  for (int64_t count = in.Count(true, 6, false); count > 0; --count) {
    in.String(true);
    in.Int16();  // from this version
    in.Int16();  // to this one
    in.SkipTags();
  }
}

void ReadRegisterBroker(Reader& in, uint32_t version, KafkaTranslation* out) {
  pb::RegisterBrokerRecord* to = out->record.mutable_register_broker();
  to->set_broker_id(in.Int32());
  if (version >= 2) in.Bool();  // it comes from ZooKeeper
  to->set_incarnation_id(in.Uuid128().ToBytes());
  to->set_broker_epoch(in.Int64());
  TakeListeners(in, to);
  SkipFeatures(in);
  to->set_rack(in.NullableString(true, /*null_ok=*/true).value_or(""));
  to->set_fenced(in.Bool());
  if (version >= 1) out->in_controlled_shutdown = in.Bool();
  TakeKafkaTags(in, [&](uint32_t tag) {
    if (tag != 0) return false;
    std::vector<Uuid> directories;
    in.Array(directories, true);
    for (const Uuid& id : directories) to->add_log_directory_ids(id.ToBytes());
    return true;
  });
}

void ReadUnregisterBroker(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  out->record.mutable_unregister_broker()->set_broker_id(in.Int32());
  out->record.mutable_unregister_broker()->set_broker_epoch(in.Int64());
  in.SkipTags();
}

void ReadFence(Reader& in, bool fenced, KafkaTranslation* out) {
  out->record.mutable_broker_change()->set_broker_id(in.Int32());
  out->record.mutable_broker_change()->set_broker_epoch(in.Int64());
  out->record.mutable_broker_change()->set_fenced(fenced);
  in.SkipTags();
}

void ReadBrokerChange(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  pb::BrokerChangeRecord* to = out->record.mutable_broker_change();
  to->set_broker_id(in.Int32());
  to->set_broker_epoch(in.Int64());
  TakeKafkaTags(in, [&](uint32_t tag) {
    if (tag > 1) return false;
    const int8_t change = in.Int8();  // 0: none
    if (tag == 0 && change != 0) to->set_fenced(change > 0);
    if (tag == 1 && change != 0) to->set_in_controlled_shutdown(change > 0);
    return true;
  });
}

void ReadTopic(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  out->record.mutable_topic()->set_name(in.String(true));
  out->record.mutable_topic()->set_topic_id(in.Uuid128().ToBytes());
  in.SkipTags();
}

void ReadRemoveTopic(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  out->record.mutable_remove_topic()->set_topic_id(in.Uuid128().ToBytes());
  in.SkipTags();
}

void ReadPartition(Reader& in, uint32_t version, KafkaTranslation* out) {
  pb::PartitionRecord* to = out->record.mutable_partition();
  to->set_partition(in.Int32());
  to->set_topic_id(in.Uuid128().ToBytes());
  TakeIds(in, to->mutable_replicas());
  TakeIds(in, to->mutable_isr());
  SkipIds(in);  // being removed
  SkipIds(in);  // being added
  to->set_leader(in.Int32());
  to->set_leader_epoch(in.Int32());
  to->set_partition_epoch(in.Int32());
  if (version >= 1) {
    std::vector<Uuid> directories;
    in.Array(directories, true);
  }
  TakeKafkaTags(in, [&](uint32_t tag) {
    if (tag == 0) to->set_leader_recovering(in.Int8() != 0);
    if (tag == 1) TakeIds(in, to->mutable_elr());
    if (tag == 2) TakeIds(in, to->mutable_last_known_elr());
    return tag <= 2;
  });
}

void ReadPartitionChange(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  using Change = pb::PartitionChangeRecord;
  Change* to = out->record.mutable_partition_change();
  to->set_partition(in.Int32());
  to->set_topic_id(in.Uuid128().ToBytes());
  TakeKafkaTags(in, [&](uint32_t tag) {
    switch (tag) {
      case 0:
        TakeChangedIds(in, to, &Change::mutable_isr);
        return true;
      case 1:
        // As here, a leader that is named anew raises the leader epoch, be it the same one.
        if (const int32_t leader = in.Int32(); leader != kLeaderUnchanged) to->set_leader(leader);
        return true;
      case 2:
        TakeChangedIds(in, to, &Change::mutable_replicas);
        return true;
      case 5:
        if (const int8_t state = in.Int8(); state >= 0) to->set_leader_recovering(state != 0);
        return true;
      case 6:
        TakeChangedIds(in, to, &Change::mutable_elr);
        return true;
      case 7:
        TakeChangedIds(in, to, &Change::mutable_last_known_elr);
        return true;
      default:
        return false;
    }
  });
}

// Settings whose values nobody is to read off a log.
bool IsSecret(std::string_view setting) {
  const auto has = [setting](const char* word) { return setting.find(word) != setting.npos; };
  return has("password") || has("secret") || setting.ends_with("sasl.jaas.config") ||
         setting.ends_with("ssl.keystore.key");
}

void ReadConfig(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  const int8_t type = in.Int8();
  std::string resource = in.String(true);
  std::string name = in.String(true);
  std::optional<std::string> value = in.NullableString(true, /*null_ok=*/true);
  in.SkipTags();
  if (value && IsSecret(name)) value = "(hidden)";
  if (type == pb::ConfigRecord::TOPIC || type == pb::ConfigRecord::BROKER ||
      type == pb::ConfigRecord::GROUP) {
    pb::ConfigRecord* to = out->record.mutable_config();
    to->set_resource_type(static_cast<pb::ConfigRecord::ResourceType>(type));
    to->set_resource_name(std::move(resource));
    to->set_name(std::move(name));
    if (value) to->set_value(*std::move(value));
    return;
  }
  nlohmann::ordered_json fields = {
      {"resource_type", type}, {"resource_name", resource}, {"name", name}};
  if (value) fields["value"] = *value;
  SetText("ConfigRecord",
          fields.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace), out);
}

void ReadProducerIds(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  out->record.mutable_producer_ids()->set_broker_id(in.Int32());
  out->record.mutable_producer_ids()->set_broker_epoch(in.Int64());
  out->record.mutable_producer_ids()->set_next_producer_id(in.Int64());
  in.SkipTags();
}

void ReadFeatureLevel(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  out->record.mutable_feature_level()->set_name(in.String(true));
  out->record.mutable_feature_level()->set_level(in.Int16());
  in.SkipTags();
}

const KafkaRecordType* FindKafkaRecord(uint32_t type) {
  static const std::map<uint32_t, KafkaRecordType> kTypes = {
      {0, {"RegisterBrokerRecord", 4, ReadRegisterBroker}},
      {1, {"UnregisterBrokerRecord", 0, ReadUnregisterBroker}},
      {2, {"TopicRecord", 0, ReadTopic}},
      {3, {"PartitionRecord", 2, ReadPartition}},
      {4, {"ConfigRecord", 0, ReadConfig}},
      {5, {"PartitionChangeRecord", 2, ReadPartitionChange}},
      {7,
       {"FenceBrokerRecord", 0,
        [](Reader& in, uint32_t, KafkaTranslation* out) { ReadFence(in, true, out); }}},
      {8,
       {"UnfenceBrokerRecord", 0,
        [](Reader& in, uint32_t, KafkaTranslation* out) { ReadFence(in, false, out); }}},
      {9, {"RemoveTopicRecord", 0, ReadRemoveTopic}},
      {12, {"FeatureLevelRecord", 0, ReadFeatureLevel}},
      {15, {"ProducerIdsRecord", 0, ReadProducerIds}},
      {17, {"BrokerRegistrationChangeRecord", 3, ReadBrokerChange}},
  };
  const auto it = kTypes.find(type);
  return it == kTypes.end() ? FindOtherKafkaRecord(type) : &it->second;
}

absl::Status Damage(const std::string& what, const std::string& why) {
  return absl::DataLossError(absl::StrFormat("%s: %s", what, why));
}

absl::StatusOr<KafkaTranslation> Translate(std::string_view value) {
  Reader in = ReaderOf(value);
  const uint32_t frame = in.Varint();
  const uint32_t number = in.Varint();
  const uint32_t version = in.Varint();
  if (!in.ok() || frame != kFrameVersion) {
    return Damage("a record",
                  absl::StrFormat("%d bytes that are none of Apache Kafka", value.size()));
  }
  KafkaTranslation out;
  const KafkaRecordType* type = FindKafkaRecord(number);
  if (type == nullptr) {  // a later version of Kafka has it
    SetText(absl::StrFormat("record type %d", number), "{}", &out);
    return out;
  }
  if (version > type->latest_version) {
    return Damage(
        type->name,
        absl::StrFormat("version %d is not supported by this tool, which reads versions up to %d",
                        version, type->latest_version));
  }
  type->read(in, version, &out);
  const absl::Status status = in.ExpectEnd();
  return status.ok() ? absl::StatusOr<KafkaTranslation>(std::move(out))
                     : Damage(type->name, std::string(status.message()));
}

}  // namespace

absl::StatusOr<KafkaRecord> TranslateKafkaRecord(std::string_view value) {
  Q_ASSIGN_OR_RETURN(const KafkaTranslation translation, Translate(value));
  KafkaRecord out{translation.record.SerializeAsString(), {}, translation.text};
  if (translation.in_controlled_shutdown) {
    pb::MetadataRecord change;
    const pb::RegisterBrokerRecord& broker = translation.record.register_broker();
    change.mutable_broker_change()->set_broker_id(broker.broker_id());
    change.mutable_broker_change()->set_broker_epoch(broker.broker_epoch());
    change.mutable_broker_change()->set_in_controlled_shutdown(true);
    out.more = change.SerializeAsString();
  }
  return out;
}

namespace {

// UINT32_MAX: it cannot be read.
uint32_t TypeOf(std::string_view value) {
  Reader in = ReaderOf(value);
  in.Varint();
  const uint32_t type = in.Varint();
  return in.ok() ? type : UINT32_MAX;
}

}  // namespace

bool IsKafkaNoOp(std::string_view value) { return TypeOf(value) == kNoOpType; }

KafkaTransactionStep KafkaTransactionStepOf(std::string_view value) {
  const uint32_t type = TypeOf(value);
  if (type == kBeginTransactionType) return KafkaTransactionStep::kBegin;
  if (type == kEndTransactionType) return KafkaTransactionStep::kEnd;
  return type == kAbortTransactionType ? KafkaTransactionStep::kAbort : KafkaTransactionStep::kNone;
}

bool IsKafkaRecord(std::string_view value) {
  return !value.empty() && static_cast<unsigned char>(value[0]) <= kFrameVersion;
}

absl::StatusOr<raft::VoterSet> ParseKafkaVoters(std::string_view value) {
  Reader in = ReaderOf(value);
  in.Int16();  // version of the record, as in the next function
  std::map<NodeId, raft::Voter> voters;
  for (int64_t left = in.Count(true, 26, false); left > 0 && in.ok(); --left) {
    const NodeId id(in.Int32());
    raft::Voter voter;
    voter.directory = in.Uuid128();
    for (int64_t count = in.Count(true, kMinKafkaEndpointBytes, false); count > 0; --count) {
      KafkaEndpoint endpoint = TakeKafkaEndpoint(in);
      in.SkipTags();
      if (voter.endpoint.host.empty()) voter.endpoint = {std::move(endpoint.host), endpoint.port};
    }
    in.Int16();  // versions of the protocol that it speaks, from and to
    in.Int16();
    in.SkipTags();
    in.SkipTags();
    voters[id] = std::move(voter);
  }
  in.SkipTags();
  if (!in.ExpectEnd().ok()) return Damage("voters", std::string(in.ExpectEnd().message()));
  return raft::VoterSet(std::move(voters));
}

absl::StatusOr<WallMillis> ParseKafkaSnapshotTime(std::string_view value) {
  Reader in = ReaderOf(value);
  in.Int16();
  const WallMillis time = in.Int64();
  if (!in.ok()) return Damage("snapshot header", std::string(in.status().message()));
  return time;
}

}  // namespace quorate
