// sim/checkers/renewal_checker.h
//
// RenewalChecker: of a topic that is deleted and made anew while a producer writes, a reader of the
// last one has the producer's records from some number on, each once, in order and up to the last
// one. What was acknowledged before the first of them was so in an earlier topic: it may be
// missing.
#pragma once

#include <cstdint>
#include <map>

#include "checking/record_name.h"
#include "checking/verdict.h"

namespace quorate::sim {

class RenewalChecker {
 public:
  explicit RenewalChecker(Verdict& verdict) : verdict_(verdict) {}

  void OnSend(const PartitionName& partition, const RecordName& record);
  void OnAck(const PartitionName& partition, const RecordName& record);
  void OnRead(const PartitionName& partition, int64_t offset, const RecordName& record);
  // The log start offset of a replica of a topic from which no request has deleted records.
  void OnUntrimmedStart(const PartitionName& partition, int32_t node, int64_t start);
  // The producer ended there before its last record.
  void OnEnded(const PartitionName& partition) { sent_.erase(partition); }
  // The reader got to the end, and the last records were sent when the topic was there to stay.
  void Finish();

 private:
  struct Read {
    int64_t first = 0;
    int64_t last = 0;
  };
  // Whether an earlier topic had it.
  bool WasElsewhere(const PartitionName& partition, int64_t number) const;

  Verdict& verdict_;
  std::map<PartitionName, int64_t> sent_;                      // last numbers, of the one producer
  std::map<PartitionName, std::map<int64_t, int64_t>> acked_;  // as how many-th, by number
  std::map<PartitionName, Read> read_;
};

}  // namespace quorate::sim
