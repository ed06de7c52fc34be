#include "security/login/java_options.h"

#include <cstdlib>

#include "absl/status/status.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/status_macros.h"
#include "security/keys/key_store.h"
#include "security/keys/machine_trust.h"

namespace quorate {

std::string PropertyInKafkaOpts(const std::string& property) {
  const char* const options = std::getenv("KAFKA_OPTS");
  if (options == nullptr) return "";
  std::string value;
  for (absl::string_view word : absl::StrSplit(options, absl::ByAnyChar(" \t\r\n"))) {
    const std::string unquoted = absl::StrReplaceAll(word, {{"\"", ""}, {"'", ""}});
    word = unquoted;
    if (absl::ConsumePrefix(&word, "-D" + property + "=")) value = std::string(word);
  }
  return value;
}

std::string FileInKafkaOpts(const std::string& property) {
  const std::string value = PropertyInKafkaOpts(property);
  // A second "=" tells Java to read no other file.
  return std::string(absl::StripPrefix(absl::StripPrefix(value, "="), "file:"));
}

absl::StatusOr<std::string> ReadDefaultTrust(FileSystem& files) {
  const std::string path = FileInKafkaOpts("javax.net.ssl.trustStore");
  if (path.empty() || !files.Exists(path)) {
    Q_ASSIGN_OR_RETURN(const std::string of_machine, MachineTrustFile(files));
    return files.ReadFile(of_machine);
  }
  const auto pem = [&]() -> absl::StatusOr<std::string> {
    Q_ASSIGN_OR_RETURN(const std::string bytes, files.ReadFile(path));
    const KeyStorePasswords passwords{
        .store = PropertyInKafkaOpts("javax.net.ssl.trustStorePassword"), .key = ""};
    Q_ASSIGN_OR_RETURN(const KeyStore store, ReadKeyStore(bytes, passwords));
    Q_ASSIGN_OR_RETURN(const auto trusted, TrustedIn(store));
    return ToPem(trusted);
  }();
  if (pem.ok()) return pem;
  return absl::InvalidArgumentError("the truststore " + path + ", which KAFKA_OPTS names: " +
                                    std::string(pem.status().message()));
}

}  // namespace quorate
