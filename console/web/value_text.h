// console/web/value_text.h
//
// Keys and values of messages as people read them: bytes of which nothing is known.
//
// Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "console/web/html.h"

namespace quorate {

enum class ValueForm { kAuto, kText, kJson, kHex };  // kAuto: whichever fits

// "json"; kAuto for any other word.
ValueForm ValueFormOf(std::string_view word);

// In lines, as markup for a <pre> of at most about `room` bytes; `*cut` if something is left out.
Html ValueText(std::string_view value, ValueForm form, size_t room, bool* cut);

// "Avro, schema 7" if `value` begins as the serialisers for a schema registry write it; else empty.
// The format is a guess by its first bytes: only the registry knows.
std::string SchemaOf(std::string_view value);

// `json`, which has to be valid, on lines that show how it nests. All else stays as it was written:
// numbers of any length, the order of names, names that are there twice. Ends behind `most` bytes.
std::string Indented(std::string_view json, size_t most);

// "0010  68 65 6c 6c 6f 0a              hello." for each 16 bytes, up to `most` lines.
std::string HexLines(std::string_view bytes, size_t most);

}  // namespace quorate
