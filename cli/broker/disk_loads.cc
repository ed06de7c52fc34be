#include "cli/broker/disk_loads.h"

#include <map>
#include <string>
#include <utility>

#include "base/status_macros.h"
#include "proto/kafka/messages/describe_log_dirs.h"

namespace quorate {

absl::StatusOr<std::vector<DiskLoad>> DiskLoadsAt(AdminClient& client, int timeout_ms,
                                                  std::vector<std::string>* failed) {
  kafka::DescribeLogDirsRequest request;
  request.topics.reset();
  Q_ASSIGN_OR_RETURN(const auto answer, client.Call(request, timeout_ms));
  Q_RETURN_IF_ERROR(CheckCode(answer.error_code));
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

}  // namespace quorate
