// security/login/java_options.h
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "base/file_system.h"

namespace quorate {

// The value of -D`property`= in $KAFKA_OPTS, or "".
std::string PropertyInKafkaOpts(const std::string& property);
// The file that -D`property`= names in $KAFKA_OPTS, or "".
std::string FileInKafkaOpts(const std::string& property);

// The CAs, as PEM, for a client without a truststore: those of -Djavax.net.ssl.trustStore in
// $KAFKA_OPTS if that file exists, as in Java, and otherwise the machine's.
// ERRORS: as MachineTrustFile; kInvalidArgument, naming KAFKA_OPTS.
absl::StatusOr<std::string> ReadDefaultTrust(FileSystem& files);

}  // namespace quorate
