// admin/inventory.h
//
// What applications depend on in a cluster at one time, and what differs between two such times.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/partial.h"
#include "admin/records.h"

namespace quorate {

// What could not be read is absent.
struct Inventory {
  // One group that is no share group.
  struct Group {
    bool has_members = false;
    std::optional<std::map<PartitionName, int64_t>> committed = std::nullopt;
  };
  std::map<std::string, Uuid> topics;
  std::set<std::string> lasting_topics;      // They keep any amount of records for at least a day.
  std::map<PartitionName, GroupPlace> logs;  // only their beginnings and ends
  std::map<std::string, Group> groups;
  bool has_all_groups = false;
  // The values that are no defaults, by resource ("broker 1", "topic orders", "acls", "quotas") and
  // key. A topic also has "partitions" and "replication.factor".
  std::map<std::string, std::map<std::string, std::string>> settings;
};

// Leaves out the topics and groups whose names match one of the shell patterns `excluded`. It sends
// a request for each group. ERRORS: as MetadataOfAll.
Partial<absl::StatusOr<Inventory>> TakeInventory(BrokerClients& clients,
                                                 const std::vector<std::string>& excluded);

// One thing that is not as it was.
struct InventoryChange {
  enum class Kind {
    kRecordsRemoved,  // A log has shrunk, or records were deleted before a group had read them.
    kGroupRewound,
    kTopicDeleted,  // It had records, and no group was behind.
    kSetting,       // or another change that may have been intended, such as an emptied partition
  };
  Kind kind;
  std::string text;
  std::string name = {};  // of a setting: its key, "acls", "quotas", "groups" or "records"
  int64_t count = 1;      // of records, or 1
  PartitionName partition = {};
  std::string group = {};
};

// Pure. New topics, groups and brokers are no change, and neither is what only one of them has.
std::vector<InventoryChange> ChangesBetween(const Inventory& before, const Inventory& after);

}  // namespace quorate
