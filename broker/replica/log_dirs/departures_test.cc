#include "broker/replica/log_dirs/departures.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate {
namespace {

struct DeparturesTest : ::testing::Test {
  static LogName Name(const std::string& topic, uint8_t id) {
    return {topic, PartitionIndex(0), Uuid({id})};
  }
  void Open(const LogName& name) {
    departures.WhenFree(name, [this] { ++opened; });
  }

  Departures departures;
  int opened = 0;
};

TEST_F(DeparturesTest, APartitionOpensAtOnceWhereNobodyLeaves) {
  departures.Begin(Name("a", 1));
  Open(Name("b", 2));
  EXPECT_EQ(opened, 1);
}

TEST_F(DeparturesTest, ATopicWaitsForItsDirectoryNameAndForItsLogUnderAnotherName) {
  for (const LogName& next : {Name("a", 2), Name("b", 1), Name("a", 1)}) {
    opened = 0;
    departures.Begin(Name("a", 1));
    Open(next);
    EXPECT_EQ(opened, 0);
    departures.End(Name("a", 1));
    EXPECT_EQ(opened, 1);
    EXPECT_TRUE(departures.empty());
  }
}

TEST_F(DeparturesTest, TheLastOfSeveralThatLeaveItsPlacesLetsTheNextOpen) {
  for (const LogName& old : {Name("a", 1), Name("a", 2), Name("b", 3)}) departures.Begin(old);
  Open(Name("a", 3));
  departures.End(Name("a", 1));
  departures.End(Name("a", 2));
  EXPECT_EQ(opened, 0);
  departures.End(Name("b", 3));
  EXPECT_EQ(opened, 1);
}

}  // namespace
}  // namespace quorate
