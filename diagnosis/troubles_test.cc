#include "diagnosis/troubles.h"

#include <gtest/gtest.h>

#include "diagnosis/finding/wording.h"
#include "diagnosis/findings.h"
#include "history/testing/written_log.h"
#include "metadata/testing/records.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

const Uuid kA = TestUuid(1);

class TroublesTest : public ::testing::Test {
 protected:
  // Appends a batch with that cause; number i is of the time 1000 + 100 * i.
  void Append(const std::vector<std::string>& records, const std::string& reason) {
    log_.Add(records, 1000 + 100 * batches_++, {.reason = reason});
  }
  Troubles Find() {
    log_.Write();
    const auto past = MetadataPast::Open(&files_, "/m");
    EXPECT_TRUE(past.ok()) << past.status();
    const auto troubles = FindTroubles(past->get());
    EXPECT_TRUE(troubles.ok()) << troubles.status();
    return *troubles;
  }
  void AppendHealthyCluster() {
    Append({RegisterRecord(1, 0), RegisterRecord(2, 1), RegisterRecord(3, 2)}, "started");
    Append({TopicRecord("a", kA), PartitionRecord(kA, 0, {1, 2, 3}), PartitionRecord(kA, 1, {2})},
           "asked for");
    Append({TopicConfigRecord("a", "min.insync.replicas", "2")}, "safer");
  }

  MemoryFileSystem files_;
  WrittenLog log_{&files_, "/m/__cluster_metadata-0"};
  int64_t batches_ = 0;
};

TEST_F(TroublesTest, AHealthyClusterHasNone) {
  AppendHealthyCluster();
  const Troubles troubles = Find();
  EXPECT_TRUE(troubles.empty());
  EXPECT_EQ(troubles.partition_count, 2);
}

TEST_F(TroublesTest, EachHasItsBeginningAndTheWorstComesFirst) {
  AppendHealthyCluster();
  Append({IsrRecord(kA, 0, {1, 3})}, "2 is slow");
  Append({FenceRecord(2, 1, true), IsrRecord(kA, 1, {2}, -1)}, "broker 2's session broke");
  Append({IsrRecord(kA, 0, {1})}, "3 is slow");
  const Troubles troubles = Find();
  ASSERT_EQ(troubles.brokers.size(), 1u);
  EXPECT_EQ(troubles.brokers[0].broker, NodeId(2));
  EXPECT_EQ(troubles.brokers[0].since.time, 1400);
  EXPECT_EQ(troubles.brokers[0].since.because, "broker 2's session broke");
  ASSERT_EQ(troubles.partitions.size(), 2u);
  EXPECT_EQ(troubles.partitions[0].Name(), "a/1");
  EXPECT_TRUE(troubles.partitions[0].health.offline);
  EXPECT_EQ(troubles.partitions[0].since.time, 1400);
  // Under-replicated since "2 is slow", but refusing writes only since the next one left.
  EXPECT_EQ(troubles.partitions[1].Name(), "a/0");
  EXPECT_TRUE(troubles.partitions[1].health.under_min_isr);
  EXPECT_EQ(troubles.partitions[1].since.because, "3 is slow");
}

// Somebody named another directory in log.dirs: to start the broker again would change nothing.
TEST_F(TroublesTest, ABrokerWithoutTheDirectoryOfAReplicaIsToldApart) {
  pb::MetadataRecord broker;
  ASSERT_TRUE(broker.ParseFromString(RegisterRecord(1, 0)));
  broker.mutable_register_broker()->add_log_directory_ids(TestUuid(7).ToBytes());
  pb::MetadataRecord partition;
  ASSERT_TRUE(partition.ParseFromString(PartitionRecord(kA, 0, {1})));
  partition.mutable_partition()->add_directories(TestUuid(8).ToBytes());
  Append({broker.SerializeAsString(), TopicRecord("a", kA), partition.SerializeAsString()}, "");
  Append({IsrRecord(kA, 0, {1}, -1)}, "its directory is gone");
  const WhyFindings findings = FindingsIn(Find(), "");
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_NE(WhatText(findings[0]).find("broker 1 is without the log directory"), std::string::npos);
  EXPECT_NE(AdviceText(findings[0]).find("log.dirs of broker 1"), std::string::npos);
}

TEST_F(TroublesTest, OfSeveralFailedDirectoriesTheOneWithAllRecordsIsNamed) {
  pb::MetadataRecord partition;
  ASSERT_TRUE(partition.ParseFromString(PartitionRecord(kA, 0, {3, 1})));
  for (const int id : {3, 1}) {
    pb::MetadataRecord broker;
    ASSERT_TRUE(broker.ParseFromString(RegisterRecord(id, 0)));
    broker.mutable_register_broker()->add_log_directory_ids(TestUuid(10 + id).ToBytes());
    Append({broker.SerializeAsString()}, "");
    partition.mutable_partition()->add_directories(TestUuid(10 + id).ToBytes());
  }
  Append({TopicRecord("a", kA), partition.SerializeAsString()}, "");
  Append({FailedDirectoryRecord(3, 0, TestUuid(13)), IsrRecord(kA, 0, {1}, 1)}, "3 failed");
  Append({FailedDirectoryRecord(1, 0, TestUuid(11)), IsrRecord(kA, 0, {1}, -1)}, "1 failed");
  const WhyFindings findings = FindingsIn(Find(), "a");
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_NE(AdviceText(findings[0]).find("the log of broker 1 names"), std::string::npos)
      << AdviceText(findings[0]);
}

TEST_F(TroublesTest, ABeginningIsFoundInTheStretchWhereItLies) {
  AppendHealthyCluster();
  Append({FenceRecord(3, 2, true)}, "an old one");
  log_.WriteSnapshot(4);
  Append({IsrRecord(kA, 0, {1})}, "for a while");
  Append({IsrRecord(kA, 0, {1, 2, 3})}, "in sync again");
  Append({FenceRecord(2, 1, true), IsrRecord(kA, 1, {2}, -1)}, "a new one");
  log_.WriteSnapshot(7);
  Append({IsrRecord(kA, 0, {1})}, "the newest");
  const Troubles troubles = Find();
  ASSERT_EQ(troubles.brokers.size(), 2u);
  EXPECT_EQ(troubles.brokers[0].since.because, "a new one");
  EXPECT_EQ(troubles.brokers[1].since.because, "an old one");
  ASSERT_EQ(troubles.partitions.size(), 2u);
  EXPECT_EQ(troubles.partitions[0].since.because, "a new one");
  EXPECT_EQ(troubles.partitions[1].since.because, "the newest");
}

TEST_F(TroublesTest, WhatWasMendedBeganAnewOnlyWhenItCameBack) {
  AppendHealthyCluster();
  Append({IsrRecord(kA, 0, {1, 3})}, "once");
  Append({IsrRecord(kA, 0, {1, 2, 3})}, "mended");
  Append({IsrRecord(kA, 0, {1, 2})}, "again");
  const Troubles troubles = Find();
  ASSERT_EQ(troubles.partitions.size(), 1u);
  EXPECT_EQ(troubles.partitions[0].since.because, "again");
}

TEST_F(TroublesTest, FindingsSayWhatIsWrongAndWhy) {
  AppendHealthyCluster();
  Append({IsrRecord(kA, 0, {2, 3}, 2)}, "broker 1 is gone");
  const Troubles troubles = Find();
  const WhyFindings findings = FindingsIn(troubles, "");
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].kind(), "partition-under-replicated");
  EXPECT_EQ(BecauseText(findings[0]), "broker 1 is gone");
  EXPECT_TRUE(FindingsIn(troubles, "b").empty());
}

}  // namespace
}  // namespace quorate
