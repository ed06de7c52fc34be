// base/json_string.h
//
// Writes JSON strings, for code that prints JSON without building a document.
//
// Pure.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

// Appends `text` in quotes. The result is valid JSON if `text` is valid UTF-8.
void AppendJsonString(std::string_view text, std::string* out);

// Appends `bytes` in quotes, each as the code point of its value. All but printable ASCII is
// written as \u00XX, so that the bytes do not look like text that they are not. It leaves out
// the rest once `out` is longer than `max_size`.
void AppendJsonBytes(std::string_view bytes, size_t max_size, std::string* out);

}  // namespace quorate
