// checking/last_value_checker.h
//
// LastValueChecker: of a compacted topic a reader has the records of each key in order, and whoever
// reads it from the start ends with the last one that was written, or with none if that deleted the
// key (scenarios I2, I6).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "checking/record_name.h"
#include "checking/verdict.h"

namespace quorate::sim {

class LastValueChecker {
 public:
  explicit LastValueChecker(Verdict& verdict) : verdict_(verdict) {}

  // Producers send the records of a key in order, and never give up on one.
  void OnSend(const PartitionName& partition, const RecordName& record);
  // `reader` goes from the start to the end once.
  void OnRead(const std::string& reader, const PartitionName& partition, int64_t offset,
              const RecordName& record);
  // `reader` got to the end, and all that was sent was acknowledged before it began.
  void Finish(const std::string& reader);

  uint64_t keys() const { return sent_.size(); }

 private:
  using Key = std::pair<PartitionName, std::string>;

  Verdict& verdict_;
  std::map<Key, RecordName> sent_;  // last
  std::map<std::pair<std::string, Key>, RecordName> read_;
};

}  // namespace quorate::sim
