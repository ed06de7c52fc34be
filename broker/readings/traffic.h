// broker/readings/traffic.h
//
// What goes in and out of the partitions of each topic here, counted where it happens. A topic's
// partitions share one TopicTraffic; TrafficBook has them all.
//
// Thread-compatible: owned by the data loop. TopicTraffic is also a value, for who reads it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "base/uuid.h"

namespace quorate {

// What a client of this id reads is not counted.
inline constexpr char kConsoleClientId[] = "quorate-console";

struct TopicTraffic {
  int64_t records_in = 0;  // appended as leader
  int64_t bytes_in = 0;
  int64_t records_out = 0;            // offsets that clients were sent
  int64_t bytes_out = 0;              // to clients
  int64_t replication_bytes_out = 0;  // to followers
  int64_t appends = 0;                // asked for, of one partition each
  int64_t failed_appends = 0;         // but for those that a client answers for, or a new leader
  int64_t reads = 0;                  // asked for, of one partition each, by clients and followers
  int64_t failed_reads = 0;           // for want of a readable log
  int64_t same_rack_bytes_out = 0;    // to consumers that name this broker's rack
  int64_t other_rack_bytes_out = 0;   // to consumers that name another one

  void Add(const TopicTraffic& other) {
    records_in += other.records_in;
    bytes_in += other.bytes_in;
    records_out += other.records_out;
    bytes_out += other.bytes_out;
    replication_bytes_out += other.replication_bytes_out;
    appends += other.appends;
    failed_appends += other.failed_appends;
    reads += other.reads;
    failed_reads += other.failed_reads;
    same_rack_bytes_out += other.same_rack_bytes_out;
    other_rack_bytes_out += other.other_rack_bytes_out;
  }
  bool operator==(const TopicTraffic&) const = default;
};

class TrafficBook {
 public:
  // The one of a topic; its partitions keep it for as long as they live.
  std::shared_ptr<TopicTraffic> For(const Uuid& topic) {
    std::shared_ptr<TopicTraffic>& traffic = topics_[topic];
    if (traffic == nullptr) traffic = std::make_shared<TopicTraffic>();
    return traffic;
  }

  // The topic was deleted. What went through it still counts in the sum, which never falls.
  void Forget(const Uuid& topic) {
    const auto found = topics_.find(topic);
    if (found == topics_.end()) return;
    forgotten_.Add(*found->second);
    topics_.erase(found);
  }

  const std::map<Uuid, std::shared_ptr<TopicTraffic>>& topics() const { return topics_; }
  TopicTraffic Sum() const {
    TopicTraffic sum = forgotten_;
    for (const auto& [topic, traffic] : topics_) sum.Add(*traffic);
    return sum;
  }

 private:
  std::map<Uuid, std::shared_ptr<TopicTraffic>> topics_;
  TopicTraffic forgotten_;
};

}  // namespace quorate
