// diagnosis/flags.h
//
// FlagFinder picks from the metadata log what a person or a failure caused, in a few words each:
// the flags in the console's curves. It reads only what has come since its last call.
//
// A value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/ids.h"
#include "history/metadata_past.h"

namespace quorate {

struct Flag {
  LogIndex record{0};  // the first of its decision
  LogIndex end{0};     // behind the last one that it stands for
  WallMillis time = 0;
  std::string who;         // "terraform", "alice (terraform)"; empty: it is a failure
  std::string what;        // "min.insync.replicas=3 for orders", "broker 2 was told to stop"
  std::string topic = {};  // empty: it may concern all
  int64_t more = 0;        // decisions like it that followed at once
  bool is_setting = false;
  bool is_start = false;  // of a broker
};

class FlagFinder {
 public:
  static constexpr size_t kMost = 200;

  // Reads up to `image`, and `batches` at most; at the first call from `since` on. BLOCKS.
  // ERRORS: as MetadataLogScan; what was read until then stays.
  absl::Status Follow(MetadataPast* past, const MetadataImage& image, WallMillis since,
                      size_t batches);

  // The latest kMost, oldest first.
  const std::deque<Flag>& flags() const { return flags_; }
  // Of the first record that was not read.
  LogIndex next() const { return next_; }

 private:
  absl::Status Take(const MetadataBatchView& batch, const MetadataImage& image);
  // Whether fewer replicas are in sync than before.
  bool Shrinks(const TopicPartition& id, size_t in_sync, const MetadataImage& image);
  void Add(Flag flag, const std::string& trigger);

  LogIndex next_{0};
  std::deque<Flag> flags_;
  std::string last_trigger_;
  std::set<int32_t> stopping_;                // brokers
  std::map<TopicPartition, size_t> in_sync_;  // of those that lack a replica
};

}  // namespace quorate
