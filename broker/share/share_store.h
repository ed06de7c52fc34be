// broker/share/share_store.h
//
// ShareStore is where the states of share partitions are kept. A ShareCoordinator is the store of
// its own keys, and ShareStateClient that of all keys. Every call may be repeated.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "broker/share/share_state.h"
#include "proto/kafka/error.h"

namespace quorate {

// One of the APIs 83 to 87, for one key.
struct StateCall {
  enum class Kind : uint8_t {
    // Replaces the state by state.state_epoch and state.start; with start -1 only if there is none.
    kInitialize,
    // Returns the state, fences the leaders before state.leader_epoch, and stores state.history.
    kRead,
    // Merges state.start and state.batches. The two epochs must be the stored ones.
    kWrite,
    kDelete,
    // Returns the state without its batches, and changes nothing. A deposed coordinator also
    // responds.
    kSummary,
    // Only within a coordinator: writes the state again, so that the log can be trimmed.
    kSnapshot,
  };
  Kind kind = Kind::kSummary;
  ShareKey key;
  ShareState state = {};
  // For kRead: the reader's log has the records that the leader of `checked_epoch` had, but only
  // below `valid_end`. The state beyond is discarded. -1: nothing is.
  LeaderEpoch checked_epoch = kNoLeaderEpoch;
  int64_t valid_end = -1;
};

// What a StateCall returns.
struct StateResult {
  // FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH, INVALID_REQUEST (no state to read or write),
  // UNKNOWN_TOPIC_OR_PARTITION, and those of any coordinator.
  kafka::KafkaError error = kafka::KafkaError::kNone;
  ShareState state = {};
  int32_t complete_count = -1;  // of kSummary
  bool was_missing = false;     // before kInitialize
};

// The interface to the share coordinators.
class ShareStore {
 public:
  virtual ~ShareStore() = default;

  // `done` runs once, within the call or later. DURABLE: a change without an error.
  using Done = absl::AnyInvocable<void(StateResult)>;
  virtual void Call(StateCall call, Done done) = 0;
  // Runs `task` in a later turn of the loop, unless the store is gone.
  virtual void Post(absl::AnyInvocable<void()> task) = 0;

  // Makes all calls, a few at a time. One result for each, in order; always in a later turn.
  using AllDone = absl::AnyInvocable<void(std::vector<StateResult>)>;
  void CallAll(std::vector<StateCall> calls, AllDone done);
};

}  // namespace quorate
