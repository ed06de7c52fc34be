// chaos/results/hops.h
//
// An application may pass an input through topics of its own, such as a retry topic or the middle
// of a pipeline. Hops finds it there by its key, to tell which stage has lost or repeated it.
//
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "chaos/evidence.h"
#include "chaos/results/pending.h"

namespace quorate::chaos {

// A committed record in a topic that the application both writes and reads.
struct Hop {
  PartitionKey partition;
  int64_t offset = 0;
  MonoTime at;
  bool is_transactional = false;
};

// All hops of one run. An input's key there is its id, or else its number.
class Hops {
 public:
  Hops(const Evidence& evidence, const FinalLogs& logs);

  // Null if all records in those topics have been processed.
  const PendingRecords* FirstPending() const {
    return pending_.empty() ? nullptr : pending_.data();
  }
  std::optional<Hop> LastOf(const std::string& id, int64_t number) const;
  // Whether one topic got the input twice, outside transactions.
  bool WasPassedOnTwice(const std::string& id, int64_t number) const;

 private:
  std::vector<Hop> Of(const std::string& id, int64_t number) const;

  std::vector<PendingRecords> pending_;
  std::map<uint64_t, std::vector<Hop>> by_key_;
};

}  // namespace quorate::chaos
