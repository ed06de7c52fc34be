// chaos/answer_addresses.h
//
// Brokers tell clients where to find each other. AnswerAddresses puts the proxy's addresses in
// their place, so that no client goes past it, and remembers what topics are called.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "base/bytes.h"
#include "base/network.h"
#include "chaos/lingering_brokers.h"
#include "chaos/message_parts.h"
#include "proto/kafka/api.h"

namespace quorate::chaos {

class AnswerAddresses {
 public:
  // Where the proxy stands for a broker that is at `real`. ERRORS: none can be opened for it.
  using DoorOf = std::function<absl::StatusOr<Endpoint>(int32_t broker, const Endpoint& real)>;

  // `clock` and `lingering` outlive it.
  AnswerAddresses(DoorOf door_of, const Clock* clock, LingeringBrokers* lingering)
      : door_of_(std::move(door_of)), clock_(*clock), lingering_(*lingering) {}

  // The answer to a request of this kind as the client shall have it; frames without their sizes.
  // `coordinator_key` is that of a FindCoordinator request with a single one.
  // ERRORS: kDataLoss for what is no such answer, and those of `door_of`.
  absl::StatusOr<SharedBytes> Pass(kafka::ApiKey api, int16_t version, const SharedBytes& frame,
                                   const std::string& coordinator_key = "");

  const TopicNames& topic_names() const { return topic_names_; }

 private:
  template <typename Response, typename Edit>
  absl::StatusOr<SharedBytes> Edited(int16_t version, const SharedBytes& frame, Edit edit);
  // Changes one address. `Node` has a host and a port.
  template <typename Node>
  absl::Status Replace(int32_t broker, Node* node);

  const DoorOf door_of_;
  const Clock& clock_;
  LingeringBrokers& lingering_;
  TopicNames topic_names_;
};

}  // namespace quorate::chaos
