// registry/formats/json/uri.h
//
// The URIs of `$id` and `$ref`. They are only names: nothing is ever fetched.
//
// Pure. Source: RFC 3986, section 5; RFC 6901.
#pragma once

#include <string>
#include <string_view>

#include "registry/formats/json_text.h"

namespace quorate::json_schema {

struct Reference {
  // What stands before the '#'.
  std::string_view uri;
  // What stands after it, with its percent escapes decoded: nothing, a pointer or an anchor.
  std::string fragment;
};

Reference SplitReference(std::string_view text);

// Returns `uri` as seen from `base`. Neither has a fragment, and `base` may itself be relative.
std::string ResolveUri(std::string_view base, std::string_view uri);

// Returns null if `pointer` leads nowhere. REQUIRES: `pointer` is empty or begins with a slash.
const JsonValue* FollowPointer(const JsonValue& root, std::string_view pointer);

}  // namespace quorate::json_schema
