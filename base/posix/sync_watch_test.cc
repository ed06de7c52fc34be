#include "base/posix/sync_watch.h"

#include <optional>
#include <string>
#include <utility>

#include "gtest/gtest.h"

namespace quorate {
namespace {

class SetClock final : public Clock {
 public:
  MonoTime Now() const override { return now; }
  WallMillis WallNow() const override { return 0; }
  MonoTime now{Millis(1)};
};

TEST(SyncWatchTest, ASyncCountsFromItsBeginToItsEnd) {
  SetClock clock;
  SyncWatch watch(&clock);
  EXPECT_TRUE(watch.Check(Millis(0)).ok());
  std::optional<SyncWatch::Scope> sync(std::in_place, &watch, "/data/a");
  clock.now = clock.now + Millis(99);
  EXPECT_TRUE(watch.Check(Millis(100)).ok());
  clock.now = clock.now + Millis(1);
  EXPECT_EQ(watch.Check(Millis(100)),
            absl::UnavailableError(
                "/data/a: its sync has not returned for 100 ms; the disk stands still"));
  EXPECT_EQ(watch.times().count(), 0);
  sync.reset();
  EXPECT_TRUE(watch.Check(Millis(100)).ok());
  EXPECT_EQ(watch.times().sum(), Millis(100));
}

TEST(SyncWatchTest, TellsOfThoseThatTookLong) {
  SetClock clock;
  SyncWatch watch(&clock);
  std::string heard;
  watch.Observe(Millis(200), [&heard](const std::string& path, Micros took) {
    heard += path + " " + std::to_string(took.count()) + "; ";
  });
  const auto sync = [&](const std::string& path, Millis took) {
    const SyncWatch::Scope scope(&watch, path);
    clock.now = clock.now + took;
  };
  sync("/data/fast", Millis(199));
  sync("/data/slow", Millis(200));
  watch.Observe(Millis(0), nullptr);
  sync("/data/unheard", Millis(300));
  EXPECT_EQ(heard, "/data/slow 200000; ");
}

TEST(SyncWatchTest, TheFirstOfSeveralIsNamed) {
  SetClock clock;
  SyncWatch watch(&clock);
  std::optional<SyncWatch::Scope> first(std::in_place, &watch, "/data/first");
  clock.now = clock.now + Millis(10);
  const SyncWatch::Scope second(&watch, "/data/second");
  clock.now = clock.now + Millis(10);
  EXPECT_TRUE(watch.Check(Millis(5)).ToString().starts_with("UNAVAILABLE: /data/first:"));
  first.reset();
  EXPECT_TRUE(watch.Check(Millis(5)).ToString().starts_with("UNAVAILABLE: /data/second:"));
  EXPECT_TRUE(watch.Check(Millis(11)).ok());
}

TEST(SyncWatchTest, AReadIsCheckedAndNotTimed) {
  SetClock clock;
  SyncWatch watch(&clock);
  std::optional<SyncWatch::Scope> read(std::in_place, &watch, "/data/a", SyncWatch::Call::kRead);
  clock.now = clock.now + Millis(100);
  EXPECT_EQ(watch.Check(Millis(100)).message(),
            "/data/a: its read has not returned for 100 ms; the disk stands still");
  read.reset();
  EXPECT_EQ(watch.times().count(), 0);
}

}  // namespace
}  // namespace quorate
