// console/flow/flow_book.h
//
// FlowBook makes rates and curves of a broker's counters. Whatever the cluster has, it keeps less
// than kMostBytes: curves of the broker, of its neighbours, and of the busiest topics and groups,
// and for many more of them what gives a rate.
//
// Thread-compatible.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "broker/readings/broker_readings.h"
#include "console/flow/series.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

// The curves of a broker, in the order of pb::Flow::Curves.
enum Total : size_t { kRecordsIn, kRecordsOut, kBytesIn, kBytesOut, kLag, kTotals };

class FlowBook {
 public:
  static constexpr size_t kMostBytes = 1'000'000;
  static constexpr size_t kNeighbours = 2;
  static constexpr size_t kBrokersKept = 2 * kNeighbours;  // with those that are down
  static constexpr size_t kTopicCurves = 32;
  static constexpr size_t kGroupCurves = 64;
  static constexpr size_t kTopicRates = 6000;
  static constexpr size_t kGroupRates = 1500;

  // At `start` all counters were 0.
  FlowBook(NodeId self, MonoTime start) : self_(self), last_(start), before_(start) {}

  // `readings` need no replicas.
  void Sample(const BrokerReadings& readings, int64_t slot, MonoTime now);
  // What another broker has counted in the slots that were `asked` for; it stays if that broker
  // dies. For one more than kBrokersKept the one goes that told longest ago.
  void Keep(const pb::Flow::Curves& curves, const pb::ReadFlow& asked);

  // `readings` are of `now`, with the replicas and groups that `wanted` needs.
  pb::Flow Tell(const pb::ReadFlow& wanted, const BrokerReadings& readings, MonoTime now) const;

  // What it holds.
  size_t bytes() const;

 private:
  // Curves of those whose numbers were highest lately.
  template <size_t kCurves>
  struct Busy {
    std::array<Series, kCurves> curves;
    float score = 0;
    bool replaced_another = false;  // so it may lack earlier samples
  };
  struct Neighbour {
    std::array<Series, kTotals> curves;
    MonoTime told;
  };
  struct TopicCounts {
    uint64_t key = 0;
    int64_t in = 0;  // records, at `last_`
    int64_t out = 0;
    int64_t in_before = 0;  // at `before_`; -1: not known
  };
  // Sums over the partitions of a group.
  struct GroupPoint {
    MonoTime time;
    int64_t next = 0;
    int64_t end = 0;
  };
  struct GroupPast {
    // Clients commit every five seconds: a rate needs a minute to be steady.
    static constexpr size_t kPoints = 6;
    uint64_t key = 0;
    uint32_t partitions = 0;  // that the sums are of
    uint32_t count = 0;
    std::array<GroupPoint, kPoints> points;  // oldest first
  };

  void SampleTopics(const BrokerReadings& readings, int64_t slot, float seconds);
  void SampleGroups(const BrokerReadings& readings, int64_t slot, MonoTime now);
  void TellTopics(const BrokerReadings& readings, MonoTime now, pb::Flow* out) const;
  void TellGroups(const BrokerReadings& readings, MonoTime now, pb::Flow* out) const;
  void TellCurves(const pb::ReadFlow& wanted, const BrokerReadings& readings, pb::Flow* out) const;

  const NodeId self_;
  MonoTime last_;  // of the last sample, and of the one before it
  MonoTime before_;
  bool has_sample_ = false;
  TopicTraffic traffic_;  // at `last_`
  std::array<Series, kTotals> totals_;
  std::map<int32_t, Neighbour> neighbours_;
  std::map<uint64_t, Busy<2>> topic_curves_;
  std::map<uint64_t, Busy<1>> group_curves_;
  std::vector<TopicCounts> topics_;  // by key
  bool has_all_topics_ = true;       // that had any traffic
  std::vector<GroupPast> groups_;    // by key
};

}  // namespace quorate
