// node/format_features.h
//
// The feature levels that `quorate format` is asked for, as Apache Kafka's tools and test programs
// do it. A new cluster has one level of each feature; any other is refused by name, so that nobody
// takes it for granted.
//
// Pure.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "node/config/server_config.h"

namespace quorate {

struct FormatFeatures {
  std::vector<std::string> features;  // "transaction.version=0"
  std::string release;                // "4.4" or "4.4-IV2"; empty: not said
};

// ERRORS: kInvalidArgument that names the first feature or release that cannot be had, and which
// can.
absl::Status CheckFeatures(const FormatFeatures& asked, const ServerConfig& config,
                           std::vector<std::string>* warnings = nullptr);

}  // namespace quorate
