// storage/segment_names.h
//
// The names of a segment's files.
//
// Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"

namespace quorate {

// "<20 digits>.log" and its companions. `suffix` with its dot.
std::string SegmentFileName(Offset base, std::string_view suffix);
// The offset in such a name; nullopt if `name` is not a segment file's name with this suffix.
std::optional<Offset> ParseSegmentFileName(std::string_view name, std::string_view suffix);

}  // namespace quorate
