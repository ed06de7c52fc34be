#include "base/guard.h"

#include <functional>
#include <memory>
#include <optional>

#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(Guard, CallsWithTheArgumentsWhileTheOwnerLives) {
  const Guard guard;
  int sum = 0;
  const std::function<void(int, int)> add = guard.Wrap([&sum](int a, int b) { sum += a + b; });
  add(1, 2);
  add(3, 4);
  EXPECT_EQ(sum, 10);
}

TEST(Guard, DoesNothingOnceTheOwnerIsGone) {
  std::optional<Guard> guard(std::in_place);
  int calls = 0;
  const std::function<void()> task = guard->Wrap([&calls] { ++calls; });
  const Guard::Watch watch = guard->watch();
  EXPECT_FALSE(watch.gone());
  guard.reset();
  EXPECT_TRUE(watch.gone());
  task();
  EXPECT_EQ(calls, 0);
}

TEST(Guard, DoesNothingOnceItIsClosed) {
  Guard guard;
  int calls = 0;
  const std::function<void()> task = guard.Wrap([&calls] { ++calls; });
  guard.Close();
  task();
  EXPECT_EQ(calls, 0);
}

// An owner that one of its own tasks destroys.
TEST(Guard, TellsATaskThatItsOwnerWentAwayMeanwhile) {
  auto guard = std::make_unique<Guard>();
  bool noticed = false;
  const std::function<void()> task = guard->Wrap([&] {
    const Guard::Watch watch = guard->watch();
    guard.reset();
    noticed = watch.gone();
  });
  task();
  EXPECT_TRUE(noticed);
}

TEST(Guard, TakesWhatCannotBeCopied) {
  const Guard guard;
  int seen = 0;
  auto task = guard.Wrap([&seen, value = std::make_unique<int>(7)](std::unique_ptr<int> more) {
    seen = *value + *more;
  });
  task(std::make_unique<int>(5));
  EXPECT_EQ(seen, 12);
}

}  // namespace
}  // namespace quorate
