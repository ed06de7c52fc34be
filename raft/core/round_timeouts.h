// raft/core/round_timeouts.h
//
// RoundTimeouts stretches a node's configured timeouts when disks or links prove too slow for them.
// Each grows only on evidence that the other side is alive, so that nodes that are down or cut off
// do not delay the election after their return.
//
// Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "base/clock.h"

namespace quorate::raft {

// The evidence of slowness that one node has seen, and the timeouts that follow from it.
class RoundTimeouts {
 public:
  // Stretching ends here; a longer configured timeout stays as it is.
  static constexpr Micros kLongest = std::chrono::seconds(10);

  // How long a round of pre-votes may take.
  Micros PreVote(Micros configured) const { return Stretch(configured, slow_pre_votes_, {}); }
  // How long a round of votes may take. A voter stores its vote first, and its disk is probably
  // like this node's.
  Micros Vote(Micros configured) const {
    return Stretch(configured, std::max(failed_candidacies_, slow_pre_votes_), 2 * persist_time_);
  }
  // How long the next fetch from the known leader may take. One timeout proves nothing: the other
  // voters may not have noticed yet that the leader is silent.
  Micros Fetch(Micros configured) const {
    return Stretch(configured, std::max(slow_fetches_ - 1, 0), {});
  }

  // How much the next fetch asks for, so that a response fits into the timeout of a thin link.
  int32_t FetchBytes(int32_t configured) const { return std::max(configured >> halvings_, 1); }

  void OnPersistBegun(MonoTime now) { persist_begun_ = now; }
  void OnPersisted(MonoTime now) { persist_time_ = now - persist_begun_; }
  // A pre-vote was answered after its round had ended.
  void OnLatePreVote() { has_late_pre_vote_ = true; }
  // When the last round of pre-votes began.
  void OnPreVoteBegun(MonoTime now) { pre_vote_begun_ = now; }
  MonoTime pre_vote_begun() const { return pre_vote_begun_; }
  // A round ended without a leader, and the next one begins.
  void OnRoundFailed(bool was_candidate) {
    if (was_candidate) Double(&failed_candidacies_, kMaxDoublings);
    if (has_late_pre_vote_) Double(&slow_pre_votes_, kMaxDoublings);
    has_late_pre_vote_ = false;
  }
  // A large response may need several round trips on a cold connection.
  void OnFetchTimedOut() { Double(&slow_fetches_, kMaxFetchDoublings); }
  // A fetch has timed out, or its connection broke, as it does when pings queue behind a response.
  void OnFetchLost() { halvings_ = std::min(halvings_ + 2, kMaxHalvings); }
  // A response came quickly, or there was nothing left to fetch.
  void OnFetchEasy() { halvings_ = std::max(halvings_ - 1, 0); }
  // The leader has responded, or there is a new term.
  void ResetFetch() { slow_fetches_ = 0; }
  // The leader of this term has committed a record.
  void OnLeaderEstablished() {
    failed_candidacies_ = slow_pre_votes_ = 0;
    has_late_pre_vote_ = false;
  }

 private:
  static constexpr int kMaxDoublings = 10;
  static constexpr int kMaxFetchDoublings = 4;
  static constexpr int kMaxHalvings = 6;

  static void Double(int* doublings, int most) { *doublings = std::min(*doublings + 1, most); }
  static Micros Stretch(Micros configured, int doublings, Micros added) {
    return std::min(configured * (1 << doublings) + added, std::max(configured, kLongest));
  }

  int failed_candidacies_ = 0;
  int slow_pre_votes_ = 0;
  int slow_fetches_ = 0;
  int halvings_ = 0;
  bool has_late_pre_vote_ = false;  // in the round under way
  MonoTime pre_vote_begun_;
  MonoTime persist_begun_;
  Micros persist_time_{0};  // of the last term or vote
};

}  // namespace quorate::raft
