#include "admin/inventory.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace quorate {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

// orders-0 has the offsets 100 to 999, and the idle group billing is at 200.
class InventoryTest : public ::testing::Test {
 protected:
  InventoryTest() {
    before_.topics["orders"] = Uuid();
    before_.logs[orders_] = {.begin = 100, .end = 1000};
    before_.groups["billing"] = {false, std::map<PartitionName, int64_t>{{orders_, 200}}};
    before_.has_all_groups = true;
    before_.settings = {{"broker 1", {{"log.retention.ms", "-1"}}}, {"acls", {}}};
    after_ = before_;
  }
  static void Commit(Inventory& inventory, int64_t offset) {
    inventory.groups["billing"].committed = {{{{"orders", 0}, offset}}};
  }
  std::vector<std::string> Changes() const {
    std::vector<std::string> texts;
    for (const InventoryChange& one : ChangesBetween(before_, after_))
      texts.push_back(one.text + (one.name.empty() ? "" : " [" + one.name + "]"));
    return texts;
  }

  const PartitionName orders_{"orders", 0};
  Inventory before_;
  Inventory after_;
};

TEST_F(InventoryTest, OrdinaryWorkAndWhatCouldNotBeReadAreNoChange) {
  after_.logs[orders_] = {.begin = 500, .end = 2000};
  Commit(after_, 500);
  after_.settings["broker 2"] = {{"log.retention.ms", "1"}};
  EXPECT_THAT(Changes(), IsEmpty());
  after_ = {.topics = before_.topics,
            .lasting_topics = {},
            .logs = {{orders_, {}}},
            .groups = {},
            .settings = {}};
  EXPECT_THAT(Changes(), IsEmpty());
}

TEST_F(InventoryTest, RecordsAreMissedAtBothEndsUnlessTheGroupWasOvertakenBefore) {
  after_.logs[orders_] = {.begin = 900, .end = 990};
  const std::string end = "the end of orders-0 went from offset 1000 back to 990";
  EXPECT_THAT(Changes(),
              ElementsAre("orders-0 lost 700 records that group billing had not read", end));
  Commit(before_, 50);
  Commit(after_, 50);
  EXPECT_THAT(Changes(), ElementsAre(end));
}

TEST_F(InventoryTest, ADeletedTopicIsALossOnlyForAGroupThatWasBehind) {
  after_.topics.clear();
  after_.groups.clear();
  EXPECT_THAT(Changes(), ElementsAre("orders-0 lost 800 records that group billing had not read"));
  Commit(before_, 1000);
  EXPECT_THAT(Changes(), ElementsAre("the topic orders was deleted with 900 records"));
  EXPECT_EQ(ChangesBetween(before_, after_).at(0).kind, InventoryChange::Kind::kTopicDeleted);
}

TEST_F(InventoryTest, ALastingTopicWithoutGroupsIsNotExpectedToBecomeEmpty) {
  before_.groups.clear();
  after_.logs[orders_].begin = 1000;
  EXPECT_THAT(Changes(), IsEmpty());
  before_.lasting_topics = {"orders"};
  EXPECT_THAT(Changes(), ElementsAre("orders-0 has lost all its 900 records [records]"));
}

TEST_F(InventoryTest, AGroupCanGoBackOrLoseItsMembersOrOffsets) {
  before_.groups["billing"].has_members = true;
  EXPECT_THAT(Changes(),
              ElementsAre("group billing has lost all its members, and has a lag of 800 [groups]"));
  Commit(after_, 100);
  EXPECT_THAT(Changes(),
              ElementsAre("the offset of group billing in orders-0 went from 200 back to 100"));
  after_.groups.clear();
  EXPECT_THAT(Changes(), ElementsAre("group billing has lost its offsets of 1 partition [groups]"));
}

TEST_F(InventoryTest, ASettingIsNamedAsItIsAnnounced) {
  after_.settings = {{"broker 1", {}}, {"acls", {{"DENY", "set"}}}};
  EXPECT_THAT(Changes(),
              ElementsAre("acls: DENY was not set, and is set [acls]",
                          "broker 1: log.retention.ms was -1, and is not set [log.retention.ms]"));
}

}  // namespace
}  // namespace quorate
