#include "console/metrics_text.h"

#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(MetricsText, WritesWhatPrometheusReads) {
  MetricsText text;
  text.Begin("quorate_free_bytes", MetricsText::kGauge, "Free space.");
  text.Add(Label("directory", "/data"), 42);
  text.One("quorate_starts_total", MetricsText::kCounter, "Starts.", -1);
  text.OneReal("quorate_share", MetricsText::kGauge, "A share.", 0.25);
  EXPECT_EQ(text.text(),
            "# HELP quorate_free_bytes Free space.\n# TYPE quorate_free_bytes gauge\n"
            "quorate_free_bytes{directory=\"/data\"} 42\n"
            "# HELP quorate_starts_total Starts.\n# TYPE quorate_starts_total counter\n"
            "quorate_starts_total -1\n"
            "# HELP quorate_share A share.\n# TYPE quorate_share gauge\nquorate_share 0.25\n");
}

TEST(MetricsText, AValueCannotEndItsLabel) {
  EXPECT_EQ(Label("group", "a\"} 1\n\\"), R"(group="a\"} 1\n\\")");
}

TEST(MetricsText, AHistogramCountsUpwards) {
  TimeHistogram times;
  times.Add(Micros(10));
  times.Add(Micros(1500));
  times.Add(std::chrono::hours(1));
  MetricsText text;
  text.Begin("quorate_sync_seconds", MetricsText::kHistogram, "Syncs.");
  text.AddTimes(times);
  EXPECT_NE(text.text().find("quorate_sync_seconds_bucket{le=\"1.6e-05\"} 1\n"), std::string::npos);
  EXPECT_NE(text.text().find("quorate_sync_seconds_bucket{le=\"0.001024\"} 1\n"),
            std::string::npos);
  EXPECT_NE(text.text().find("quorate_sync_seconds_bucket{le=\"0.002048\"} 2\n"),
            std::string::npos);
  EXPECT_NE(text.text().find("quorate_sync_seconds_bucket{le=\"+Inf\"} 3\n"), std::string::npos);
  EXPECT_NE(text.text().find("quorate_sync_seconds_sum 3600.00151\n"), std::string::npos);
  EXPECT_NE(text.text().find("quorate_sync_seconds_count 3\n"), std::string::npos);
}

}  // namespace
}  // namespace quorate
