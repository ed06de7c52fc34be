// proto/kafka/api_notes.h
//
// What the schemas say of APIs beside their messages: a valid request of each, which errors may
// answer it, and where request and answer have their parts. For what treats all APIs alike: the
// simulator's strange clients, and `quorate chaos`, which answers in a broker's place.
//
// All ranges of versions are inclusive. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "proto/kafka/api.h"

namespace quorate::kafka {

// Which broker has to be asked.
enum class Addressee { kAny, kLeader, kCoordinator };

// A valid request as text, with $names for what the cluster at hand has:
// sim/strange/request_form.h.
struct ExampleRequest {
  ApiKey key;
  Addressee to;
  int16_t first_version;
  std::string_view text;
};

// What a valid request may hear of faults, and of what the client did before: names of errors as in
// the protocol, and of sets of them (sim/strange/answer_rules.cc), with blanks between them.
struct ExpectedErrors {
  ApiKey key;
  std::string_view errors;
};

// What an odd value of one field is answered with. Of several that fit, the first holds. A field
// without any may have all values.
struct FieldAnswers {
  ApiKey key;
  std::string_view path;      // "Topics.Name"
  std::string_view oddities;  // of sim/strange/oddity.cc, '-' for their blanks; empty: any
  std::string_view errors;    // where NONE is not among them, the request has to be refused
};

// Where requests have their parts, and their answers an error for each: names of arrays with '/'
// between them, outermost first.
struct PartsPlace {
  ApiKey key;
  int16_t first_version;
  int16_t last_version;
  std::string_view request;  // kAsAnswered: requests may leave out which parts they mean
  std::string_view answer;
};
inline constexpr std::string_view kAsAnswered = "?";

// All by key. Each API has at least one example.
std::span<const ExampleRequest> ExampleRequests();
std::span<const ExpectedErrors> AllExpectedErrors();
std::span<const FieldAnswers> AllFieldAnswers();
std::span<const PartsPlace> AllPartsPlaces();

}  // namespace quorate::kafka
