// node/key_renewal.h
//
// Whether new key material may replace what a running node uses. Keystore and truststore are judged
// separately, so that a bad certificate does not keep a removed CA trusted.
//
// BLOCKS: the files. ERRORS of both: kInvalidArgument, naming the setting.
// Source: Kafka's SslFactory, for subjects and alternative names.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "node/config/server_config.h"
#include "security/keys/tls_keys.h"

namespace quorate {

// `in_use` with the key and the certificates that the keystore of `place` (key_files.h) has now.
absl::StatusOr<TlsKeys> WithRenewedKeystore(const ServerConfig& config, FileSystem& files,
                                            const std::string& place, const TlsKeys& in_use,
                                            int64_t now_ms);

// `in_use` with the CAs that the truststore has now.
absl::StatusOr<TlsKeys> WithRenewedTruststore(const ServerConfig& config, FileSystem& files,
                                              const std::string& place, const TlsKeys& in_use,
                                              int64_t now_ms);

}  // namespace quorate
