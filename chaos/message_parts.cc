#include "chaos/message_parts.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "base/check.h"
#include "proto/kafka/api_notes.h"
#include "proto/kafka/writer.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;
using kafka::FieldSchema;
using kafka::FieldType;
using kafka::PartsPlace;
using kafka::StructSchema;
using kafka::Tree;

using Path = std::vector<std::string>;

Path Names(std::string_view path) {
  return absl::StrSplit(std::string(path), '/', absl::SkipEmpty());
}

// An API without a place: the answer has one error.
const PartsPlace& PlaceOf(ApiKey api, int16_t version) {
  static constexpr PartsPlace kWhole{};
  const auto places = kafka::AllPartsPlaces();
  const auto it = std::find_if(places.begin(), places.end(), [=](const PartsPlace& place) {
    return place.key == api && place.first_version <= version && version <= place.last_version;
  });
  return it == places.end() ? kWhole : *it;
}

// One word for what different messages call by different names; empty for fields that do not say
// which part this is.
std::string_view KeyOf(std::string_view field) {
  static constexpr std::pair<std::string_view, std::string_view> kKeys[] = {
      {"Name", "Topic"},
      {"Topic", "Topic"},
      {"TopicName", "Topic"},
      {"TopicNames", "Topic"},
      {"TopicId", "TopicId"},
      {"Index", "Partition"},
      {"Partition", "Partition"},
      {"PartitionId", "Partition"},
      {"PartitionIndex", "Partition"},
      {"PartitionIndexes", "Partition"},
      {"Partitions", "Partition"},
      {"Groups", "GroupId"},
      {"GroupIds", "GroupId"},
      {"GroupsNames", "GroupId"},
      {"GroupId", "GroupId"},
      {"Key", "Key"},
      {"CoordinatorKeys", "Key"},
      {"TransactionalId", "TransactionalId"},
      {"TransactionalIds", "TransactionalId"},
      {"ResourceType", "ResourceType"},
      {"ResourceName", "ResourceName"},
      {"ProducerId", "ProducerId"},
  };
  const auto* it = std::find_if(std::begin(kKeys), std::end(kKeys),
                                [field](const auto& key) { return key.first == field; });
  return it == std::end(kKeys) ? "" : it->second;
}

struct Field {
  const FieldSchema* schema;
  Tree* tree;
};

// Of the field of this name. REQUIRES: there is one.
size_t IndexOf(const StructSchema& schema, std::string_view name) {
  const auto it = std::find_if(schema.fields.begin(), schema.fields.end(),
                               [name](const FieldSchema& field) { return field.name == name; });
  QCHECK(it != schema.fields.end());
  return static_cast<size_t>(it - schema.fields.begin());
}

Field Find(const StructSchema& schema, Tree& tree, std::string_view name) {
  const size_t i = IndexOf(schema, name);
  return {&schema.fields[i], &tree.parts[i]};
}

// What a field adds to the part that its structure stands for.
void Describe(std::string_view name, const Tree& value, const TopicNames& names, Call::Part* part) {
  const std::string_view key = KeyOf(name);
  if (key == "Topic" && !value.null && !value.bytes.empty()) part->topic = value.bytes;
  if (key == "Partition") part->partition = static_cast<int32_t>(value.number);
  // Messages that name topics have no id, or the same one's.
  if (key != "TopicId" || !part->topic.empty()) return;
  if (const auto it = names.find(value.bytes); it != names.end()) part->topic = it->second;
}

// The part that an element of `array` stands for, within `outer`.
Call::Part PartOf(const FieldSchema& array, const Tree& element, const TopicNames& names,
                  Call::Part outer) {
  if (array.type != FieldType::kStruct) {
    Describe(array.name, element, names, &outer);
    return outer;
  }
  for (size_t i = 0; i < array.of->fields.size(); ++i) {
    if (!array.of->fields[i].is_array) {
      Describe(array.of->fields[i].name, element.parts[i], names, &outer);
    }
  }
  return outer;
}

void SetError(const StructSchema& schema, kafka::KafkaError error, Tree* tree) {
  if (error == kafka::KafkaError::kNone) return;  // a success that the broker never saw
  // With an error Kafka's brokers say -1 here, and clients believe any other number.
  static constexpr std::string_view kUnknown[] = {
      "BaseOffset", "HighWatermark", "LowWatermark", "CommittedOffset", "NodeId", "Port"};
  for (size_t i = 0; i < schema.fields.size(); ++i) {
    const std::string_view name = schema.fields[i].name;
    if (name == "ErrorCode" || name == "PartitionErrorCode") {
      tree->parts[i].number = kafka::Code(error);
    } else if (std::find(std::begin(kUnknown), std::end(kUnknown), name) != std::end(kUnknown)) {
      tree->parts[i].number = -1;
    } else if (name == "CurrentLeader") {  // share responses default to broker 0
      for (Tree& number : tree->parts[i].parts) number.number = -1;
    } else if (name == "ErrorMessage") {
      tree->parts[i].null = false;
      tree->parts[i].bytes = "asked for by a rule of quorate chaos";
    }
  }
}

// Gives `to` the fields of `from`, an element of `array`, that say which part it is.
void CopyKeys(const FieldSchema& array, const Tree& from, const StructSchema& schema, Tree* to) {
  const auto copy = [&](std::string_view name, const Tree& value) {
    for (size_t i = 0; i < schema.fields.size(); ++i) {
      if (KeyOf(name).empty() || KeyOf(schema.fields[i].name) != KeyOf(name)) continue;
      if (!schema.fields[i].is_array) to->parts[i] = value;
    }
  };
  if (array.type != FieldType::kStruct) return copy(array.name, from);
  for (size_t i = 0; i < array.of->fields.size(); ++i) {
    if (!array.of->fields[i].is_array) copy(array.of->fields[i].name, from.parts[i]);
  }
}

bool HaveSameKeys(const StructSchema& schema, const Tree& a, const Tree& b) {
  for (size_t i = 0; i < schema.fields.size(); ++i) {
    const FieldSchema& field = schema.fields[i];
    if (!field.is_array && !KeyOf(field.name).empty() && a.parts[i] != b.parts[i]) return false;
  }
  return true;
}

// Refuse, Join and Spoil from the `depth`th array of their paths on.
struct Refuser {
  const Path from;
  const Path to;
  const TopicNames& names;
  const PartFilter& struck;
  const kafka::KafkaError error;

  void Run(const StructSchema& request_schema, Tree* request, const StructSchema& answer_schema,
           Tree* answer, size_t depth, const Call::Part& outer) const {
    if (depth == to.size()) return SetError(answer_schema, error, answer);
    const Field asked = Find(request_schema, *request, from[depth]);
    const Field answered = Find(answer_schema, *answer, to[depth]);
    const bool last = depth + 1 == to.size();
    std::vector<Tree> left;
    for (Tree& element : asked.tree->parts) {
      const Call::Part part = PartOf(*asked.schema, element, names, outer);
      Tree reply = DefaultElement(*answered.schema);
      CopyKeys(*asked.schema, element, *answered.schema->of, &reply);
      if (last && !struck(part)) {
        left.push_back(std::move(element));
        continue;
      }
      if (last) {
        SetError(*answered.schema->of, error, &reply);
      } else {
        Run(*asked.schema->of, &element, *answered.schema->of, &reply, depth + 1, part);
        if (!Find(*asked.schema->of, element, from[depth + 1]).tree->parts.empty()) {
          left.push_back(std::move(element));
        }
        if (Find(*answered.schema->of, reply, to[depth + 1]).tree->parts.empty()) continue;
      }
      answered.tree->parts.push_back(std::move(reply));
    }
    asked.tree->parts = std::move(left);
  }
};

void JoinFrom(const Path& path, size_t depth, const StructSchema& schema, Tree more, Tree* answer) {
  if (depth == path.size()) return;
  const Field from = Find(schema, more, path[depth]);
  const Field to = Find(schema, *answer, path[depth]);
  to.tree->null = false;
  for (Tree& element : from.tree->parts) {
    auto& parts = to.tree->parts;
    const auto same = std::find_if(parts.begin(), parts.end(), [&](const Tree& known) {
      return HaveSameKeys(*to.schema->of, known, element);
    });
    if (same == parts.end()) {
      parts.push_back(std::move(element));
    } else {
      JoinFrom(path, depth + 1, *to.schema->of, std::move(element), &*same);
    }
  }
}

struct Spoiler {
  const Path path;
  const TopicNames& names;
  const PartFilter& struck;
  const kafka::KafkaError error;

  void Run(const StructSchema& schema, Tree* answer, size_t depth, const Call::Part& outer) const {
    if (depth == path.size()) return SetError(schema, error, answer);
    const Field array = Find(schema, *answer, path[depth]);
    for (Tree& element : array.tree->parts) {
      const Call::Part part = PartOf(*array.schema, element, names, outer);
      if (depth + 1 < path.size()) {
        Run(*array.schema->of, &element, depth + 1, part);
      } else if (struck(part)) {
        Tree reply = DefaultElement(*array.schema);
        CopyKeys(*array.schema, element, *array.schema->of, &reply);
        SetError(*array.schema->of, error, &reply);
        element = std::move(reply);
      }
    }
  }
};

void AddIfNamed(const Tree& value, std::vector<std::string>* to) {
  if (!value.null && !value.bytes.empty()) to->push_back(value.bytes);
}

// Collects what a structure and all within it name.
void Collect(const StructSchema& schema, const Tree& tree, int16_t version, const TopicNames& names,
             const Call::Part& outer, Call* call) {
  for (size_t i = 0; i < schema.fields.size(); ++i) {
    const FieldSchema& field = schema.fields[i];
    const Tree& value = tree.parts[i];
    if (!field.In(version)) continue;
    const bool is_text = field.type == FieldType::kString;
    const std::span<const Tree> elements =
        field.is_array ? std::span<const Tree>(value.parts) : std::span<const Tree>(&value, 1);
    if (is_text && KeyOf(field.name) == "GroupId") {
      for (const Tree& element : elements) AddIfNamed(element, &call->groups);
    } else if (is_text && (KeyOf(field.name) == "TransactionalId" ||
                           field.name == "V3AndBelowTransactionalId")) {
      for (const Tree& element : elements) AddIfNamed(element, &call->transactional_ids);
    }
    if (!field.is_array) continue;
    const bool topics =
        field.name.find("Topic") != std::string_view::npos && !field.name.starts_with("Forgotten");
    const bool partitions = !outer.topic.empty() && field.name.starts_with("Partition");
    for (const Tree& element : elements) {
      const bool is_part = topics || partitions;
      const Call::Part part = is_part ? PartOf(field, element, names, outer) : outer;
      const size_t known = call->parts.size();
      if (field.type == FieldType::kStruct) {
        Collect(*field.of, element, version, names, part, call);
      }
      if (is_part && call->parts.size() == known) call->parts.push_back(part);
    }
  }
}

}  // namespace

std::string NameOfTopic(const TopicNames& names, const std::string& name, const Uuid& id) {
  if (!name.empty()) return name;
  kafka::Writer bytes;
  bytes.Uuid128(id);
  const auto it = names.find(bytes.ToString());
  return it == names.end() ? "" : it->second;
}

Call CallOf(ApiKey api, int16_t version, const Tree& request, const TopicNames& names) {
  Call call;
  call.api = api;
  const StructSchema& schema = RequestSchema(api);
  Collect(schema, request, version, names, {}, &call);
  if (api != ApiKey::kFindCoordinator) return call;
  const auto value = [&](std::string_view name) -> const Tree& {
    return request.parts[IndexOf(schema, name)];
  };
  std::vector<std::string> keys;
  if (version < 4) AddIfNamed(value("Key"), &keys);
  for (const Tree& key : value("CoordinatorKeys").parts) AddIfNamed(key, &keys);
  const bool transactions = value("KeyType").number == 1;
  (transactions ? call.transactional_ids : call.groups) = std::move(keys);
  return call;
}

bool CanRefuse(ApiKey api) { return PlaceOf(api, INT16_MAX).request != kafka::kAsAnswered; }

Refusal Refuse(ApiKey api, int16_t version, const TopicNames& names, const PartFilter& struck,
               kafka::KafkaError error, Tree* request) {
  const PartsPlace& place = PlaceOf(api, version);
  const Refuser refuser{Names(place.request), Names(place.answer), names, struck, error};
  const StructSchema& schema = RequestSchema(api);
  Refusal refusal{DefaultTree(ResponseSchema(api))};
  refuser.Run(schema, request, ResponseSchema(api), &refusal.answer, 0, {});
  refusal.complete =
      refuser.from.empty() || Find(schema, *request, refuser.from[0]).tree->parts.empty();
  return refusal;
}

bool IsShareSessionError(ApiKey api, kafka::KafkaError error) {
  using enum kafka::KafkaError;
  return (api == ApiKey::kShareFetch || api == ApiKey::kShareAcknowledge) &&
         (error == kShareSessionNotFound || error == kInvalidShareSessionEpoch ||
          error == kShareSessionLimitReached);
}

Tree ErrorResponse(ApiKey api, kafka::KafkaError error) {
  Tree response = DefaultTree(ResponseSchema(api));
  SetError(ResponseSchema(api), error, &response);
  return response;
}

void Join(ApiKey api, int16_t version, const Tree& more, Tree* answer) {
  JoinFrom(Names(PlaceOf(api, version).answer), 0, ResponseSchema(api), more, answer);
}

void Spoil(ApiKey api, int16_t version, const TopicNames& names, const PartFilter& struck,
           kafka::KafkaError error, Tree* answer) {
  const Spoiler spoiler{Names(PlaceOf(api, version).answer), names, struck, error};
  spoiler.Run(ResponseSchema(api), answer, 0, {});
}

}  // namespace quorate::chaos
