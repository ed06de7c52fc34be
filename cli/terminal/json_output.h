// cli/terminal/json_output.h
//
// What commands print with `-o json`. Apart from output.h, as the JSON library is slow to compile.
//
// One thread writes.
#pragma once

#include <nlohmann/json.hpp>

#include "cli/terminal/output.h"

namespace quorate {

// Prints `document` indented, with a line end. Bytes that are no UTF-8 become U+FFFD.
inline void PrintJson(const nlohmann::json& document) {
  PrintLine(document.dump(2, ' ', false, nlohmann::json::error_handler_t::replace));
}

}  // namespace quorate
