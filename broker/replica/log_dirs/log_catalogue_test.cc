#include "broker/replica/log_dirs/log_catalogue.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/replica/log_dirs/log_directory.h"

namespace quorate {
namespace {

class LogCatalogueTest : public ::testing::Test {
 protected:
  using State = CatalogueRecord::State;

  const LogDirsEnv env_;
  LogDirectory a_{env_, nullptr, "/a", Uuid(), 1};
  LogDirectory b_{env_, nullptr, "/b", Uuid(), 1};
  const TopicPartition id_{Uuid({7}), PartitionIndex(0)};
  LogCatalogue catalogue_;
};

TEST_F(LogCatalogueTest, ALogHasOnePlaceAndOneState) {
  catalogue_.Place("u-0", &a_, State::kFound);
  catalogue_.Place("t-0", &a_, State::kFound);
  catalogue_.Place("t-1", &b_, State::kOpen);
  EXPECT_EQ(catalogue_.FoundNames(), std::vector<std::string>({"t-0", "u-0"}));
  EXPECT_EQ(catalogue_.CountIn(&a_), 2);
  EXPECT_FALSE(catalogue_.HasFound(&b_));
  catalogue_.Placed("t-0")->state = State::kOpen;
  EXPECT_FALSE(catalogue_.IsFound("t-0"));
  catalogue_.Unplace("u-0");
  catalogue_.Unplace("u-0");
  EXPECT_EQ(catalogue_.DirectoryOf("u-0"), nullptr);
  EXPECT_EQ(catalogue_.CountIn(&a_), 1);
  EXPECT_FALSE(catalogue_.HasFound(&a_));
}

TEST_F(LogCatalogueTest, ASpareTakesThePlaceOnlyWhenItIsPromoted) {
  catalogue_.Place("t-0", &a_, State::kFound);
  catalogue_.AddSpare("t-0", &b_);
  EXPECT_TRUE(catalogue_.HasFound(&b_));
  EXPECT_EQ(catalogue_.CountIn(&b_), 0);
  catalogue_.Unplace("t-0");
  EXPECT_EQ(catalogue_.Placed("t-0"), nullptr);
  catalogue_.PromoteSpare("t-0");
  EXPECT_EQ(catalogue_.DirectoryOf("t-0"), &b_);
  EXPECT_EQ(catalogue_.CountIn(&b_), 1);
  EXPECT_FALSE(catalogue_.HasSpares("t-0"));
}

TEST_F(LogCatalogueTest, ChoosingACopyDropsTheOthers) {
  catalogue_.Place("t-0", &a_, State::kFound);
  catalogue_.AddSpare("t-0", &b_);
  EXPECT_EQ(catalogue_.KeepOnly("t-0", &b_), std::vector<LogDirectory*>({&a_}));
  EXPECT_EQ(catalogue_.DirectoryOf("t-0"), &b_);
  EXPECT_EQ(catalogue_.In("t-0", &a_), nullptr);
  EXPECT_EQ(catalogue_.CountIn(&a_), 0);
}

TEST_F(LogCatalogueTest, ParkedLogsAreFoundByStateAndPartition) {
  catalogue_.Park(id_, {.directory = &a_, .state = State::kRestorable});
  catalogue_.Park(id_, {.directory = &b_, .state = State::kRestorable}, /*is_newest=*/true);
  catalogue_.Park(id_, {.directory = &a_, .state = State::kQuarantined});
  EXPECT_EQ(catalogue_.Parked(State::kRestorable, id_).front().directory, &b_);
  EXPECT_EQ(catalogue_.AllParked(State::kRestorable).size(), 2U);
  EXPECT_FALSE(catalogue_.HasParked(State::kMoving));
  EXPECT_TRUE(catalogue_.Unpark(State::kRestorable, id_, &b_));
  EXPECT_FALSE(catalogue_.Unpark(State::kRestorable, id_, &b_));
  EXPECT_TRUE(catalogue_.Unpark(State::kRestorable, id_));
  EXPECT_FALSE(catalogue_.HasParked(State::kRestorable));
  EXPECT_TRUE(catalogue_.HasParked(State::kQuarantined));
}

}  // namespace
}  // namespace quorate
