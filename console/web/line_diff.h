// console/web/line_diff.h
//
// The difference between two texts, line by line, as in a unified diff.
//
// Pure.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

namespace quorate {

// One line of a diff. A value; `text` points into one of the compared texts.
struct DiffLine {
  enum class Kind {
    kKept,
    kRemoved,
    kAdded,
    kSkipped,  // stands for unchanged lines that are far from any change, and has no text
  };
  Kind kind;
  std::string_view text;
};

// The changed lines, with `context` unchanged ones around each; nothing if the texts have the same
// lines. The diff is minimal unless over a thousand lines lie between the first and the last
// change. All of those may then count as replaced, which bounds the time.
std::vector<DiffLine> DiffLines(std::string_view before, std::string_view after, size_t context);

}  // namespace quorate
