#include "sim/strange/answer_rules.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_format.h"
#include "proto/kafka/api_notes.h"

namespace quorate::sim {
namespace {

using kafka::ApiKey;
using kafka::KafkaError;
using kafka::StructSchema;
using kafka::Tree;

void Collect(const StructSchema& schema, int16_t version, const Tree& tree,
             std::vector<KafkaError>* errors) {
  for (size_t i = 0; i < schema.fields.size(); ++i) {
    const kafka::FieldSchema& field = schema.fields[i];
    if (!field.In(version)) continue;
    const Tree& value = tree.parts[i];
    if (field.name == "ErrorCode") {
      errors->push_back(kafka::ErrorFromCode(static_cast<int16_t>(value.number)));
    } else if (field.type == kafka::FieldType::kStruct && field.is_array) {
      for (const Tree& one : value.parts) Collect(*field.of, version, one, errors);
    } else if (field.type == kafka::FieldType::kStruct && !value.null) {
      Collect(*field.of, version, value, errors);
    }
  }
}

// Errors that schemas name together, by the word that they use.
struct ErrorSet {
  std::string_view name;
  std::string_view errors;
};

constexpr ErrorSet kErrorSets[] = {
    {"partitions",
     "NOT_LEADER_OR_FOLLOWER LEADER_NOT_AVAILABLE UNKNOWN_TOPIC_OR_PARTITION UNKNOWN_TOPIC_ID "
     "FENCED_LEADER_EPOCH UNKNOWN_LEADER_EPOCH KAFKA_STORAGE_ERROR OFFSET_NOT_AVAILABLE "
     "NOT_ENOUGH_REPLICAS NOT_ENOUGH_REPLICAS_AFTER_APPEND"},
    {"groups",
     "NOT_COORDINATOR COORDINATOR_NOT_AVAILABLE COORDINATOR_LOAD_IN_PROGRESS UNKNOWN_MEMBER_ID "
     "ILLEGAL_GENERATION REBALANCE_IN_PROGRESS MEMBER_ID_REQUIRED GROUP_ID_NOT_FOUND "
     "INCONSISTENT_GROUP_PROTOCOL FENCED_INSTANCE_ID"},
    // An odd id may be one that the client began itself, with the same producer.
    {"transactions",
     "INVALID_TXN_STATE INVALID_PRODUCER_EPOCH PRODUCER_FENCED "
     "NOT_COORDINATOR COORDINATOR_NOT_AVAILABLE COORDINATOR_LOAD_IN_PROGRESS "
     "CONCURRENT_TRANSACTIONS INVALID_PRODUCER_ID_MAPPING TRANSACTIONAL_ID_NOT_FOUND "
     "TRANSACTION_ABORTABLE "
     "UNKNOWN_TOPIC_OR_PARTITION OPERATION_NOT_ATTEMPTED"},
};
constexpr std::string_view kNever = "never";  // in place of errors: that is not sent

// Of every API: nobody can be asked, or answers in time.
constexpr std::string_view kOfAll = "REQUEST_TIMED_OUT NOT_CONTROLLER BROKER_NOT_AVAILABLE";

// What an odd field is answered with, of every API whose example has this name there.
struct NamedRule {
  std::string_view name;
  std::string_view oddities;
  std::string_view errors;
};

constexpr NamedRule kNamedRules[] = {
    // It may be right by the time that it is asked about.
    {"leader-epoch", "newer", "UNKNOWN_LEADER_EPOCH NONE"},
    {"leader-epoch", "highest", "UNKNOWN_LEADER_EPOCH"},
    // A leader that was paused, and replaced meanwhile, has that epoch until it hears of the next.
    {"leader-epoch", "older", "FENCED_LEADER_EPOCH NONE"},
    {"leader-epoch", "lowest", "FENCED_LEADER_EPOCH"},
};

// Whose example asks for what a strange client must not get.
bool IsAlwaysRefused(ApiKey key) {
  return key == ApiKey::kAddRaftVoter || key == ApiKey::kRemoveRaftVoter;
}

// Whether `words`, separated by blanks, has `word`, whose own blanks are '-' there.
bool HasWord(std::string_view words, std::string_view word) {
  while (!words.empty()) {
    const std::string_view next = words.substr(0, words.find(' '));
    if (next.size() == word.size() &&
        std::equal(next.begin(), next.end(), word.begin(),
                   [](char a, char b) { return a == b || (a == '-' && b == ' '); })) {
      return true;
    }
    words.remove_prefix(std::min(words.size(), next.size() + 1));
  }
  return false;
}

// Whether `words`, of an API's `errors`, names `error` or a set that has it.
bool Expects(std::string_view words, std::string_view error) {
  return HasWord(words, error) ||
         std::any_of(std::begin(kErrorSets), std::end(kErrorSets), [&](const ErrorSet& set) {
           return HasWord(words, set.name) && HasWord(set.errors, error);
         });
}

bool FaultsExplain(ApiKey key, std::string_view error) {
  if (HasWord(kOfAll, error)) return true;
  const auto all = kafka::AllExpectedErrors();
  return std::any_of(all.begin(), all.end(), [&](const kafka::ExpectedErrors& row) {
    return row.key == key && Expects(row.errors, error);
  });
}

std::string_view AnswersTo(ApiKey key, std::string_view path, std::string_view name,
                           std::string_view oddity) {
  for (const NamedRule& rule : kNamedRules) {
    if (rule.name == name && HasWord(rule.oddities, oddity)) return rule.errors;
  }
  for (const kafka::FieldAnswers& rule : kafka::AllFieldAnswers()) {
    if (rule.key != key || rule.path != path) continue;
    if (rule.oddities.empty() || HasWord(rule.oddities, oddity)) return rule.errors;
  }
  return "NONE";
}

}  // namespace

std::vector<KafkaError> ErrorsIn(kafka::ApiKey key, int16_t version, const Tree& response) {
  std::vector<KafkaError> errors;
  Collect(kafka::ResponseSchema(key), version, response, &errors);
  return errors;
}

bool MayNameAnothers(ApiKey key, std::string_view path) {
  const auto all = kafka::AllFieldAnswers();
  return std::any_of(all.begin(), all.end(), [&](const kafka::FieldAnswers& rule) {
    return rule.key == key && rule.path == path && HasWord(rule.oddities, "another's");
  });
}

bool IsNeverTried(ApiKey key, std::string_view path, std::string_view oddity) {
  return AnswersTo(key, path, "", oddity) == kNever;
}

std::set<std::string_view> ErrorsOfRules() {
  std::set<std::string_view> errors;
  const auto add = [&errors](std::string_view rest) {
    while (!rest.empty()) {
      const std::string_view next = rest.substr(0, rest.find(' '));
      if (next != "NONE" && next != kNever) errors.insert(next);
      rest.remove_prefix(std::min(rest.size(), next.size() + 1));
    }
  };
  for (const ErrorSet& set : kErrorSets) add(set.errors);
  for (const kafka::ExpectedErrors& expected : kafka::AllExpectedErrors()) add(expected.errors);
  for (const ErrorSet& set : kErrorSets) errors.erase(set.name);
  for (const kafka::FieldAnswers& rule : kafka::AllFieldAnswers()) add(rule.errors);
  for (const NamedRule& rule : kNamedRules) add(rule.errors);
  return errors;
}

std::string WhatIsWrong(ApiKey key, const std::vector<Change>& changes,
                        const std::vector<KafkaError>& errors) {
  bool refused = false;
  for (const KafkaError error : errors) {
    if (error == KafkaError::kNone) continue;
    refused = true;
    const std::string_view name = kafka::Name(error);
    const bool due = std::any_of(changes.begin(), changes.end(), [&](const Change& change) {
      return HasWord(AnswersTo(key, change.path, change.name, change.oddity), name);
    });
    if (!due && !FaultsExplain(key, name)) return "answered with " + std::string(name);
  }
  if (!refused && IsAlwaysRefused(key)) return "not refused, and the voters are changed";
  // Of two changes one may hide the other.
  if (refused || changes.size() != 1) return "";
  const Change& change = changes.front();
  const std::string_view answers = AnswersTo(key, change.path, change.name, change.oddity);
  if (HasWord(answers, "NONE")) return "";
  return absl::StrFormat("not refused; due is %s", std::string(answers));
}

}  // namespace quorate::sim
