// console/metrics_text.h
//
// MetricsText writes metrics as Prometheus reads them (text format 0.0.4):
//
//   MetricsText text;
//   text.Begin("quorate_log_directory_free_bytes", MetricsText::kGauge, "Free space.");
//   text.Add(Label("directory", "/data"), 42);
//
// Written by hand, as a scrape has a hundred thousand lines: prometheus-cpp's collectors make
// several strings for each.
//
// A value.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/metrics.h"

namespace quorate {

// name="value", with what would end the value escaped. Several are joined by commas.
std::string Label(std::string_view name, std::string_view value);

class MetricsText {
 public:
  enum Kind { kCounter, kGauge, kHistogram };

  // `bytes`: how long it may become.
  explicit MetricsText(size_t bytes = 0) { text_.reserve(bytes); }

  // The lines that follow are of this metric. Call once for each.
  void Begin(std::string_view name, Kind kind, std::string_view help);
  // `labels`: of Label, or empty for none.
  void Add(std::string_view labels, int64_t value);
  void AddReal(std::string_view labels, double value);

  // The same for a metric of one line.
  void One(std::string_view name, Kind kind, std::string_view help, int64_t value) {
    Begin(name, kind, help);
    Add("", value);
  }
  void OneReal(std::string_view name, Kind kind, std::string_view help, double value) {
    Begin(name, kind, help);
    AddReal("", value);
  }

  // Of a histogram: buckets, sum and count, in seconds.
  void AddTimes(const TimeHistogram& times);

  const std::string& text() const { return text_; }
  std::string Take() { return std::move(text_); }

 private:
  void BeginLine(std::string_view suffix, std::string_view labels);

  std::string text_;
  std::string name_;        // of the metric begun last
  std::string with_brace_;  // how its lines with labels begin
};

inline constexpr auto kCounter = MetricsText::kCounter;
inline constexpr auto kGauge = MetricsText::kGauge;

// Prometheus expects every duration in seconds.
inline double InSeconds(Micros time) { return std::chrono::duration<double>(time).count(); }

}  // namespace quorate
