// cli/terminal/version.h
#pragma once

#include <string_view>

namespace quorate {

// The first word is the level of Kafka whose tools and clients are served. The packages take
// their version from the binary.
inline constexpr std::string_view kVersion = "4.4.0 (quorate 0.4.0)";

}  // namespace quorate
