// chaos/page_parts.h
//
// What the pages of `quorate chaos run` and `quorate chaos sweep` have in common.
//
// Pure.
#pragma once

#include <string>

namespace quorate::chaos {

// `text` as text within HTML or XML, also within quotes.
std::string Escaped(const std::string& text);

// All up to and including <body>. `title` is text; `more_style` is added to the common style sheet.
std::string PageHead(const std::string& title, const char* more_style = "");

}  // namespace quorate::chaos
