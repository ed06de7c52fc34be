// cli/chaos/verify_options.h
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "cli/chaos/chaos_verdict.h"
#include "cli/shared/metadata_source.h"

namespace quorate {

// The command line of `quorate chaos verify`.
struct VerifyOptions {
  MetadataAddress cluster;  // with the client's options
  std::vector<std::string> command;
  double minutes = 0;  // 0: not given
  std::string like;
  std::string topic;
  std::string prefix = "quorate-verify";
  std::string acks = "all";
  int rate = 50;
  std::optional<Micros> max_gap;
  std::string record;
  ReportOptions report;
};

// Returns the exit code.
int RunVerify(const VerifyOptions& options);

}  // namespace quorate
