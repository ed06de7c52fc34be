// storage/inspect/log_report.h
//
// What a check found in the directory of one log, with the cure for each finding.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"

namespace quorate {

// Offsets [begin, end) whose records are gone.
struct LostOffsets {
  Offset begin{0};
  Offset end{0};
  bool operator==(const LostOffsets&) const = default;
};

struct LogFinding {
  enum class Cure : uint8_t {
    kNone,     // a person has to act; `what` says how
    kEdit,     // of a segment: bytes [begin, end) become `bytes`
    kReplace,  // of a derived file: its content becomes `bytes`
    kRemove,   // of a derived file that nothing needs
  };

  std::string file;  // its name
  std::string what;
  Cure cure = Cure::kNone;
  std::string bytes = {};
  int64_t begin = 0;
  int64_t end = 0;
  std::optional<LostOffsets> lost = std::nullopt;
};

struct LogReport {
  int64_t segments = 0;
  int64_t bytes = 0;
  int64_t records = 0;  // in undamaged batches
  Offset start{0};
  Offset end{0};                     // exclusive
  std::vector<LogFinding> findings;  // those of one segment by rising `begin`
  std::vector<std::string> notes;    // no damage: what an unclean stop leaves, and a start mends
};

}  // namespace quorate
