// chaos/scenarios.h
//
// The plans that `quorate chaos run` has built in, as lines for ParsePlan.
//
// Pure.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace quorate::chaos {

inline constexpr std::array<const char*, 5> kScenarios = {
    "rolling-restart", "kubernetes-rollout", "broker-outage", "zone-outage", "cluster-outage"};

// One of kScenarios, with the timing of a Kafka cluster in production. ERRORS: kInvalidArgument.
absl::StatusOr<std::vector<std::string>> Scenario(const std::string& name, int nodes);

// The default plan has each short fault once ...
const std::vector<std::string>& DefaultPlan();
// ... and ends with these scenarios, which take longer. A later fault could restart an application
// that they have left stuck.
std::vector<std::vector<std::string>> DefaultScenarios(int nodes);

}  // namespace quorate::chaos
