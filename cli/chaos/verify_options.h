// cli/chaos/verify_options.h
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/verify/conclusion.h"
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
  verify::Maintenance expected;
  std::vector<std::string> excluded;
  std::vector<std::string> expected_changes;
  std::string record;
  ReportOptions report;
};

// Returns the exit code.
int RunVerify(const VerifyOptions& options);

}  // namespace quorate
