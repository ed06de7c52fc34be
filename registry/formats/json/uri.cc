#include "registry/formats/json/uri.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <vector>

#include "absl/strings/str_replace.h"
#include "base/check.h"

namespace quorate::json_schema {
namespace {

// The length of "https:", or 0 if there is no scheme.
size_t SchemeLength(std::string_view uri) {
  const size_t end = uri.find_first_of(":/?");
  return end != std::string_view::npos && uri[end] == ':' ? end + 1 : 0;
}

std::string WithoutDotSegments(std::string_view path) {
  std::vector<std::string_view> kept;
  for (size_t begin = 0, end = 0; begin <= path.size(); begin = end + 1) {
    end = std::min(path.find('/', begin), path.size());
    const std::string_view segment = path.substr(begin, end - begin);
    if (segment == ".." && !kept.empty() && kept.back() != "..") {
      if (kept.size() > 1 || !kept.back().empty()) kept.pop_back();
    } else if (segment != ".") {
      kept.push_back(segment);
    }
  }
  std::string joined;
  for (size_t i = 0; i < kept.size(); ++i) joined.append(i == 0 ? "" : "/").append(kept[i]);
  return joined;
}

// Whether all of `text` is a number.
bool ParseUnsigned(std::string_view text, int base, uint32_t* number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), *number, base);
  return error == std::errc() && end == text.data() + text.size();
}

}  // namespace

Reference SplitReference(std::string_view text) {
  Reference reference;
  reference.uri = text.substr(0, text.find('#'));
  for (size_t i = reference.uri.size() + 1; i < text.size(); ++i) {
    uint32_t byte = 0;
    const bool is_escape =
        text[i] == '%' && i + 2 < text.size() && ParseUnsigned(text.substr(i + 1, 2), 16, &byte);
    reference.fragment.push_back(is_escape ? static_cast<char>(byte) : text[i]);
    if (is_escape) i += 2;
  }
  return reference;
}

std::string ResolveUri(std::string_view base, std::string_view uri) {
  if (uri.empty()) return std::string(base);
  if (SchemeLength(uri) > 0) return std::string(uri);
  size_t path_begin = SchemeLength(base);
  if (uri.starts_with("//")) return std::string(base.substr(0, path_begin)).append(uri);
  const bool has_host = base.substr(path_begin).starts_with("//");
  if (has_host) path_begin = std::min(base.find('/', path_begin + 2), base.size());
  std::string path;
  if (!uri.starts_with('/')) {
    path = base.substr(path_begin, base.find('?', path_begin) - path_begin);
    path.resize(path.rfind('/') + 1);
    if (has_host && path.empty()) path = "/";
  }
  return std::string(base.substr(0, path_begin)).append(WithoutDotSegments(path.append(uri)));
}

const JsonValue* FollowPointer(const JsonValue& root, std::string_view pointer) {
  const JsonValue* value = &root;
  while (value != nullptr && !pointer.empty()) {
    QCHECK_EQ(pointer.front(), '/');
    const std::string token(pointer.substr(1, pointer.find('/', 1) - 1));
    pointer.remove_prefix(1 + token.size());
    uint32_t index = 0;
    if (!value->is(JsonKind::kArray)) {
      value = value->Find(absl::StrReplaceAll(token, {{"~1", "/"}, {"~0", "~"}}));
    } else if (ParseUnsigned(token, 10, &index) && index < value->children().size()) {
      value = &value->children()[index];
    } else {
      return nullptr;
    }
  }
  return value;
}

}  // namespace quorate::json_schema
