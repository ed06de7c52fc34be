#include "broker/readings/traffic.h"

#include "gtest/gtest.h"

namespace quorate {
namespace {

const Uuid kOne({1});
const Uuid kOther({2});

TEST(TrafficBook, PartitionsOfATopicCountTogether) {
  TrafficBook book;
  book.For(kOne)->records_in += 2;
  book.For(kOne)->records_in += 3;
  book.For(kOther)->records_in += 10;
  EXPECT_EQ(book.topics().at(kOne)->records_in, 5);
  EXPECT_EQ(book.Sum().records_in, 15);
}

TEST(TrafficBook, TheSumKeepsWhatWentThroughADeletedTopic) {
  TrafficBook book;
  book.For(kOne)->bytes_out = 7;
  book.Forget(kOne);
  EXPECT_TRUE(book.topics().empty());
  EXPECT_EQ(book.Sum().bytes_out, 7);
}

}  // namespace
}  // namespace quorate
