// Markers for topics that are deleted and restored: over a controller and a partition that the test
// answers for.
#include "broker/txn/owed_markers.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/handlers/coordinators_fixture.h"
#include "metadata/image_records.h"
#include "metadata/kinds.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/markers.pb.h"
#include "storage/records/record_iterator.h"

namespace quorate {
namespace {

using kafka::KafkaError;

class OwedMarkersTest : public CoordinatorsFixture {
 protected:
  void Apply(const std::vector<std::string>& more) {
    records.insert(records.end(), more.begin(), more.end());
    SetImage(records);
    owed_markers.OnImage(images.image(),
                         DeltaBetween(std::make_shared<const MetadataImage>(), *images.image()));
    loop.Advance(Millis(200));
  }
  std::string Deleted(const std::string& name) const {
    pb::MetadataRecord record;
    record.mutable_deleted_topic()->set_name(name);
    record.mutable_deleted_topic()->set_topic_id(old_id.ToBytes());
    record.mutable_deleted_topic()->add_partitions()->add_replicas(1);
    return record.SerializeAsString();
  }
  static std::string Owed(const Uuid& topic, bool gone = false) {
    pb::MetadataRecord record;
    record.mutable_owed_marker()->set_topic_id(topic.ToBytes());
    record.mutable_owed_marker()->set_producer_id(7);
    record.mutable_owed_marker()->set_commit(true);
    record.mutable_owed_marker()->set_gone(gone);
    return record.SerializeAsString();
  }
  void Commit(const std::string& topic) {
    marker_sender.Send({ProducerId(7), ProducerEpoch(0), /*commit=*/true}, kPartition, {{topic, 0}},
                       guard.watch(), [this] { is_done = true; });
    loop.Advance(Millis(200));
  }

  const Uuid old_id = testing::TestUuid(78);
  const std::string level = testing::FeatureRecord(std::string(kMetadataLevelFeature), kDisksLevel);
  std::vector<std::string> records = BaseRecords();
  bool is_done = false;
  Guard guard;
};

TEST_F(OwedMarkersTest, ATransactionEndsOnlyOnceTheMetadataHasItsMarker) {
  Apply({level, Deleted("gone")});
  Commit("gone");
  const auto request = rpc.RequestOf<pb::OweMarkersRequest>("Controller.OweMarkers");
  EXPECT_EQ(request.markers(0).owed().topic_id(), old_id.ToBytes());
  EXPECT_TRUE(request.markers(0).owed().commit());
  rpc.Answer("Controller.OweMarkers", pb::MarkersResponse());
  loop.Advance(Millis(200));
  EXPECT_FALSE(is_done);
  EXPECT_EQ(rpc.made["Controller.OweMarkers"], 2);
  Apply({Owed(old_id)});
  EXPECT_TRUE(is_done);
}

TEST_F(OwedMarkersTest, ATopicThatMadeWayIsOwedTheMarkerBeforeTheOneWithItsNameGetsIt) {
  Apply({level, Deleted("orders-meanwhile-2")});
  Commit("orders");
  EXPECT_TRUE(replicas.appends.empty());
  Apply({Owed(old_id)});
  EXPECT_EQ(replicas.appends.size(), 1u);
}

TEST_F(OwedMarkersTest, ATopicThatMadeWayAndExistsAgainGetsTheMarkerForItsFormerName) {
  Apply({level, testing::TopicRecord("orders-meanwhile", old_id),
         testing::PartitionRecord(old_id, 0, {1})});
  Commit("orders");
  ASSERT_EQ(replicas.appends.size(), 2U);
  EXPECT_EQ(replicas.appends[1].first.partition.topic_id, old_id);
  replicas.appends[0].second({});
  EXPECT_FALSE(is_done);
  replicas.appends[1].second({});
  EXPECT_TRUE(is_done);
  const WallMillis later = loop.clock().WallNow() + OwedMarkers::kDeletionLag.count();
  EXPECT_TRUE(
      owed_markers.displaced().PartitionsFor(*images.image(), {"orders", 0}, later).empty());
}

TEST_F(OwedMarkersTest, ATransactionInATopicThatMadeWayDoesNotCountAsHanging) {
  Transaction open;
  open.state = TransactionState::kOngoing;
  open.partitions = {{"orders", 0}};
  EXPECT_TRUE(WillEnd(open, {"orders-meanwhile-2", 0}));
  EXPECT_FALSE(WillEnd(open, {"orders-meanwhile", 1}));
  EXPECT_FALSE(WillEnd(open, {"orders-meanwhile-eu", 0}));
}

TEST_F(OwedMarkersTest, ATransactionFromBeforeTheDeletionIsNotedBehindAnyNumberOfOthers) {
  std::vector<std::string> more = {level, Deleted("gone")};
  pb::MetadataRecord other;
  ASSERT_TRUE(other.ParseFromString(Owed(old_id)));
  for (size_t i = 0; i < OwedMarkers::kMostOfTopic; ++i) {
    other.mutable_owed_marker()->set_producer_id(100 + static_cast<int64_t>(i));
    more.push_back(other.SerializeAsString());
  }
  Apply(more);
  TransactionMarker marker{ProducerId(7), ProducerEpoch(0), /*commit=*/true};
  marker.began_at = 0;
  EXPECT_FALSE(owed_markers.Note(marker, kPartition, {"gone", 0}));
  marker.began_at = 2 * OwedMarkers::kDeletionLag.count();
  EXPECT_TRUE(owed_markers.Note(marker, kPartition, {"gone", 0}));
}

TEST_F(OwedMarkersTest, DuringAnUpgradeNoTransactionWaits) {
  Apply({Deleted("gone")});
  Commit("gone");
  EXPECT_TRUE(is_done);
}

TEST_F(OwedMarkersTest, ALeaderWritesWhatIsOwedBeforeAnythingElseOfThatProducer) {
  replicas.producer_view = ProducerView{LeaderEpoch(0), Offset(70), true, kNoOffset};
  const auto admit = [this] {
    KafkaError error = KafkaError::kUnknownServerError;
    gate.Admit({"id", ProducerId(7), ProducerEpoch(0)}, Orders(0), Millis(10),
               [&](const absl::StatusOr<Admission>& admitted) {
                 error = kafka::ErrorFor(admitted.status());
               });
    return error;
  };
  Apply({level, Owed(OrdersId())});
  Commit("orders");
  EXPECT_EQ(admit(), KafkaError::kNotLeaderOrFollower);
  ASSERT_EQ(replicas.appends.size(), 1u);
  EXPECT_EQ(*ControlTypeOf(*RecordBatchView::Parse(replicas.appends[0].first.batches.view())),
            ControlRecordType::kCommit);
  EXPECT_EQ(rpc.made["Controller.SettleMarkers"], 0) << "it is not committed yet";
  replicas.appends[0].second({});
  loop.Advance(Millis(200));
  EXPECT_EQ(rpc.RequestOf<pb::SettleMarkersRequest>("Controller.SettleMarkers").markers_size(), 1);
  Apply({Owed(OrdersId(), /*gone=*/true)});
  EXPECT_EQ(admit(), KafkaError::kNone);
  EXPECT_EQ(replicas.appends.size(), 2u);
}

}  // namespace
}  // namespace quorate
