#include "base/edit_distance.h"

#include <string>

#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(EditDistanceTest, CountsInsertionsRemovalsAndReplacements) {
  EXPECT_EQ(EditDistance("topics", "topic"), 1u);
  EXPECT_EQ(EditDistance("kitten", "sitting"), 3u);
  EXPECT_EQ(EditDistance("", "abc"), 3u);
  EXPECT_EQ(EditDistance("same", "same"), 0u);
}

TEST(EditDistanceTest, EndsAtItsLimit) {
  EXPECT_EQ(EditDistance("kitten", "sitting", 4), 3u);
  EXPECT_EQ(EditDistance("kitten", "sitting", 3), 3u);
  EXPECT_EQ(EditDistance("kitten", "sitting", 2), 2u);
  std::string longest;
  longest.resize(size_t{1} << 28, 'a');
  EXPECT_EQ(EditDistance("abc", longest, 10), 10u);  // at once
}

}  // namespace
}  // namespace quorate
