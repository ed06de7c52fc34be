#include "metadata/image_loader.h"

#include <functional>
#include <memory>

#include "base/testing/test_loop.h"
#include "gtest/gtest.h"
#include "metadata/image_records.h"
#include "metadata/replay.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

const Uuid kA = TestUuid(1);

struct Recorder : ImagePublisher {
  void OnImage(const ImagePtr& image, const std::shared_ptr<const MetadataDelta>& delta) override {
    images.push_back(image);
    deltas.push_back(delta);
  }
  std::vector<ImagePtr> images;
  std::vector<std::shared_ptr<const MetadataDelta>> deltas;
};

std::shared_ptr<const MetadataBatch> Batch(int64_t first, std::vector<std::string> records,
                                           bool control = false) {
  auto batch = std::make_shared<MetadataBatch>();
  batch->first = LogIndex(first);
  batch->term = Term(3);
  batch->append_time = 1234;
  batch->cause = EncodeCause({.trigger = "t" + std::to_string(first)});
  batch->control = control;
  batch->records = std::move(records);
  return batch;
}

TEST(ImageLoaderTest, BatchesThatComeTogetherArePublishedAsOneImage) {
  TestLoop loop;
  ImageLoader loader(&loop);
  Recorder seen;
  loader.AddPublisher(&seen);
  EXPECT_TRUE(seen.images.empty());
  ASSERT_TRUE(
      loader.Apply({Batch(0, {"leader change"}, true), Batch(1, {RegisterRecord(1, 1)})}).ok());
  ASSERT_TRUE(loader.Apply({Batch(2, {TopicRecord("a", kA), PartitionRecord(kA, 0, {1})})}).ok());
  EXPECT_TRUE(seen.images.empty());
  loop.RunPosted();
  ASSERT_EQ(seen.images.size(), 1u);
  EXPECT_EQ(seen.images[0]->index(), LogIndex(4));
  EXPECT_EQ(seen.images[0]->term(), Term(3));
  EXPECT_EQ(loader.image(), seen.images[0]);
  const MetadataDelta& delta = *seen.deltas[0];
  EXPECT_EQ(delta.previous->index(), LogIndex(0));
  EXPECT_EQ(delta.topics_created, std::set<Uuid>{kA});
  ASSERT_EQ(delta.batches.size(), 3u);
  EXPECT_EQ(delta.batches[1].cause.trigger, "t1");
  EXPECT_EQ(delta.batches[2].first, LogIndex(2));
  EXPECT_EQ(delta.batches[2].end, LogIndex(4));
  EXPECT_EQ(delta.batches[2].append_time, 1234);
}

TEST(ImageLoaderTest, EachDeltaStartsWhereTheLastImageEnded) {
  TestLoop loop;
  ImageLoader loader(&loop);
  Recorder seen;
  loader.AddPublisher(&seen);
  ASSERT_TRUE(loader.Apply({Batch(0, {TopicRecord("a", kA)})}).ok());
  loader.Flush();
  loop.RunPosted();
  ASSERT_EQ(seen.images.size(), 1u);
  ASSERT_TRUE(loader.Apply({Batch(1, {RemoveTopicRecord(kA)})}).ok());
  loop.RunPosted();
  ASSERT_EQ(seen.images.size(), 2u);
  EXPECT_EQ(seen.deltas[1]->previous, seen.images[0]);
  EXPECT_EQ(seen.deltas[1]->topics_deleted, std::set<Uuid>{kA});
  EXPECT_NE(seen.images[0]->FindTopic(kA), nullptr);  // the old image stays as it was
}

TEST(ImageLoaderTest, ALatePublisherHearsOfTheWholeImage) {
  TestLoop loop;
  ImageLoader loader(&loop);
  ASSERT_TRUE(loader
                  .Apply({Batch(0, {RegisterRecord(1, 0), TopicRecord("a", kA),
                                    PartitionRecord(kA, 0, {1})})})
                  .ok());
  loop.RunPosted();
  Recorder late;
  loader.AddPublisher(&late);
  ASSERT_EQ(late.images.size(), 1u);
  EXPECT_EQ(late.deltas[0]->brokers, std::set<NodeId>{NodeId(1)});
  EXPECT_EQ(late.deltas[0]->partitions.size(), 1u);
}

TEST(ImageLoaderTest, ABatchThatCannotBeReplayedStopsItBeforeThatBatch) {
  TestLoop loop;
  ImageLoader loader(&loop);
  Recorder seen;
  loader.AddPublisher(&seen);
  const auto bad = Batch(1, {RegisterRecord(1, 1), FenceRecord(9, 9, true)});
  const absl::Status status =
      loader.Apply({Batch(0, {TopicRecord("a", kA)}), bad, Batch(3, {RegisterRecord(1, 3)})});
  EXPECT_FALSE(status.ok());
  EXPECT_NE(status.message().find("index 2"), absl::string_view::npos) << status;
  loop.RunPosted();
  ASSERT_EQ(seen.images.size(), 1u);
  EXPECT_EQ(seen.images[0]->index(), LogIndex(1));
  EXPECT_EQ(seen.images[0]->FindBroker(NodeId(1)), nullptr);
  EXPECT_TRUE(seen.deltas[0]->brokers.empty());
  EXPECT_EQ(loader.failure(), status);
  EXPECT_EQ(loader.Apply({Batch(1, {RegisterRecord(1, 1)})}), status);
  loop.RunPosted();
  EXPECT_EQ(seen.images.size(), 1u);
}

TEST(ImageLoaderTest, AGapIsRefused) {
  TestLoop loop;
  ImageLoader loader(&loop);
  EXPECT_FALSE(loader.Apply({Batch(5, {TopicRecord("a", kA)})}).ok());
}

TEST(ImageLoaderTest, AnUnreadableCauseDoesNotStopIt) {
  TestLoop loop;
  ImageLoader loader(&loop);
  auto batch = std::make_shared<MetadataBatch>(*Batch(0, {TopicRecord("a", kA)}));
  batch->cause = "\xff\xff";
  EXPECT_TRUE(loader.Apply({batch}).ok());
}

TEST(ImageLoaderTest, APublishStillQueuedAtDestructionDoesNothing) {
  TestLoop loop;
  Recorder seen;
  {
    ImageLoader loader(&loop);
    loader.AddPublisher(&seen);
    ASSERT_TRUE(loader.Apply({Batch(0, {TopicRecord("a", kA)})}).ok());
  }
  loop.RunPosted();
  EXPECT_TRUE(seen.images.empty());
}

// Scenario E3: what the snapshot lacks is in the delta, so that whoever follows removes it.
TEST(ImageLoaderTest, ASnapshotTakesThePlaceOfTheImage) {
  TestLoop loop;
  ImageLoader loader(&loop);
  Recorder seen;
  loader.AddPublisher(&seen);
  const Uuid b = TestUuid(2);
  ASSERT_TRUE(loader.Apply({Batch(0, {TopicRecord("a", kA), PartitionRecord(kA, 0, {1})})}).ok());
  loop.RunPosted();
  // Applied but not published when the snapshot comes: it has no part in the next image.
  ASSERT_TRUE(loader.Apply({Batch(2, {TopicRecord("c", TestUuid(3))})}).ok());
  ImageBuilder builder(LogIndex(10), Term(4));
  ASSERT_TRUE(builder.Add(TopicRecord("b", b)).ok());
  loader.LoadSnapshot(std::move(builder).Take());
  ASSERT_TRUE(loader.Apply({Batch(10, {PartitionRecord(b, 0, {1})})}).ok());
  loop.RunPosted();
  ASSERT_EQ(seen.images.size(), 2u);
  EXPECT_EQ(seen.images[1]->index(), LogIndex(11));
  EXPECT_EQ(seen.images[1]->FindTopicByName("a"), nullptr);
  EXPECT_EQ(seen.images[1]->FindTopicByName("c"), nullptr);
  const MetadataDelta& delta = *seen.deltas[1];
  EXPECT_EQ(delta.previous, seen.images[0]);
  EXPECT_EQ(delta.topics_deleted, std::set<Uuid>{kA});
  EXPECT_EQ(delta.topics_created, std::set<Uuid>{b});
}

TEST(ImageLoaderTest, ASnapshotHealsAnImageThatCouldNotFollow) {  // E4
  TestLoop loop;
  ImageLoader loader(&loop);
  ASSERT_FALSE(loader.Apply({Batch(0, {RemoveTopicRecord(kA)})}).ok());
  loader.LoadSnapshot(std::move(ImageBuilder(LogIndex(5), Term(1))).Take());
  EXPECT_TRUE(loader.failure().ok());
  EXPECT_TRUE(loader.Apply({Batch(5, {TopicRecord("a", kA)})}).ok());
}

struct FollowerRecorder : CommitFollower {
  void OnCommitted(const MetadataImage& image, const MetadataDelta& delta) override {
    images.push_back(image);
    deltas.push_back(delta);
    if (on_committed) on_committed();
  }
  void OnReplaced(const MetadataImage& image) override { replaced.push_back(image); }
  void OnStuck(const absl::Status& why) override { stuck.push_back(why); }
  std::vector<MetadataImage> images;
  std::vector<MetadataDelta> deltas;
  std::vector<MetadataImage> replaced;
  std::vector<absl::Status> stuck;
  std::function<void()> on_committed;
};

TEST(ImageLoaderTest, TheFollowerHearsOfACommitWithinTheCall) {
  TestLoop loop;
  ImageLoader loader(&loop);
  FollowerRecorder seen;
  loader.SetFollower(&seen);
  ASSERT_TRUE(
      loader.Apply({Batch(0, {"leader change"}, true), Batch(1, {TopicRecord("a", kA)})}).ok());
  ASSERT_TRUE(loader.Apply({Batch(2, {PartitionRecord(kA, 0, {1})})}).ok());
  ASSERT_EQ(seen.images.size(), 2u);
  EXPECT_EQ(seen.images[0].index(), LogIndex(2));
  EXPECT_EQ(seen.deltas[0].topics_created, std::set<Uuid>{kA});
  ASSERT_EQ(seen.deltas[0].batches.size(), 2u);
  EXPECT_TRUE(seen.deltas[0].batches[0].control);
  EXPECT_FALSE(seen.deltas[0].batches[1].control);
  EXPECT_TRUE(seen.deltas[1].topics_created.empty());  // told before
  EXPECT_EQ(seen.deltas[1].partitions.size(), 1u);
  EXPECT_EQ(loader.image()->index(), LogIndex(0));  // nothing is published yet
  EXPECT_EQ(loader.applied().index(), LogIndex(3));
}

TEST(ImageLoaderTest, TheFollowerHearsOnceWhereTheLogCannotBeFollowedAndHowThatEnds) {
  TestLoop loop;
  ImageLoader loader(&loop);
  FollowerRecorder seen;
  loader.SetFollower(&seen);
  EXPECT_FALSE(
      loader.Apply({Batch(0, {TopicRecord("a", kA)}), Batch(1, {TopicRecord("a", kA)})}).ok());
  EXPECT_FALSE(loader.Apply({Batch(2, {TopicRecord("b", TestUuid(2))})}).ok());
  ASSERT_EQ(seen.images.size(), 1u);
  EXPECT_EQ(seen.images[0].index(), LogIndex(1));
  EXPECT_EQ(seen.stuck.size(), 1u);
  loader.LoadSnapshot(ImageOfRecords(LogIndex(5), Term(1), {}));
  ASSERT_EQ(seen.replaced.size(), 1u);
  EXPECT_EQ(seen.replaced[0].index(), LogIndex(5));
}

TEST(ImageLoaderTest, ASnapshotThatCannotBeReadStopsIt) {
  TestLoop loop;
  ImageLoader loader(&loop);
  loader.LoadSnapshot(ImageOfRecords(LogIndex(5), Term(1), {"\xff"}));
  EXPECT_EQ(loader.failure().code(), absl::StatusCode::kDataLoss);
  EXPECT_FALSE(loader.Apply({Batch(5, {TopicRecord("a", kA)})}).ok());
}

TEST(ImageLoaderTest, TheFollowerMayDestroyTheLoader) {
  TestLoop loop;
  auto loader = std::make_unique<ImageLoader>(&loop);
  FollowerRecorder seen;
  seen.on_committed = [&] { loader.reset(); };
  loader->SetFollower(&seen);
  EXPECT_FALSE(loader->Apply({Batch(0, {TopicRecord("a", kA)}), Batch(1, {"\xff"})}).ok());
  EXPECT_TRUE(seen.stuck.empty());
}

}  // namespace
}  // namespace quorate
