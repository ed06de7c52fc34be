// chaos/rule.h
//
// Rule: which requests of clients shall fail, and how; as people write it:
//
//   produce topic=orders client=billing* -> NOT_ENOUGH_REPLICAS x3
//   offset-commit group=billing nth=5 -> close after
//   any share=2% -> delay 300ms
//
//   APIS [CONDITIONS] -> EFFECT [TIMES]
//
// APIS: names of the protocol, in any case, commas between them, or `any`, which leaves logins
// alone. Conditions: topic=, partition=, client=, group=, transactional-id=, service= (with * and
// ?), nth=N (only the Nth that fits), share=P% (that part of those that fit). A value with blanks
// stands in quotes: client="my client"; \ takes the meaning from the character behind it. TIMES: xN
// or once; without it, each.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "proto/kafka/api.h"
#include "proto/kafka/error.h"

namespace quorate::chaos {

// What a client asks, as far as rules look at it.
struct Call {
  // A partition, or a topic (partition -1).
  struct Part {
    std::string topic;
    int32_t partition = -1;
  };

  kafka::ApiKey api{};
  std::string client;  // id
  std::vector<Part> parts;
  std::vector<std::string> groups;
  std::vector<std::string> transactional_ids;
  bool of_login = false;     // a step of a login: only a rule that names its API fits it
  std::string service = {};  // of an application with several
};

struct Effect {
  enum class Kind {
    kError,     // "NAME [after]": an answer with this error
    kDelay,     // "delay TIME": the request comes to the broker that much later
    kSlow,      // "slow TIME": its answer comes to the client that much later
    kThrottle,  // "throttle TIME": the answer asks the client to pause
    kClose,     // "close [after]": the connection ends, without an answer
    kSilence,   // "silence [after]": the connection stays, and no answer comes on it any more
    kHalf,      // "half": the answer stops in its middle
  };
  Kind kind = Kind::kError;
  kafka::KafkaError error = kafka::KafkaError::kNone;
  Micros time{0};
  // The broker does what was asked, and the client does not learn it; else it never hears of it.
  bool after = false;
};

struct Rule {
  std::string text;                 // as it was written, blanks made single
  std::vector<kafka::ApiKey> apis;  // none: any
  // Patterns; those that are not given fit all.
  std::optional<std::string> topic;
  std::optional<int32_t> partition;
  std::optional<std::string> client;
  std::optional<std::string> group;
  std::optional<std::string> transactional_id;
  std::optional<std::string> service;
  int64_t nth = 0;    // 0: not asked for
  double share = 1;   // 0..1
  int64_t times = 0;  // 0: no end
  Effect effect;

  bool FitsApi(kafka::ApiKey api) const;
  // As to all but nth, share and times.
  bool Fits(const Call& call) const;
  // Whether the rule means this part of a call that it fits.
  bool FitsPart(const Call::Part& part) const;
};

// ERRORS: kInvalidArgument, saying what is wrong and what was meant.
absl::StatusOr<Rule> ParseRule(std::string_view text);

// What stands behind client= in a rule for the one with this id, and so on; in quotes if need be.
std::string PatternFor(std::string_view name);

}  // namespace quorate::chaos
