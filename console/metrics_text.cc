#include "console/metrics_text.h"

#include <array>
#include <charconv>
#include <cmath>

#include "absl/strings/str_format.h"

namespace quorate {
namespace {

// And the end of the line.
template <typename Number>
void Append(Number value, std::string* out) {
  std::array<char, 40> digits;
  char* const end = std::to_chars(digits.begin(), digits.end() - 1, value).ptr;
  *end = '\n';
  out->append(digits.begin(), end + 1);
}

// Buckets of a histogram, as powers of two of microseconds: 16 us to 33 s.
constexpr int kFirstBucket = 4;
constexpr int kLastBucket = 25;

}  // namespace

std::string Label(std::string_view name, std::string_view value) {
  std::string label(name);
  label += "=\"";
  for (const char c : value) {
    if (c == '\\' || c == '"') label += '\\';
    if (c == '\n') {
      label += "\\n";
    } else {
      label += c;
    }
  }
  return label += '"';
}

void MetricsText::Begin(std::string_view name, Kind kind, std::string_view help) {
  constexpr std::array<const char*, 3> kNames = {"counter", "gauge", "histogram"};
  name_ = name;
  with_brace_ = name_ + "{";
  absl::StrAppendFormat(&text_, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, kNames.at(kind));
}

void MetricsText::BeginLine(std::string_view suffix, std::string_view labels) {
  if (labels.empty()) {
    text_ += name_;
    text_ += suffix;
    text_ += ' ';
    return;
  }
  if (suffix.empty()) {
    text_ += with_brace_;
  } else {
    text_ += name_;
    text_ += suffix;
    text_ += '{';
  }
  text_ += labels;
  text_ += "} ";
}

void MetricsText::Add(std::string_view labels, int64_t value) {
  BeginLine("", labels);
  Append(value, &text_);
}

void MetricsText::AddReal(std::string_view labels, double value) {
  BeginLine("", labels);
  Append(value, &text_);
}

void MetricsText::AddTimes(const TimeHistogram& times) {
  for (int doublings = kFirstBucket; doublings <= kLastBucket; ++doublings) {
    BeginLine("_bucket", absl::StrFormat("le=\"%g\"", std::ldexp(1e-6, doublings)));
    Append(times.CountBelow(doublings), &text_);
  }
  BeginLine("_bucket", "le=\"+Inf\"");
  Append(times.count(), &text_);
  BeginLine("_sum", "");
  Append(InSeconds(times.sum()), &text_);
  BeginLine("_count", "");
  Append(times.count(), &text_);
}

}  // namespace quorate
