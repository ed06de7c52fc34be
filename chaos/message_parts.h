// chaos/message_parts.h
//
// What a request is about, and answers in a broker's place: for all APIs alike, by their schemas
// which also say where each has its parts and its errors.
//
//   Produce   TopicData / PartitionData    ->    Responses / PartitionResponses / ErrorCode
//
// Pure.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "base/uuid.h"
#include "chaos/rule.h"
#include "proto/kafka/api.h"
#include "proto/kafka/message_tree.h"

namespace quorate::chaos {

// By id (16 bytes), as clients have learned them.
using TopicNames = std::map<std::string, std::string>;

// Newer messages name topics by their ids alone. Empty if the id is not known.
std::string NameOfTopic(const TopicNames& names, const std::string& name, const Uuid& id);

// What rules ask of a request; client is left empty. Topics whose id is not known have no name.
Call CallOf(kafka::ApiKey api, int16_t version, const kafka::Tree& request,
            const TopicNames& names);

using PartFilter = std::function<bool(const Call::Part&)>;

struct Refusal {
  kafka::Tree answer;    // with the error for each part that was taken out
  bool complete = true;  // nothing is left to ask the broker
};

// Whether Refuse can answer such requests. Some ask for everything there is: only the broker's
// answer shows what that was, and Spoil puts the error there.
bool CanRefuse(kafka::ApiKey api);

// Takes the parts that `struck` names out of a request, and answers them with `error`. A request
// without parts is answered as a whole. REQUIRES: CanRefuse(api).
Refusal Refuse(kafka::ApiKey api, int16_t version, const TopicNames& names,
               const PartFilter& struck, kafka::KafkaError error, kafka::Tree* request);

// Whether a broker returns this error for a share request as a whole, before it has any effect.
bool IsShareSessionError(kafka::ApiKey api, kafka::KafkaError error);

// A response without parts, with `error` at its top level.
kafka::Tree ErrorResponse(kafka::ApiKey api, kafka::KafkaError error);

// Adds the parts of `more` to those of an answer.
void Join(kafka::ApiKey api, int16_t version, const kafka::Tree& more, kafka::Tree* answer);

// Puts `error` in place of what the broker said of the parts that `struck` names.
void Spoil(kafka::ApiKey api, int16_t version, const TopicNames& names, const PartFilter& struck,
           kafka::KafkaError error, kafka::Tree* answer);

}  // namespace quorate::chaos
