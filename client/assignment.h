// client/assignment.h
//
// What consumers agree on within their group's protocol, which brokers only hand on.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"

namespace quorate::kafka {

// The partitions, as (topic, number), of a ConsumerProtocolAssignment; empty for bytes that are
// none.
std::vector<std::pair<std::string, int32_t>> ParseAssignment(const SharedBytes& bytes);

// The topics of a ConsumerProtocolSubscription; nullopt for bytes that are none.
std::optional<std::vector<std::string>> ParseSubscription(const SharedBytes& bytes);

}  // namespace quorate::kafka
