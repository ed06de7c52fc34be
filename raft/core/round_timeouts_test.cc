#include "raft/core/round_timeouts.h"

#include <gtest/gtest.h>

namespace quorate::raft {
namespace {

constexpr Micros kConfigured = Millis(300);

TEST(RoundTimeoutsTest, VotesFollowTheDiskAndDoubleUpToTenSecondsUntilALeaderCommits) {
  RoundTimeouts timeouts;
  timeouts.OnPersistBegun(MonoTime(Millis(1000)));
  timeouts.OnPersisted(MonoTime(Millis(1400)));
  EXPECT_EQ(timeouts.Vote(kConfigured), Millis(1100));
  timeouts.OnRoundFailed(/*was_candidate=*/true);
  EXPECT_EQ(timeouts.Vote(kConfigured), Millis(1400));
  for (int i = 0; i < 100; ++i) timeouts.OnRoundFailed(/*was_candidate=*/true);
  EXPECT_EQ(timeouts.Vote(kConfigured), RoundTimeouts::kLongest);
  EXPECT_EQ(timeouts.Vote(Millis(60'000)), Millis(60'000));
  timeouts.OnLeaderEstablished();
  EXPECT_EQ(timeouts.Vote(kConfigured), Millis(1100));
}

TEST(RoundTimeoutsTest, PreVotesGetLongerOnlyAfterALateResponse) {
  RoundTimeouts timeouts;
  for (int i = 0; i < 100; ++i) timeouts.OnRoundFailed(/*was_candidate=*/false);
  EXPECT_EQ(timeouts.PreVote(kConfigured), kConfigured);
  for (int i = 0; i < 5; ++i) timeouts.OnLatePreVote();
  timeouts.OnRoundFailed(/*was_candidate=*/false);
  EXPECT_EQ(timeouts.PreVote(kConfigured), 2 * kConfigured);
}

TEST(RoundTimeoutsTest, FetchesGetLongerFromTheSecondTimeoutOn) {
  RoundTimeouts timeouts;
  timeouts.OnFetchTimedOut();
  EXPECT_EQ(timeouts.Fetch(kConfigured), kConfigured);
  timeouts.OnFetchTimedOut();
  EXPECT_EQ(timeouts.Fetch(kConfigured), 2 * kConfigured);
  timeouts.ResetFetch();
  EXPECT_EQ(timeouts.Fetch(kConfigured), kConfigured);
}

TEST(RoundTimeoutsTest, LostFetchesAskForLessUntilResponsesComeEasily) {
  RoundTimeouts timeouts;
  timeouts.OnFetchLost();
  EXPECT_EQ(timeouts.FetchBytes(1 << 20), 256 << 10);
  for (int i = 0; i < 10; ++i) timeouts.OnFetchLost();
  EXPECT_EQ(timeouts.FetchBytes(1 << 20), 16 << 10);
  EXPECT_EQ(timeouts.FetchBytes(3), 1);
  for (int i = 0; i < 10; ++i) timeouts.OnFetchEasy();
  EXPECT_EQ(timeouts.FetchBytes(1 << 20), 1 << 20);
}

}  // namespace
}  // namespace quorate::raft
