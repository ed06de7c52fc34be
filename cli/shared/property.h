// cli/shared/property.h
//
// The key=value texts that options of `produce` and `consume` take.
//
// Pure, except for PrependPropertiesFile.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "client/blocking/cluster_access.h"
#include "client/rdkafka/rdkafka_client.h"

namespace quorate {

// Splits at the first '='. ERRORS: kInvalidArgument that names `option`.
absl::StatusOr<std::pair<std::string, std::string>> ParseProperty(const std::string& option,
                                                                  const std::string& text);

// "true" or "false", in any letter case. ERRORS: kInvalidArgument that names `property`.
absl::StatusOr<bool> ParseTruth(const std::string& property, const std::string& value);

// Puts the entries of a properties file, if `file` is not empty, before `texts`.
// BLOCKS. ERRORS: as ReadWhole and ParseProperties.
absl::Status PrependPropertiesFile(const std::string& file, std::vector<std::string>* texts);

// Lets the -X options have the last word. ERRORS: as ParseProperty.
absl::Status ApplyClientProperties(const std::vector<std::string>& texts,
                                   ClientProperties* properties);

// Where `access` leads with these properties, which may name other servers.
ClusterAccess WithServersOf(const ClientProperties& properties, const ClusterAccess& access);

// How AdminClient can ask the servers of a client with these properties; nullopt: only librdkafka
// can log in there, by its own words or by a mechanism of its own.
std::optional<ClusterAccess> AdminAccess(const ClientProperties& properties,
                                         const ClusterAccess& access);

}  // namespace quorate
