// sim/checkers/share_checker.h
//
// ShareChecker checks what the consumers of one share group (KIP-932) are delivered.
//
// | Checker       | Rule                                                                         |
// |---------------|------------------------------------------------------------------------------|
// | share-final   | No fetch that is sent after a confirmed acceptance or rejection delivers the |
// |               | record. That holds for a deposed leader too.                                 |
// | share-lock    | One leader uses each delivery count of a record once, up to the limit, and   |
// |               | does not deliver a record that is still locked.                              |
// | share-aborted | With read_committed, no aborted record is delivered.                         |
//
// IsFinished is the rule that no record is skipped. Pure.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/uuid.h"
#include "checking/verdict.h"

namespace quorate::sim {

// A topic that is created again has the same name and another id.
struct ConsumedPartition {
  PartitionName name;
  Uuid topic_id = {};
  auto operator<=>(const ConsumedPartition&) const = default;
};

// An unclean election can put another record at the same offset.
struct ConsumedRecord {
  ConsumedPartition partition;
  int64_t offset = 0;
  int32_t batch_epoch = 0;
  size_t value_hash = 0;
  auto operator<=>(const ConsumedRecord&) const = default;
  std::string ToString() const;
};

// A broker's process, and the leader epoch that it knows for a partition.
struct LeaderTenure {
  int32_t broker = 0;
  uint64_t incarnation = 0;
  int32_t epoch = -1;  // -1: it is down, or has no open replica
  bool operator==(const LeaderTenure&) const = default;
};

// One record in one response.
struct ShareDelivery {
  std::string member;
  int count = 1;
  MonoTime sent;  // the request
  MonoTime received;
  LeaderTenure leader;            // when the request was sent
  bool is_leader_certain = true;  // `leader` had not changed when the response arrived
};

// Hears of all deliveries and acknowledgements of one group.
class ShareChecker {
 public:
  static constexpr int kDeliveryLimit = 10;

  explicit ShareChecker(Verdict& verdict) : verdict_(verdict) {}

  void OnDelivered(const ConsumedRecord& record, const ShareDelivery& delivery);
  // A fetch may have reached the broker, and got no response.
  void OnFetchLost(const ConsumedPartition& partition, MonoTime now);
  // Before `until`, the session of `delivery` was open, its lock had not expired, and its member
  // had not given the record up.
  void OnHeld(const ConsumedRecord& record, const ShareDelivery& delivery, MonoTime until);
  // An acceptance or a rejection was sent. It may be stored even if it fails.
  void OnDecided(const ConsumedRecord& record) { records_[record].is_decided = true; }
  // It has succeeded, at a leader epoch of at most `epoch`; -1 if that is unknown.
  void OnConfirmed(const ConsumedRecord& record, int32_t epoch, MonoTime now);
  // The group reads committed records, and the log shows that `record` was aborted.
  void OnAborted(const ConsumedRecord& record);

  // Retention has removed the offsets below `start` from some replica.
  void OnLogStart(const PartitionName& partition, int64_t start);
  // A recovery has lost the records from `end` on, and so their state is discarded.
  void OnRecordsLost(const PartitionName& partition, int64_t end);
  // A recovery has lost state of the partitions that `is_affected` selects. What they have
  // delivered to fetches that were sent until `now` may be delivered again.
  void OnStateLost(std::function<bool(const ConsumedPartition&)> is_affected, MonoTime now);

  // True if the record was decided, was removed by retention, or may have reached its limit.
  bool IsFinished(const ConsumedRecord& record) const;

 private:
  struct Confirmation {
    MonoTime at;
    int32_t epoch = 0;
  };
  struct Fate {
    std::vector<ShareDelivery> deliveries;  // in the order of their arrival
    bool is_decided = false;
    std::optional<Confirmation> confirmed;  // the first
  };
  // The offsets [begin, end) of a partition, whose state must survive.
  struct Kept {
    int64_t begin = 0;
    int64_t end = std::numeric_limits<int64_t>::max();
  };

  struct StateLoss {
    std::function<bool(const ConsumedPartition&)> is_affected;
    MonoTime at;
  };

  // True if a recovery may have lost what the group did with a delivery of a fetch from `sent`.
  bool IsForgotten(const ConsumedRecord& record, MonoTime sent) const;
  Kept KeptOf(const PartitionName& partition) const;
  bool MayReturn(const ConsumedRecord& record, const Fate& fate) const;
  // The lost fetches that may have delivered `record` since it was last seen.
  int LostFetchesNear(const ConsumedRecord& record) const;
  void Add(const char* checker, const ConsumedRecord& record, const std::string& text);

  Verdict& verdict_;
  std::map<ConsumedRecord, Fate> records_;
  std::map<ConsumedPartition, std::vector<MonoTime>> lost_fetches_;
  std::map<PartitionName, Kept> kept_;
  std::vector<StateLoss> losses_;
};

}  // namespace quorate::sim
