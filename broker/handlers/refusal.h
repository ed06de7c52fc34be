// broker/handlers/refusal.h
//
// Refusal: a client did not get what it asked for. For people who ask later why it does not work.
//
// Values.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/uuid.h"
#include "broker/net/connection_fault.h"
#include "proto/kafka/error.h"

namespace quorate {

struct Refusal {
  std::string client_id;  // as it names itself: any bytes; empty: not known, or it has none
  std::string client_host;
  // Of a connection that could not be used; nothing else is known then but the host.
  std::optional<ConnectionFault> fault;
  int16_t api_key = -1;
  int16_t api_version = -1;
  kafka::KafkaError error = kafka::KafkaError::kNone;
  // What the request was about, where it is known. Newer clients name topics by id.
  std::string topic;
  Uuid topic_id;
  std::string group;
  std::string principal = {};  // empty unless the client has authenticated
};

// Called for each error of each answer: whoever keeps them has to sum them up.
using RefusalSink = std::function<void(Refusal refusal)>;

// Whether clients that work get this answer, too, in the course of what they do.
bool IsEverydayAnswer(kafka::KafkaError error);

}  // namespace quorate
