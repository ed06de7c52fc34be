// broker/share/share_partition.h
//
// SharePartition is the window of records that one share group has in flight in one partition.
//
//   Available --Offer--> Acquired --accept--> Acknowledged
//       ^                  |   '---reject, gap--> Archived
//       '-- release, lock timeout --'  (Archived at the delivery limit)
//
// An acknowledgement takes effect once it is stored, and is rolled back if the write fails. All
// other changes take effect at once, and are written until that succeeds. Locks are not stored.
//
// Pure. Invariant: the runs cover [start, end) without gaps, and all records below start are final.
// No cost grows with the width of an offset range. Source: KIP-932, KIP-1206, KIP-1222.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "broker/share/share_state.h"
#include "proto/kafka/error.h"

namespace quorate {

// A member that holds locks. Its id alone identifies it.
struct ShareHolder {
  std::string member_id;
  std::string client_id = {};
  std::string client_host = {};
};
using HolderPtr = std::shared_ptr<const ShareHolder>;

// The group's configs, as far as its partitions need them.
struct ShareLimits {
  int32_t delivery_limit = 5;
  int32_t max_locks = 2000;
  Micros lock_duration{0};
};

// Kafka's values.
enum class AckType : int8_t { kGap = 0, kAccept = 1, kRelease = 2, kReject = 3, kRenew = 4 };
// Offsets that a member acknowledges alike.
struct AckRange {
  int64_t first = 0;
  int64_t last = 0;  // inclusive
  AckType type = AckType::kAccept;
};

// What one fetch takes from one partition.
struct Acquisition {
  HolderPtr holder;
  MonoTime lock_deadline;
  int64_t records_left = 0;
  bool is_exact = false;  // otherwise it takes whole batches
  // Results.
  std::vector<ShareBatch> ranges = {};
  int64_t records = 0;
  bool is_over = false;
  int16_t suspect_deliveries = 0;  // not 0: it takes only records with this count
};

// A record that came back, or that holds up the window.
struct TroubledRecord {
  int64_t offset = 0;
  int16_t deliveries = 0;
  bool is_archived = false;
  HolderPtr holder = nullptr;
};

// The leader's state of one share partition.
class SharePartition {
 public:
  // REQUIRES: stored.start >= 0.
  explicit SharePartition(const ShareState& stored);

  // Where the next fetch reads. nullopt: the window is full, and none of its records is available.
  std::optional<int64_t> NextOffset(const ShareLimits& limits) const;
  // Whether Offer could take a record of the batch [first, last].
  bool Wants(int64_t first, int64_t last, const ShareLimits& limits) const;
  // Acquires records of that batch. REQUIRES: first <= end().
  void Offer(int64_t first, int64_t last, const ShareLimits& limits, Acquisition* acquisition);
  // Undoes an acquisition that was not delivered. REQUIRES: no other change came in between.
  void PutBack(const Acquisition& acquisition);
  // The log has nothing to deliver in [first, last]. REQUIRES: first <= end().
  void Skip(int64_t first, int64_t last);
  // Drops the records below the log start offset, even locked ones. Returns whether there were any.
  bool TrimTo(int64_t log_start);

  // All or nothing. Ranges below the start are ignored. REQUIRES: they are sorted and disjoint.
  // ERRORS: INVALID_RECORD_STATE.
  kafka::KafkaError Acknowledge(const std::string& member_id, const std::vector<AckRange>& ranges,
                                const ShareLimits& limits, MonoTime now);
  void ReleaseAll(const std::string& member_id, const ShareLimits& limits);
  void ExpireLocks(MonoTime now, const ShareLimits& limits);
  // MonoTime::Max() without locks.
  MonoTime NextDeadline() const;

  // True if a write is due, or will be after the present one.
  bool IsDirty() const;
  // The start and the batches to store. REQUIRES: no write is in progress.
  ShareState StartWrite();
  void FinishWrite(bool is_stored);

  // The first record of the window. REQUIRES: start() < end().
  TroubledRecord Oldest() const;
  // The worst record that has come back since the last call.
  std::optional<TroubledRecord> TakeTroubled() { return std::exchange(troubled_, std::nullopt); }
  int64_t start() const { return start_; }
  int64_t end() const { return end_; }
  size_t run_count() const { return runs_.size(); }

 private:
  enum class Storage : uint8_t { kStored, kDirty, kWriting };
  // Neighbouring records in the same state.
  struct Run {
    int64_t last = 0;    // inclusive
    HolderPtr holder{};  // only while acquired, and so is the deadline
    MonoTime deadline{};
    int16_t deliveries = 0;
    DeliveryState state = DeliveryState::kAvailable;
    // What an acknowledgement that is not stored yet makes of it; kAcquired: there is none.
    DeliveryState next = DeliveryState::kAcquired;
    Storage storage = Storage::kStored;

    bool is_pending() const { return next != DeliveryState::kAcquired; }
    bool is_locked() const { return state == DeliveryState::kAcquired && !is_pending(); }
    bool operator==(const Run&) const = default;
  };
  using Runs = std::map<int64_t, Run>;  // by first offset

  // Makes a run begin at `offset`, and returns it; the end of the runs from end() on.
  Runs::iterator SplitAt(int64_t offset);
  Runs::const_iterator RunAt(int64_t offset) const;
  void ExtendTo(int64_t end);
  // Whether the acquisition goes on into `run`; it may lower the acquisition's limit.
  static bool Admit(int64_t first, const Run& run, const ShareLimits& limits,
                    Acquisition* acquisition);
  DeliveryState StateAfterRelease(int64_t first, const Run& run, const ShareLimits& limits);
  void Unlock(int64_t first, Run& run, const ShareLimits& limits);
  static void SetState(Run& run, DeliveryState state);
  void DropFinalRuns();
  // Also joins equal neighbours.
  void Normalize();

  Runs runs_;
  int64_t start_;
  int64_t end_;
  int64_t stored_start_;
  int64_t writing_start_ = -1;  // -1: no write is in progress
  std::optional<TroubledRecord> troubled_;
};

}  // namespace quorate
