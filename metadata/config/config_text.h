// metadata/config/config_text.h
//
// Parses the values of settings.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

// Splits at commas, drops blanks around items and empty items.
std::vector<std::string> SplitList(std::string_view text);

// `text` without surrounding blanks, tabs and line ends.
std::string_view TrimBlanks(std::string_view text);

// Whole decimal number, optional sign; nullopt otherwise or on overflow.
std::optional<int64_t> ParseInteger(std::string_view text);

}  // namespace quorate
