#include "metadata/cleanup_pause.h"

#include "absl/strings/match.h"
#include "metadata/config/topic_config.h"
#include "metadata/kinds.h"

namespace quorate {

bool MayResumeCleanup(std::string_view name, const std::string& value) {
  return IsCleanupPauseKey(name) && !absl::EqualsIgnoreCase(value, "true");
}

bool IsCleanupPausedByDefault(const MetadataImage& image) {
  const TopicConfigKey& key = *FindTopicConfigKey(kCleanupPausedKey);
  return ResolveTopicConfigKey(image, "", kNoNode, {}, key).value == "true";
}

WallMillis TimeOfRescuedCopy(const MetadataImage& image) {
  const auto record = FindEntry(image, pb::MetadataRecord::kRescue, kLastRescueKey);
  return record ? record->rescue().copy_time_ms() : 0;
}

}  // namespace quorate
