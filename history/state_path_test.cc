#include "history/state_path.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

std::string Parsed(std::string_view text) {
  const auto path = StatePath::Parse(text);
  return path.ok() ? path->ToString() : "refused: " + std::string(path.status().message());
}

TEST(StatePathTest, WhatBeginsWithNoRootIsATopic) {
  EXPECT_EQ(Parsed("orders"), "topics/orders");
  EXPECT_EQ(Parsed("orders/3"), "topics/orders/3");
  EXPECT_EQ(Parsed("/topics/orders/"), "topics/orders");
  EXPECT_EQ(Parsed("configs/orders/retention.ms"), "configs/topics/orders/retention.ms");
  EXPECT_EQ(Parsed("configs/brokers/default"), "configs/brokers/default");
  EXPECT_EQ(Parsed("feature_level/a/b"), "feature_level/a/b");
  EXPECT_EQ(StatePath::Parse("feature_level/a/b")->parts().size(), 2u);
  EXPECT_EQ(Parsed(""), "");
}

TEST(StatePathTest, APathThatCannotBeIsRefusedWithTheReason) {
  EXPECT_EQ(Parsed("orders/x"), "refused: 'orders/x': 'x' is not a partition number");
  EXPECT_EQ(Parsed("brokers/b"), "refused: 'brokers/b': 'b' is not a broker ID");
  EXPECT_EQ(Parsed("orders/3/4"), "refused: 'orders/3/4': there is nothing below topics/orders/3");
  EXPECT_EQ(Parsed("topics//3"), "refused: 'topics//3' has an empty part");
}

TEST(StatePathTest, TheShortFormIsUnderstood) {
  for (const char* text : {"topics/orders/3", "topics/topics", "topics/brokers/1", "brokers/2",
                           "configs/topics/orders/a", "configs/topics/topics/a",
                           "configs/brokers/2/a", "producer_ids", "feature_level/x"}) {
    const StatePath path = *StatePath::Parse(text);
    EXPECT_EQ(path.ToString(), text);
    EXPECT_EQ(*StatePath::Parse(path.ToShortString()), path) << path.ToShortString();
  }
  EXPECT_EQ(StatePath::Parse("topics/orders/3")->ToShortString(), "orders/3");
}

TEST(StatePathTest, ATopicCoversItsPartitionsAndWhatIsSetOnIt) {
  const auto covers = [](const char* a, const char* b) {
    return StatePath::Parse(a)->Covers(*StatePath::Parse(b));
  };
  EXPECT_TRUE(covers("", "brokers/1"));
  EXPECT_TRUE(covers("orders", "orders/3"));
  EXPECT_TRUE(covers("orders", "configs/orders/retention.ms"));
  EXPECT_TRUE(covers("brokers/2", "configs/brokers/2/a"));
  EXPECT_TRUE(covers("topics", "configs/orders/a"));
  EXPECT_FALSE(covers("orders", "orders2"));
  EXPECT_FALSE(covers("orders", "configs/orders2/a"));
  EXPECT_FALSE(covers("orders/3", "orders"));
  EXPECT_FALSE(covers("orders/3", "configs/orders/a"));
  EXPECT_FALSE(covers("orders", ""));
}

}  // namespace
}  // namespace quorate
