#include "diagnosis/topic_stakes.h"

#include <algorithm>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/configs.h"
#include "admin/group_view.h"
#include "admin/log_dirs.h"
#include "admin/records.h"
#include "admin/topics.h"
#include "admin/transactions.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/findings.h"
#include "history/moment.h"

namespace quorate {
namespace {

// Groups that are asked for their place; each costs some requests.
constexpr size_t kMostGroups = 100;
constexpr WallMillis kAtWorkMs = 5 * 60 * 1000;

int64_t Limit(const std::map<std::string, std::string>& configs, const char* key) {
  const auto found = configs.find(key);
  int64_t value = -1;
  return found != configs.end() && absl::SimpleAtoi(found->second, &value) ? value : -1;
}

bool IsLess(int64_t a, int64_t b) { return a >= 0 && (b < 0 || a < b); }

// Which producers wrote lately, by id: any replica tells.
std::set<int64_t> ProducersAt(BrokerClients& clients, int32_t broker,
                              const std::vector<PartitionName>& partitions, WallMillis since) {
  std::set<int64_t> ids;
  const auto answer = DescribeProducers(clients.At(broker), partitions);
  if (!answer.ok() || answer->topics.size() != 1) return ids;
  for (const auto& partition : answer->topics[0].partitions) {
    for (const auto& producer : partition.active_producers) {
      if (producer.last_timestamp >= since) ids.insert(producer.producer_id);
    }
  }
  return ids;
}

void AddReaders(BrokerClients& clients, const std::string& topic, TopicStakes* stakes) {
  std::vector<std::string> missing;
  for (const GroupView& view : ViewGroups(clients, kMostGroups).Take(&missing)) {
    const bool reads = std::ranges::any_of(
        view.positions, [&topic](const auto& entry) { return entry.first.first == topic; });
    if (!reads) continue;
    TopicStakes::Reader& reader = stakes->readers[view.id];
    for (const auto& [name, position] : view.positions) {
      if (name.first == topic) reader.behind += position.lag();
    }
    reader.members =
        static_cast<size_t>(std::ranges::count_if(view.members, [&topic](const auto& member) {
          return std::ranges::any_of(member.partitions,
                                     [&topic](const auto& name) { return name.first == topic; });
        }));
  }
  stakes->all_groups_asked = missing.empty();
  AddGaps(std::move(missing), &stakes->missing);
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
  std::string text = ms < 0 ? "forever" : SpanText(ms);
  if (bytes >= 0) text += absl::StrFormat(", at most %s a partition", SizeText(bytes));
  return text;
}

std::string Excess::Text() const {
  std::vector<std::string> parts;
  const auto add = [&parts](int64_t count, std::string_view thing, const char* what) {
    if (count > 0) parts.push_back(Counted(count, thing) + (count == 1 ? " is " : " are ") + what);
  };
  add(records, "record", "too old for that");
  add(too_large, "partition", "too large");
  return absl::StrJoin(parts, ", ");
}

absl::StatusOr<Excess> ExcessOf(BrokerClients& clients,
                                const std::vector<PartitionName>& partitions,
                                const KeepRules& before, const KeepRules& now, WallMillis time) {
  Excess excess;
  if (IsLess(now.ms, before.ms)) {
    std::map<PartitionName, GroupPlace> ends;
    for (const PartitionName& name : partitions) ends[name];
    Q_RETURN_IF_ERROR(ReadEnds(clients, &ends).Take(&excess.missing));
    // The first record that is young enough, by either rule.
    Q_ASSIGN_OR_RETURN(const auto kept,
                       OffsetsSince(clients, partitions, time - now.ms).Take(&excess.missing));
    const int64_t long_ago = before.ms < 0 ? 0 : std::max<int64_t>(time - before.ms, 0);
    Q_ASSIGN_OR_RETURN(const auto kept_before,
                       OffsetsSince(clients, partitions, long_ago).Take(&excess.missing));
    for (const auto& [name, position] : ends) {
      if (position.end < 0) continue;
      const auto first = [&name, &position](const std::map<PartitionName, int64_t>& offsets) {
        const auto found = offsets.find(name);
        return found == offsets.end() || found->second < 0 ? position.end : found->second;
      };
      excess.records += std::max<int64_t>(first(kept) - first(kept_before), 0);
    }
  }
  if (IsLess(now.bytes, before.bytes) && !partitions.empty()) {
    std::set<PartitionName> large;
    const std::string& topic = partitions.front().first;
    for (const ReplicaSize& replica : ReplicaSizesOf(clients, topic).Take(&excess.missing)) {
      if (replica.bytes > now.bytes) large.emplace(topic, replica.partition);
    }
    for (const PartitionName& name : partitions) excess.too_large += large.contains(name);
  }
  return excess;
}

absl::StatusOr<TopicStakes> StakesOf(BrokerClients& clients, const std::string& topic) {
  TopicStakes stakes;
  Q_ASSIGN_OR_RETURN(const TopicMetadata metadata, MetadataOfTopic(clients, topic));
  for (const auto& one : metadata.partitions)
    stakes.partitions.emplace_back(topic, one.partition_index);
  const std::vector<PartitionName>& partitions = stakes.partitions;
  std::map<PartitionName, GroupPlace> ends;
  for (const PartitionName& name : partitions) ends[name];
  Q_RETURN_IF_ERROR(ReadEnds(clients, &ends).Take(&stakes.missing));
  for (const auto& [name, position] : ends) {
    stakes.records += std::max<int64_t>(position.end - position.begin, 0);
  }
  Q_ASSIGN_OR_RETURN(stakes.last_write, NewestRecord(clients, partitions).Take(&stakes.missing));
  const WallMillis now = clients.clock().WallNow();
  std::set<int64_t> producers;
  for (const auto& [broker, address] : clients.brokers()) {
    producers.merge(ProducersAt(clients, broker, partitions, now - kAtWorkMs));
  }
  for (const ReplicaSize& one : ReplicaSizesOf(clients, topic).Take(&stakes.missing)) {
    if (one.oldest > 0 && (stakes.oldest == 0 || one.oldest < stakes.oldest))
      stakes.oldest = one.oldest;
  }
  stakes.producers = static_cast<int>(producers.size());
  AddReaders(clients, topic, &stakes);
  return stakes;
}

absl::StatusOr<KeepConfigs> KeepConfigsOf(BrokerClients& clients, const std::string& topic) {
  Q_ASSIGN_OR_RETURN(const auto described,
                     DescribeConfigs(clients, kTopicResource, topic,
                                     {{"cleanup.policy", "retention.bytes", "retention.ms"}}));
  KeepConfigs configs;
  for (const DescribedConfig& config : described) {
    configs.values[config.name] = config.value.value_or("");
  }
  return configs;
}

std::vector<std::string> InWords(const TopicStakes& stakes, WallMillis now) {
  std::vector<std::string> lines;
  const char* const bound = stakes.missing.empty() ? "" : "at least ";
  std::string records = bound + Counted(stakes.records, "record");
  if (stakes.records > 0 && stakes.oldest > 0) {
    records += ", the oldest from " + TimeText(stakes.oldest);
  }
  lines.push_back(std::move(records));
  if (stakes.last_write >= 0) {
    std::string written = absl::StrFormat(
        "last write %s ago", SpanText(std::max<WallMillis>(now - stakes.last_write, 0)));
    if (stakes.producers > 0) {
      written += "; " + Counted(stakes.producers, "active idempotent producer");
    }
    lines.push_back(std::move(written));
  }
  for (const auto& [group, reader] : stakes.readers) {
    const std::string members = reader.members == 0
                                    ? "no members"
                                    : Counted(static_cast<int64_t>(reader.members), "member");
    lines.push_back(absl::StrFormat("consumed by group %s: %s, lag %s%d", group, members, bound,
                                    reader.behind));
  }
  if (stakes.readers.empty() && stakes.all_groups_asked) lines.push_back("consumed by no group");
  if (!stakes.all_groups_asked) lines.push_back("some groups could not be checked");
  return lines;
}

}  // namespace quorate
