// storage/verify/checksum_line.h
//
// A comment at the end of meta.properties with the CRC-32C of the lines before it:
//
//   #crc32c=1a2b3c4d
//
// Operators may edit the file, so only a text that is one bit away from a match counts as corrupt.
//
// Pure.
#pragma once

#include <optional>
#include <string>

namespace quorate {

// `text` with that comment, which replaces an earlier one.
std::string WithChecksumLine(std::string text);

// The original of `text`, if it had that comment and exactly one bit has flipped since.
std::optional<std::string> UndoBitFlip(std::string text);

}  // namespace quorate
