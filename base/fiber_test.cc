#include "base/fiber.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate {
namespace {

TEST(Fiber, ContinuesWhereItWasSuspended) {
  std::string steps;
  Fiber fiber([&] {
    for (const char step : {'a', 'b'}) {
      steps += step;
      fiber.Suspend();
    }
  });
  EXPECT_EQ(steps, "");
  for (; !fiber.finished(); steps += '|') fiber.Resume();
  EXPECT_EQ(steps, "a|b||");
}

TEST(Fiber, ReturnsToTheFiberThatResumedIt) {
  std::string steps;
  Fiber inner([&] {
    inner.Suspend();
    steps += "inner ";
  });
  inner.Resume();
  Fiber outer([&] {
    inner.Resume();
    steps += "outer";
  });
  outer.Resume();
  EXPECT_EQ(steps, "inner outer");
}

}  // namespace
}  // namespace quorate
