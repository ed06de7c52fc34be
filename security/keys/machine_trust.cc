#include "security/keys/machine_trust.h"

#include <cstdlib>

#include "absl/status/status.h"

namespace quorate {

absl::StatusOr<std::string> MachineTrustFile(FileSystem& files) {
  const char* const named = std::getenv("SSL_CERT_FILE");  // OpenSSL's own variable
  if (named != nullptr && *named != '\0') return named;
  for (const char* path : {
           "/etc/ssl/certs/ca-certificates.crt",  // Debian, Alpine, Arch
           "/etc/pki/tls/certs/ca-bundle.crt",    // Fedora and its kin
           "/etc/ssl/ca-bundle.pem",              // SUSE
       }) {
    if (files.Exists(path)) return path;
  }
  return absl::NotFoundError("none is set, and this machine has no default CA certificates");
}

}  // namespace quorate
