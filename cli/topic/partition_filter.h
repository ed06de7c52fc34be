// cli/topic/partition_filter.h
//
// Which partitions `quorate topic offsets` shows, as the options of kafka-get-offsets.sh say it:
//
//   --topic 'orders|returns' --partitions 0,1
//   --topic-partitions orders:1,returns:0-3,audit,log.*:5-,:-2
//
// Names are as NamePattern takes them. A range ends before its second number.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/shared/name_pattern.h"

namespace quorate {

class PartitionFilter {
 public:
  // Of --topic and --partitions; empty: all. ERRORS: kInvalidArgument.
  static absl::StatusOr<PartitionFilter> Of(const std::string& topics,
                                            const std::string& partitions);
  // Of --topic-partitions. ERRORS: kInvalidArgument.
  static absl::StatusOr<PartitionFilter> OfRules(const std::string& rules);

  // ERRORS: as NamePattern::Matches.
  absl::StatusOr<bool> Matches(const std::string& topic, int32_t partition) const;

 private:
  // Partitions of [begin, end) of the topics that it names; nullopt: all topics.
  struct Rule {
    std::optional<NamePattern> topics;
    int64_t begin = 0;
    int64_t end = INT64_MAX;
  };

  std::vector<Rule> rules_;  // each lets partitions in
};

}  // namespace quorate
