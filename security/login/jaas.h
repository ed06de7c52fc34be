// security/login/jaas.h
//
// Reads Java's login configurations, in which Kafka's files have users and passwords: the value of
// sasl.jaas.config, and files with several sections.
//
//   org.apache.kafka.common.security.plain.PlainLoginModule required
//     username="admin" password="secret" user_alice="a1";
//
//   KafkaServer { ...the same... };
//
// Text stands in quotes, where Java's backslashes count (\" \\ \n \101), or without them if it has
// no blanks, quotes and = ; { } /. (In Java only letters, digits, _ - . and $ do without, and no
// number does.) Comments are /* these */, and all from //, / or # on to the end of the line.
//
// Pure. No error shows a password.
// Source: Kafka's JaasConfig; OpenJDK's sun.security.provider.ConfigFile and StreamTokenizer.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace quorate {

struct JaasModule {
  std::string name;  // the class: "org.apache.kafka.common.security.plain.PlainLoginModule"
  std::string flag;  // "required", "requisite", "sufficient" or "optional"
  std::map<std::string, std::string, std::less<>> options;  // secrets among them

  // The last part of the name: "PlainLoginModule".
  std::string_view short_name() const;
  // The value of an option, or "".
  std::string Option(std::string_view key) const;
};

// The first module with that short name, or an empty one.
JaasModule FindJaasModule(const std::vector<JaasModule>& modules, std::string_view short_name);

// The modules of one value of sasl.jaas.config, at least one; Kafka allows one. Of an option that
// is there twice, the last counts. ERRORS: kInvalidArgument, saying what is missing where: "';' is
// missing at the end".
absl::StatusOr<std::vector<JaasModule>> ParseJaas(std::string_view text);

// The sections of a file, by name.
// ERRORS: as above, and for values with ${NAME}, which Java replaces by one of its properties.
absl::StatusOr<std::map<std::string, std::vector<JaasModule>, std::less<>>> ParseJaasFile(
    std::string_view text);

}  // namespace quorate
