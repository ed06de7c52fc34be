// diagnosis/topic_stakes.h
//
// What is at risk where a topic is changed or deleted: its records, who reads them, who writes. The
// dry runs of `quorate topic` say it, and `quorate doctor` of settings that will delete records.
//
// What a broker does not tell is left out.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/partial.h"
#include "base/clock.h"
#include "client/broker_channel.h"

namespace quorate {

// How long a topic keeps its records; -1: for ever.
struct KeepRules {
  int64_t ms = -1;
  int64_t bytes = -1;  // of each partition

  // By the values of retention.ms, retention.bytes and cleanup.policy.
  static KeepRules Of(const std::map<std::string, std::string>& configs);
  // Whether these keep less than `other`.
  bool KeepLessThan(const KeepRules& other) const;
  // "1 s", "7 days, at most 1.0 GB a partition", "for ever".
  std::string Text() const;
};

// Records of `partitions`, all of one topic, that `now` deletes and `before` does not, at `time`:
// those that are too old, as far as leaders tell, and whether a partition is too large.
struct Excess {
  int64_t records = 0;
  int64_t too_large = 0;  // partitions
  Gaps missing = {};
  bool any() const { return records > 0 || too_large > 0; }
  // "351 records go that stayed before"
  std::string Text() const;
};
absl::StatusOr<Excess> ExcessOf(BrokerClients& clients,
                                const std::vector<PartitionName>& partitions,
                                const KeepRules& before, const KeepRules& now, WallMillis time);

struct TopicStakes {
  std::vector<PartitionName> partitions;
  int64_t records = 0;
  WallMillis oldest = 0;       // when the oldest record was written; 0: nobody told
  WallMillis last_write = -1;  // time of the newest record; -1: there is none
  int producers = 0;           // idempotent ones that wrote within the last minutes

  struct Reader {
    size_t members = 0;
    int64_t behind = 0;  // records
  };
  std::map<std::string, Reader> readers;  // groups with members there, or a place
  bool all_groups_asked = true;
  Gaps missing = {};
};
absl::StatusOr<TopicStakes> StakesOf(BrokerClients& clients, const std::string& topic);

// Each fact a sentence: "1000 records, the oldest of ..", "read by billing: 2 members, ..".
std::vector<std::string> InWords(const TopicStakes& stakes, WallMillis now);

// The values that decide how long a topic keeps records, by key.
struct KeepConfigs {
  std::map<std::string, std::string> values;
};
absl::StatusOr<KeepConfigs> KeepConfigsOf(BrokerClients& clients, const std::string& topic);

}  // namespace quorate
