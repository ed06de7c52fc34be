#include "broker/handlers/any_request_fixture.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <variant>

#include "base/check.h"
#include "proto/kafka/header.h"
#include "proto/kafka/message_tree.h"

namespace quorate::testing {
namespace {

using kafka::FieldSchema;
using kafka::FieldType;
using kafka::StructSchema;
using kafka::Tree;

// Numbers without which a request would be about something else, or wrong in itself.
const std::map<std::string_view, int64_t> kNumbers = {
    {"Acks", -1}, {"ReplicaId", -1}, {"ResourceType", 2}, {"ElectionType", 0}};

// Kafka's schemas mark them as entities: entityType.
const std::map<std::string_view, ResourceType> kNaming = {
    {"GroupId", ResourceType::kGroup},
    {"GroupIds", ResourceType::kGroup},
    {"SubscribedTopicNames", ResourceType::kTopic},
    {"Groups", ResourceType::kGroup},
    {"GroupsNames", ResourceType::kGroup},
    {"ResourceName", ResourceType::kTopic},
    {"Topic", ResourceType::kTopic},
    {"TopicName", ResourceType::kTopic},
    {"TopicNames", ResourceType::kTopic},
    {"TransactionalId", ResourceType::kTransactionalId},
    {"TransactionalIds", ResourceType::kTransactionalId},
    {"V3AndBelowTransactionalId", ResourceType::kTransactionalId},
};

const std::set<std::string_view> kNamingNothing = {
    "Path",
    "ClientSoftwareName",
    "ClientSoftwareVersion",
    "ClusterId",
    "CommittedMetadata",
    "ConfigurationKeys",
    "EntityName",
    "EntityType",
    "Feature",
    "GroupInstanceId",
    "Host",
    "HostFilter",
    "InstanceId",
    "Match",
    "Mechanism",
    "MemberId",
    "Name",  // where it is not a topic's
    "Principal",
    "ProcessId",
    "SubtopologyId",
    "PrincipalFilter",
    "ProtocolName",
    "ProtocolType",
    "RackId",
    "Reason",
    "ResourceNameFilter",
    "ServerAssignor",
    "SubscribedTopicRegex",  // its matches are authorized later
    "StateFilters",
    "StatesFilter",
    "TransactionalIdPattern",
    "TypesFilter",
    "User",
    "Value",
};

class Maker {
 public:
  Maker(int16_t version, const Subjects& subjects, AnyRequest* out)
      : version_(version), subjects_(subjects), out_(out) {}

  // `of_topics`: it is an element of a list of topics.
  Tree Make(const StructSchema& schema, bool of_topics) {
    Tree tree = kafka::DefaultTree(schema);
    const bool by_id =
        Has(schema, {"TopicId"}) && (subjects_.prefers_ids || !Has(schema, {"Name", "Topic"}));
    for (size_t i = 0; i < schema.fields.size(); ++i) {
      const FieldSchema& field = schema.fields[i];
      // Nobody asks for what a session is to forget.
      if (!field.In(version_) || field.name.starts_with("Forgotten")) continue;
      if (field.name == "ClientTags") continue;  // its Key is not that of FindCoordinator
      if (!field.is_array) {
        Fill(field, of_topics, by_id, &tree.parts[i]);
        continue;
      }
      Tree element = kafka::DefaultElement(field);
      Fill(field, of_topics, by_id, &element);
      tree.parts[i] = Tree();
      tree.parts[i].parts.push_back(std::move(element));
    }
    return tree;
  }

 private:
  // Whether the version has one of these fields.
  bool Has(const StructSchema& schema, const std::set<std::string_view>& names) const {
    return std::any_of(schema.fields.begin(), schema.fields.end(), [&](const FieldSchema& field) {
      return names.contains(field.name) && field.In(version_);
    });
  }

  void Fill(const FieldSchema& field, bool of_topics, bool by_id, Tree* value) {
    if (field.type == FieldType::kStruct) {
      if (field.is_array || !field.MayBeNull(version_)) {
        *value = Make(*field.of, field.name.find("Topic") != std::string_view::npos);
      }
    } else if (field.type == FieldType::kString) {
      FillText(field, of_topics, by_id, value);
    } else if (field.type == FieldType::kRecords) {
      *value = Tree();
      value->bytes = subjects_.batch;
    } else if (field.name == "TopicId" && by_id) {
      value->bytes = subjects_.topic_id.ToBytes();
      if (!subjects_.topic_id.is_zero()) out_->named.emplace(ResourceType::kTopic, subjects_.topic);
    } else if (const auto number = kNumbers.find(field.name); number != kNumbers.end()) {
      value->number = number->second;
    } else if (field.name == "KeyType") {
      value->number = subjects_.key_type;
    }
  }

  void FillText(const FieldSchema& field, bool of_topics, bool by_id, Tree* value) {
    const std::optional<ResourceType> type = NamedBy(field.name, of_topics);
    if (!type && !kNamingNothing.contains(field.name)) out_->strange.emplace(field.name);
    if (!type) {
      // SyncGroup needs both of them, though they may be null.
      if (field.name == "ProtocolType" || field.name == "ProtocolName") *value = Tree();
      return;
    }
    if (by_id && *type == ResourceType::kTopic) {
      value->null = field.MayBeNull(version_);
      return;
    }
    *value = Tree();
    value->bytes = *type == ResourceType::kTopic   ? subjects_.topic
                   : *type == ResourceType::kGroup ? subjects_.group
                                                   : subjects_.transactional_id;
    out_->named.emplace(*type, value->bytes);
  }

  std::optional<ResourceType> NamedBy(std::string_view field, bool of_topics) const {
    if (field == "Name" && of_topics) return ResourceType::kTopic;
    if (field == "Key" || field == "CoordinatorKeys") {
      return subjects_.key_type == 0 ? ResourceType::kGroup : ResourceType::kTransactionalId;
    }
    const auto found = kNaming.find(field);
    return found == kNaming.end() ? std::nullopt : std::make_optional(found->second);
  }

  const int16_t version_;
  const Subjects& subjects_;
  AnyRequest* const out_;
};

void Collect(const StructSchema& schema, const Tree& tree, std::set<kafka::KafkaError>* errors) {
  for (size_t i = 0; i < schema.fields.size(); ++i) {
    const FieldSchema& field = schema.fields[i];
    const Tree& value = tree.parts[i];
    if (field.type == FieldType::kStruct && field.is_array) {
      for (const Tree& element : value.parts) Collect(*field.of, element, errors);
    } else if (field.name.ends_with("ErrorCode") && value.number != 0) {
      errors->insert(kafka::ErrorFromCode(static_cast<int16_t>(value.number)));
    }
  }
}

}  // namespace

AnyRequest MakeAnyRequest(kafka::ApiKey api, int16_t version, Subjects subjects) {
  AnyRequest request;
  // It has a field for ids from version 10 on, and takes them from 12 on.
  if (api == kafka::ApiKey::kMetadata && version < 12) subjects.prefers_ids = false;
  const Tree tree = Maker(version, subjects, &request).Make(kafka::RequestSchema(api), false);
  kafka::RequestHeader header;
  header.api_key = static_cast<int16_t>(api);
  header.api_version = version;
  kafka::Writer out;
  kafka::EncodeRequestHeader(out, header);
  kafka::EncodeRequest(out, api, version, tree);
  for (const OutPiece& piece : out.Finish()) request.frame += std::get<SharedBytes>(piece).view();
  return request;
}

std::set<kafka::KafkaError> ErrorsIn(kafka::ApiKey api, int16_t version, const std::string& frame) {
  kafka::Reader in(SharedBytes::Copy(frame.substr(4)));
  QCHECK(kafka::DecodeResponseHeader(in, api, version).ok());
  const auto answer = kafka::DecodeResponse(in, api, version);
  QCHECK(answer.ok());
  std::set<kafka::KafkaError> errors;
  Collect(kafka::ResponseSchema(api), *answer, &errors);
  return errors;
}

}  // namespace quorate::testing
