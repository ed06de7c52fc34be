// base/json_parse.h
//
// The JSON library's parser, compiled once: each file that called it would instantiate it again.
// Callers include <nlohmann/json.hpp> for the results.
//
// Pure.
#pragma once

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <string_view>

namespace quorate {

// Returns a value that `is_discarded()` unless `text` is one JSON value.
nlohmann::json ParseJson(std::string_view text);

// For text that this program has written. REQUIRES: it is one JSON value.
nlohmann::json ParseOwnJson(std::string_view text);

// The number of the byte, from 1, at which `text` stops being JSON; 0 if it is one JSON value.
size_t FindJsonError(std::string_view text);

}  // namespace quorate
