// node/key_files.h
//
// Reads the files with keys and certificates that a node's settings name, and says which setting is
// wrong where one is.
//
// BLOCKS: the files.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "node/config/server_config.h"
#include "security/keys/tls_keys.h"

namespace quorate {

// A `place` is the name of a listener with TLS, or this one: the keys for other nodes.
inline constexpr char kNodeKeysPlace[] = "nodes";

// The keystore and the truststore, if one is set, as a start needs them. `now_ms`: wall clock.
// ERRORS: kInvalidArgument, naming setting and file: it cannot be read, the certificate has expired
// or is another node's; as CheckNodesAccept.
absl::StatusOr<TlsKeys> ReadKeysOf(const ServerConfig& config, FileSystem& files,
                                   const std::string& place, int64_t now_ms);
// Its two halves. After an error `keys` is unchanged.
absl::Status ReadKeystoreOf(const ServerConfig& config, FileSystem& files, const std::string& place,
                            int64_t now_ms, TlsKeys* keys);
absl::Status ReadTruststoreOf(const ServerConfig& config, FileSystem& files,
                              const std::string& place, TlsKeys* keys);

// ERRORS: kInvalidArgument: nodes that trust what this node trusts would reject its certificate.
absl::Status CheckNodesAccept(const ServerConfig& config, const TlsKeys& keys, int64_t now_ms);

// kInvalidArgument, naming the keystore's setting.
absl::Status KeystoreError(const ServerConfig& config, const std::string& place,
                           const std::string& what);
// `status` as one of the setting `key` of `listener`.
absl::Status ExplainSetting(const ServerConfig& config, const std::string& listener,
                            std::string_view key, const absl::Status& status);

}  // namespace quorate
