#include "history/state_parts.h"

#include <gtest/gtest.h>

#include "history/record_subject.h"
#include "metadata/image_records.h"
#include "metadata/replay.h"
#include "metadata/testing/records.h"
#include "metadata/users.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

const Uuid kA = TestUuid(1);
const Uuid kB = TestUuid(2);

using Texts = std::vector<std::string>;

Texts Lines(const std::vector<PartChange>& changes) {
  Texts lines;
  for (const PartChange& change : changes) {
    lines.push_back(change.path.ToShortString() + ": " + InWords(change));
  }
  return lines;
}

// What `later` records change in the state that `earlier` make, as a diff of the two states tells
// it; and the same as the records themselves tell it.
Texts Changed(std::vector<std::string> earlier, const std::vector<std::string>& later,
              const char* path = "") {
  const auto before = std::make_shared<const MetadataImage>(ImageOf(earlier));
  MetadataImage after = *before;
  MetadataDelta delta;
  for (const std::string& record : later) {
    EXPECT_TRUE(Replay(after.index(), record, &after, &delta).ok());
  }
  const StatePath at = *StatePath::Parse(path);
  const Texts lines = Lines(ChangesIn(*before, after, DeltaBetween(before, after), at));
  EXPECT_EQ(Lines(ChangesIn(*before, after, delta, at)), lines);
  return lines;
}

const std::vector<std::string> kOrders = {TopicRecord("orders", kA),
                                          PartitionRecord(kA, 0, {1, 2, 3}),
                                          PartitionRecord(kA, 1, {2, 3, 1})};

TEST(StatePartsTest, ALeaderThatMovesIsSaidInWords) {
  EXPECT_EQ(Changed(kOrders, {IsrRecord(kA, 1, {3, 1}, 3)}),
            Texts{"orders/1: leader 2 -> 3, ISR 2,3,1 -> 3,1"});
  EXPECT_EQ(Changed(kOrders, {IsrRecord(kA, 1, {3, 1}, 3)}, "orders/0"), Texts{});
}

TEST(StatePartsTest, ATopicComesAndGoesAsOne) {
  EXPECT_EQ(Changed({}, kOrders), Texts{"orders: created: partitions 2"});
  EXPECT_EQ(Changed(kOrders, {RemoveTopicRecord(kA)}), Texts{"orders: deleted; was: partitions 2"});
  EXPECT_EQ(Changed(kOrders, {RemoveTopicRecord(kA)}, "orders/1"),
            Texts{"orders/1: deleted; was: leader 2, ISR 2,3,1, replicas 2,3,1"});
  EXPECT_EQ(Changed(kOrders, {PartitionRecord(kA, 2, {3})}),
            (Texts{"orders: partitions 2 -> 3", "orders/2: created: leader 3, ISR 3, replicas 3"}));
}

TEST(StatePartsTest, ATopicThatWasMadeAnewIsTwoChanges) {
  EXPECT_EQ(Changed(kOrders, {RemoveTopicRecord(kA), TopicRecord("orders", kB),
                              PartitionRecord(kB, 0, {1})}),
            (Texts{"orders: deleted; was: partitions 2", "orders: created: partitions 1"}));
}

TEST(StatePartsTest, SettingsBrokersAndFeatures) {
  const std::vector<std::string> before = {RegisterRecord(1, 0), TopicRecord("a", kA),
                                           TopicConfigRecord("a", "k", "1"),
                                           TopicConfigRecord("a", "m", "2"), FeatureRecord("f", 1)};
  EXPECT_EQ(Changed(before, {TopicConfigRecord("a", "k", "5"), RemoveTopicConfigRecord("a", "m"),
                             BrokerConfigRecord("n", "")}),
            (Texts{"configs/a/k: 1 -> 5", "configs/a/m: removed; was 2",
                   "configs/brokers/default/n: set to -"}));
  EXPECT_EQ(Changed(before, {FenceRecord(1, 0, true)}), Texts{"brokers/1: fenced no -> yes"});
  EXPECT_EQ(Changed(before, {FeatureRecord("f", 3)}), Texts{"feature_level/f: level 1 -> 3"});
  EXPECT_EQ(Changed(before, {ProducerIdsRecord(1000)}), Texts{"producer_ids: next 0 -> 1000"});
  // A broker that starts again differs in little things, which then are said.
  const Texts restarted = Changed(before, {RegisterRecord(1, 5)});
  ASSERT_EQ(restarted.size(), 1u);
  EXPECT_TRUE(restarted[0].starts_with("brokers/1: broker epoch 0 -> 5")) << restarted[0];
}

TEST(StatePartsTest, PartsStandInOrderWithTheirSettings) {
  std::vector<std::string> records = kOrders;
  records.push_back(TopicRecord("other", kB));
  records.push_back(TopicConfigRecord("orders", "retention.ms", "1000"));
  const MetadataImage image = ImageOf(records);
  const auto paths = [&image](const char* path) {
    std::string all;
    for (const StatePart& part : PartsAt(image, *StatePath::Parse(path))) {
      all += part.path.ToShortString() + " ";
    }
    return all;
  };
  EXPECT_EQ(paths("topics"), "orders other ");
  EXPECT_EQ(paths("orders"), "orders orders/0 orders/1 configs/orders/retention.ms ");
  EXPECT_EQ(paths("orders/1"), "orders/1 ");
  EXPECT_EQ(paths("configs"), "configs/orders/retention.ms ");
  EXPECT_EQ(paths("orders/2"), "");
  EXPECT_EQ(paths("brokers"), "");
  EXPECT_EQ(NamesBelow(image, *StatePath::Parse("topics")), (Texts{"orders", "other"}));
  EXPECT_EQ(NamesBelow(image, *StatePath::Parse("orders")), (Texts{"0", "1"}));
  EXPECT_EQ(NamesBelow(image, *StatePath::Parse("configs/topics")), Texts{"orders"});
}

TEST(RecordNamesTest, IdsGetTheirNames) {
  RecordNames names;
  for (const std::string& record : kOrders) names.Learn(record);
  names.Learn(RegisterRecord(2, 7));
  const RecordNames::Named named = names.NamesIn(IsrRecord(kA, 1, {2, 3}, 2));
  EXPECT_EQ(named.path.ToString(), "topics/orders/1");
  EXPECT_EQ(named.brokers, (std::vector<int32_t>{2, 3}));
  EXPECT_EQ(names.HostOf(2), "host2:9092");
  EXPECT_EQ(names.HostOf(3), "");
  // Also when the topic is gone; one that was never heard of goes by its id.
  EXPECT_EQ(names.NamesIn(RemoveTopicRecord(kA)).path.ToString(), "topics/orders");
  EXPECT_EQ(names.NamesIn(RemoveTopicRecord(kB)).path.ToString(), "topics/" + kB.ToString());
  EXPECT_EQ(names.NamesIn("no record").path, StatePath());
  EXPECT_EQ(names.NamesIn(FeatureRecord("f", 1)).path.ToString(), "feature_level/f");
}

TEST(StatePartsTest, ANewPasswordIsAChangeThatIsNotTold) {
  const auto keys = [](const std::string& of) {
    return RecordOf("alice", ScramMechanism::kSha256,
                    ScramCredential{"SALT", "KEY " + of, "KEY " + of, 4096})
        .SerializeAsString();
  };
  EXPECT_EQ(Changed({}, {keys("old")}),
            Texts{"users/alice: created the SCRAM-SHA-256 password of user alice"});
  EXPECT_EQ(Changed({keys("old")}, {keys("new")}),
            Texts{"users/alice: changed the SCRAM-SHA-256 password of user alice"});
  for (const StatePart& part : PartsAt(ImageOf({keys("old")}), StatePath())) {
    for (const PartField& field : part.fields) {
      EXPECT_EQ(ToString(field.value).find("KEY"), std::string::npos) << field.name;
      EXPECT_EQ(ToString(field.value).find("SALT"), std::string::npos) << field.name;
    }
  }
}

}  // namespace
}  // namespace quorate
