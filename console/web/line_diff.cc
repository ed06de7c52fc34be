#include "console/web/line_diff.h"

#include <algorithm>
#include <cstdint>
#include <span>

namespace quorate {
namespace {

constexpr size_t kMaxDiffCells = 1'000'000;

using TextLines = std::span<const std::string_view>;

std::vector<std::string_view> SplitIntoLines(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    lines.push_back(line);
  }
  return lines;
}

void AppendDiffLines(DiffLine::Kind kind, TextLines lines, std::vector<DiffLine>* diff) {
  for (const std::string_view line : lines) diff->push_back({kind, line});
}

// Keeps a longest common subsequence.
void AppendChanges(TextLines before, TextLines after, std::vector<DiffLine>* diff) {
  using enum DiffLine::Kind;
  size_t i = 0;
  size_t j = 0;
  if (before.size() * after.size() <= kMaxDiffCells) {
    // The length of that subsequence for the lines from `row` and from `column` on.
    std::vector<uint16_t> lengths((before.size() + 1) * (after.size() + 1));
    const auto length = [&](size_t row, size_t column) -> uint16_t& {
      return lengths[row * (after.size() + 1) + column];
    };
    for (size_t row = before.size(); row-- > 0;) {
      for (size_t column = after.size(); column-- > 0;) {
        length(row, column) = before[row] == after[column]
                                  ? static_cast<uint16_t>(length(row + 1, column + 1) + 1)
                                  : std::max(length(row + 1, column), length(row, column + 1));
      }
    }
    while (i < before.size() && j < after.size()) {
      if (before[i] == after[j]) {
        diff->push_back({kKept, before[i++]});
        ++j;
      } else if (length(i + 1, j) >= length(i, j + 1)) {
        diff->push_back({kRemoved, before[i++]});
      } else {
        diff->push_back({kAdded, after[j++]});
      }
    }
  }
  AppendDiffLines(kRemoved, before.subspan(i), diff);
  AppendDiffLines(kAdded, after.subspan(j), diff);
}

std::vector<DiffLine> WithContext(const std::vector<DiffLine>& all, size_t context) {
  using enum DiffLine::Kind;
  const auto is_change = [](const DiffLine& line) { return line.kind != kKept; };
  std::vector<DiffLine> shown;
  if (std::ranges::none_of(all, is_change)) return shown;
  for (size_t i = 0; i < all.size(); ++i) {
    const size_t begin = i - std::min(i, context);
    const size_t end = std::min(i + context + 1, all.size());
    if (std::ranges::any_of(std::span(all).subspan(begin, end - begin), is_change)) {
      shown.push_back(all[i]);
    } else if (shown.empty() || shown.back().kind != kSkipped) {
      shown.push_back({kSkipped, ""});
    }
  }
  return shown;
}

}  // namespace

std::vector<DiffLine> DiffLines(std::string_view before, std::string_view after, size_t context) {
  const std::vector<std::string_view> old_lines = SplitIntoLines(before);
  const std::vector<std::string_view> new_lines = SplitIntoLines(after);
  const size_t shorter = std::min(old_lines.size(), new_lines.size());
  size_t head = 0;
  while (head < shorter && old_lines[head] == new_lines[head]) ++head;
  size_t tail = 0;
  while (head + tail < shorter &&
         old_lines[old_lines.size() - 1 - tail] == new_lines[new_lines.size() - 1 - tail])
    ++tail;
  const auto middle = [&](TextLines all) { return all.subspan(head, all.size() - head - tail); };
  std::vector<DiffLine> diff;
  AppendDiffLines(DiffLine::Kind::kKept, TextLines(old_lines).first(head), &diff);
  AppendChanges(middle(old_lines), middle(new_lines), &diff);
  AppendDiffLines(DiffLine::Kind::kKept, TextLines(old_lines).last(tail), &diff);
  return WithContext(diff, context);
}

}  // namespace quorate
