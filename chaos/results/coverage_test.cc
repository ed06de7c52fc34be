#include "chaos/results/coverage.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace quorate::chaos {
namespace {

auto Names(const std::string& words) { return testing::Contains(testing::HasSubstr(words)); }

TEST(CoverageTest, AProducerWithoutInputsProvesNoResults) {
  Evidence evidence;
  evidence.sent[{"payments", 0}];
  EXPECT_FALSE(CoverageOf(evidence, {}).covers_results);
  EXPECT_THAT(CoverageOf(evidence, {}).unproven, testing::HasSubstr("--input-command"));
  evidence.unanswered["audit"];
  EXPECT_THAT(CoverageOf(evidence, {}).not_checked, Names("acks=0"));
}

TEST(CoverageTest, AnInvariantOrABaselineCoversResults) {
  Work work{kInvariant, true, {}};
  EXPECT_TRUE(CoverageOf({}, {Work(), work}).covers_results);
  work = {.results = "large", .items = {}, .baseline = "3 of 8 inputs have none"};
  EXPECT_THAT(CoverageOf({}, {work}).checked, Names("3 of 8 inputs have none"));
}

TEST(CoverageTest, AConsumerNeedsResults) {
  Evidence evidence;
  evidence.sent[{"invoices", 0}];
  evidence.has_consumers = true;
  EXPECT_FALSE(CoverageOf(evidence, {}).covers_results);
  EXPECT_THAT(CoverageOf(evidence, {}).not_checked, Names("--input"));
  EXPECT_FALSE(CoverageOf(evidence, {Work()}).covers_results);
  EXPECT_THAT(CoverageOf(evidence, {Work()}).not_checked, Names("--results-command"));
}

TEST(CoverageTest, AShareConsumerIsCheckedOnlyByItsResults) {
  Evidence evidence;
  evidence.groups["queue"].is_share = true;
  EXPECT_THAT(CoverageOf(evidence, {}).not_checked, Names("share consumer"));
  EXPECT_THAT(CoverageOf(evidence, {Work()}).not_checked, Names("share consumer"));
  EXPECT_THAT(CoverageOf(evidence, {Work{kResultStore, true, {}}}).checked,
              Names("share consumer"));
}

TEST(CoverageTest, DuplicatesCountInAStoreOrWithTransactions) {
  Evidence evidence;
  Work work{kResultStore, true, {}, false, true};
  EXPECT_THAT(CoverageOf(evidence, {work}).checked, Names("two results"));
  work.results = "invoices";
  EXPECT_THAT(CoverageOf(evidence, {work}).not_checked, Names("needs transactions"));
  evidence.transactional_ids = {"billing"};
  EXPECT_THAT(CoverageOf(evidence, {work}).checked, Names("two results"));
  work.allows_duplicates = true;
  EXPECT_THAT(CoverageOf(evidence, {work}).not_checked, Names("--allow-duplicates"));
}

}  // namespace
}  // namespace quorate::chaos
