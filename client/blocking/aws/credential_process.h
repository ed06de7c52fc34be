// client/blocking/aws/credential_process.h
//
// Runs the credential_process of an AWS profile.
//
// Composition root code; calls BLOCK.
#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"

namespace quorate {

// Returns the standard output of the shell command, whose standard error is this process's.
// ERRORS: kFailedPrecondition, without that output; kCancelled.
absl::StatusOr<std::string> RunCredentialProcess(const std::string& command, Micros timeout,
                                                 const std::function<bool()>& is_interrupted);

}  // namespace quorate
