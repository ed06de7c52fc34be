#include "admin/log_dirs.h"

#include <map>
#include <set>
#include <string>
#include <utility>

#include "admin/nodes.h"
#include "base/status_macros.h"
#include "proto/kafka/messages/alter_replica_log_dirs.h"
#include "proto/kafka/messages/describe_log_dirs.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {

absl::StatusOr<std::vector<DiskLoad>> DiskLoadsAt(BrokerChannel& client,
                                                  std::vector<std::string>* failed) {
  Q_ASSIGN_OR_RETURN(const auto answer, DescribeLogDirs(client));
  struct Place {
    size_t disk;
    int64_t bytes;
  };
  std::map<std::pair<std::string, int32_t>, Place> logs, copies;
  std::vector<DiskLoad> disks;
  for (const auto& directory : answer.results) {
    if (directory.error_code != 0 && failed != nullptr) failed->push_back(directory.log_dir);
    if (directory.error_code != 0 || directory.total_bytes <= 0) continue;
    for (const auto& topic : directory.topics) {
      for (const auto& one : topic.partitions) {
        (one.is_future_key ? copies : logs)[{topic.name, one.partition_index}] = {
            disks.size(), one.partition_size};
      }
    }
    disks.push_back({directory.log_dir, directory.total_bytes,
                     directory.total_bytes - directory.usable_bytes, directory.is_cordoned});
  }
  for (const auto& [name, log] : logs) {
    DiskLoad& now = disks[log.disk];
    const auto copy = copies.find(name);
    if (copy == copies.end()) {
      now.replicas.push_back({name.first, name.second, log.bytes});
      continue;
    }
    DiskLoad& then = disks[copy->second.disk];
    then.replicas.push_back({name.first, name.second, log.bytes, now.path, copy->second.bytes});
    then.used_bytes += log.bytes - copy->second.bytes;
    now.used_bytes -= log.bytes;
  }
  return disks;
}

absl::StatusOr<kafka::DescribeLogDirsResponse> DescribeLogDirs(
    BrokerChannel& broker, const std::vector<PartitionName>* only) {
  kafka::DescribeLogDirsRequest request;
  request.topics.reset();
  if (only != nullptr) {
    auto& topics = request.topics.emplace();
    for (const auto& [topic, index] : *only)
      kafka::TopicEntry(topics, topic).partitions.push_back(index);
  }
  return broker.Send(request);
}

BrokerSpace SpaceIn(const kafka::DescribeLogDirsResponse& answer) {
  BrokerSpace space;
  std::set<std::pair<int64_t, int64_t>> disks;  // directories that share one tell the same
  for (const auto& directory : answer.results) {
    if (directory.total_bytes > 0 &&
        disks.emplace(directory.total_bytes, directory.usable_bytes >> 26).second) {
      space.total_bytes += directory.total_bytes;
      space.usable_bytes += directory.usable_bytes;
    }
    for (const auto& topic : directory.topics) {
      for (const auto& partition : topic.partitions) {
        space.replicas[{topic.name, partition.partition_index}] = partition.partition_size;
      }
    }
  }
  return space;
}

Partial<std::vector<ReplicaSize>> ReplicaSizesOf(BrokerClients& clients, const std::string& topic) {
  return CollectGaps([&](Gaps* gaps) -> std::vector<ReplicaSize> {
    pb::NodeQuestion question;
    question.mutable_describe_disks();
    std::vector<ReplicaSize> sizes;
    for (const auto& [id, response] : AskBrokers(clients, question, "sizes").Take(gaps)) {
      for (const auto& directory : response.disks().directories()) {
        for (const auto& one : directory.partitions()) {
          if (one.topic() == topic)
            sizes.push_back({one.partition(), one.size_bytes(), one.oldest_ms()});
        }
      }
    }
    return sizes;
  });
}

absl::StatusOr<PartitionResults> AlterLogDirs(BrokerChannel& broker,
                                              const std::map<PartitionName, std::string>& paths) {
  kafka::AlterReplicaLogDirsRequest request;
  for (const auto& [name, path] : paths) {
    if (request.dirs.empty() || request.dirs.back().path != path)
      request.dirs.push_back({path, {}});
    request.dirs.back().topics.push_back({name.first, {name.second}});
  }
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  PartitionResults results;
  for (const auto& topic : response.results) {
    for (const auto& one : topic.partitions)
      results[{topic.topic_name, one.partition_index}] = CheckAnswer(one);
  }
  return results;
}

}  // namespace quorate
