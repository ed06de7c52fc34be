// diagnosis/first_use_findings.h
//
// Brokers make the topics of their coordinators at the first use, with as many replicas as a
// setting says: what is wrong if there are too few brokers for that, or if it was one replica.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "diagnosis/findings.h"
#include "metadata/internal_topics.h"

namespace quorate {

// A topic that is made at its first use.
struct FirstUse {
  std::string_view topic;
  std::string_view users;         // "consumer groups"
  std::string_view replicas_key;  // the brokers' setting: how many replicas it gets
  bool is_common = true;  // false: few clusters use it, so it is no problem until a client asks
};
inline constexpr FirstUse kFirstUses[] = {
    {kOffsetsTopic, "consumer groups", "offsets.topic.replication.factor"},
    {kTransactionTopic, "transactions", "transaction.state.log.replication.factor"},
    {kShareStateTopic, "share groups", "share.coordinator.state.topic.replication.factor", false},
};

// If the topic is not there yet, and needs more brokers (`wanted`) than the cluster has (`brokers`,
// also those that are down).
std::optional<WhyFinding> CannotBegin(const FirstUse& use, int32_t wanted, int32_t brokers);

// nullptr: no coordinator keeps its state in `topic`.
const FirstUse* FirstUseOf(std::string_view topic);
// If the topic is there, with one replica.
WhyFinding OneCopy(const FirstUse& use);

}  // namespace quorate
