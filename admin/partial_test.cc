#include "admin/partial.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(PartialTest, TakingTheValueHandsOverEachGapOnce) {
  Gaps gaps = {"broker 2"};
  auto result = CollectGaps([](Gaps* own) {
    *own = {"broker 3", "broker 2", "broker 3"};
    return 7;
  });
  EXPECT_EQ(std::move(result).Take(&gaps), 7);
  EXPECT_EQ(gaps, (Gaps{"broker 2", "broker 3"}));
}

}  // namespace
}  // namespace quorate
