#include "backup/kafka/kafka_source.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "absl/strings/str_format.h"
#include "backup/testing/sample_backup.h"
#include "history/kafka/testing/kafka_values.h"
#include "metadata/config/topic_config.h"

namespace quorate {
namespace {

// Node 1 has the metadata, in which t-0 is on the brokers 1 and 2.
class KafkaSourceTest : public SampleBackupTest {
 protected:
  KafkaSourceTest() {
    Write("/1", "meta.properties", "version=1\nnode.id=1\ncluster.id=k\n");
    Write("/2", "meta.properties", "version=1\nnode.id=2\ncluster.id=k\n");
    Write("/2", "log-start-offset-checkpoint", "0\n0\n");
    Write("/etc", "kafka", "process.roles=broker\n");
    Append(testing::KafkaTopicValue("t", topic_));
    Append(testing::KafkaPartitionValue(topic_, 0, {1, 2}));
    Write("/1/t-0", Segment(0), BatchesAt({0}).view());
    Write("/2/t-0", Segment(0), BatchesAt({0, 1, 2}).view());
  }
  static std::string Segment(int64_t base) { return absl::StrFormat("%020d.log", base); }
  void Write(const std::string& directory, const std::string& name, std::string_view bytes) {
    ASSERT_TRUE(files_.CreateDirectories(directory).ok());
    ASSERT_TRUE(files_.WriteFileAtomically(directory + "/" + name, bytes).ok());
  }
  // Each record gets its own segment.
  void Append(const std::string& value) {
    RecordBatchBuilder builder({.base_offset = Offset(next_), .leader_epoch = LeaderEpoch(1)});
    builder.Add(1000, std::nullopt, value);
    Write(kLog, Segment(next_++), builder.Build());
  }
  absl::StatusOr<RestoreSource> Open(bool accepts_unknown_outcomes = false) {
    KafkaLocation location{{"/1", "/2"}, "/etc/kafka", [](const auto& /*path*/) { return false; }};
    location.accepts_unknown_outcomes = accepts_unknown_outcomes;
    return OpenKafkaSource(files_, location);
  }
  TopicConfig Config() {
    return ResolveTopicConfig(*quorate::ImageOf(Open()->metadata.records), "t", kNoNode, {});
  }
  // The imported end of t-0, or the error.
  std::string End() {
    const auto source = Open();
    return source.ok() ? std::to_string(source->manifest.partitions(0).end())
                       : source.status().ToString();
  }

  static constexpr char kLog[] = "/1/__cluster_metadata-0";
  const Uuid topic_ = testing::TestUuid(1);
  int64_t next_ = 0;
};

TEST_F(KafkaSourceTest, TheHighestEpochWinsAndThenTheLongestLog) {
  EXPECT_EQ(End(), "3");
  Write("/1/t-0", Segment(1), std::string(BatchesAt({1}, /*epoch=*/1).view()) + "torn");
  EXPECT_EQ(End(), "2");
}

TEST_F(KafkaSourceTest, AReplicaIsNoCandidateOnceTheElrIsCleared) {
  Append(testing::KafkaChangeValue(topic_, 0, {testing::IdsTag(0, {1}), testing::IdsTag(6, {2})}));
  EXPECT_EQ(End(), "3");
  Append(testing::KafkaValue(28, 0, [](kafka::Writer& out) { out.String("", true); }));
  EXPECT_EQ(End(), "1");
}

TEST_F(KafkaSourceTest, AnEndBelowAnyReplicasHighWatermarkIsReported) {
  Write("/1", "replication-offset-checkpoint", "0\n1\nt 0 3\n");
  EXPECT_TRUE(Open()->metadata.notices.empty());
  Write("/1", "replication-offset-checkpoint", "0\n1\nt 0 4\n");
  EXPECT_NE(Open()->metadata.notices.at(0).find("offset 3, below its high watermark 4"),
            std::string::npos);
}

TEST_F(KafkaSourceTest, AMarkerThatNoReplicaHasStopsTheImportUnlessThatIsAccepted) {
  Write("/2/t-0", Segment(5), std::string(BatchesAt({5}).view()));
  EXPECT_EQ(End(), "6");
  RecordBatchBuilder open({.base_offset = Offset(3),
                           .leader_epoch = LeaderEpoch(0),
                           .producer_id = ProducerId(7),
                           .producer_epoch = ProducerEpoch(0),
                           .base_sequence = 0,
                           .transactional = true});
  open.Add(1000, std::nullopt, "aborted");
  Write("/2/t-0", Segment(3), open.Build());
  EXPECT_TRUE(absl::IsDataLoss(Open().status())) << End();
  EXPECT_TRUE(Open(/*accepts_unknown_outcomes=*/true).ok());
}

TEST_F(KafkaSourceTest, AMissingLogStartCheckpointIsReported) {
  ASSERT_TRUE(files_.Remove("/2/log-start-offset-checkpoint").ok());
  EXPECT_TRUE(Open()->metadata.notices.at(0).ends_with("deleted records may reappear"));
}

TEST_F(KafkaSourceTest, AnInSyncReplicaOfAnotherTopicIdShowsThatTheMetadataIsStale) {
  Write("/1/t-0", "partition.metadata", "version: 0\ntopic_id: " + testing::TestUuid(2).ToString());
  EXPECT_NE(End().find("another topic id"), std::string::npos) << End();
}

TEST_F(KafkaSourceTest, KafkasOwnMinInsyncReplicasDoesNotOverrideTheNewFile) {
  const auto with_new_file = [this] {
    return ResolveTopicConfig(*quorate::ImageOf(Open()->metadata.records), "t", kNoNode,
                              {{"min.insync.replicas", "2"}})
        .min_insync_replicas;
  };
  Append(testing::KafkaConfigValue(4, "", "min.insync.replicas", "1"));
  EXPECT_EQ(with_new_file(), 2);
  Write("/etc", "kafka", "process.roles=broker\nmin.insync.replicas=3\n");
  EXPECT_EQ(with_new_file(), 1) << "somebody has lowered it";
}

TEST_F(KafkaSourceTest, TieredTopicsAreRefused) {
  Append(testing::KafkaConfigValue(2, "t", "remote.storage.enable", "true"));
  EXPECT_NE(End().find("tiered storage"), std::string::npos) << End();
}

TEST_F(KafkaSourceTest, DamageInsideTheMetadataLogIsNoTornTail) {
  Append(testing::KafkaNoOpValue());
  for (const char* const bytes : {"", "damaged"}) {
    Write(kLog, Segment(1), bytes);
    EXPECT_NE(End().find("missing or corrupt segment"), std::string::npos) << End();
  }
}

TEST_F(KafkaSourceTest, ATornMetadataLogMustKnowAllLogs) {
  Write(kLog, Segment(1), "torn");
  EXPECT_NE(End().find("2 logs that the metadata does not know"), std::string::npos) << End();
}

TEST_F(KafkaSourceTest, TheLongestRetentionOfAnyBrokerCounts) {
  Write("/etc", "kafka", "process.roles=broker\nlog.retention.minutes=1\n");
  for (const int broker : {1, 2}) Append(testing::KafkaBrokerValue(broker, broker));
  Append(testing::KafkaConfigValue(4, "1", "log.retention.ms", "9"));
  EXPECT_EQ(Config().retention_ms, 60'000);
  Append(testing::KafkaConfigValue(4, "2", "log.retention.ms", "-1"));
  EXPECT_EQ(Config().retention_ms, -1);
}

TEST_F(KafkaSourceTest, ConfigsKeepTheirMeaningOrAreNamed) {
  Write("/etc", "values", "bytes=100\n");
  Write("/etc", "kafka",
        "process.roles=broker\nlog.retention.bytes=${f:/etc/values:bytes}\nssl.key.password=${f:/"
        "absent:key}\nconfig.providers=f\n"
        "config.providers.f.class=org.apache.kafka.common.config.provider.FileConfigProvider\n");
  Append(testing::KafkaValue(12, 0, [](kafka::Writer& out) {
    out.String("metadata.version", true);
    out.Int16(21);
  }));
  EXPECT_EQ(Config().retention_bytes, 100);
  EXPECT_EQ(Config().timestamp_after_max_ms, INT64_MAX);
  Append(testing::KafkaConfigValue(2, "t", "retention.bytes", "-2"));
  Append(testing::KafkaConfigValue(2, "t", "message.timestamp.difference.max.ms", "7"));
  Append(testing::KafkaConfigValue(2, "t", "vendor.feature", "on"));
  EXPECT_EQ(Config().retention_bytes, -1);
  EXPECT_EQ(Config().timestamp_after_max_ms, 7);
  EXPECT_TRUE(Open()->metadata.notices.at(0).starts_with("not imported for topic t: "));
}

}  // namespace
}  // namespace quorate
