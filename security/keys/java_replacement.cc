#include "security/keys/java_replacement.h"

#include <algorithm>
#include <cctype>

#include "absl/status/status.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

// Takes the number of a group off `text`: as many digits as name one of `groups`. -1: the first
// digit names none.
int TakeGroup(std::string_view* text, int groups) {
  int group = -1;
  while (!text->empty() && text->front() >= '0' && text->front() <= '9') {
    const int longer = std::max(group, 0) * 10 + (text->front() - '0');
    if (longer > groups) break;
    group = longer;
    text->remove_prefix(1);
  }
  return group;
}

}  // namespace

absl::StatusOr<JavaReplacement> JavaReplacement::Parse(const JavaPattern& pattern,
                                                       std::string_view text) {
  const int groups = pattern.group_count();
  std::vector<Piece> pieces(1);
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c == '\\') {
      if (text.empty()) return absl::InvalidArgumentError("the replacement ends with a backslash");
      pieces.back().text += text.front();
      text.remove_prefix(1);
    } else if (c != '$') {
      pieces.back().text += c;
    } else if (const size_t end = text.find('}'); text.starts_with('{') && end != text.npos) {
      pieces.back().group = pattern.GroupNamed(std::string(text.substr(1, end - 1)));
      if (pieces.back().group < 0) return absl::InvalidArgumentError("no group has that name");
      pieces.emplace_back();
      text.remove_prefix(end + 1);
    } else if (text.empty() || std::isdigit(static_cast<unsigned char>(text.front())) == 0) {
      return absl::InvalidArgumentError("after $ the number of a group is missing (a $ is \\$)");
    } else if (const int group = TakeGroup(&text, groups); group >= 0) {
      pieces.back().group = group;
      pieces.emplace_back();
    } else if (groups == 0) {
      return absl::InvalidArgumentError("its pattern has no group (...) for $ to name");
    } else {
      pieces.back().text += c;
    }
  }
  return JavaReplacement(pattern, std::move(pieces));
}

absl::StatusOr<std::string> JavaReplacement::Apply(std::string_view subject, Scope scope) const {
  std::string out;
  size_t done = 0;  // the bytes of `subject` that `out` stands for
  size_t next = 0;  // where to look on
  while (next <= subject.size()) {
    Q_ASSIGN_OR_RETURN(const auto found,
                       pattern_.Match(subject, next, JavaPattern::Extent::kAnywhere));
    if (found.empty()) break;
    const auto begin = static_cast<size_t>(found[0].data() - subject.data());
    out += subject.substr(done, begin - done);
    for (const Piece& piece : pieces_) {
      out += piece.text;
      if (piece.group >= 0) out += std::string(found[static_cast<size_t>(piece.group)]);
    }
    done = begin + found[0].size();
    if (scope == Scope::kFirst) break;
    next = done;
    if (!found[0].empty()) continue;
    // Nothing was found: look on behind the next character, which may have several bytes.
    do {
      ++next;
    } while (next < subject.size() && (static_cast<unsigned char>(subject[next]) & 0xc0) == 0x80);
  }
  return out.append(subject.substr(std::min(done, subject.size())));
}

}  // namespace quorate
