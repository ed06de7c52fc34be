#include "cli/metadata/decision_text.h"

#include <string_view>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/printable.h"
#include "cli/terminal/text.h"
#include "history/cause_words.h"
#include "history/change_summary.h"
#include "history/moment.h"

namespace quorate {
namespace {

constexpr size_t kTimeColumn = 8;
// On a narrower terminal, the last column continues below the time instead of below itself.
constexpr size_t kMinHangingWidth = 100;

std::string LeadingColumns(std::string_view offset, std::string_view time, std::string_view who) {
  return absl::StrFormat("%-6s  %-19s  %-12s  ", offset, time, who);
}

}  // namespace

std::string DecisionHeading() {
  return LeadingColumns("OFFSET", "TIME (UTC)", "WHO") + "WHAT [WHY]";
}

std::string DecisionText(const DecisionLine& line, size_t width) {
  std::string time = TimeText(line.time);
  time = time.substr(0, time.find('.')).replace(time.find('T'), 1, " ");
  const std::string who = Printable(RequesterOf(line.cause));
  std::string text =
      LeadingColumns(std::to_string(line.offset.value()), time, who.empty() ? "-" : who);
  const std::string sentence =
      Printable(ToString(line.what) + (line.why.empty() ? "" : " [" + line.why + "]"));
  if (width == 0) return text + sentence;
  const size_t indent = width < kMinHangingWidth ? kTimeColumn : LeadingColumns("", "", "").size();
  text.pop_back();  // Each word brings a blank.
  size_t column = DisplayWidth(text);
  const std::vector<std::string> words = absl::StrSplit(sentence, ' ');
  for (const std::string& word : words) {
    if (column > indent && column + 1 + DisplayWidth(word) > width) {
      text.erase(text.find_last_not_of(' ') + 1);
      text += "\n" + std::string(indent - 1, ' ');
      column = indent - 1;
    }
    text += " " + word;
    column += 1 + DisplayWidth(word);
  }
  return text;
}

}  // namespace quorate
