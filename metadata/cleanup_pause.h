// metadata/cleanup_pause.h
//
// The setting that pauses retention and compaction. A rescue sets it for all brokers, because its
// copy may have a retention or a cleanup policy that was changed since.
//
// Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/clock.h"
#include "metadata/metadata_image.h"

namespace quorate {

inline constexpr std::string_view kCleanupPausedKey = "quorate.cleanup.paused";
inline constexpr std::string_view kDefaultCleanupPausedKey = "quorate.default.cleanup.paused";
// Of the only entry of the kind RescueRecord.
inline constexpr std::string_view kLastRescueKey = "last";

// True for the key of a topic and for that of a broker.
inline bool IsCleanupPauseKey(std::string_view name) {
  return name == kCleanupPausedKey || name == kDefaultCleanupPausedKey;
}

// True if giving the config `name` this value, or none (""), may end a pause.
bool MayResumeCleanup(std::string_view name, const std::string& value);

// True if the dynamic default of all brokers is to pause.
bool IsCleanupPausedByDefault(const MetadataImage& image);

// When the copy that the last rescue used was last changed; 0 if that is not known.
WallMillis TimeOfRescuedCopy(const MetadataImage& image);

}  // namespace quorate
