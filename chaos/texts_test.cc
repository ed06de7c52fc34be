// Plans, accepted findings and reports of `quorate chaos`.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "chaos/accepted.h"
#include "chaos/plan.h"
#include "chaos/plan_units.h"
#include "chaos/report.h"
#include "chaos/scenarios.h"

namespace quorate::chaos {
namespace {

using nlohmann::json;

std::vector<std::string> Titles(const std::vector<PlanStep>& plan) {
  std::vector<std::string> titles;
  for (const PlanStep& step : plan) titles.push_back(step.title);
  return titles;
}

TEST(ParsePlan, ReadsEachKindOfStep) {
  const auto plan =
      ParsePlan({"# Writes fail", "add 'produce topic={topic} -> close' --for 9s", "",
                 "  do  kill leader:orders/0", "clock +7d", "program pause 2s", "program kill"});
  ASSERT_TRUE(plan.ok()) << plan.status();
  ASSERT_EQ(plan->size(), 5u);
  EXPECT_EQ((*plan)[0].title, "Writes fail");
  EXPECT_EQ((*plan)[0].what, "produce topic={topic} -> close");
  EXPECT_EQ((*plan)[0].life, "9s");
  EXPECT_EQ((*plan)[1].title, "do kill leader:orders/0");
  EXPECT_EQ((*plan)[1].target, "leader:orders/0");
  EXPECT_EQ((*plan)[2].what, "+7d");
  EXPECT_EQ((*plan)[3].time, absl::Seconds(2));
  EXPECT_EQ((*plan)[4].kind, PlanStep::Kind::kKillProgram);
}

TEST(ParsePlan, GivesStallsAndDelaysADuration) {
  const auto plan = ParsePlan(
      {"do stall-disk 2", "do slow-network 2 --round-trip 1s --for 90s", "do reset-links 2"});
  ASSERT_TRUE(plan.ok()) << plan.status();
  EXPECT_EQ((*plan)[0].timing.Text(), " for 5s");
  EXPECT_EQ((*plan)[1].timing.Query(), "&for=1m30s&round-trip=1s");
  EXPECT_EQ((*plan)[2].timing.Text(), "");
  for (const char* wrong :
       {"do start 2 --for 1s", "do stall-disk 2 --round-trip 1s", "do stall-disk 2 --for",
        "do stall-disk 2 5s", "do stall-disk 2 --for 0s", "do stall-disk 2 --for 25h",
        "do slow-network 2 --round-trip inf"}) {
    EXPECT_FALSE(ParsePlan({wrong}).ok()) << wrong;
  }
}

TEST(ParsePlan, KeepsNamesInQuotes) {
  const auto plan = ParsePlan({"add produce client=\"a  b\" -> half  --for  2s"});
  ASSERT_TRUE(plan.ok()) << plan.status();
  EXPECT_EQ((*plan)[0].what, "produce client=\"a  b\" -> half");
  EXPECT_EQ((*plan)[0].life, "2s");
}

TEST(ParsePlan, NamesTheLineThatIsWrong) {
  for (const char* wrong : {"add prodcue -> half", "explode", "program pause", "do kill",
                            "input odd", "program kill-before comit", "program zombie 0s",
                            "program hop 1s", "clock 7x", "add produce -> half --for ever"}) {
    const auto plan = ParsePlan({"clock +1d", wrong});
    ASSERT_FALSE(plan.ok()) << wrong;
    EXPECT_NE(plan.status().message().find("line 2"), std::string::npos) << plan.status();
  }
  EXPECT_FALSE(ParsePlan({"# nothing"}).ok());
}

TEST(ParsePlan, TakesTheDefaultPlanInAnyOrder) {
  auto plan = ParsePlan(DefaultPlan());
  ASSERT_TRUE(plan.ok()) << plan.status();
  auto same = *plan;
  auto other = *plan;
  const std::vector<std::string> as_written = Titles(*plan);
  Shuffle(7, &*plan);
  Shuffle(7, &same);
  Shuffle(8, &other);
  EXPECT_EQ(Titles(*plan), Titles(same));
  EXPECT_NE(Titles(*plan), Titles(other));
  EXPECT_NE(Titles(*plan), as_written);
}

json Verdict() {
  return {
      {"findings",
       {{{"kind", "doubled"},
         {"topic", "audit"},
         {"client", "billing-1"},
         {"reader", ""},
         {"text", "<b>billing-1</b> sent 2 records again"},
         {"advice", "acks=all"}},
        {{"kind", "lost"},
         {"topic", "orders"},
         {"client", "billing-1"},
         {"reader", ""},
         {"text", "3 records are gone"},
         {"advice", ""}}}},
      {"notes", json::array()},
      {"clients", 1},
      {"failures", 2},
      {"records_written", 5},
      {"events", {{{"what", "kill node 1"}, {"at_ms", 1500}, {"until_ms", 1500}, {"times", 1}}}},
      {"seconds", {{"rows", {{1, 0, 3}, {5, 4, 20}, {0, 2, 0}}}}}};
}

TEST(Accept, LeavesWhatNobodyAccepted) {
  std::string text = Verdict().dump();
  const auto accepted =
      ParseAccepted({"# known", "doubled topic=aud* client=billing-?: once a key"});
  ASSERT_TRUE(accepted.ok()) << accepted.status();
  EXPECT_EQ(Accept(*accepted, &text), 1);
  const json verdict = json::parse(text);
  EXPECT_EQ(verdict["findings"][0].value("accepted", ""), "once a key");
  EXPECT_FALSE(verdict["findings"][1].contains("accepted"));
  for (const char* wrong : {"doubled topic=a", "doubled topic=a:", "odd: reason", "lost x=1: r"}) {
    EXPECT_FALSE(ParseAccepted({wrong}).ok()) << wrong;
  }
}

TEST(HtmlReport, ShowsUsersTextAsText) {
  const std::string page = HtmlOf(ReportOfVerdict(Verdict().dump(), "./app <x>"));
  EXPECT_NE(page.find("&lt;b&gt;billing-1&lt;/b&gt; sent 2"), std::string::npos);
  EXPECT_EQ(page.find("<b>billing-1"), std::string::npos);
  EXPECT_NE(page.find("FAILED: 2 findings; 1 client, 5 distinct records written, 1 fault injected"),
            std::string::npos);
  EXPECT_NE(page.find("kill node 1"), std::string::npos);
  EXPECT_NE(page.find("left:75.0%"), std::string::npos);  // 1.5 s of 2
  EXPECT_EQ(page.find("http"), std::string::npos) << "it needs nothing from elsewhere";
}

TEST(HtmlReport, MarksDoNotHideEachOtherAndStandAboveTheCharts) {
  json verdict = Verdict();
  verdict["events"].push_back({{"what", "near"}, {"at_ms", 1520}});
  verdict["events"].push_back({{"what", "far"}, {"at_ms", 2000}});
  const std::string page = HtmlOf(ReportOfVerdict(verdict.dump(), "app"));
  EXPECT_NE(page.find("title=\"far\">3</span></div><div class=\"marks\"><span class=\"e\" "
                      "style=\"left:76.0%\" title=\"near\">2<"),
            std::string::npos)
      << page;
  EXPECT_LT(page.find("<span class=\"f\""), page.find("<figure>"));
  for (const char* tick : {"<span>0<", "<span>3<", "<span>6<", ">0:01</span>"})
    EXPECT_NE(page.find(tick), std::string::npos) << tick;
}

TEST(HtmlReport, HasABandForEachFailureAndNoVerdictWhileItGrows) {
  json timeline = Verdict();
  timeline["findings"].clear();
  const std::string page = HtmlOf(ReportSoFar(timeline.dump(), "app", "1 of 9 failures"));
  EXPECT_NE(page.find("<rect x=\"1.5\""), std::string::npos);
  EXPECT_NE(page.find("No verdict yet: 1 of 9 failures"), std::string::npos);
  EXPECT_NE(page.find("refresh"), std::string::npos);
  EXPECT_EQ(page.find("finding"), std::string::npos);
}

TEST(JunitReport, HasATestForEachKind) {
  json verdict = Verdict();
  verdict["findings"][0]["accepted"] = "as meant";
  verdict["checked_kinds"] = {"lost", "doubled", "skipped"};
  const std::string report = JunitOf(ReportOfVerdict(verdict.dump(), "app"));
  EXPECT_NE(report.find("tests=\"8\" failures=\"1\" errors=\"0\" skipped=\"5\""), std::string::npos)
      << report;
  EXPECT_NE(report.find("name=\"no records skipped\"></testcase>"), std::string::npos);
  EXPECT_NE(report.find("name=\"no records repeated\"><skipped"), std::string::npos);
  EXPECT_NE(
      report.find(
          "<failure message=\"3 records are gone\">3 records are gone\n  How to avoid it: its"),
      std::string::npos)
      << report;
}

}  // namespace
}  // namespace quorate::chaos
