// cluster/topic_probe.h
//
// What is asked about a topic before records flow, so that a command that cannot succeed ends at
// once and with the broker's reason, instead of waiting for a client library to give up.
//
// BLOCKS.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "client/blocking/admin_client.h"

namespace quorate {

// OK if the topic is there, or may be soon (no leader yet). With `create` the broker makes it if it
// does so for topics that are merely named.
// ERRORS: a KafkaStatus that says why not; as AdminClient::Call.
absl::Status ProbeTopic(AdminClient& client, const std::string& topic, bool create, int timeout_ms);

// The topic's max.message.bytes; nullopt if the broker does not tell.
std::optional<int64_t> MaxMessageBytes(AdminClient& client, const std::string& topic,
                                       int timeout_ms);

}  // namespace quorate
