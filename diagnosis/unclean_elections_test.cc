#include "diagnosis/unclean_elections.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "history/testing/written_log.h"
#include "metadata/testing/records.h"
#include "proto/quorate/metadata.pb.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

TEST(UncleanElectionsTest, AreRememberedForADayOfTheLog) {
  constexpr WallMillis kHour = 3'600'000;
  const Uuid id = testing::TestUuid(1);
  MemoryFileSystem files;
  testing::WrittenLog log(&files, "/m/__cluster_metadata-0");
  log.Add({testing::TopicRecord("t", id), testing::PartitionRecord(id, 0, {1, 2}),
           testing::PartitionRecord(id, 1, {1, 2})},
          kHour);
  pb::MetadataRecord unclean;
  unclean.ParseFromString(testing::IsrRecord(id, 1, {2}, 2));
  unclean.mutable_partition_change()->set_leader_recovering(true);
  log.Add({testing::IsrRecord(id, 0, {2}, 2), unclean.SerializeAsString()}, 2 * kHour);
  const auto found = [&](const std::string& subject) {
    log.Write();
    return UncleanElections(MetadataPast::Open(&files, "/m")->get(), subject).value();
  };
  ASSERT_EQ(found("").size(), 1U);
  EXPECT_THAT(found("t")[0].scope.partitions, ::testing::ElementsAre(PartitionName("t", 1)));
  EXPECT_EQ(found("t")[0].since, 2 * kHour);
  EXPECT_TRUE(found("t/0").empty());
  log.Add({testing::ProducerIdsRecord(1000)}, 27 * kHour);
  EXPECT_TRUE(found("").empty());
}

}  // namespace
}  // namespace quorate
