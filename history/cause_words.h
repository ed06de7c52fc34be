// history/cause_words.h
//
// Who asked for a decision and why, short enough for one line of a log.
//
// Pure.
#pragma once

#include <string>

#include "metadata/cause.h"

namespace quorate {

// "User:alice" or "controller:1"; the client ID if the client did not authenticate. Empty if the
// log does not say, as Apache Kafka's.
std::string RequesterOf(const Cause& cause);

// "broker 3 lost its connection to the controller". For a client's request it is the API, with the
// reason only where that says more than the changes do. Empty if the log does not say.
std::string ReasonOf(const Cause& cause);

}  // namespace quorate
