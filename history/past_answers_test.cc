// Questions about the past, and the timeline.
#include "history/past_answers.h"

#include <gtest/gtest.h>

#include "absl/strings/str_format.h"
#include "history/testing/written_log.h"
#include "history/timeline.h"
#include "metadata/testing/records.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

const Uuid kA = TestUuid(1);
const Uuid kB = TestUuid(2);

class PastAnswersTest : public ::testing::Test {
 protected:
  PastAnswersTest() {
    Add({RegisterRecord(1, 0)}, {});                                                     // 0
    Add({TopicRecord("a", kA), PartitionRecord(kA, 0, {1, 2})}, {.client_id = "shop"});  // 1, 2
    Add({TopicRecord("b", kB), PartitionRecord(kB, 0, {2})}, {.client_id = "tool"});     // 3, 4
    Add({IsrRecord(kA, 0, {2}, 2)}, {.reason = "broker 1 is gone"});                     // 5
    Add({RemoveTopicRecord(kB)}, {.client_id = "tool"});                                 // 6
    log_.Write();
    past_ = *MetadataPast::Open(&files_, "/m");
  }

  void Add(const std::vector<std::string>& records, const Cause& cause) {
    log_.Add(records, 1000 + next_, cause);
    next_ += static_cast<int64_t>(records.size());
  }
  // "5: a/0: leader 1 -> 2, ...|1: a: created: ..."
  std::string Latest(const WantedRecords& wanted, std::optional<LogIndex> before = std::nullopt,
                     size_t count = 10) {
    const absl::StatusOr<Timeline> timeline =
        LatestDecisions(past_.get(), {.wanted = wanted, .before = before}, count);
    if (!timeline.ok()) return timeline.status().ToString();
    std::string text;
    for (const PastDecision& one : timeline->decisions) {
      text += absl::StrFormat("%d ", one.records.front().value());
    }
    return text + (timeline->more ? "more" : "");
  }

  MemoryFileSystem files_;
  WrittenLog log_{&files_, "/m"};
  int64_t next_ = 0;
  std::unique_ptr<MetadataPast> past_;
};

TEST_F(PastAnswersTest, TheTimelineHasTheLatestFirstAndSaysWhetherThereIsMore) {
  EXPECT_EQ(Latest({}), "6 5 3 1 0 ");
  EXPECT_EQ(Latest({}, std::nullopt, 2), "6 5 more");
  EXPECT_EQ(Latest({}, LogIndex(5), 2), "3 1 more");
  EXPECT_EQ(Latest({}, LogIndex(3), 2), "1 0 ");
}

TEST_F(PastAnswersTest, TheTimelineCanBeOfATopicABrokerOrAClient) {
  EXPECT_EQ(Latest({.topic = "a"}), "5 1 ");
  EXPECT_EQ(Latest({.topic = "b"}), "6 3 ");
  EXPECT_EQ(Latest({.broker = 1}), "5 2 0 ");
  EXPECT_EQ(Latest({.client = "tool"}), "6 3 ");
  EXPECT_EQ(Latest({.client = "nobody"}), "");
}

TEST_F(PastAnswersTest, TheTimelineSaysWhatChanged) {
  const Timeline large = *LatestDecisions(past_.get(), {}, 100, /*most_records=*/0);
  EXPECT_TRUE(large.decisions.size() == 1 && large.more);
  const Timeline timeline = *LatestDecisions(past_.get(), {}, 2);
  EXPECT_EQ(ChangeLines(timeline.decisions[1].changes, StatePath()),
            std::vector<std::string>{"a/0: leader 1 -> 2, ISR 1,2 -> 2"});
}

TEST_F(PastAnswersTest, AStateIsThatBeforeTheRecord) {
  const StatePath path({"topics", "a", "0"});
  EXPECT_EQ(StateBefore(past_.get(), LogIndex(5), path)->place.index, LogIndex(5));
  EXPECT_EQ(StateBefore(past_.get(), LogIndex(5), path)->parts.size(), 1u);
  const absl::Status missing = StateBefore(past_.get(), LogIndex(1), path).status();
  EXPECT_TRUE(absl::IsNotFound(missing)) << missing;
  EXPECT_NE(missing.message().find("it was created at offset 1"), std::string::npos) << missing;
}

TEST_F(PastAnswersTest, WhatShapedAPartIsFoundAcrossSnapshots) {
  const StatePath path({"topics", "a", "0"});
  const auto shaped = [&](int64_t count, std::optional<LogIndex> before = std::nullopt) {
    std::string text;
    const std::vector<PastDecision> decisions = *DecisionsOn(past_.get(), path, count, before);
    for (const PastDecision& one : decisions) {
      text += absl::StrFormat("%d ", one.records.front().value());
    }
    return text;
  };
  for (const size_t snapshots : {0, 1, 2}) {
    if (snapshots > 0) log_.WriteSnapshot(snapshots * 2);  // before 3, before 6
    past_ = *MetadataPast::Open(&files_, "/m");
    EXPECT_EQ(shaped(-1), "5 2 ");
    EXPECT_EQ(shaped(1), "5 ");
    EXPECT_EQ(shaped(-1, LogIndex(5)), "2 ");
    const PastDiff diff = *DiffBetween(past_.get(), LogIndex(1), std::nullopt, StatePath());
    EXPECT_EQ(diff.from.index, LogIndex(1));
    EXPECT_EQ(ChangeLines(diff.changes, StatePath()).at(0).substr(0, 10), "a: created");
    EXPECT_EQ(diff.changes.size(), 1u);
  }
}

TEST_F(PastAnswersTest, EpochOnlyChangesCanBeCountedInsteadOfListed) {
  Add({IsrRecord(kA, 0, {2})}, {});  // 7
  log_.Write();
  past_ = *MetadataPast::Open(&files_, "/m");
  const StatePath path({"topics", "a"});
  EXPECT_EQ(DecisionsOn(past_.get(), path, 1)->at(0).records.front(), LogIndex(7));
  int64_t hidden = 0;
  EXPECT_EQ(DecisionsOn(past_.get(), path, 1, std::nullopt, &hidden)->at(0).records.front(),
            LogIndex(5));
  EXPECT_EQ(hidden, 1);
}

TEST_F(PastAnswersTest, ADiffTellsWhatIsDifferentAtTheEndAlone) {
  const PastDiff diff = *DiffBetween(past_.get(), LogIndex(3), std::nullopt, StatePath());
  ASSERT_EQ(diff.changes.size(), 1u);  // b came and went
  EXPECT_EQ(diff.changes[0].path.ToShortString(), "a/0");
  EXPECT_TRUE(absl::IsInvalidArgument(
      DiffBetween(past_.get(), LogIndex(3), LogIndex(1), StatePath()).status()));
}

}  // namespace
}  // namespace quorate
