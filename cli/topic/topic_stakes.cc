#include "cli/topic/topic_stakes.h"

#include <algorithm>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/config/described_configs.h"
#include "cli/why/why.h"
#include "cluster/topic_metadata.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/findings.h"
#include "history/moment.h"
#include "proto/kafka/messages/describe_producers.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate {
namespace {

// Groups that are asked for their place; each costs some requests.
constexpr size_t kMostGroups = 100;
constexpr WallMillis kAtWorkMs = 5 * 60 * 1000;
constexpr int8_t kOfTopic = 1;  // DescribeConfigs' source of a topic's own value

int64_t Limit(const std::map<std::string, std::string>& configs, const char* key) {
  const auto found = configs.find(key);
  int64_t value = -1;
  return found != configs.end() && absl::SimpleAtoi(found->second, &value) ? value : -1;
}

bool IsLess(int64_t a, int64_t b) { return a >= 0 && (b < 0 || a < b); }

absl::StatusOr<std::vector<PartitionName>> PartitionsOf(BrokerClients& clients,
                                                        const std::string& topic) {
  Q_ASSIGN_OR_RETURN(AdminClient* const any, clients.Any());
  Q_ASSIGN_OR_RETURN(const auto answer, MetadataOf(*any, {topic}, clients.timeout_ms()));
  if (answer.topics.size() != 1) return absl::DataLossError("the answer does not name the topic");
  Q_RETURN_IF_ERROR(CheckCode(answer.topics[0].error_code));
  std::vector<PartitionName> partitions;
  for (const auto& partition : answer.topics[0].partitions) {
    partitions.emplace_back(topic, partition.partition_index);
  }
  return partitions;
}

// Which producers wrote lately, by id: any replica tells.
std::set<int64_t> ProducersAt(BrokerClients& clients, int32_t broker,
                              const std::vector<PartitionName>& partitions, WallMillis since) {
  std::set<int64_t> ids;
  const auto client = clients.At(broker);
  if (!client.ok()) return ids;
  kafka::DescribeProducersRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = partitions.front().first;
  for (const auto& [name, number] : partitions) topic.partition_indexes.push_back(number);
  const auto answer = (*client)->Call(request, clients.timeout_ms());
  if (!answer.ok() || answer->topics.size() != 1) return ids;
  for (const auto& partition : answer->topics[0].partitions) {
    for (const auto& producer : partition.active_producers) {
      if (producer.last_timestamp >= since) ids.insert(producer.producer_id);
    }
  }
  return ids;
}

void AddReaders(BrokerClients& clients, const std::string& topic, TopicStakes* stakes) {
  size_t asked = 0;
  for (const auto& [broker, address] : clients.brokers()) {
    const auto groups = GroupsAt(clients, broker);
    if (!groups.ok()) {
      stakes->all_groups_asked = false;
      continue;
    }
    for (const auto& [group, state] : *groups) {
      if (++asked > kMostGroups) {
        stakes->all_groups_asked = false;
        return;
      }
      const absl::StatusOr<GroupView> view = ViewGroup(clients, group);
      if (!view.ok()) continue;  // it is gone
      const bool reads = std::ranges::any_of(
          view->positions, [&topic](const auto& entry) { return entry.first.first == topic; });
      if (!reads) continue;
      TopicStakes::Reader& reader = stakes->readers[group];
      for (const auto& [name, position] : view->positions) {
        if (name.first == topic) reader.behind += position.lag();
      }
      reader.members =
          static_cast<size_t>(std::ranges::count_if(view->members, [&topic](const auto& member) {
            return std::ranges::any_of(member.partitions,
                                       [&topic](const auto& name) { return name.first == topic; });
          }));
    }
  }
}

}  // namespace

KeepRules KeepRules::Of(const std::map<std::string, std::string>& configs) {
  const auto policy = configs.find("cleanup.policy");
  const bool deletes =
      policy == configs.end() || policy->second.find("delete") != std::string::npos;
  if (!deletes) return {};
  return {Limit(configs, "retention.ms"), Limit(configs, "retention.bytes")};
}

bool KeepRules::KeepLessThan(const KeepRules& other) const {
  return IsLess(ms, other.ms) || IsLess(bytes, other.bytes);
}

std::string KeepRules::Text() const {
  std::string text = ms < 0 ? "for ever" : SpanText(ms);
  if (bytes >= 0) text += absl::StrFormat(", at most %s a partition", SizeText(bytes));
  return text;
}

std::string Excess::Text() const {
  std::vector<std::string> parts;
  if (records > 0) parts.push_back(absl::StrFormat("%d records are too old for that", records));
  if (too_large > 0) parts.push_back(absl::StrFormat("%d partitions are too large", too_large));
  return absl::StrJoin(parts, ", ");
}

absl::StatusOr<Excess> ExcessOf(BrokerClients& clients,
                                const std::vector<PartitionName>& partitions,
                                const KeepRules& before, const KeepRules& now, WallMillis time) {
  Excess excess;
  if (IsLess(now.ms, before.ms)) {
    std::map<PartitionName, GroupPlace> ends;
    for (const PartitionName& name : partitions) ends[name];
    Q_RETURN_IF_ERROR(ReadEnds(clients, &ends));
    // The first record that is young enough, by either rule.
    Q_ASSIGN_OR_RETURN(const auto kept, OffsetsSince(clients, partitions, time - now.ms));
    const int64_t long_ago = before.ms < 0 ? 0 : std::max<int64_t>(time - before.ms, 0);
    Q_ASSIGN_OR_RETURN(const auto kept_before, OffsetsSince(clients, partitions, long_ago));
    for (const auto& [name, position] : ends) {
      if (position.end < 0) continue;
      const auto first = [&name, &position](const std::map<PartitionName, int64_t>& offsets) {
        const auto found = offsets.find(name);
        return found == offsets.end() || found->second < 0 ? position.end : found->second;
      };
      excess.records += std::max<int64_t>(first(kept) - first(kept_before), 0);
    }
  }
  if (IsLess(now.bytes, before.bytes)) {
    std::map<PartitionName, int64_t> sizes;
    for (const auto& [broker, address] : clients.brokers()) {
      const auto disks = DisksAt(clients, broker);
      if (!disks.ok()) continue;
      for (const auto& directory : disks->directories()) {
        for (const auto& partition : directory.partitions()) {
          int64_t& size = sizes[{partition.topic(), partition.partition()}];
          size = std::max(size, partition.size_bytes());
        }
      }
    }
    excess.too_large = std::ranges::count_if(partitions, [&](const PartitionName& name) {
      const auto size = sizes.find(name);
      return size != sizes.end() && size->second > now.bytes;
    });
  }
  return excess;
}

absl::StatusOr<TopicStakes> StakesOf(BrokerClients& clients, const std::string& topic) {
  TopicStakes stakes;
  Q_ASSIGN_OR_RETURN(stakes.partitions, PartitionsOf(clients, topic));
  const std::vector<PartitionName>& partitions = stakes.partitions;
  std::map<PartitionName, GroupPlace> ends;
  for (const PartitionName& name : partitions) ends[name];
  Q_RETURN_IF_ERROR(ReadEnds(clients, &ends));
  for (const auto& [name, position] : ends) {
    stakes.records += std::max<int64_t>(position.end - position.begin, 0);
  }
  Q_ASSIGN_OR_RETURN(stakes.last_write, NewestRecord(clients, partitions));
  const WallMillis now = PosixClock().WallNow();
  std::set<int64_t> producers;
  for (const auto& [broker, address] : clients.brokers()) {
    producers.merge(ProducersAt(clients, broker, partitions, now - kAtWorkMs));
    const auto disks = DisksAt(clients, broker);
    if (!disks.ok()) continue;
    for (const auto& directory : disks->directories()) {
      for (const auto& partition : directory.partitions()) {
        const WallMillis oldest = partition.oldest_ms();
        if (partition.topic() != topic || oldest <= 0) continue;
        stakes.oldest = stakes.oldest == 0 ? oldest : std::min(stakes.oldest, oldest);
      }
    }
  }
  stakes.producers = static_cast<int>(producers.size());
  AddReaders(clients, topic, &stakes);
  return stakes;
}

absl::StatusOr<KeepConfigs> KeepConfigsOf(BrokerClients& clients, const std::string& topic) {
  Q_ASSIGN_OR_RETURN(AdminClient* const any, clients.Any());
  Q_ASSIGN_OR_RETURN(const auto described,
                     DescribeConfigs(*any, kTopicResource, topic, clients.timeout_ms(),
                                     {{"cleanup.policy", "retention.bytes", "retention.ms"}}));
  KeepConfigs configs;
  for (const DescribedConfig& config : described) {
    const std::string value = config.value.value_or("");
    configs.values[config.name] = value;
    std::string& other = configs.without_own[config.name] = value;
    const auto& synonyms = config.synonyms;
    if (synonyms.size() > 1 && synonyms[0].source == kOfTopic) {
      other = synonyms[1].value.value_or("");
    }
  }
  return configs;
}

std::vector<std::string> InWords(const TopicStakes& stakes, WallMillis now) {
  std::vector<std::string> lines;
  std::string records = absl::StrFormat("%d records", stakes.records);
  if (stakes.records > 0 && stakes.oldest > 0) {
    records += ", the oldest of " + TimeText(stakes.oldest);
  }
  lines.push_back(std::move(records));
  if (stakes.last_write >= 0) {
    std::string written = absl::StrFormat(
        "written to %s ago", SpanText(std::max<WallMillis>(now - stakes.last_write, 0)));
    if (stakes.producers > 0) {
      written += "; " + Counted(stakes.producers, "idempotent producer") + " at work";
    }
    lines.push_back(std::move(written));
  }
  for (const auto& [group, reader] : stakes.readers) {
    const std::string members = reader.members == 0
                                    ? "no members now"
                                    : Counted(static_cast<int64_t>(reader.members), "member");
    lines.push_back(absl::StrFormat("read by %s: %s, lag %d", group, members, reader.behind));
  }
  if (stakes.readers.empty() && stakes.all_groups_asked) lines.push_back("read by no group");
  if (!stakes.all_groups_asked) lines.push_back("not all groups were asked whether they read it");
  return lines;
}

}  // namespace quorate
