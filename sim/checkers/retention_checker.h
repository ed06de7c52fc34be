// sim/checkers/retention_checker.h
//
// RetentionChecker: of a topic that keeps its records for a short time, none goes before that time
// has passed, whatever clocks show; and no replica lets go what no leader did.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "base/clock.h"
#include "checking/record_name.h"
#include "checking/verdict.h"

namespace quorate::sim {

class RetentionChecker {
 public:
  // `retention`: as the topic has it, some seconds. A cluster reckons time a tenth too fast at most
  // (controller/time_control.h), on monotonic clocks that are off by some per cent; and a broker
  // that stood still when the time jumped stamps records some seconds too old.
  RetentionChecker(Verdict& verdict, Millis retention) : verdict_(verdict), least_(retention / 4) {}

  // The record is sent for the first time.
  void OnSend(const PartitionName& partition, const RecordName& record, MonoTime now);
  void OnAck(const PartitionName& partition, const RecordName& record, int64_t offset);
  // Where the log of a replica starts. -1: a leader has closed its log since the last look, and may
  // have deleted more before.
  void OnLogStart(int32_t node, bool leads, const PartitionName& partition, int64_t start,
                  MonoTime now);
  // Time goes on: what was seen of one replica alone must show in a leader soon. `is_known`: every
  // node knows the cluster's time. What a node stamps that does not know it yet may be up to ten
  // minutes too old (docs/limits.md), and go early.
  void OnTime(MonoTime now, bool is_known);

  // Records that went, of all partitions.
  int64_t gone() const;

 private:
  struct Start {
    int64_t offset = 0;
    MonoTime since;
  };
  struct Watched {
    std::map<RecordName, MonoTime> sent;
    std::map<int64_t, MonoTime> written;  // by offset: not before then
    std::vector<Start> starts;            // the highest ever, rising
    int64_t by_leaders = 0;               // the highest of a leader
    std::map<int32_t, bool> leads;        // by node, when its log changed last
    int32_t ahead = 0;                    // a node whose log starts beyond that
    Start of_ahead;
    // By node: until when it may hear a closed leader's last answer. That is a moment from its next
    // change, as it may stand still until then.
    std::map<int32_t, MonoTime> hears_closed_until;
  };
  void Judge(const PartitionName& partition, int64_t offset, MonoTime sent, MonoTime gone);

  Verdict& verdict_;
  const Millis least_;
  MonoTime unknown_until_;
  std::map<PartitionName, Watched> partitions_;
};

}  // namespace quorate::sim
