// broker/replica/maintenance/repeated_reads.h
//
// RepeatedReads notices readers that get the same records again and again: perhaps the records are
// damaged. All partitions of a loop share one table, so idle partitions cost nothing. An offset
// that is seldom read may be forgotten while very many others are read.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/ids.h"
#include "metadata/metadata_image.h"

namespace quorate {

class RepeatedReads {
 public:
  // Notes a read of `partition` from `offset` on. True at every kSuspicious-th time, if few other
  // offsets were read in between.
  bool Note(const TopicPartition& partition, Offset offset) {
    const uint64_t key = Key(partition, offset);
    Entry& entry = entries_[key >> 54];
    if (entry.key != key) entry = {key, 0};
    if (++entry.count < kSuspicious) return false;
    entry.count = 0;
    return true;
  }

 private:
  static constexpr int kSuspicious = 4;
  // The hash is the same in every process, unlike absl::Hash, so that a simulation can be repeated.
  static uint64_t Key(const TopicPartition& partition, Offset offset) {
    uint64_t key = static_cast<uint64_t>(partition.partition.value()) << 48;
    for (const uint8_t byte : partition.topic_id.bytes()) key = (key ^ byte) * 0x100000001b3u;
    return (key ^ static_cast<uint64_t>(offset.value())) * 0x9e3779b97f4a7c15u;
  }

  struct Entry {
    uint64_t key = 0;
    int count = 0;
  };
  std::vector<Entry> entries_ = std::vector<Entry>(1024);  // by the first ten bits of the key
};

}  // namespace quorate
