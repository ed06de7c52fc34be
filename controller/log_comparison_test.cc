#include "controller/log_comparison.h"

#include <algorithm>
#include <array>
#include <variant>
#include <vector>

#include "base/random.h"
#include "gtest/gtest.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

using testing::Replicas;
using Basis = LeaderChoice::Basis;
using State = ReplicaReport::State;
using Epochs = std::vector<int>;  // the leader epoch of each record

LogSummary Summary(const Epochs& records, int64_t high_watermark = 0) {
  LogSummary log{.high_watermark = Offset(high_watermark)};
  for (const int epoch : records) {
    if (log.last_epoch != LeaderEpoch(epoch)) log.epochs.emplace_back(LeaderEpoch(epoch), log.end);
    log.last_epoch = LeaderEpoch(epoch);
    ++log.end;
  }
  return log;
}

LeaderChoice Choice(int leader, Basis basis) { return {NodeId(leader), basis}; }

// The replicas 1, 2 and 3 are candidates, and nothing was committed after epoch 3.
class LogComparisonTest : public ::testing::Test {
 protected:
  LogComparisonTest() {
    state_.replicas = state_.recovery.unverified = Replicas({1, 2, 3});
    state_.leader_epoch = LeaderEpoch(5);
    state_.recovery.first_idle_epoch = LeaderEpoch(4);
  }
  using Replica = std::variant<State, LogSummary>;
  std::optional<LeaderChoice> Choose(std::array<Replica, 3> replicas, bool allows_unclean = false) {
    std::array<ReplicaReport, 3> reports;
    for (size_t i = 0; i < replicas.size(); ++i) {
      LogSummary* const log = std::get_if<LogSummary>(&replicas[i]);
      if (log != nullptr) log->flushes = flushes_;
      reports[i] = {state_.replicas[i],
                    log != nullptr ? State::kOpen : std::get<State>(replicas[i]), log};
    }
    return ChooseLeader(state_, reports, allows_unclean);
  }

  PartitionState state_;
  bool flushes_ = true;
};

TEST_F(LogComparisonTest, TwoCandidatesThatFlushAreEnough) {
  EXPECT_EQ(Choose({Summary({1}), State::kDown, State::kDown}), std::nullopt);
  EXPECT_EQ(Choose({Summary({1}), Summary({1, 2}), State::kDown}), Choice(2, Basis::kProven));
  EXPECT_EQ(Choose({Summary({}), State::kPending, Summary({})}), Choice(1, Basis::kProven));
}

TEST_F(LogComparisonTest, AtDurabilityOsAllCandidatesReport) {
  flushes_ = false;
  EXPECT_EQ(Choose({Summary({1}), Summary({1}), State::kDown}), std::nullopt);
  EXPECT_EQ(Choose({Summary({1}), Summary({1}), Summary({1, 1})}), Choice(3, Basis::kProven));
}

TEST_F(LogComparisonTest, AReplicaThatIsNoCandidateDoesNotCount) {
  state_.recovery.unverified = Replicas({1, 2});
  EXPECT_EQ(Choose({Summary({1}), State::kDown, Summary({1})}), std::nullopt);
  EXPECT_EQ(Choose({Summary({1}), State::kDown, Summary({1})}, true), Choice(1, Basis::kUnclean));
}

TEST_F(LogComparisonTest, TheOnlyCandidateIsComparedWithTheReplicasThatAreUp) {
  state_.recovery.unverified = Replicas({2});
  EXPECT_EQ(Choose({State::kDown, Summary({1}), State::kClosed}), Choice(2, Basis::kProven));
  EXPECT_EQ(Choose({State::kPending, Summary({1}), State::kDown}), std::nullopt);
  EXPECT_EQ(Choose({Summary({1, 1}, 2), Summary({1}), State::kDown}), Choice(1, Basis::kUnproven));
}

TEST_F(LogComparisonTest, AFaultyDiskIsNotWaitedForButAFullOneIs) {
  EXPECT_EQ(Choose({State::kFaulty, Summary({1}), State::kDown}), Choice(2, Basis::kUnproven));
  EXPECT_EQ(Choose({State::kClosed, Summary({1}), State::kDown}), std::nullopt);
}

// Raft dissertation, figure 3.7: the leader of epoch 3 has committed the second record of epoch 1,
// and replica 1 is reverted to the time when it led in epoch 2.
TEST_F(LogComparisonTest, AHigherEpochDoesNotBeatWhatALaterLeaderCommitted) {
  const LogSummary reverted = Summary({1, 2}, 1);
  EXPECT_EQ(Choose({reverted, Summary({1, 1}, 1), State::kDown}), std::nullopt);
  EXPECT_EQ(Choose({reverted, Summary({1, 1}, 2), State::kDown}), Choice(2, Basis::kProven));
  EXPECT_EQ(Choose({reverted, Summary({1, 1}), Summary({1, 1})}), Choice(2, Basis::kProven));
  EXPECT_EQ(Choose({Summary({1, 3}), Summary({1, 1, 1}), State::kDown}), Choice(1, Basis::kProven));
}

// Either the leader of epoch 3 committed {1, 1} and replica 1 is reverted, or the leader of epoch 2
// committed {1, 2} and replica 2 is reverted. Both histories leave these reports.
TEST_F(LogComparisonTest, TwoConflictingTailsWithoutAThirdLogAreNeverProven) {
  state_.recovery.unverified = Replicas({1, 2});
  EXPECT_EQ(Choose({Summary({1, 2}, 1), Summary({1, 1}, 1), State::kDown}),
            Choice(1, Basis::kUnproven));
  state_.recovery.skipped_epochs = {LeaderEpoch(2), LeaderEpoch(3)};
  EXPECT_EQ(Choose({Summary({1, 2}, 1), Summary({1, 1}, 1), State::kDown}),
            Choice(2, Basis::kUnproven));
}

TEST_F(LogComparisonTest, TheRecordsBeforeASkippedTailStillCount) {
  state_.recovery.unverified = Replicas({1, 2});
  state_.leader_epoch = state_.recovery.first_idle_epoch = LeaderEpoch(6);
  state_.recovery.skipped_epochs = {LeaderEpoch(3), LeaderEpoch(5)};
  for (const Epochs& reverted : {Epochs{1}, Epochs{4}, Epochs{2, 4, 4, 4}}) {
    EXPECT_EQ(Choose({Summary(reverted), Summary({2, 2, 3}), State::kDown}),
              Choice(2, Basis::kUnproven));
  }
}

TEST_F(LogComparisonTest, ALogThatRetentionHasEmptiedKeepsItsEndOffset) {
  const LogSummary emptied{.end = Offset(2), .high_watermark = Offset(2)};
  for (const int unclean_epoch : {0, 2}) {
    state_.recovery.unclean_epoch = LeaderEpoch(unclean_epoch);
    EXPECT_EQ(Choose({Summary({3}), emptied, State::kDown}), Choice(2, Basis::kProven));
    EXPECT_EQ(Choose({Summary({3, 3, 3}), emptied, State::kDown}), Choice(1, Basis::kProven));
  }
}

TEST_F(LogComparisonTest, AnEmptiedLogDoesNotConflictWithALongerOneOfAnOlderEpoch) {
  state_.recovery.unverified = Replicas({1, 2});
  const LogSummary emptied{.end = Offset(2), .high_watermark = Offset(2)};
  EXPECT_EQ(Choose({Summary({1, 1, 1}), emptied, State::kDown}), Choice(1, Basis::kProven));
}

TEST_F(LogComparisonTest, AHighWatermarkFromBeforeAnUncleanElectionProvesNothing) {
  state_.recovery.unclean_epoch = LeaderEpoch(2);
  EXPECT_EQ(Choose({Summary({1, 1, 1}, 3), Summary({1, 2}), State::kDown}), std::nullopt);
}

// Three replicas in the ISR whose leader changes often, and every state that the first one had.
struct ReplicationModel {
  explicit ReplicationModel(Random& random) {
    size_t leader = 0;
    std::array<bool, 3> follows = {true, true, true};
    for (int step = 0; step < 25; ++step) {
      const size_t one = random.Below(3);
      if (random.Chance(0.25)) {
        ++epoch;
        leader = one;
        follows = {};
      } else if (one == leader) {
        logs[one].push_back(epoch);
      } else {
        logs[one] = logs[leader];
        high_watermarks[one] = std::ssize(committed);
      }
      follows[one] = true;
      if (std::ranges::count(follows, true) == 3) {
        committed =
            *std::ranges::min_element(logs, {}, [](const Epochs& log) { return log.size(); });
        if (!committed.empty() && committed.back() + 1 < epoch) {
          skipped = {LeaderEpoch(committed.back() + 1), LeaderEpoch(epoch)};
        }
      }
      copies.emplace_back(logs[0], high_watermarks[0]);
    }
  }

  int epoch = 0;
  std::array<Epochs, 3> logs;
  std::array<int64_t, 3> high_watermarks = {};
  Epochs committed;
  LeaderEpochRange skipped;
  std::vector<std::pair<Epochs, int64_t>> copies;
};

TEST_F(LogComparisonTest, AProvenLeaderHasAllCommittedRecordsAfterAnyRevert) {
  SeededRandom random(1);
  int proven = 0;
  for (int history = 0; history < 1000; ++history) {
    ReplicationModel model(random);
    state_.recovery.first_idle_epoch = state_.leader_epoch = LeaderEpoch(model.epoch + 1);
    for (const auto& [copy, high_watermark] : model.copies) {
      model.logs[0] = copy;
      const Replica third = random.Chance(0.5) ? Replica(State::kDown) : Summary(model.logs[2]);
      const auto choice = Choose(
          {Summary(copy, high_watermark), Summary(model.logs[1], model.high_watermarks[1]), third});
      ASSERT_TRUE(choice || std::holds_alternative<State>(third)) << history;
      if (!choice || choice->basis != Basis::kProven) continue;
      ++proven;
      Epochs log = model.logs[static_cast<size_t>(choice->leader.value() - 1)];
      log.resize(model.committed.size(), -1);
      ASSERT_EQ(log, model.committed) << history;
    }
  }
  EXPECT_GT(proven, 20'000);
}

TEST_F(LogComparisonTest, OfTwoCandidatesTheCompleteOneLeadsAfterAnyRevert) {
  SeededRandom random(2);
  state_.recovery.unverified = Replicas({1, 2});
  int losses_without_report = 0;
  for (int history = 0; history < 3000; ++history) {
    const ReplicationModel model(random);
    state_.recovery.first_idle_epoch = state_.leader_epoch = LeaderEpoch(model.epoch + 1);
    for (const auto& copy : model.copies) {
      const auto keeps_records = [&](LeaderEpochRange skipped) {
        state_.recovery.skipped_epochs = skipped;
        const auto choice = Choose({Summary(copy.first), Summary(model.logs[1]), State::kDown});
        Epochs log = choice && choice->leader == NodeId(1) ? copy.first : model.logs[1];
        log.resize(model.committed.size(), -1);
        return choice && log == model.committed;
      };
      ASSERT_TRUE(keeps_records(model.skipped)) << history;
      losses_without_report += keeps_records({}) ? 0 : 1;
    }
  }
  EXPECT_GT(losses_without_report, 0);
}

}  // namespace
}  // namespace quorate
