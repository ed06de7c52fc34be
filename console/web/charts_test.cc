#include "console/web/charts.h"

#include <gtest/gtest.h>

#include <cmath>

namespace quorate {
namespace {

// A chart whose last `known` samples are 7, but for one `peak`.
std::string ChartWith(size_t known, float peak, bool day = false) {
  SeenFlow flow;
  flow.day = day;
  flow.step_ms = day ? 300'000 : 10'000;
  auto& values = flow.curves.emplace_back((day ? 288 : 360) - known, NAN);
  values.insert(values.end(), known, 7);
  values[values.size() - 2] = peak;
  flow.now = (std::ssize(values) - 1) * flow.step_ms + 1000;
  return ChartsOf(flow, {{{"Lag", "records", {{"lag", 0}}}}, "/"}).bytes();
}

void ExpectInChart(const std::string& chart, const std::string& text) {
  EXPECT_NE(chart.find(text), std::string::npos) << text << " is not in " << chart;
}

TEST(ChartsTest, TheTitleIsTheTimeShown) {
  ExpectInChart(ChartWith(2, 7), "The last 5 minutes <");
  ExpectInChart(ChartWith(120, 7), "The last 20 minutes <");
  ExpectInChart(ChartWith(360, 7), "The last hour <");
  ExpectInChart(ChartWith(40, 7, true), "The last 3 hours 15 minutes <");
  ExpectInChart(ChartWith(288, 7, true), "The last 24 hours <");
}

TEST(ChartsTest, TheAxisHasAUnitAndRoundTicksAboveThePeak) {
  for (const char* text : {">records<", ">0<", ">20k<", ">40k<"})
    ExpectInChart(ChartWith(9, 31'000), text);
  for (const char* text : {">500<", ">1k<"}) ExpectInChart(ChartWith(9, 1000), text);
}

TEST(ChartsTest, AGapNamesTheBrokersWhoseSamplesAreLost) {
  SeenFlow flow;
  flow.step_ms = 10'000;
  flow.curves = {{NAN, NAN, NAN, 20, 20}};
  flow.missing_samples.last_lost = {{3, 1}, {2, 4}};
  ExpectInChart(ChartsOf(flow, {{{"Lag", "records", {{"lag", 0}}}}, "/"}).bytes(),
                "History is missing up to 00:00:10 UTC: broker 3 stopped");
}

TEST(ChartsTest, HoveringReachesASinglePeak) {
  ExpectInChart(ChartWith(360, 912), "data-v=\"00:59:40\nlag 912\"");
}

}  // namespace
}  // namespace quorate
