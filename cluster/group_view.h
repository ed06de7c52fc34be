// cluster/group_view.h
//
// What a cluster tells of a consumer group: who is in it, how far it is, and how much waits.
//
// BLOCKS. Errors as AdminClient, or a KafkaStatus of what a broker answered.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/records_behind.h"
#include "client/blocking/admin_client.h"

namespace quorate {

using PartitionName = std::pair<std::string, int32_t>;  // topic, number

struct GroupMemberView {
  std::string id;
  std::string client_id;
  std::string host;
  std::string instance_id;                // group.instance.id; empty: it has none
  std::vector<PartitionName> partitions;  // empty too if its protocol is not that of consumers
};

struct GroupPlace {
  int64_t committed = -1;        // nothing
  int32_t committed_epoch = -1;  // leader epoch of the record before it; -1: unknown
  // Of the partition; -1: nobody told.
  int64_t begin = -1;
  int64_t end = -1;
  int64_t stable_end = -1;  // where an open transaction begins, or `end`

  int64_t lag() const { return RecordsBehind(committed, begin, end); }
  // Records that were deleted before the group read them.
  int64_t lost() const { return committed < 0 ? 0 : std::max<int64_t>(begin - committed, 0); }
};

struct GroupView {
  std::string id;
  std::string state;     // "Stable"
  std::string assignor;  // "range"; empty: its members have not agreed on one
  int32_t coordinator = -1;
  std::vector<GroupMemberView> members;
  // Where it has committed something, and what its members have.
  std::map<PartitionName, GroupPlace> positions;

  int64_t lag() const;
  // The member that has `partition`; null: none has.
  const GroupMemberView* ReaderOf(const PartitionName& partition) const;
};

// The brokers that are up, as clients reach them: by id.
absl::StatusOr<std::map<int32_t, std::string>> BrokersOf(AdminClient& client, int timeout_ms);

// Connections to brokers, by id, made when they are needed. One that could not be reached is not
// tried again.
class BrokerClients {
 public:
  // `login`: to the same cluster, at any servers.
  BrokerClients(ClusterAccess login, std::map<int32_t, std::string> brokers, int timeout_ms)
      : login_(std::move(login)), brokers_(std::move(brokers)), timeout_ms_(timeout_ms) {}
  // Asks `client` which brokers are up; they are reached with its login.
  static absl::StatusOr<BrokerClients> Of(AdminClient& client, int timeout_ms);

  const std::map<int32_t, std::string>& brokers() const { return brokers_; }
  int timeout_ms() const { return timeout_ms_; }
  // ERRORS: kUnavailable.
  absl::StatusOr<AdminClient*> At(int32_t id);
  // The first that can be reached.
  absl::StatusOr<AdminClient*> Any();

 private:
  const ClusterAccess login_;
  const std::map<int32_t, std::string> brokers_;
  const int timeout_ms_;
  std::map<int32_t, std::unique_ptr<AdminClient>> clients_;
  std::map<int32_t, absl::Status> unreached_;
};

// What brokers say of where the partitions begin and end. `positions` has them as keys; of those
// that have no leader, or are gone, nothing is known.
absl::Status ReadEnds(BrokerClients& clients, std::map<PartitionName, GroupPlace>* positions);
// The first offset of each partition whose record is of `time` or later; -1: there is none. `time`
// may also be one of the negative ones by which ListOffsets names an offset: -2 the first one, -1
// the end, -3 that of the newest record. Partitions that have no leader are left out.
absl::StatusOr<std::map<PartitionName, int64_t>> OffsetsSince(
    BrokerClients& clients, const std::vector<PartitionName>& partitions, WallMillis time);
// The time of the newest record in all of them; -1: there is none.
absl::StatusOr<WallMillis> NewestRecord(BrokerClients& clients,
                                        const std::vector<PartitionName>& partitions);

// All groups that a broker coordinates: id and state.
absl::StatusOr<std::vector<std::pair<std::string, std::string>>> GroupsAt(BrokerClients& clients,
                                                                          int32_t broker);

// The ids of all groups. Brokers that do not tell theirs are passed over.
std::vector<std::string> GroupNames(BrokerClients& clients);

// ERRORS: kNotFound if there is no such group; kUnavailable while no broker coordinates it, as
// after a restart.
absl::StatusOr<GroupView> ViewGroup(BrokerClients& clients, const std::string& group);

}  // namespace quorate
