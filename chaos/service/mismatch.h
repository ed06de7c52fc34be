// chaos/service/mismatch.h
//
// If a service does not meet the expectation without any fault, the options probably describe it
// wrongly. This explains the difference, and names the option that fits.
//
// Pure.
#pragma once

#include <string>
#include <vector>

#include "chaos/service/expectation.h"

namespace quorate::chaos {

// What a fault-free run has left.
struct FaultFreeRun {
  std::vector<FedInput> fed;
  std::vector<SinkContents> sinks;
  std::vector<std::string> final_topics;  // that the application has written, and does not read
  std::string violation = {};             // how --verify-command has failed
};

// Printable lines that show one input, the results and the next step; empty if the run meets the
// expectation. While a baseline is being taken, only a run without any result does not.
std::string ExplainMismatch(const ServiceUnderTest& service, const FaultFreeRun& run,
                            bool is_baseline = false);

}  // namespace quorate::chaos
