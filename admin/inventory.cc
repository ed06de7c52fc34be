#include "admin/inventory.h"

#include <fnmatch.h>

#include <algorithm>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "admin/acls.h"
#include "admin/configs.h"
#include "admin/group_view.h"
#include "admin/quotas.h"
#include "admin/topics.h"
#include "base/printable.h"
#include "proto/kafka/messages/offset_fetch.h"
#include "security/rights/acl_text.h"

namespace quorate {
namespace {

using ChangeKind = InventoryChange::Kind;

constexpr int8_t kSourceOfDefaults = 5;
constexpr size_t kTopicsToDescribeAtOnce = 500;
constexpr int16_t kOffsetFetchOfOneGroup = 7;
constexpr char kAclSettings[] = "acls";
constexpr char kQuotaSettings[] = "quotas";

bool IsExcludedName(const std::vector<std::string>& patterns, const std::string& name) {
  return std::ranges::any_of(
      patterns, [&](const std::string& one) { return fnmatch(one.c_str(), name.c_str(), 0) == 0; });
}

// Returns whether `status` is OK.
bool WasRead(const absl::Status& status, const std::string& what, Gaps* gaps) {
  if (!status.ok()) gaps->push_back(absl::StrFormat("%s: %s", what, status.message()));
  return status.ok();
}

bool DeletesRecordsSoon(const DescribedConfig& config) {
  const std::string value = config.value.value_or("");
  int64_t limit = -1;
  if (!absl::SimpleAtoi(value, &limit)) return config.name == "cleanup.policy" && value != "delete";
  return limit >= 0 &&
         (config.name == "retention.bytes" || (config.name == "retention.ms" && limit < kDayMs));
}

void ListTopicSettings(BrokerClients& clients, const std::vector<TopicMetadata>& topics,
                       Inventory* inventory, Gaps* gaps) {
  std::map<std::string, const TopicMetadata*> by_name;
  kafka::DescribeConfigsRequest request;
  for (const TopicMetadata& next : topics) {
    auto& resource = request.resources.emplace_back();
    resource.resource_type = kTopicResource;
    resource.resource_name = next.name.value_or("");
    resource.configuration_keys.reset();
    by_name[resource.resource_name] = &next;
    if (request.resources.size() < kTopicsToDescribeAtOnce && &next != &topics.back()) continue;
    const auto response = clients.Send(std::exchange(request, {}));
    if (!WasRead(response.status(), "the configs of topics", gaps)) return;
    for (const auto& result : response->results) {
      const std::string& name = result.resource_name;
      if (!WasRead(CheckCode(result.error_code), "the configs of " + name, gaps) ||
          !by_name.contains(name))
        continue;
      auto& settings = inventory->settings["topic " + name];
      // A partition has more replicas while it is reassigned.
      size_t replicas = SIZE_MAX;
      for (const auto& one : by_name.at(name)->partitions)
        replicas = std::min(replicas, one.replica_nodes.size());
      settings["replication.factor"] = std::to_string(replicas);
      settings["partitions"] = std::to_string(by_name.at(name)->partitions.size());
      for (const DescribedConfig& one : result.configs) {
        if (one.config_source == kSourceTopic && one.value) settings[one.name] = *one.value;
      }
      if (std::ranges::none_of(result.configs, DeletesRecordsSoon))
        inventory->lasting_topics.insert(name);
    }
  }
}

void ListBrokerSettings(BrokerClients& clients, Inventory* inventory, Gaps* gaps) {
  for (const auto& [id, address] : clients.brokers()) {
    const std::string broker = absl::StrFormat("broker %d", id);
    const auto configs = DescribeConfigs(clients.At(id), kBrokerResource, std::to_string(id));
    if (!WasRead(configs.status(), "the configs of " + broker, gaps)) continue;
    auto& settings = inventory->settings[broker];
    for (const DescribedConfig& one : *configs) {
      if (one.config_source != kSourceOfDefaults && !one.is_sensitive && one.value)
        settings[one.name] = *one.value;
    }
  }
}

void ListAclsAndQuotas(BrokerClients& clients, Inventory* inventory, Gaps* gaps) {
  auto acls = ReadAcls(clients, {});
  if (kafka::CarriedError(acls.status()) == kafka::KafkaError::kSecurityDisabled)
    acls = std::vector<Acl>();
  if (WasRead(acls.status(), "ACLs", gaps)) {
    auto& settings = inventory->settings[kAclSettings];
    for (const Acl& one : *acls) {
      settings[absl::StrFormat("%s %s from %s to %s the %s %s '%s'", NameOf(one.permission),
                               one.principal, one.host, NameOf(one.operation), NameOf(one.pattern),
                               NameOf(one.resource), one.name)] = "set";
    }
  }
  const auto quotas = DescribeQuotas(clients, {});
  if (!WasRead(quotas.status(), "quotas", gaps)) return;
  auto& settings = inventory->settings[kQuotaSettings];
  for (const EntityQuotas& one : *quotas) {
    for (size_t type = 0; type < kQuotaKeys.size(); ++type) {
      if (one.values.at(type) == 0) continue;
      settings[absl::StrFormat("%s of %s", kQuotaKeys.at(type), one.entity.Text())] =
          QuotaValueText(one.values.at(type));
    }
  }
}

absl::StatusOr<std::map<PartitionName, int64_t>> CommittedOffsetsOf(BrokerChannel& coordinator,
                                                                    const std::string& group) {
  kafka::OffsetFetchRequest request;
  request.group_id = group;
  request.topics.reset();  // all
  Q_ASSIGN_OR_RETURN(const auto response, coordinator.Send(request, kOffsetFetchOfOneGroup));
  std::map<PartitionName, int64_t> offsets;
  for (const auto& topic : response.topics) {
    for (const auto& one : topic.partitions) {
      Q_RETURN_IF_ERROR(CheckCode(one.error_code));
      if (one.committed_offset >= 0)
        offsets[{topic.name, one.partition_index}] = one.committed_offset;
    }
  }
  return offsets;
}

void ListGroupOffsets(BrokerClients& clients, const std::vector<std::string>& excluded,
                      Inventory* inventory, Gaps* gaps) {
  Gaps missing;
  const GroupList list = ListGroups(clients).Take(&missing);
  inventory->has_all_groups = missing.empty() && list.status.ok();
  AddGaps(std::move(missing), gaps);
  for (const GroupLine& line : list.groups) {
    if (line.type == "Share" || IsExcludedName(excluded, line.id)) continue;
    Inventory::Group& group = inventory->groups[line.id];
    group.has_members = !line.state.empty() && line.state != "Empty" && line.state != "Dead";
    auto offsets = CommittedOffsetsOf(clients.At(line.coordinator), line.id);
    if (WasRead(offsets.status(), "the offsets of group " + line.id, gaps))
      group.committed = *std::move(offsets);
  }
}

// The comparison of two inventories.
class InventoryComparison {
 public:
  InventoryComparison(const Inventory& before, const Inventory& after)
      : before_(before), after_(after) {}

  std::vector<InventoryChange> Run() && {
    for (const auto& [id, group] : before_.groups) CompareGroup(id, group);
    CompareLogs();
    for (const auto& [resource, settings] : before_.settings) {
      if (after_.settings.contains(resource))
        CompareSettings(resource, settings, after_.settings.at(resource));
    }
    return std::move(changes_);
  }

 private:
  using Settings = std::map<std::string, std::string>;

  static std::string NameOfPartition(const PartitionName& name) {
    return absl::StrFormat("%s-%d", name.first, name.second);
  }
  bool Survives(const std::string& topic) const {
    return after_.topics.contains(topic) && after_.topics.at(topic) == before_.topics.at(topic);
  }
  void AddUnread(const std::string& group, const PartitionName& name, int64_t count) {
    if (count <= 0) return;
    unread_topics_.insert(name.first);
    changes_.push_back({ChangeKind::kRecordsRemoved,
                        absl::StrFormat("%s lost %s that group %s had not read",
                                        NameOfPartition(name), Counted(count, "record"), group),
                        "", count, name, group});
  }

  void CompareGroup(const std::string& id, const Inventory::Group& was) {
    const Inventory::Group gone{false, std::map<PartitionName, int64_t>()};
    const bool is_listed = after_.groups.contains(id);
    const Inventory::Group& now = is_listed ? after_.groups.at(id) : gone;
    if (!was.committed || !now.committed || (!is_listed && !after_.has_all_groups)) return;
    int64_t lag = 0;
    int64_t forgotten = 0;
    for (const auto& [name, earlier] : *was.committed) {
      if (!before_.logs.contains(name)) continue;
      const GroupPlace& log = before_.logs.at(name);
      consumed_.insert(name);
      if (!Survives(name.first)) {
        // An active group may have read them meanwhile.
        if (!was.has_members) AddUnread(id, name, log.end - std::max(earlier, log.begin));
      } else if (!now.committed->contains(name)) {
        ++forgotten;
      } else if (const int64_t later = now.committed->at(name); later < earlier) {
        changes_.push_back({ChangeKind::kGroupRewound,
                            absl::StrFormat("the offset of group %s in %s went from %d back to %d",
                                            id, NameOfPartition(name), earlier, later),
                            "", 1, name, id});
      } else if (after_.logs.contains(name)) {
        // Retention keeps deleting ahead of a group that it had already overtaken.
        if (log.begin >= 0 && earlier >= log.begin)
          AddUnread(id, name, after_.logs.at(name).begin - later);
        lag += std::max<int64_t>(after_.logs.at(name).end - later, 0);
      }
    }
    const auto add = [&](const std::string& what) {
      changes_.push_back({ChangeKind::kSetting, "group " + id + " has lost " + what, "groups"});
    };
    if (forgotten > 0) add("its offsets of " + Counted(forgotten, "partition"));
    if (was.has_members && !now.has_members && lag > 0)
      add(absl::StrFormat("all its members, and has a lag of %d", lag));
  }

  void CompareLogs() {
    std::map<std::string, int64_t> deleted;  // records, by topic
    for (const auto& [name, was] : before_.logs) {
      const bool has_records = was.begin >= 0 && was.end > was.begin;
      if (!Survives(name.first)) {
        if (has_records) deleted[name.first] += was.end - was.begin;
      } else if (const auto now = after_.logs.find(name);
                 now != after_.logs.end() && now->second.end >= 0 && now->second.end < was.end) {
        changes_.push_back({ChangeKind::kRecordsRemoved,
                            absl::StrFormat("the end of %s went from offset %d back to %d",
                                            NameOfPartition(name), was.end, now->second.end),
                            "", was.end - now->second.end, name});
      } else if (now != after_.logs.end() && has_records && now->second.begin >= was.end &&
                 before_.lasting_topics.contains(name.first) && !consumed_.contains(name)) {
        changes_.push_back({ChangeKind::kSetting,
                            absl::StrFormat("%s has lost all its %s", NameOfPartition(name),
                                            Counted(was.end - was.begin, "record")),
                            "records"});
      }
    }
    for (const auto& [topic, count] : deleted) {
      if (unread_topics_.contains(topic)) continue;
      const bool is_recreated = after_.topics.contains(topic);
      changes_.push_back(
          {is_recreated ? ChangeKind::kRecordsRemoved : ChangeKind::kTopicDeleted,
           absl::StrFormat("the topic %s was deleted with %s%s", topic, Counted(count, "record"),
                           is_recreated ? ", and created again" : ""),
           "", count, PartitionName(topic, 0)});
    }
  }

  void CompareSettings(const std::string& resource, const Settings& was, const Settings& now) {
    Settings all = was;
    all.insert(now.begin(), now.end());
    for (const auto& [key, any] : all) {
      const std::string earlier = was.contains(key) ? was.at(key) : "not set";
      const std::string later = now.contains(key) ? now.at(key) : "not set";
      if (earlier == later) continue;
      changes_.push_back(
          {ChangeKind::kSetting,
           absl::StrFormat("%s: %s was %s, and is %s", resource, key, earlier, later),
           resource == kAclSettings || resource == kQuotaSettings ? resource : key});
    }
  }

  const Inventory& before_;
  const Inventory& after_;
  std::set<PartitionName> consumed_;     // by a group, whose offsets say what is a loss
  std::set<std::string> unread_topics_;  // that have lost what a group had not read
  std::vector<InventoryChange> changes_;
};

}  // namespace

Partial<absl::StatusOr<Inventory>> TakeInventory(BrokerClients& clients,
                                                 const std::vector<std::string>& excluded) {
  return CollectGaps([&](Gaps* gaps) -> absl::StatusOr<Inventory> {
    Q_ASSIGN_OR_RETURN(kafka::MetadataResponse metadata, MetadataOfAll(clients));
    std::erase_if(metadata.topics, [&](const TopicMetadata& one) {
      return one.partitions.empty() || IsExcludedName(excluded, one.name.value_or(""));
    });
    Inventory inventory;
    for (const TopicMetadata& topic : metadata.topics) {
      const std::string name = topic.name.value_or("");
      inventory.topics[name] = topic.topic_id;
      for (const auto& one : topic.partitions) inventory.logs[{name, one.partition_index}];
    }
    // The logs come first, so that a group is past whatever was deleted after it had read it.
    WasRead(ReadEnds(clients, &inventory.logs).Take(gaps), "the offsets of topics", gaps);
    ListGroupOffsets(clients, excluded, &inventory, gaps);
    ListTopicSettings(clients, metadata.topics, &inventory, gaps);
    ListBrokerSettings(clients, &inventory, gaps);
    ListAclsAndQuotas(clients, &inventory, gaps);
    return inventory;
  });
}

std::vector<InventoryChange> ChangesBetween(const Inventory& before, const Inventory& after) {
  return InventoryComparison(before, after).Run();
}

}  // namespace quorate
