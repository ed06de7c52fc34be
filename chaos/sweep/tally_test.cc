// From two runs to the tries of a sweep, and from these to its reports.
#include "chaos/sweep/tally.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "chaos/sweep/script.h"
#include "chaos/sweep/sweep_report.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;
using Texts = std::vector<std::string>;

Moment At(const Texts& names, int32_t round = 1) {
  return {names,        ApiKey::kOffsetCommit,
          "<b>billing", true,
          round,        0,
          false,        {Mishap::kKill, Mishap::kLose, Mishap::kRefuse}};
}

TryResult Judged(const std::string& findings) {
  TryResult result;
  result.struck = true;
  result.verdict = R"({"notes": [], "findings": [)" + findings + "]}";
  result.said = "<script>";
  return result;
}
TryResult Survived() { return Judged(""); }
TryResult Failed() {
  return Judged(
      R"({"kind": "unprocessed", "topic": "invoices",
      "advice": "commit later", "beside": "kill",
      "text": "17 has no result, after: kill"})");
}

TEST(ScriptTest, InputsComeOneByOneThenSomeAtOnceThenTheClosingOnes) {
  EXPECT_EQ(RoundsFor(8, 1000), (std::vector<int64_t>{1, 2, 3, 4, 5, 8, 12}));
  EXPECT_EQ(RoundsFor(2, 1000), (std::vector<int64_t>{1, 2, 6}));
  EXPECT_EQ(RoundsFor(8, 2), (std::vector<int64_t>{1, 2}));
}

TEST(ScriptTest, OnlyWhatBothRunsHadIsTriedAndNothingOfTheClosingRound) {
  TryResult first;
  first.moments = {At({"a:2", "a:1"}), At({"b"}), At({"c:1", "c:2"}), At({"a:3"}, 2)};
  first.slowest = std::chrono::seconds(4);
  TryResult second;
  second.moments = {At({"a:1"}), At({"a:2"}), At({"c:2"}), At({"a:3"}, 2)};
  const Script script = ScriptOf(DecodeTryResult(Encode(first)).value(), second, /*closing=*/2);
  ASSERT_EQ(script.moments.size(), 2u);
  EXPECT_EQ(script.moments[0].name(), "a:2");
  EXPECT_EQ(script.moments[1].name(), "c:2");
  EXPECT_EQ(script.unsteady, 1);
  EXPECT_TRUE(script.rounds.at(2).contains("a:3"));
  EXPECT_GT(script.calm, first.slowest);
  EXPECT_GT(script.patience, script.calm);
}

TEST(ScriptTest, OfAProgramThatNeverRestsTheFirstOfEachKindAreTried) {
  TryResult run;
  for (int i = 0; i < 25; ++i) run.moments.push_back(At({"write a#" + std::to_string(i)}, 0));
  run.moments.push_back(At({"end-txn"}, 0));
  const Script script = ScriptOf(run, run, /*closing=*/0);
  EXPECT_EQ(script.moments.size(), Script::kMostOfAKind + 1);
  EXPECT_EQ(script.alike, 15);
}

TEST(TallyTest, TheMostDifferentTriesComeFirst) {
  const Moment join{{"join-group"}, ApiKey::kJoinGroup, "", true, 0};
  Tally tally({join, At({"a:1"}), At({"a:2"}), At({"a:3"}), At({"b"})}, Mishap::kKill, {});
  Texts order;
  while (const auto next = tally.Next()) order.push_back(tally.tries()[*next].aim.moment);
  EXPECT_EQ(order, (Texts{"a:1", "b", "join-group", "a:3", "a:2"}));
}

TEST(TallyTest, EachKindOfFailureComesOnceBeforeAnyComesAgain) {
  Tally tally({At({"a"}), At({"b"})}, std::nullopt, {});
  Texts order;
  while (const auto next = tally.Next())
    order.emplace_back(WordFor(tally.tries()[*next].aim.mishap));
  EXPECT_EQ(order, (Texts{"kill", "lose", "refuse", "kill", "lose", "refuse"}));
}

class OutcomesTest : public testing::Test {
 protected:
  void Ends(const TryResult& result) { tally.Take(tally.Next().value(), result); }
  std::string Text() const { return absl::StrJoin(SweepLines(sweep), "\n"); }
  static bool Has(const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
  }

  Tally tally{{At({"commit orders:17"})}, std::nullopt, {}};
  Sweep sweep{tally, "./billing <x>", "-- ./billing", std::chrono::seconds(108)};
};

TEST_F(OutcomesTest, AFindingIsTriedOnceMoreAndStaysOne) {
  for (const TryResult& result : {Failed(), Survived(), Failed(), Failed(), Survived()})
    Ends(result);
  EXPECT_FALSE(tally.Next());
  EXPECT_EQ(Text(),
            "<b>billing: commit orders:17 (OffsetCommit)\n"
            "  killed before the response came, 1 of 2 times: 17 has no result\n"
            "  next     commit later\n"
            "  also at  commit orders:17, lose\n"
            "  again    quorate chaos sweep --only 'commit orders:17, kill' -- ./billing\n"
            "not checked: longer faults (longest delay 0 s, longest outage 0 s)\n"
            "not checked: two faults at once, and those of several brokers (needs `quorate chaos "
            "run`)\n"
            "FAILED: 1 injection point, 3 faults tried in 1 min 48 s: 1 without a finding, 2 "
            "failed; longest delay 0 s, longest outage 0 s");
  EXPECT_EQ(tally.tries()[1].failures, 2);
}

TEST_F(OutcomesTest, WhatDidNotComeOrWasNotTriedHasNotSurvived) {
  TryResult busy;
  busy.not_judged = "too busy";
  for (const TryResult& result : {TryResult(), TryResult(), busy, busy}) Ends(result);
  EXPECT_TRUE(
      Has(Text(),
          "INCONCLUSIVE: 1 injection point, 2 faults tried in 1 min 48 s: 0 without a finding, 1 "
          "not reached, 1 not judged; 1 left out"));
  EXPECT_TRUE(Has(Text(), "left out: commit orders:17, refuse"));
  EXPECT_TRUE(
      Has(JunitOf(ReportOfSweep(sweep)), "tests=\"6\" failures=\"0\" errors=\"2\" skipped=\"4\""));
}

TEST_F(OutcomesTest, APassNamesItsLimitsAndAConsumerNeedsResultsForIt) {
  for (const TryResult& result : {TryResult(), Survived(), Survived(), Survived()}) Ends(result);
  EXPECT_TRUE(Has(Text(), "PASSED: 1 injection point"));
  EXPECT_TRUE(Has(Text(), "3 without a finding; longest delay 0 s, longest outage 0 s"));
  sweep.coverage = {.checked = {}, .not_checked = {}, .covers_results = false, .consumes = true};
  EXPECT_EQ(OutcomeOfSweep(sweep), TestOutcome::kInconclusive);
  sweep.needs_results = false;
  EXPECT_EQ(OutcomeOfSweep(sweep), TestOutcome::kPassed);
  sweep.was_interrupted = true;
  EXPECT_TRUE(SweepLines(sweep).back().starts_with("INCONCLUSIVE: "));
}

TEST_F(OutcomesTest, ARedSquareLeadsToItsStoryWhichStaysText) {
  for (const TryResult& result : {Survived(), Failed(), Failed()}) Ends(result);
  const std::string page = HtmlOf(ReportOfSweep(sweep));
  EXPECT_TRUE(Has(page, "<a href=\"#try-1\" class=\"sq failed\"") && Has(page, "id=\"try-1\""));
  EXPECT_TRUE(Has(page, "sq survived") && Has(page, "sq left-out"));
  for (const std::string& text : {page, JunitOf(ReportOfSweep(sweep))}) {
    EXPECT_TRUE(Has(text, "&lt;script&gt;"));
    EXPECT_FALSE(Has(text, "<script>") || Has(text, "<x>") || Has(text, "<b>billing"));
  }
}

TEST(TallyTest, AnAcceptedFindingIsNeitherFailedNorSurvived) {
  Tally tally({At({"a"})}, Mishap::kKill,
              ParseAccepted({"unprocessed topic=invoices: meant"}).value());
  tally.Take(tally.Next().value(), Failed());
  EXPECT_FALSE(tally.Next());
  EXPECT_EQ(tally.Count(Outcome::kAccepted), 1);
}

TEST_F(OutcomesTest, NoReportClaimsSurvivalWithoutCheckedResults) {
  for (int i = 0; i < 3; ++i) Ends(Survived());
  sweep.coverage = {{}, {"results (needs --results)"}, false};
  for (const std::string& text :
       {Text(), HtmlOf(ReportOfSweep(sweep)), SweepJson(sweep), JunitOf(ReportOfSweep(sweep))}) {
    EXPECT_TRUE(Has(text, "needs --results"));
    EXPECT_FALSE(Has(text, "survives") || Has(text, "3 survived")) << text;
  }
}

TEST_F(OutcomesTest, ASkippedTryIsNamedAndHidesNoFinding) {
  TryResult skipped = Survived();
  skipped.skipped = "no second instance";
  for (const TryResult& result : {skipped, Survived(), Survived()}) Ends(result);
  EXPECT_TRUE(Has(Text(), "skipped (no second instance): commit orders:17, kill"));
  EXPECT_FALSE(Has(Text(), "survives") || Has(SweepJson(sweep), "survives"));
  EXPECT_TRUE(Has(Text(), "\nunproven: 1 of 3 tries, which were skipped"));
  skipped.verdict = Failed().verdict;
  EXPECT_EQ(OutcomeOf({}, &skipped), Outcome::kFailed);
}

}  // namespace
}  // namespace quorate::chaos
