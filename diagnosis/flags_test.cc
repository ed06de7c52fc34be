#include "diagnosis/flags.h"

#include <gtest/gtest.h>

#include "history/testing/written_log.h"
#include "metadata/testing/records.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

const Uuid kOrders = TestUuid(1);

class FlagsTest : public ::testing::Test {
 protected:
  FlagsTest() {
    Add({RegisterRecord(1, 0), RegisterRecord(2, 1), RegisterRecord(3, 2)}, {.reason = "started"});
    Add({TopicRecord("orders", kOrders), PartitionRecord(kOrders, 0, {1, 2, 3})},
        ByShop("CreateTopics"));
  }
  static Cause ByShop(const std::string& trigger) {
    return {.trigger = trigger, .principal = "User:ANONYMOUS", .client_id = "shop"};
  }
  void Add(const std::vector<std::string>& records, const Cause& cause) {
    log.Add(records, 1000 * ++batches, cause);
    log.Write();
  }
  // Of the first `committed` batches.
  std::vector<std::string> Texts(int64_t committed = -1) {
    const auto past = MetadataPast::Open(&files, "/m");
    const MetadataImage image =
        log.ImageAfter(static_cast<size_t>(committed < 0 ? batches : committed));
    EXPECT_TRUE(finder.Follow(past->get(), image, 0, 100).ok());
    std::vector<std::string> texts;
    for (const Flag& flag : finder.flags()) texts.push_back(flag.who + "|" + flag.what);
    return texts;
  }

  MemoryFileSystem files;
  WrittenLog log{&files, "/m"};
  int64_t batches = 0;
  FlagFinder finder;
};

TEST_F(FlagsTest, PeopleAndFailuresHaveFlagsOnceTheyAreCommitted) {
  Add({TopicConfigRecord("orders", "min.insync.replicas", "3")}, ByShop("IncrementalAlterConfigs"));
  Add({FenceRecord(2, 1, true)}, {.principal = "controller:1", .reason = "broker 2 fell silent"});
  EXPECT_EQ(Texts(3).size(), 3U);
  EXPECT_EQ(Texts(), (std::vector<std::string>{"|started", "shop|created orders",
                                               "shop|min.insync.replicas=3 for orders",
                                               "|broker 2 fell silent"}));
  EXPECT_EQ(finder.flags()[2].topic, "orders");
}

TEST_F(FlagsTest, AReplicaThatFallsOutOfSyncHasOneAndOneThatReturnsNone) {
  const Cause leader = {.trigger = "AlterPartition", .principal = "broker:1", .broker = NodeId(1)};
  Add({IsrRecord(kOrders, 0, {1})}, leader);
  EXPECT_EQ(Texts().back(), "|followers of broker 1 fell out of sync");
  Add({IsrRecord(kOrders, 0, {1, 2})}, leader);
  Add({IsrRecord(kOrders, 0, {1, 2, 3})}, leader);
  EXPECT_EQ(Texts().size(), 3U);
  EXPECT_EQ(finder.flags().back().more, 0);
}

TEST_F(FlagsTest, ManyTopicsAtOnceAreOne) {
  Add({TopicRecord("bills", TestUuid(2))}, ByShop("CreateTopics"));
  EXPECT_EQ(Texts().size(), 2U);
  EXPECT_EQ(finder.flags().back().more, 1);
  EXPECT_EQ(finder.flags().back().topic, "");
}

TEST_F(FlagsTest, ALongLogIsReadInPieces) {
  const auto past = MetadataPast::Open(&files, "/m");
  const MetadataImage image = log.ImageAfter(2);
  ASSERT_TRUE(finder.Follow(past->get(), image, 0, 1).ok());
  EXPECT_LT(finder.next(), image.index());
  EXPECT_EQ(Texts().size(), 2U);
}

}  // namespace
}  // namespace quorate
