#include "cli/shared/partition_names.h"
#include "cli/topic/partition_filter.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(NamedPartitionsTest, ATopicOrSomeOfIt) {
  EXPECT_EQ(*ParseNamedPartitions("orders"), (NamedPartitions{"orders", {}}));
  EXPECT_EQ(*ParseNamedPartitions("orders:0, 2"), (NamedPartitions{"orders", {0, 2}}));
  for (const char* text :
       {"", ":1", "orders:", "orders:x", "orders:-1", "orders:1:2", "orders:1,"}) {
    EXPECT_FALSE(ParseNamedPartitions(text).ok()) << text;
  }
}

TEST(PartitionFilterTest, TopicsAndPartitions) {
  const auto all = PartitionFilter::Of("", "");
  EXPECT_TRUE(all->Matches("orders", 7).value());
  const auto some = PartitionFilter::Of("orders|ret.*", "0,2");
  EXPECT_TRUE(some->Matches("orders", 0).value());
  EXPECT_TRUE(some->Matches("returns", 2).value());
  EXPECT_FALSE(some->Matches("returns", 1).value());
  EXPECT_FALSE(some->Matches("my-orders", 0).value());
  EXPECT_FALSE(PartitionFilter::Of("", "0,x").ok());
  EXPECT_FALSE(PartitionFilter::Of("(", "").ok());
}

TEST(PartitionFilterTest, PatternsAreJavas) {
  const auto filter = PartitionFilter::Of(R"((?i)\Qa.b\E,.*(?<!-dlq))", "");
  EXPECT_TRUE(filter->Matches("A.B", 0).value());
  EXPECT_TRUE(filter->Matches("orders", 0).value());
  EXPECT_FALSE(filter->Matches("orders-dlq", 0).value());
  EXPECT_FALSE(PartitionFilter::Of("(a+)+[bc]", "")->Matches(std::string(200, 'a'), 0).ok());
}

TEST(PartitionFilterTest, RulesOfKafka) {
  const auto filter = PartitionFilter::OfRules("a:1,b:0-3,c,d:5-,e:-2,:9");
  ASSERT_TRUE(filter.ok()) << filter.status();
  const std::pair<const char*, std::vector<int32_t>> matching[] = {
      {"a", {1, 9}},    {"b", {0, 1, 2, 9}},    {"c", {0, 1, 2, 3, 4, 5, 6, 7, 8, 9}},
      {"e", {0, 1, 9}}, {"d", {5, 6, 7, 8, 9}}, {"f", {9}}};
  for (const auto& [topic, expected] : matching) {
    std::vector<int32_t> found;
    for (int32_t i = 0; i < 10; ++i) {
      if (filter->Matches(topic, i).value()) found.push_back(i);
    }
    EXPECT_EQ(found, expected) << topic;
  }
  for (const char* rules : {"a:x", "a:1:2", "a:1-2-3"}) {
    EXPECT_FALSE(PartitionFilter::OfRules(rules).ok()) << rules;
  }
}

}  // namespace
}  // namespace quorate
