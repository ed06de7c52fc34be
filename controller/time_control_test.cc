#include "controller/time_control.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/random.h"
#include "metadata/cluster_time.h"
#include "metadata/kinds.h"
#include "metadata/testing/records.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

constexpr WallMillis kDay = 86'400'000;
constexpr WallMillis kYear = 365 * kDay;
constexpr WallMillis kRight = 1'700'000'000'000;

// Time that passes for all machines alike.
class PassingTime final : public Clock {
 public:
  MonoTime Now() const override { return MonoTime(Micros(passed)); }
  WallMillis WallNow() const override { return kRight + ahead + passed.count(); }
  Millis passed{0};
  WallMillis ahead = 0;  // of the controller's machine
};

class TimeControlTest : public ::testing::Test {
 protected:
  TimeControlTest() { StartController(); }

  // Of another process, which knows what the log says.
  void StartController() {
    clock = std::make_unique<ClusterClock>(&machine);
    clock->Follow(era);
    control = std::make_unique<TimeControl>(clock.get());
    control->Begin();
  }
  // Broker `id`, whose clock is `ahead`, reckons the cluster's time as `time`, if it does.
  void Hear(int id, WallMillis ahead, std::optional<ClusterClock::Reading> time = std::nullopt) {
    pb::HeartbeatRequest told;
    told.set_machine_time_ms(kRight + ahead + machine.passed.count());
    if (time) {
      told.mutable_cluster_time()->set_era(time->era);
      told.mutable_cluster_time()->set_time_ms(time->time);
    }
    control->Hear(NodeId(id), told);
  }
  MetadataImage Image() const {
    std::vector<std::string> records;
    for (int id = 1; id <= brokers; ++id) {
      records.push_back(testing::RegisterRecord(id, id - 1, false));
    }
    records.push_back(testing::FeatureRecord(std::string(kMetadataLevelFeature), 4));
    if (era != ClusterEra()) records.push_back(RecordOf(era).SerializeAsString());
    return testing::ImageOf(records);
  }
  // Commits what comes out, as long as something does.
  int Judge() {
    int records = 0;
    while (const std::optional<ClusterEra> next = control->Judge(Image())) {
      era = *next;
      clock->Follow(era);
      if (++records == 10) break;
    }
    return records;
  }
  // How far the cluster's time is ahead of the right one; INT64_MIN: it is not known.
  WallMillis Ahead() const {
    const auto reading = clock->Read();
    return reading ? reading->time - kRight - machine.passed.count() : INT64_MIN;
  }
  // What the cluster stamped `ago` is taken to be that old.
  WallMillis AgeOf(WallMillis written) const { return AgeNow(*clock).For(written) - written; }

  int brokers = 3;
  PassingTime machine;
  ClusterEra era;
  std::unique_ptr<ClusterClock> clock;
  std::unique_ptr<TimeControl> control;
};

TEST_F(TimeControlTest, OneWrongClockOfThreeDoesNotCount) {
  Hear(1, kYear);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(Ahead(), INT64_MIN);  // one voice of three
  Hear(2, 20);
  Hear(3, -30);
  EXPECT_EQ(Judge(), 1);
  EXPECT_EQ(Ahead(), 20);
  EXPECT_EQ(era.number, 0);
}

TEST_F(TimeControlTest, OfTwoClocksThatBothDifferTheNearerCounts) {
  constexpr WallMillis kQuarter = 15 * 60'000;
  for (int id = 1; id <= 3; ++id) Hear(id, std::vector{-kYear, -kQuarter, kQuarter}[id - 1]);
  Judge();
  EXPECT_EQ(Ahead(), -kQuarter);
  machine.passed += std::chrono::minutes(5);
  Hear(1, -kYear);
  Hear(3, kQuarter);
  Judge();
  EXPECT_EQ(Ahead(), kQuarter);
}

TEST_F(TimeControlTest, BrokersThatAreDownAreWaitedForOnlySoLong) {
  for (int id = 1; id <= 3; ++id) Hear(id, 0);
  Judge();
  StartController();
  Hear(1, 0);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(Ahead(), INT64_MIN);
  machine.passed += std::chrono::duration_cast<Millis>(TimeControl::kPatience);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(Ahead(), 0);
}

TEST_F(TimeControlTest, TheOneBrokerThatKnowsTheTimeIsWaitedFor) {
  for (int id = 1; id <= 3; ++id) Hear(id, 0);
  Judge();
  StartController();
  constexpr WallMillis kAhead = 5 * 60'000;  // so little may have been a stop of all
  Hear(1, kAhead);
  Hear(2, kAhead);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(Ahead(), INT64_MIN);
  Hear(3, kAhead, ClusterClock::Reading{0, kRight});
  EXPECT_EQ(Ahead(), 0);
}

// One of them with a wrong clock would make all others delete by it.
TEST_F(TimeControlTest, NobodyKnowsTheTimeWhileMostBrokersAreOfAnOlderVersion) {
  control->Hear(NodeId(2), pb::HeartbeatRequest());
  control->Hear(NodeId(3), pb::HeartbeatRequest());
  Hear(1, kYear);
  machine.passed += std::chrono::seconds(50);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(Ahead(), INT64_MIN);
  Hear(2, 0);
  EXPECT_EQ(Judge(), 1);
  EXPECT_EQ(Ahead(), 0);
}

TEST_F(TimeControlTest, TheLogNotesTheTimeEveryTenMinutes) {
  int noted = 0;
  for (int i = 0; i < 60 * 6; ++i, machine.passed += std::chrono::seconds(10)) {
    for (int id = 1; id <= 3; ++id) Hear(id, 0);
    noted += Judge();
  }
  EXPECT_EQ(noted, 6);
  EXPECT_EQ(era.number, 0);
}

TEST_F(TimeControlTest, AStepOfAllClocksIsAJumpThatMakesNothingOlder) {
  brokers = 1;
  Hear(1, -kYear);
  Judge();
  EXPECT_EQ(Ahead(), -kYear);
  const WallMillis written = clock->WallNow();
  machine.passed += std::chrono::hours(1);
  Hear(1, 0);  // it was set right
  EXPECT_EQ(Judge(), 1);
  EXPECT_EQ(Ahead(), 0);
  EXPECT_EQ(era.number, 1);
  EXPECT_EQ(AgeOf(written), 3'600'000);
}

// Clocks that are near do not move it: no jump would account for that.
TEST_F(TimeControlTest, AfterAJumpTheTimeGoesOnFromThere) {
  constexpr WallMillis kMinute = 60'000;
  brokers = 4;
  for (int id = 1; id <= 4; ++id) Hear(id, 0);
  Judge();
  machine.passed += std::chrono::seconds(10);
  const WallMillis written = clock->WallNow();
  const std::vector shown = {WallMillis(0), kDay, kDay + 5 * kMinute, kDay + 6 * kMinute};
  for (int id = 1; id <= 4; ++id) Hear(id, shown[id - 1]);
  EXPECT_EQ(Judge(), 1);
  EXPECT_EQ(Ahead(), kDay);
  EXPECT_EQ(AgeOf(written), 0);
}

TEST_F(TimeControlTest, ASmallStepIsFollowedByATenthOfTheTimeThatPasses) {
  for (int id = 1; id <= 3; ++id) Hear(id, 0);
  Judge();
  for (int i = 1; i <= 6; ++i) {
    machine.passed += std::chrono::seconds(10);
    for (int id = 1; id <= 3; ++id) Hear(id, 5000);
    EXPECT_EQ(Judge(), 0);
    EXPECT_EQ(Ahead(), std::min(5000, i * 1000));
  }
  for (int id = 1; id <= 3; ++id) Hear(id, -30'000);
  for (int id = 1; id <= 3; ++id) Hear(id, -30'000);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(Ahead(), -30'000);
}

TEST_F(TimeControlTest, AWrongClockDoesNotCountWhenOnlyOneOtherIsLeft) {
  for (int id = 1; id <= 3; ++id) Hear(id, id == 1 ? -kYear : 0);
  Judge();
  machine.passed += std::chrono::minutes(5);
  Hear(1, -kYear);
  Hear(2, 0);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(Ahead(), 0);
  StartController();  // all were down for a moment
  machine.passed += std::chrono::duration_cast<Millis>(TimeControl::kPatienceForAll);
  Hear(1, -kYear);
  Hear(2, 0);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(Ahead(), 0);
}

TEST_F(TimeControlTest, AWrongClockAloneMovesNothingWhileOthersAreMissing) {
  for (int id = 1; id <= 3; ++id) Hear(id, id == 1 ? kYear : 0);
  Judge();
  machine.passed += std::chrono::minutes(5);
  Hear(1, kYear);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(Ahead(), 0);
}

TEST_F(TimeControlTest, TheMiddleOfClocksThatAllDifferIsFollowed) {
  for (int id = 1; id <= 3; ++id) Hear(id, (id - 2) * 20 * 60'000);
  Judge();
  EXPECT_EQ(Ahead(), 0);
  machine.passed += std::chrono::minutes(5);
  for (int id = 1; id <= 3; ++id) Hear(id, (id - 2) * 20 * 60'000);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(era.number, 0);
}

TEST_F(TimeControlTest, WhateverClocksShowTheTimeSettles) {
  brokers = 4;
  SeededRandom random(1);
  for (int round = 0; round < 1000; ++round) {
    machine.passed += std::chrono::seconds(20);
    if (random.Chance(0.1)) StartController();
    const WallMillis far = random.Chance(0.5) ? kYear : 3'600'000;
    for (int id = 1; id <= 4; ++id) {
      if (random.Chance(0.8)) Hear(id, random.Between(-far, far));
    }
    ASSERT_LE(Judge(), 3) << round;
  }
}

TEST_F(TimeControlTest, AfterALongStopAClockThatIsBehindTheLogIsTheWrongOne) {
  brokers = 2;
  for (int id = 1; id <= 2; ++id) Hear(id, 0);
  Judge();
  machine.passed += std::chrono::hours(24 * 30);
  StartController();
  Hear(1, -kYear);
  Hear(2, 0);
  EXPECT_EQ(Judge(), 1);
  EXPECT_EQ(Ahead(), 0);
}

TEST_F(TimeControlTest, AHeartbeatThatComesLateDoesNotTurnTheTimeBack) {
  brokers = 1;
  Hear(1, 0);
  Judge();
  Hear(1, -2000);  // it was 2 s on its way
  Judge();
  EXPECT_EQ(Ahead(), 0);
}

TEST_F(TimeControlTest, TheTimeAfterAStopOfAllDoesNotCount) {
  brokers = 1;
  Hear(1, 0);
  Judge();
  const WallMillis written = clock->WallNow();
  machine.passed += std::chrono::hours(24 * 90);
  StartController();
  EXPECT_LE(AgeOf(written), 0);  // nobody has said yet what time it is
  Hear(1, 0);
  EXPECT_EQ(Judge(), 1);
  EXPECT_EQ(Ahead(), 0);
  EXPECT_EQ(AgeOf(written), 0);
  machine.passed += std::chrono::hours(24);
  EXPECT_EQ(AgeOf(written), kDay);
}

TEST_F(TimeControlTest, AShortStopIsNoJump) {
  brokers = 1;
  Hear(1, 0);
  Judge();
  machine.passed += std::chrono::minutes(9);
  StartController();
  Hear(1, 0);
  Judge();
  EXPECT_EQ(era.number, 0);
  EXPECT_EQ(Ahead(), 0);
}

TEST_F(TimeControlTest, ANewControllerGoesOnWithTheTimeThatBrokersReckon) {
  for (int id = 1; id <= 3; ++id) Hear(id, 0);
  Judge();
  const WallMillis written = clock->WallNow();
  machine.passed += std::chrono::minutes(30);  // nothing was noted meanwhile
  StartController();
  const ClusterClock::Reading running{0, kRight + machine.passed.count()};
  Hear(1, kYear);
  Hear(2, 0, running);
  Hear(3, 0, running);
  Judge();
  EXPECT_EQ(era.number, 0);  // no jump: the cluster never stood still
  EXPECT_EQ(AgeOf(written), 30 * 60'000);
}

TEST_F(TimeControlTest, AJumpThatOnlyTheNewControllerNoticesIsOne) {
  for (int id = 1; id <= 3; ++id) Hear(id, -kYear);
  Judge();
  const WallMillis written = clock->WallNow();
  machine.passed += std::chrono::minutes(5);
  StartController();
  // Since then the clocks were set right; who kept running reckons on.
  const ClusterClock::Reading running{0, kRight - kYear + machine.passed.count()};
  for (int id = 1; id <= 3; ++id) Hear(id, 0, running);
  EXPECT_EQ(Judge(), 1);
  EXPECT_EQ(Ahead(), 0);
  EXPECT_EQ(AgeOf(written), 5 * 60'000);
}

TEST_F(TimeControlTest, ATimeFromBeforeAJumpSaysNothingAfterIt) {
  TimeJumps jumps;
  jumps.Jump(kRight - kYear, kRight);
  era = {1, kRight, jumps};
  StartController();
  const ClusterClock::Reading stale{0, kRight - kYear};
  for (int id = 1; id <= 3; ++id) Hear(id, 0, stale);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(Ahead(), 0);
  EXPECT_EQ(era.number, 1);
}

TEST_F(TimeControlTest, AJumpIsNotBelievedBeforeItIsCommitted) {
  for (int id = 1; id <= 3; ++id) Hear(id, 0);
  Judge();
  for (int id = 1; id <= 3; ++id) Hear(id, kYear);
  EXPECT_TRUE(control->Judge(Image()).has_value());
  EXPECT_EQ(Ahead(), 0);
  EXPECT_TRUE(control->Judge(Image()).has_value());  // it may have been lost
  EXPECT_EQ(Ahead(), 0);
}

TEST_F(TimeControlTest, ClocksThatDisagreeWithEachOtherDoNotOutvoteTheRunningTime) {
  for (int id = 1; id <= 3; ++id) Hear(id, 0);
  Judge();
  Hear(3, -kDay);
  Hear(1, -2 * kDay);
  EXPECT_EQ(Judge(), 0);
  EXPECT_EQ(Ahead(), 0);
  Hear(1, -kDay);
  EXPECT_EQ(Judge(), 1);
  EXPECT_EQ(Ahead(), -kDay);
}

}  // namespace
}  // namespace quorate
