#include "chaos/verify/outage_log.h"

#include <fnmatch.h>

#include <algorithm>
#include <ranges>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"

namespace quorate::verify {
namespace {

// Brokers learn of a change at different times, so their samples can alternate.
constexpr Micros kSameOutage = Millis(3000);
// For the same reason, a topic that a sample lacks may return.
constexpr Micros kForgetTopicAfter = Millis(60'000);
constexpr Micros kLeastConfigAge = Millis(5000);
constexpr Micros kConfigAgePerTopic = Millis(10);

std::string BrokersWere(const std::vector<int32_t>& ids) {
  return absl::StrFormat("broker%s %s %s", ids.size() > 1 ? "s" : "", absl::StrJoin(ids, " and "),
                         ids.size() > 1 ? "were" : "was");
}

}  // namespace

void OutageLog::OnMetadata(const kafka::MetadataResponse& response, MonoTime now) {
  sampled_at_ = now;
  listed_.clear();
  for (const auto& broker : response.brokers) listed_.insert(broker.node_id);
  partitions_ = 0;
  for (const auto& said : response.topics) {
    const std::string name = said.name.value_or("");
    const auto excludes = [&](const std::string& one) {
      return fnmatch(one.c_str(), name.c_str(), 0) == 0;
    };
    if (said.partitions.empty() || std::ranges::any_of(excluded_, excludes)) continue;
    Topic& topic = topics_[name];
    if (topic.id != said.topic_id) {
      for (auto& [index, partition] : topic.partitions) Close(partition, now);
      topic = Topic();
    }
    topic.id = said.topic_id;
    topic.seen_at = now;
    partitions_ += std::ssize(said.partitions);
    for (const auto& one : said.partitions) {
      const auto [entry, is_new] = topic.partitions.try_emplace(one.partition_index);
      Partition& partition = entry->second;
      if (is_new && has_begun_) partition.accepted_until = now + kTimeForNewPartition;
      // Without IDs, a lower epoch may also be that of a new topic with the same name.
      if (one.leader_epoch < partition.leader_epoch && !topic.id.is_zero()) continue;
      // The minimum may have changed, and now it can decide.
      topic.is_urgent |= one.isr_nodes.size() < partition.isr.size();
      partition.leader = one.leader_id;
      partition.leader_epoch = one.leader_epoch;
      partition.replicas = one.replica_nodes;
      partition.isr = one.isr_nodes;
      if (const size_t count = one.replica_nodes.size();
          is_kafka_ || count == one.isr_nodes.size() || count < partition.replication_factor)
        partition.replication_factor = count;
    }
  }
  std::erase_if(topics_, [&](const auto& one) {
    return now - one.second.seen_at > kForgetTopicAfter &&
           std::ranges::none_of(one.second.partitions, [](const auto& partition) {
             return partition.second.health != Health::kAvailable;
           });
  });
}

std::vector<std::string> OutageLog::TopicsToDescribe(size_t limit, MonoTime now) const {
  const Micros max_age = std::max(kLeastConfigAge, kConfigAgePerTopic * topics());
  std::vector<std::string> urgent;
  std::vector<std::string> old;
  for (const auto& [name, topic] : topics_) {
    if (topic.seen_at != sampled_at_ || topic.described_at >= sampled_at_) continue;
    if (topic.is_urgent) {
      urgent.push_back(name);
    } else if (now - topic.described_at >= max_age) {
      old.push_back(name);
    }
  }
  urgent.insert(urgent.end(), old.begin(), old.end());
  urgent.resize(std::min(urgent.size(), limit));
  return urgent;
}

void OutageLog::SetMinIsr(const std::string& topic, std::optional<size_t> min_isr, MonoTime now) {
  const auto known = topics_.find(topic);
  if (known == topics_.end()) return;
  known->second.described_at = now;
  known->second.is_urgent = false;
  if (min_isr.has_value()) known->second.min_isr = min_isr;
}

OutageLog::Health OutageLog::HealthOf(const Topic& topic, const Partition& partition,
                                      const std::set<int32_t>& down) const {
  const auto in_sync = static_cast<size_t>(std::ranges::count_if(
      partition.isr, [&](int32_t id) { return listed_.contains(id) && !down.contains(id); }));
  if (partition.leader < 0 || in_sync == 0) return Health::kOffline;
  return in_sync < std::min(topic.min_isr.value_or(1), partition.replication_factor)
             ? Health::kUnderMinIsr
             : Health::kAvailable;
}

std::string OutageLog::CauseOf(const Topic& topic, const Partition& partition,
                               const std::set<int32_t>& down) const {
  std::vector<int32_t> away;
  std::vector<int32_t> behind;
  for (const int32_t id : std::set(partition.replicas.begin(), partition.replicas.end())) {
    if (!listed_.contains(id) || down.contains(id)) {
      away.push_back(id);
    } else if (std::ranges::count(partition.isr, id) == 0) {
      behind.push_back(id);
    }
  }
  std::vector<std::string> causes;
  if (!away.empty()) causes.push_back(BrokersWere(away) + " away");
  if (!behind.empty()) causes.push_back(BrokersWere(behind) + " not in sync");
  return absl::StrFormat(
      "%s (replication factor %d%s)",
      causes.empty() ? "the metadata named no leader" : absl::StrJoin(causes, ", and "),
      partition.replicas.size(),
      topic.min_isr ? absl::StrFormat(", min.insync.replicas=%d", *topic.min_isr) : "");
}

void OutageLog::Close(Partition& partition, MonoTime now) {
  partition.health = Health::kAvailable;
  if (!partition.episode.has_value()) return;
  Outage& outage = episodes_[*partition.episode].outage;
  if (std::exchange(outage.is_open, false)) outage.end = now;
}

void OutageLog::Judge(const std::set<int32_t>& down, MonoTime now) {
  for (auto& [name, topic] : topics_) {
    for (auto& [index, partition] : topic.partitions) {
      if (topic.seen_at != sampled_at_) {
        // With ZooKeeper, a partition loses its leader while its topic is deleted.
        if (partition.health == Health::kOffline && partition.episode &&
            std::ranges::all_of(partition.replicas,
                                [&](int32_t id) { return listed_.contains(id); }))
          episodes_[*partition.episode].counts = false;
        Close(partition, now);
        continue;
      }
      const Health health = HealthOf(topic, partition, down);
      if (health != partition.health) Close(partition, now);
      partition.health = health;
      partition.accepted = now >= partition.accepted_until ? Health::kAvailable
                                                           : std::min(partition.accepted, health);
      if (!has_begun_ || health <= partition.accepted) continue;
      const bool is_offline = health == Health::kOffline;
      const Episode* const last = partition.episode ? &episodes_[*partition.episode] : nullptr;
      const bool continues =
          last != nullptr && last->outage.is_offline == is_offline &&
          (last->outage.is_open || (last->counts && now - last->outage.end <= kSameOutage));
      if (!continues) {
        if (episodes_.size() == kMaxEpisodes) continue;
        partition.episode = episodes_.size();
        episodes_.push_back(
            {{is_offline, name, {index}, CauseOf(topic, partition, down), now, now}});
      }
      Episode& episode = episodes_[*partition.episode];
      episode.outage.is_open = true;
      episode.counts |= HealthOf(topic, partition, {}) > partition.accepted ||
                        now - episode.outage.begin >= kLeastInferred;
    }
  }
}

void OutageLog::Begin() {
  has_begun_ = true;
  for (auto& [name, topic] : topics_) {
    for (auto& [index, partition] : topic.partitions) {
      partition.isr_at_begin = partition.isr;
      partition.accepted = partition.health;
      if (partition.health != Health::kAvailable)
        unavailable_before_.push_back(PartitionName{name, index}.ToString());
    }
  }
}

std::map<int32_t, int64_t> OutageLog::Lagging() const {
  std::map<int32_t, int64_t> lagging;
  for (const Topic& topic : topics_ | std::views::values) {
    if (topic.seen_at != sampled_at_) continue;
    for (const Partition& partition : topic.partitions | std::views::values) {
      for (const int32_t id : partition.isr_at_begin) {
        if (std::ranges::count(partition.replicas, id) > std::ranges::count(partition.isr, id))
          ++lagging[id];
      }
    }
  }
  return lagging;
}

void OutageLog::Describe(MonoTime now, Observation* observation) const {
  std::map<std::tuple<MonoTime, std::string, bool, MonoTime, std::string>, Outage> alike;
  for (const auto& [one, counts] : episodes_) {
    if (!counts) continue;
    const MonoTime end = one.is_open ? now : one.end;
    const auto [entry, is_new] =
        alike.try_emplace({one.begin, one.topic, one.is_offline, end, one.cause}, one);
    entry->second.end = end;
    if (!is_new) entry->second.partitions.push_back(one.partitions.front());
  }
  for (const Outage& outage : alike | std::views::values) observation->outages.push_back(outage);
  observation->lagging = Lagging();
  const auto name_some = [observation](const char* text, const char* noun,
                                       const std::vector<std::string>& names) {
    if (names.empty()) return;
    observation->not_checked.push_back(absl::StrFormat(
        "%s: %s, such as %s", text, Counted(std::ssize(names), noun), names.front()));
  };
  std::vector<std::string> undescribed;
  for (const auto& [name, topic] : topics_) {
    if (!topic.min_isr && topic.seen_at == sampled_at_) undescribed.push_back(name);
  }
  name_some("min.insync.replicas, where the test could not read a topic's configs", "topic",
            undescribed);
  name_some("partitions that were offline or below min.insync.replicas before the test",
            "partition", unavailable_before_);
}

}  // namespace quorate::verify
