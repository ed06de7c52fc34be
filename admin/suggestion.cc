#include "admin/suggestion.h"

#include "base/printable.h"

namespace quorate {

std::string Suggestion::Fill(std::string_view pattern, const std::vector<std::string>& values) {
  std::string line = "quorate ";
  for (const std::string& value : values) {
    const size_t open = pattern.find('{');
    const size_t close = pattern.find('}');
    const std::string_view before = pattern.substr(0, open);
    line += before;
    if (value.starts_with('-') && before.ends_with(' ')) {
      if (before.find(" --") != std::string_view::npos) {
        line.back() = '=';
      } else {
        line += "--" + std::string(pattern.substr(open + 1, close - open - 1)) + "=";
      }
    }
    line += ShellWord(value);
    pattern.remove_prefix(close + 1);
  }
  return line + std::string(pattern);
}

std::string Suggestion::text(std::string_view why) const {
  return why.empty() ? text_ : text_ + "   # " + std::string(why);
}

}  // namespace quorate
