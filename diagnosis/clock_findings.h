// diagnosis/clock_findings.h
//
// What the clock of a broker's machine shows, compared with the cluster's time, in words.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "diagnosis/findings.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

// The clock of `broker`, which gave `answer`, is far off.
std::optional<WhyFinding> WrongClock(int32_t broker, const pb::NodeAnswer& answer);

}  // namespace quorate
