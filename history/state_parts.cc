#include "history/state_parts.h"

#include <google/protobuf/text_format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <variant>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "history/access_words.h"
#include "metadata/kinds.h"
#include "metadata/quotas.h"
#include "metadata/secrets.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

using Fields = std::vector<PartField>;
using google::protobuf::FieldDescriptor;

std::string DirectoryIdsText(const std::vector<Uuid>& list) {
  return absl::StrJoin(list, ",", [](std::string* out, const Uuid& id) {
    out->append(id.is_zero() ? kUnknownDirectory : id.ToString());
  });
}

StatePath TopicPath(const TopicImage& topic) { return StatePath({"topics", topic.name}); }

StatePath PartitionPath(const TopicImage& topic, PartitionIndex index) {
  return StatePath({"topics", topic.name, std::to_string(index.value())});
}

StatePath BrokerPath(NodeId id) { return StatePath({"brokers", std::to_string(id.value())}); }

const FieldDescriptor* KindField(const EntryKey& key) {
  return pb::MetadataRecord::descriptor()->FindFieldByNumber(key.kind);
}

Fields FieldsOf(const TopicImage& topic) {
  return {{"partitions", "partitions", static_cast<int64_t>(topic.partitions.size())},
          {"topic_id", "id", topic.id.ToString(), /*minor=*/true}};
}

Fields FieldsOf(const PartitionState& state) {
  Fields fields = {
      {"leader", "leader", int64_t{state.leader.value()}},
      {"isr", "ISR", NumbersOf(state.isr)},
      {"replicas", "replicas", NumbersOf(state.replicas)},
      {"elr", "ELR", NumbersOf(state.elr), /*minor=*/state.elr.empty()},
      {"last_known_elr", "last known ELR", NumbersOf(state.last_known_elr), /*minor=*/true},
      {"leader_recovering", "recovering", state.leader_recovering, !state.leader_recovering},
      {"leader_epoch", "leader epoch", int64_t{state.leader_epoch.value()}, /*minor=*/true},
      {"partition_epoch", "partition epoch", int64_t{state.partition_epoch.value()}, true}};
  // Clusters of one disk a broker have nothing to tell here.
  if (!state.directories.empty()) {
    fields.push_back(
        {"directories", "directories", DirectoryIdsText(state.directories), /*minor=*/true});
  }
  if (const auto& kept = state.recovery; !kept.unverified.empty() || !kept.damaged.empty()) {
    fields.push_back(
        {"unverified", "unverified", NumbersOf(kept.unverified), kept.unverified.empty()});
    fields.push_back({"damaged", "corrupt", NumbersOf(kept.damaged), kept.damaged.empty()});
  }
  if (const LeaderEpochRange& skipped = state.recovery.skipped_epochs; !skipped.empty()) {
    fields.push_back({"skipped_epochs", "skipped epochs",
                      absl::StrFormat("%d-%d", skipped.begin.value(), skipped.end.value() - 1),
                      /*minor=*/true});
  }
  if (!state.move.empty()) {
    fields.push_back({"adding", "adding", NumbersOf(state.move.adding), state.move.adding.empty()});
    fields.push_back(
        {"removing", "removing", NumbersOf(state.move.removing), state.move.removing.empty()});
  }
  return fields;
}

Fields FieldsOf(const BrokerImage& broker) {
  std::vector<std::string> listeners;
  for (const BrokerListener& at : broker.listeners) {
    listeners.push_back(absl::StrFormat("%s://%s:%d", at.name, at.host, at.port));
  }
  Fields fields = {
      {"fenced", "fenced", broker.fenced},
      {"in_controlled_shutdown", "stopping", broker.in_controlled_shutdown},
      {"listeners", "listeners", absl::StrJoin(listeners, ",")},
      {"rack", "rack", broker.rack, /*minor=*/broker.rack.empty()},
      {"min_insync_replicas", "min.insync.replicas", int64_t{broker.min_insync_replicas}, true},
      {"broker_epoch", "broker epoch", broker.epoch.value(), /*minor=*/true},
      {"incarnation_id", "incarnation", broker.incarnation.ToString(), /*minor=*/true},
      {"log_directory_ids", "directories", DirectoryIdsText(broker.log_directories), true}};
  if (!broker.failed_directories.empty()) {
    fields.push_back(
        {"failed_directories", "failed directories", DirectoryIdsText(broker.failed_directories)});
  }
  return fields;
}

Fields FieldsOf(const std::string& value) { return {{"value", "", ShownValue(value)}}; }

Fields FieldsOf(const pb::QuotaRecord& record) {
  Fields fields;
  const QuotaValues values = QuotaValuesOf(record);
  for (size_t i = 0; i < values.size(); ++i) {
    const std::string name(kQuotaKeys[i]);
    const bool is_set = values[i] > 0;
    fields.push_back({name, name, is_set ? QuotaValueText(values[i]) : "unset", /*minor=*/!is_set});
  }
  return fields;
}

Fields FieldsOf(const pb::DeletedTopicRecord& topic) {
  return {{"name", "topic", topic.name()},
          {"partitions", "partitions", int64_t{topic.partitions_size()}},
          {"deleted_ms", "deleted at", topic.deleted_ms(), /*minor=*/true},
          {"kept_until_ms", "kept until", topic.kept_until_ms(), /*minor=*/true}};
}

// Of an entry of a flat kind: the fields of its message but for its name.
Fields FieldsOfEntry(const EntryKey& key, std::string bytes) {
  const bool has_secrets = BlankSecrets(bytes);
  pb::MetadataRecord record;
  // Replay parsed it, but what only a later version knows is blanked as well.
  if (!record.ParseFromString(bytes)) return {};
  if (record.has_deleted_topic()) return FieldsOf(record.deleted_topic());
  if (record.has_quota()) return FieldsOf(record.quota());
  const auto& message = record.GetReflection()->GetMessage(record, KindField(key));
  const auto* reflection = message.GetReflection();
  Fields fields;
  for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
    const FieldDescriptor* field = message.GetDescriptor()->field(i);
    const std::string& name = field->name();
    if (IsSecret(field) || name == "gone") continue;  // what is gone has no entry
    if (record.has_delegation_token() && field->is_repeated()) {
      fields.push_back({name, name, absl::StrJoin(record.delegation_token().renewers(), ",")});
    } else if (field->is_repeated() || field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) {
      fields.push_back({name, name, message.ShortDebugString()});
    } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_INT32) {
      fields.push_back({name, name, int64_t{reflection->GetInt32(message, field)}});
    } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_INT64) {
      const int64_t number = reflection->GetInt64(message, field);
      fields.push_back({name, name, number, /*minor=*/number == 0});
    } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_BOOL) {
      const bool value = reflection->GetBool(message, field);
      const bool is_usual = !value && (name == "superseded" || name == "normalized");
      fields.push_back({name, name, value, /*minor=*/is_usual});
    } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
      const std::string text = reflection->GetString(message, field);
      if (text != key.name) fields.push_back({name, name, text});
    } else {
      std::string text;
      google::protobuf::TextFormat::PrintFieldValueToString(message, field, -1, &text);
      fields.push_back({name, name, text});
    }
  }
  if (has_secrets) {
    fields.push_back({"secrets", "secrets", std::string(kHidden), /*minor=*/true, true});
  }
  return fields;
}

PartChange Whole(PartChange::Kind kind, StatePath path, Fields fields) {
  PartChange change{std::move(path), kind, {}};
  for (PartField& field : fields) change.fields.push_back({std::move(field), std::nullopt});
  return change;
}

// Some fields are left out while they are empty: `to` gets those that `from` has.
void AddEmpty(const Fields& from, Fields* to) {
  for (const PartField& field : from) {
    if (field.name != "adding" && field.name != "removing" && field.name != "failed_directories") {
      continue;
    }
    const auto is_it = [&field](const PartField& other) { return other.name == field.name; };
    if (std::any_of(to->begin(), to->end(), is_it)) continue;
    std::visit([](auto& value) { value = {}; }, to->emplace_back(field).value);
  }
}

// Collects the changes that a path covers.
class Comparison {
 public:
  explicit Comparison(const StatePath& path) : path_(path) {}

  // Each side as it is there; nullopt: it is not.
  void Compare(StatePath path, std::optional<Fields> before, std::optional<Fields> after) {
    if (!path_.Covers(path) || (!before && !after)) return;
    if (!before || !after) {
      const auto kind = after ? PartChange::Kind::kCreated : PartChange::Kind::kRemoved;
      changes_.push_back(
          Whole(kind, std::move(path), after ? *std::move(after) : *std::move(before)));
      return;
    }
    AddEmpty(*before, &*after);
    AddEmpty(*after, &*before);
    PartChange change{std::move(path), PartChange::Kind::kChanged, {}};
    for (PartField& now : *after) {
      const auto old = std::find_if(before->begin(), before->end(),
                                    [&now](const PartField& was) { return was.name == now.name; });
      if (old == before->end() || (old->value == now.value && !now.secret)) continue;
      now.minor = now.minor && old->minor;
      change.fields.push_back({std::move(now), std::move(old->value)});
    }
    if (!change.fields.empty()) changes_.push_back(std::move(change));
  }

  // Partitions of a topic that came or went as a whole.
  void Partitions(const TopicImage& topic, bool gone) {
    if (path_.parts().size() < 3) return;
    for (const auto& [index, state] : topic.partitions) {
      std::optional<Fields> there = FieldsOf(state);
      std::optional<Fields> before = gone ? std::exchange(there, std::nullopt) : std::nullopt;
      Compare(PartitionPath(topic, index), std::move(before), std::move(there));
    }
  }

  std::vector<PartChange> Take() { return std::move(changes_); }

 private:
  const StatePath& path_;
  std::vector<PartChange> changes_;
};

template <typename Thing>
std::optional<Fields> FieldsIfThere(const Thing* thing) {
  return thing == nullptr ? std::nullopt : std::optional(FieldsOf(*thing));
}

void CompareTopics(const MetadataImage& before, const MetadataImage& after,
                   const MetadataDelta& delta, Comparison* out) {
  for (const Uuid& id : delta.topics_deleted) {
    const TopicImage* topic = before.FindTopic(id);
    if (topic == nullptr) continue;
    out->Compare(TopicPath(*topic), FieldsOf(*topic), std::nullopt);
    out->Partitions(*topic, /*gone=*/true);
  }
  for (const Uuid& id : delta.topics_created) {
    const TopicImage* topic = after.FindTopic(id);
    if (topic == nullptr) continue;
    out->Compare(TopicPath(*topic), std::nullopt, FieldsOf(*topic));
    out->Partitions(*topic, /*gone=*/false);
  }
  std::set<Uuid> grown;
  for (const auto& [id, index] : delta.partitions) {
    const TopicImage* topic = after.FindTopic(id);
    const TopicImage* old = before.FindTopic(id);
    if (topic == nullptr || old == nullptr) continue;
    if (old->partitions.size() != topic->partitions.size() && grown.insert(id).second) {
      out->Compare(TopicPath(*topic), FieldsOf(*old), FieldsOf(*topic));
    }
    out->Compare(PartitionPath(*topic, index), FieldsIfThere(old->FindPartition(index)),
                 FieldsIfThere(topic->FindPartition(index)));
  }
}

void CompareConfigs(const ConfigResource& resource, const ConfigMap* before, const ConfigMap* after,
                    Comparison* out) {
  std::map<std::string, std::pair<std::optional<Fields>, std::optional<Fields>>> keys;
  if (before != nullptr) {
    for (const auto& [key, value] : *before) keys[key].first = FieldsOf(value);
  }
  if (after != nullptr) {
    for (const auto& [key, value] : *after) {
      auto& [was, now] = keys[key];
      now = FieldsOf(value);
      // Different hidden values look the same.
      if (was && ShownValue(value) != value && before->find(key)->second != value)
        now->front().secret = true;
    }
  }
  for (auto& [key, sides] : keys) {
    out->Compare(ConfigPath(resource, key), std::move(sides.first), std::move(sides.second));
  }
}

}  // namespace

std::string ToString(const PartValue& value) {
  if (const bool* truth = std::get_if<bool>(&value)) return *truth ? "yes" : "no";
  if (const int64_t* number = std::get_if<int64_t>(&value)) {
    return *number == -1 ? "none" : std::to_string(*number);
  }
  if (const auto* ids = std::get_if<std::vector<int32_t>>(&value)) {
    return ids->empty() ? "none" : absl::StrJoin(*ids, ",");
  }
  const std::string& text = std::get<std::string>(value);
  return text.empty() ? "-" : text;
}

std::vector<StatePart> PartsAt(const MetadataImage& image, const StatePath& path) {
  std::vector<StatePart> parts;
  const auto add = [&](StatePath at, Fields fields) {
    if (path.Covers(at)) parts.push_back({std::move(at), std::move(fields)});
  };
  const bool group = path.parts().size() < 2;
  for (const auto& [name, id] : image.topic_ids()) {
    const TopicImage& topic = *image.FindTopic(id);
    if (!path.Covers(TopicPath(topic)) && !TopicPath(topic).Covers(path)) continue;
    add(TopicPath(topic), FieldsOf(topic));
    if (group) continue;
    for (const auto& [index, state] : topic.partitions) {
      add(PartitionPath(topic, index), FieldsOf(state));
    }
  }
  for (const auto& [id, broker] : image.brokers()) add(BrokerPath(id), FieldsOf(broker));
  const bool of_things = group && !path.parts().empty() && path.parts()[0] != "configs";
  for (const auto& [resource, configs] : image.configs()) {
    if (of_things) break;
    for (const auto& [key, value] : configs) add(ConfigPath(resource, key), FieldsOf(value));
  }
  if (image.next_producer_id() > ProducerId(0)) {
    add(StatePath({"producer_ids"}), {{"next", "next", image.next_producer_id().value()}});
  }
  for (const auto& [key, record] : image.entries()) {
    add(StatePath({KindField(key)->name(), key.name}), FieldsOfEntry(key, record));
  }
  return parts;
}

std::vector<std::string> NamesBelow(const MetadataImage& image, const StatePath& path) {
  const size_t depth = path.parts().size();
  if (depth == 0) {
    std::vector<std::string> roots = StatePath::Roots();
    std::erase_if(roots, [&image](const std::string& root) {
      const FieldDescriptor* const field = pb::MetadataRecord::descriptor()->FindFieldByName(root);
      if (field == nullptr || root == "producer_ids") return false;
      const auto kind = static_cast<pb::MetadataRecord::RecordCase>(field->number());
      return FindKind(kind)->level == kNeverWritten && !HasEntryOfKind(image, kind);
    });
    return roots;
  }
  std::vector<std::string> names;
  std::set<std::string> owners;
  const auto add = [&](const StatePath& at) {
    if (at.parts().size() <= depth || at.parts()[0] != path.parts()[0] || !path.Covers(at)) return;
    if (const std::string owner = OwnerAt(at); !owner.empty()) {
      owners.insert(owner);
      return;
    }
    const std::string& name = at.parts()[depth];
    if (names.empty() || names.back() != name) names.push_back(name);
  };
  for (const StatePart& part : PartsAt(image, path)) add(part.path);
  names.insert(names.end(), owners.begin(), owners.end());
  return names;
}

std::vector<PartChange> ChangesIn(const MetadataImage& before, const MetadataImage& after,
                                  const MetadataDelta& delta, const StatePath& path) {
  Comparison out(path);
  for (NodeId id : delta.brokers) {
    out.Compare(BrokerPath(id), FieldsIfThere(before.FindBroker(id)),
                FieldsIfThere(after.FindBroker(id)));
  }
  CompareTopics(before, after, delta, &out);
  for (const ConfigResource& resource : delta.configs) {
    CompareConfigs(resource, before.configs().Find(resource), after.configs().Find(resource), &out);
  }
  if (delta.producer_ids) {
    const auto fields = [](const MetadataImage& image) {
      return Fields{{"next", "next", image.next_producer_id().value()}};
    };
    out.Compare(StatePath({"producer_ids"}), fields(before), fields(after));
  }
  for (const EntryKey& key : delta.entries) {
    const auto fields = [&key](const MetadataImage& image) {
      const std::string* entry = image.entries().Find(key);
      return entry == nullptr ? std::nullopt : std::optional(FieldsOfEntry(key, *entry));
    };
    out.Compare(StatePath({KindField(key)->name(), key.name}), fields(before), fields(after));
  }
  return out.Take();
}

const FieldChange* FindField(const PartChange& change, std::string_view name) {
  const auto found = std::ranges::find_if(
      change.fields, [name](const FieldChange& field) { return field.now.name == name; });
  return found == change.fields.end() ? nullptr : &*found;
}

bool HasOnlyMinorFields(const PartChange& change) {
  return std::ranges::all_of(change.fields, [](const FieldChange& one) { return one.now.minor; });
}

std::string InWords(const PartChange& change) {
  if (std::string text = AccessChangeText(change); !text.empty()) return text;
  const bool setting = change.fields.size() == 1 && change.fields[0].now.words.empty();
  if (setting && change.kind != PartChange::Kind::kChanged) {
    const std::string value = ToString(change.fields[0].now.value);
    return change.kind == PartChange::Kind::kCreated ? "set to " + value : "removed; was " + value;
  }
  const bool all_minor = HasOnlyMinorFields(change);
  std::vector<std::string> words;
  for (const FieldChange& field : change.fields) {
    if (field.now.minor && !all_minor) continue;
    std::string text = field.now.words + (field.now.words.empty() ? "" : " ");
    if (field.before) text += ToString(*field.before) + " -> ";
    words.push_back(text + ToString(field.now.value));
  }
  const std::string list = absl::StrJoin(words, ", ");
  if (change.kind == PartChange::Kind::kCreated) return "created: " + list;
  return change.kind == PartChange::Kind::kRemoved ? "deleted; was: " + list : list;
}

}  // namespace quorate
