#include "broker/replica/maintenance/retention_log.h"

#include <gtest/gtest.h>

#include <chrono>
#include <vector>

#include "base/testing/test_loop.h"

namespace quorate {
namespace {

TEST(RetentionLogTest, SaysOnceForEachTopicHowManyRecordsWentAndByWhichSetting) {
  TestLoop loop;
  std::vector<std::string> lines;
  RetentionLog log(
      &loop,
      [](const std::string& topic, std::string_view key) {
        return topic + "'s " + std::string(key);
      },
      [&](const std::string& line) { lines.push_back(line); });
  log.Note("orders", PartitionIndex(0), {.too_old = 300});
  log.Note("orders", PartitionIndex(0), {.too_old = 1});
  log.Note("orders", PartitionIndex(1), {.too_old = 50});
  log.Note("quiet", PartitionIndex(0), {});
  log.Note("logs", PartitionIndex(7), {.too_much = 8});
  EXPECT_TRUE(lines.empty());
  loop.Advance(std::chrono::seconds(2));
  EXPECT_EQ(lines,
            (std::vector<std::string>{
                "logs: 8 records of 1 partitions deleted: more than logs's retention.bytes",
                "orders: 351 records of 2 partitions deleted: older than orders's retention.ms"}));
  lines.clear();
  log.Note("orders", PartitionIndex(0), {.too_old = 2});
  loop.Advance(std::chrono::seconds(2));
  EXPECT_EQ(lines.size(), 1u);
}

}  // namespace
}  // namespace quorate
