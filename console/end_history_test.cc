#include "console/end_history.h"

#include "gtest/gtest.h"

namespace quorate {
namespace {

using std::chrono::seconds;

MonoTime At(int second) { return MonoTime(seconds(second)); }

TEST(EndHistory, SaysWhenThePartitionEndedWhereTheGroupIs) {
  EndHistory history;
  history.Note(Offset(100), At(10));
  history.Note(Offset(200), At(20));
  history.Note(Offset(300), At(30));
  EXPECT_EQ(history.BehindFor(Offset(300), At(35)), seconds(0));
  EXPECT_EQ(history.BehindFor(Offset(200), At(35)), seconds(15));
  EXPECT_EQ(history.BehindFor(Offset(150), At(35)), seconds(20));
}

TEST(EndHistory, CountsFromWhenTheNextRecordCameNotFromTheQuietTimeBefore) {
  EndHistory history;
  history.Note(Offset(100), At(0));
  for (int second = 1; second <= 1000; ++second) history.Note(Offset(100), At(second));
  history.Note(Offset(101), At(1001));
  EXPECT_EQ(history.BehindFor(Offset(100), At(1005)), seconds(5));
}

TEST(EndHistory, BeyondItsMemoryItSaysTheLeast) {
  EndHistory history;
  EXPECT_EQ(history.BehindFor(Offset(1), At(1)), std::nullopt);
  history.Note(Offset(100), At(10));
  EXPECT_EQ(history.BehindFor(Offset(1), At(10)), std::nullopt);
  history.Note(Offset(110), At(25));
  EXPECT_EQ(history.BehindFor(Offset(1), At(25)), seconds(15));
}

TEST(EndHistory, KeepsOldTimesRoughlyAndNewOnesClosely) {
  EndHistory history;
  for (int second = 0; second <= 10000; ++second) history.Note(Offset(second * 10), At(second));
  EXPECT_EQ(history.BehindFor(Offset(99990), At(10000)), seconds(1));
  const double far =
      std::chrono::duration<double>(*history.BehindFor(Offset(0), At(10000))).count();
  EXPECT_DOUBLE_EQ(far, 10000);
}

TEST(EndHistory, APartitionThatWasMadeAnewBeginsAnew) {
  EndHistory history;
  history.Note(Offset(100), At(1));
  history.Note(Offset(200), At(2));
  history.Note(Offset(5), At(3));
  EXPECT_EQ(history.BehindFor(Offset(5), At(4)), seconds(0));
  EXPECT_EQ(history.BehindFor(Offset(0), At(4)), std::nullopt);
}

}  // namespace
}  // namespace quorate
