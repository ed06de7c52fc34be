// client/rdkafka/java_properties.h
//
// Translates the properties of Kafka's Java clients for librdkafka.
//
// Pure.
#pragma once

#include <string>
#include <vector>

#include "client/rdkafka/rdkafka_client.h"

namespace quorate {

// Gives Java's keys and values their librdkafka form. Removes the keys that have no counterpart,
// and returns them. Everything else stays, for librdkafka to accept or reject.
std::vector<std::string> TranslateJavaProperties(ClientProperties* properties);

// Enables idempotence unless it is set or another property rules it out, as Java's producer does.
void DefaultToIdempotence(ClientProperties* properties);

}  // namespace quorate
