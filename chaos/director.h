// chaos/director.h
//
// Director: somebody who sees each request and each answer at a proxy, and says at that very moment
// what is to happen to it. Rules (rule_book.h) know a request before it is done, and by its kind; a
// director can go by what it carries, and by its answer.
//
// Called on the proxy's loop.
#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.h"
#include "base/clock.h"
#include "chaos/message_parts.h"
#include "chaos/rule.h"
#include "proto/kafka/header.h"

namespace quorate::chaos {

class Director {
 public:
  // No fetch waits longer for records: a client's next request on that connection waits behind it.
  static constexpr Millis kLongestFetch{50};

  virtual ~Director() = default;

  struct Asked {
    uint64_t number = 0;  // never given again
    uint64_t connection = 0;
    kafka::RequestHeader header;
    SharedBytes body;
    bool answered = true;      // the client waits for an answer
    std::string service = {};  // as in Client
  };
  // A request that the codec can read. Returns the rule that strikes it; only its text and its
  // effect count.
  virtual std::optional<Rule> OnRequest(const Asked& asked, const TopicNames& names) = 0;
  // The broker has answered request `number`; `frame` begins with the header. Returns a rule whose
  // effect is an error, which takes the answer's place, or the end of the connection.
  virtual std::optional<Rule> OnAnswer(uint64_t number, const SharedBytes& frame,
                                       const TopicNames& names) = 0;
};

}  // namespace quorate::chaos
