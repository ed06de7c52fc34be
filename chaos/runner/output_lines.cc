#include "chaos/runner/output_lines.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "chaos/results/timeline_html.h"
#include "security/login/hide_secrets.h"

namespace quorate {

std::string OutputLines::Add(std::string_view bytes) {
  std::string shown;
  for (const char c : bytes) {
    if (c == '\n' || line_.size() == kMaxLineBytes) shown += EndLine();
    if (c != '\n') line_ += c;
  }
  return shown;
}

std::string OutputLines::EndRun(bool has_crashed) {
  std::string shown = line_.empty() ? "" : EndLine();
  if (left_out_ > 0)
    shown += prefix_ + "(" + Counted(std::exchange(left_out_, 0), "repeated line") + " left out)\n";
  last_of_ended_run_ = std::exchange(last_, "");
  has_crashed_ |= has_crashed;
  return shown;
}

std::string OutputLines::EndLine() {
  const std::string line = std::exchange(line_, "");
  if (!absl::StripAsciiWhitespace(line).empty()) last_ = line;
  kept_bytes_ += sizeof(kept_.front()) + kept_.emplace_back(now_, line).second.size();
  for (; kept_bytes_ > kMaxKeptBytes; kept_.pop_front())
    kept_bytes_ -= sizeof(kept_.front()) + kept_.front().second.size();
  if (has_crashed_ && printed_.contains(line)) {
    ++left_out_;
    return "";
  }
  if (printed_.size() < kMaxRemembered) printed_.insert(line);
  if (now_ >= period_end_) std::tie(period_end_, in_period_) = std::pair(now_ + kBriefPeriod, 0);
  if (!is_brief_ || ++in_period_ <= kBriefLines) return prefix_ + line + "\n";
  return in_period_ == kBriefLines + 1
             ? prefix_ + "... (redirect standard error to see all lines)\n"
             : "";
}

std::string OutputLines::Around(MonoTime at, MonoTime begin) const {
  constexpr ptrdiff_t kBefore = 20;
  constexpr ptrdiff_t kAfter = 10;
  const ptrdiff_t next =
      std::ranges::upper_bound(kept_, at, {}, [](const auto& one) { return one.first; }) -
      kept_.begin();
  std::string text;
  for (ptrdiff_t i = std::max<ptrdiff_t>(next - kBefore, 0);
       i < std::min(next + kAfter, std::ssize(kept_)); ++i) {
    const auto& [time, line] = kept_[i];
    absl::StrAppendFormat(&text, "%s%s%s\n",
                          chaos::MinutesText(std::max<int64_t>((time - begin) / Millis(1), 0)),
                          prefix_, Printable(line));
  }
  return HideSecrets(text);
}

}  // namespace quorate
