// node/config/config_keys.h
//
// The settings that protect a node, those of Apache Kafka 4 that do nothing here, and those that
// ask for protection which is not built yet. The others, and the table of all:
// node/node_settings.h.
//
// Pure.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "metadata/config/config_key.h"
#include "metadata/config/config_text.h"

namespace quorate {

std::vector<ConfigKey> KeysOfSecurity();
// The part of those that is about OAUTHBEARER, GSSAPI and the SASL classes.
std::vector<ConfigKey> KeysOfSaslMechanisms();
// "plain.sasl.jaas.config" gives "sasl.jaas.config". Returns `key` itself unless it begins with a
// mechanism to which the rest applies.
std::string_view WithoutMechanism(std::string_view key);
// Whether `key` can be set for one listener alone.
bool IsOfListeners(std::string_view key);

// Each says why.
std::vector<ConfigKey> KeysWithoutEffect();
std::vector<ConfigKey> KeysThatProtect();

// Why the settings that begin like `name` do nothing, for settings that Kafka hands on to classes
// ("rsm.config.") and those of ZooKeeper; nullopt for all others.
std::optional<std::string_view> FamilyWithoutEffect(std::string_view name);

}  // namespace quorate
