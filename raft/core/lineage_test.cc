#include "raft/core/lineage.h"

#include <gtest/gtest.h>

namespace quorate::raft {
namespace {

// The log has term 2 in [10, 20), and term 4 in [20, 30) with an unknown stamp.
bool Lacks(int term, int end, uint64_t stamp) {
  Lineage lineage;
  lineage.Append({Term(2), LogIndex(10), 7});
  lineage.Append({Term(4), LogIndex(20), 0});
  return lineage.Lacks({Term(term), LogIndex(end), stamp}, LogIndex(30));
}

TEST(Lineage, HasItsOwnPrefixes) {
  EXPECT_FALSE(Lacks(2, 11, 7));
  EXPECT_FALSE(Lacks(2, 20, 7));
  EXPECT_FALSE(Lacks(4, 30, 0));
}

TEST(Lineage, LacksOtherStampsOtherTermsAndLongerTerms) {
  EXPECT_TRUE(Lacks(2, 15, 8));
  EXPECT_TRUE(Lacks(3, 15, 0));
  EXPECT_TRUE(Lacks(2, 21, 7));
  EXPECT_TRUE(Lacks(4, 31, 0));
}

TEST(Lineage, ClaimsNothingThatItDoesNotKnow) {
  EXPECT_FALSE(Lacks(0, 0, 0));
  EXPECT_FALSE(Lacks(1, 10, 9));
  EXPECT_FALSE(Lacks(2, 15, 0));
  EXPECT_FALSE(Lacks(4, 25, 9));
}

TEST(Lineage, DetectsAForkAfterAnyNumberOfElections) {
  Lineage lineage;
  for (int term = 1; term <= 1500; ++term) lineage.Append({Term(term), LogIndex(term), 1});
  EXPECT_TRUE(lineage.Before(LogIndex(1501)).Lacks({Term(1), LogIndex(2), 9}, LogIndex(1501)));
  EXPECT_FALSE(lineage.CanAppend({Term(1500), LogIndex(2000), 1}));
  const Lineage before = lineage.Before(LogIndex(900), 2);
  ASSERT_EQ(before.origins().size(), 2u);
  EXPECT_EQ(before.origins().back().term, Term(899));
}

}  // namespace
}  // namespace quorate::raft
