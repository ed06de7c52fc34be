#include "history/change_summary.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <string_view>
#include <utility>
#include <variant>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "history/access_words.h"
#include "history/partition_tally.h"
#include "metadata/schema_registry.h"

namespace quorate {
namespace {

constexpr size_t kMaxNamedChanges = 3;  // of one decision, besides its partitions
constexpr size_t kMaxNamedConfigs = 2;  // of a new topic
constexpr size_t kMaxValueBytes = 60;
constexpr size_t kMaxWordsBytes = 160;

// What belongs to a topic that a decision created or deleted.
struct WholeTopic {
  std::vector<std::string> configs;  // "retention.ms=1000", of a new topic
  bool is_restored = false;
};
using WholeTopics = std::map<std::string, WholeTopic>;

// Never cuts inside a UTF-8 sequence.
std::string Abridged(std::string text, size_t max_bytes) {
  if (text.size() <= max_bytes) return text;
  while (max_bytes > 0 && (static_cast<unsigned char>(text[max_bytes]) & 0xc0) == 0x80) --max_bytes;
  return text.substr(0, max_bytes) + "...";
}

std::string ShortValue(const PartValue& value) { return Abridged(ToString(value), kMaxValueBytes); }

// Empty if the change lacks the field.
std::string ValueOfField(const PartChange& change, std::string_view name) {
  const FieldChange* const field = FindField(change, name);
  return field == nullptr ? "" : ToString(field->now.value);
}

bool SetsFlag(const PartChange& change, std::string_view name, bool value) {
  const FieldChange* const field = FindField(change, name);
  return field != nullptr && field->now.value == PartValue(value);
}

// The topic whose creation or deletion may include `change`; empty if there is none.
std::string OwningTopicOf(const PartChange& change) {
  const std::vector<std::string>& parts = change.path.parts();
  if (parts[0] == "deleted_topic") return ValueOfField(change, "name");
  return parts[0] == "configs" && parts[1] == "topics" ? parts[2] : "";
}

WholeTopics WholeTopicsIn(const std::vector<PartChange>& changes) {
  WholeTopics topics;
  for (const PartChange& change : changes) {
    const std::vector<std::string>& parts = change.path.parts();
    if (parts[0] == "topics" && parts.size() == 2 && change.kind != PartChange::Kind::kChanged)
      topics.try_emplace(parts[1]);
  }
  for (const PartChange& change : changes) {
    const auto topic = topics.find(OwningTopicOf(change));
    if (topic == topics.end()) continue;
    const bool is_removal = change.kind == PartChange::Kind::kRemoved;
    if (change.path.parts()[0] == "deleted_topic") {
      topic->second.is_restored |= is_removal;
    } else if (!is_removal) {
      topic->second.configs.push_back(change.path.parts().back() + "=" +
                                      ShortValue(change.fields[0].now.value));
    }
  }
  return topics;
}

ChangePhrase PlainPhrase(const PartChange& change) {
  return {"", change.path.ToShortString(), ": " + Abridged(InWords(change), kMaxWordsBytes),
          change.path};
}

ChangePhrase TopicPhrase(const PartChange& change, const WholeTopics& topics) {
  const std::string& name = change.path.parts()[1];
  const FieldChange* const partitions = FindField(change, "partitions");
  const int64_t count = std::get<int64_t>(partitions->now.value);
  if (change.kind == PartChange::Kind::kChanged) {
    return {"grew topic ", name,
            absl::StrFormat(" from %s to %d partitions", ToString(*partitions->before), count),
            change.path};
  }
  std::string facts = Counted(count, "partition");
  if (change.kind == PartChange::Kind::kRemoved)
    return {"deleted topic ", name, " (" + facts + ")", change.path};
  const WholeTopic& topic = topics.at(name);
  if (topic.configs.size() > kMaxNamedConfigs) {
    facts += ", " + Counted(std::ssize(topic.configs), "config");
  } else if (!topic.configs.empty()) {
    facts += ", " + absl::StrJoin(topic.configs, ", ");
  }
  return {topic.is_restored ? "restored topic " : "created topic ", name, " (" + facts + ")",
          change.path};
}

ChangePhrase BrokerPhrase(const PartChange& change) {
  const auto phrase = [&change](const char* lead, const char* tail = "") {
    return ChangePhrase{lead, "broker " + change.path.parts()[1], tail, change.path};
  };
  if (change.kind == PartChange::Kind::kRemoved) return phrase("unregistered ");
  if (FindField(change, "broker_epoch") != nullptr) return phrase("registered ");
  if (SetsFlag(change, "fenced", true)) return phrase("fenced ");
  if (SetsFlag(change, "fenced", false)) return phrase("unfenced ");
  if (SetsFlag(change, "in_controlled_shutdown", true)) return phrase("began to shut down ");
  return PlainPhrase(change);
}

ChangePhrase ConfigPhrase(const PartChange& change) {
  const std::vector<std::string>& parts = change.path.parts();
  const ConfigResource resource = ConfigResourceAt(change.path);
  std::string subject = "topic " + resource.name;
  if (resource.type == ConfigResourceType::kGroup) subject = "group " + resource.name;
  if (resource.type == ConfigResourceType::kBroker)
    subject = resource.name.empty() ? "all brokers" : "broker " + resource.name;
  const FieldChange& field = change.fields[0];
  const std::string value = ShortValue(field.now.value);
  const StatePath configs({parts[0], parts[1], parts[2]});
  if (change.kind == PartChange::Kind::kRemoved)
    return {"removed " + parts[3] + " from ", subject, " (was " + value + ")", configs};
  return {absl::StrFormat("set %s=%s on ", parts[3], value), subject,
          field.before ? " (was " + ShortValue(*field.before) + ")" : "", configs};
}

// Of an entry of a flat kind (metadata/kinds.h).
ChangePhrase EntryPhrase(const PartChange& change) {
  if (std::string text = AccessChangeText(change); !text.empty())
    return {"", std::move(text), "", change.path};
  const std::string& root = change.path.parts()[0];
  const std::string& key = change.path.parts().back();
  const bool is_removal = change.kind == PartChange::Kind::kRemoved;
  if (root == "deleted_topic" && is_removal)
    return {"purged deleted topic ", ValueOfField(change, "name"), "", change.path};
  if (root == "drain")
    return {is_removal ? "stopped draining " : "began to drain ", "broker " + key, "", change.path};
  if (root == "disks") return {"updated the disks of ", "broker " + key, "", change.path};
  if (root == "cluster_time") return {"set the ", "cluster time", "", change.path};
  if (root == "feature_level" && !is_removal)
    return {"set feature ", key, " to level " + ValueOfField(change, "level"), change.path};
  if (root == "schema_registry" && FindField(change, "owner") != nullptr) {
    return {"set the owner of ", std::string(kSchemasTopic),
            " to " + absl::AsciiStrToLower(ValueOfField(change, "owner")), change.path};
  }
  return PlainPhrase(change);
}

ChangePhrase PhraseOfChange(const PartChange& change, const WholeTopics& topics) {
  const std::string& root = change.path.parts()[0];
  if (root == "topics") return TopicPhrase(change, topics);
  if (root == "brokers") return BrokerPhrase(change);
  return root == "configs" ? ConfigPhrase(change) : EntryPhrase(change);
}

}  // namespace

std::vector<ChangePhrase> SummarizeChanges(const std::vector<PartChange>& changes) {
  const WholeTopics topics = WholeTopicsIn(changes);
  std::vector<ChangePhrase> phrases;
  int64_t unnamed = 0;
  std::vector<const PartChange*> partitions;
  for (const PartChange& change : changes) {
    const std::vector<std::string>& parts = change.path.parts();
    if (parts[0] == "topics" && parts.size() == 3) {
      // A new partition is a part of its topic's change.
      if (IsPartitionUpdate(change)) partitions.push_back(&change);
    } else if (topics.contains(OwningTopicOf(change))) {
      continue;
    } else if (phrases.size() < kMaxNamedChanges) {
      phrases.push_back(PhraseOfChange(change, topics));
    } else {
      ++unnamed;
    }
  }
  if (unnamed > 0) phrases.push_back({.lead = Counted(unnamed, "more change")});
  // A single leader change is what the reader is looking for, so it is named.
  const auto changes_leader = [](const PartChange* one) {
    return FindField(*one, "leader") != nullptr;
  };
  if (std::ranges::count_if(partitions, changes_leader) == 1) {
    const auto only = std::ranges::find_if(partitions, changes_leader);
    phrases.push_back(PlainPhrase(**only));
    partitions.erase(only);
  }
  if (partitions.size() == 1 && !HasOnlyMinorFields(*partitions[0])) {
    phrases.push_back(PlainPhrase(*partitions[0]));
  } else if (!partitions.empty()) {
    PartitionTally tally;
    for (const PartChange* const change : partitions) tally.Add(*change);
    phrases.push_back(tally.Phrase());
  }
  return phrases;
}

std::string ToString(const std::vector<ChangePhrase>& phrases) {
  return absl::StrJoin(phrases, "; ",
                       [](std::string* out, const ChangePhrase& one) { *out += one.text(); });
}

}  // namespace quorate
