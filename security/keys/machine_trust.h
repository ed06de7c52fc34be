// security/keys/machine_trust.h
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "base/file_system.h"

namespace quorate {

// The PEM file with the CAs that this machine trusts: $SSL_CERT_FILE, or the distribution's.
// ERRORS: kNotFound.
absl::StatusOr<std::string> MachineTrustFile(FileSystem& files);

}  // namespace quorate
