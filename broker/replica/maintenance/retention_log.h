// broker/replica/maintenance/retention_log.h
//
// RetentionLog writes a log line about deleted records: one line for each topic, however many
// partitions it has on this broker, with the setting that was the reason.
//
//   orders: 351 records of 3 partitions deleted: older than retention.ms=1000, set for the topic
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "base/guard.h"
#include "base/ids.h"
#include "storage/log_types.h"

namespace quorate {

class EventLoop;

class RetentionLog {
 public:
  // Returns a setting of a topic with its value, and where it is set.
  using Setting = std::function<std::string(const std::string& topic, std::string_view key)>;
  using Tell = std::function<void(const std::string& line)>;

  // `loop` outlives this object. `tell` gets the lines; by default they go to the server's log.
  RetentionLog(EventLoop* loop, Setting setting, Tell tell = ToServerLog);
  RetentionLog(const RetentionLog&) = delete;
  RetentionLog& operator=(const RetentionLog&) = delete;

  // Retention has deleted records. Their topic's line comes a moment later, and includes further
  // deletions until then.
  void Note(const std::string& topic, PartitionIndex partition, const DeletedRecords& deleted);

 private:
  struct Sum {
    DeletedRecords deleted;
    std::set<PartitionIndex> partitions;
  };
  static void ToServerLog(const std::string& line);
  void TellAll();

  EventLoop* const loop_;
  const Setting setting_;
  const Tell tell_;
  std::map<std::string, Sum> sums_;  // by topic; empty: no timer runs
  Guard guard_;
};

}  // namespace quorate
