// broker/replica/log_dirs/shutdown_mark.h
//
// The text of .kafka_cleanshutdown (broker/replica/FORMAT.md). It names the recovery points of its
// shutdown, because a restore that skips hidden files leaves the mark beside older logs.
//
// Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "absl/strings/str_format.h"
#include "base/crc32c.h"
#include "base/ids.h"
#include "storage/offset_checkpoint_file.h"

namespace quorate {

inline constexpr std::string_view kRecoveryPointsField = R"("recoveryPointsCrc":)";

// The last field of a mark, with the closing brace.
inline std::string ShutdownMarkEnd(const OffsetCheckpointFile::Offsets& recovery_points) {
  return absl::StrFormat("%s%d}", kRecoveryPointsField,
                         Crc32c(OffsetCheckpointFile::TextOf(recovery_points)));
}

// The field of a mark that names the log start offsets. A mark of an earlier release has none.
inline std::string ShutdownMarkStarts(const OffsetCheckpointFile::Offsets& log_starts) {
  return absl::StrFormat(R"("logStartsCrc":%d,)", Crc32c(OffsetCheckpointFile::TextOf(log_starts)));
}

inline std::string ShutdownMarkText(BrokerEpoch epoch,
                                    const OffsetCheckpointFile::Offsets& recovery_points,
                                    const OffsetCheckpointFile::Offsets& log_starts) {
  return absl::StrFormat(R"({"version":0,"brokerEpoch":%d,%s%s)", epoch.value(),
                         ShutdownMarkStarts(log_starts), ShutdownMarkEnd(recovery_points));
}

// A mark of an earlier release, or of a restored backup, matches any recovery points.
inline bool ShutdownMarkMatches(std::string_view text,
                                const OffsetCheckpointFile::Offsets& recovery_points) {
  const size_t at = text.find(kRecoveryPointsField);
  return at == std::string_view::npos || text.substr(at) == ShutdownMarkEnd(recovery_points);
}

}  // namespace quorate
