// broker/handlers/any_request_fixture.h
//
// A valid request of any API in any version, made from its schema: about one topic, one group and
// one transactional id, each in every field that can name such a thing.
//
// Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "base/network.h"
#include "base/uuid.h"
#include "proto/kafka/api.h"
#include "proto/kafka/error.h"
#include "security/rights/acl.h"

namespace quorate::testing {

// What requests are about.
struct Subjects {
  std::string topic = "orders";
  std::string group = "readers";
  std::string transactional_id = "writer";
  Uuid topic_id;             // of the topic; zero: it has none
  bool prefers_ids = false;  // names it by its id even where its name would do
  int8_t key_type = 0;       // of FindCoordinator: 0 a group, 1 a transactional id
  std::string batch;         // for Produce
};

struct AnyRequest {
  std::string frame;  // without its size
  std::set<std::pair<ResourceType, std::string>> named;
  // Fields of text of which this file does not know whether they name something.
  std::set<std::string> strange;
};

AnyRequest MakeAnyRequest(kafka::ApiKey api, int16_t version, Subjects subjects);

// All error codes in the answer to such a request. `frame` has its size.
std::set<kafka::KafkaError> ErrorsIn(kafka::ApiKey api, int16_t version, const std::string& frame);

}  // namespace quorate::testing
