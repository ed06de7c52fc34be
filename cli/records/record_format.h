// cli/records/record_format.h
//
// How `consume` prints a record: as Kafka's console consumer does, or as JSON.
//
// Pure.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "client/rdkafka/rdkafka_client.h"

namespace quorate {

// What the bytes of a key or a value are.
enum class Serialised { kText, kShort, kInt, kLong, kFloat, kDouble, kBoolean };

// What to print of a record; Kafka's console formatter properties.
struct RecordFormat {
  Serialised key_is = Serialised::kText;
  Serialised value_is = Serialised::kText;
  Serialised headers_are = Serialised::kText;
  bool nothing = false;  // print no record at all
  bool timestamp = false;
  bool key = false;
  bool offset = false;
  bool partition = false;
  bool headers = false;
  bool value = true;
  std::string key_separator = "\t";
  std::string line_separator = "\n";
  std::string headers_separator = ",";
  std::string null_literal = "null";
};

// "print.key=true" and the like. ERRORS: kInvalidArgument that names what there is.
absl::Status ApplyFormatterProperty(const std::string& text, RecordFormat* format);

// The class that Kafka's console consumer would print with, with or without its package; empty: the
// default. ERRORS: kInvalidArgument: there is no such one here.
absl::Status ApplyFormatter(const std::string& java_class, RecordFormat* format);

// The bytes as they are, in the order of Kafka's DefaultMessageFormatter.
std::string FormatRecord(const ConsumedRecord& record, const RecordFormat& format);

// False if a printed part of the record has the wrong size for its deserializer.
bool CanDeserialize(const ConsumedRecord& record, const RecordFormat& format);

// One line of JSON. A key, value or header that is no UTF-8 is there twice: readable, with U+FFFD
// for what is no text, and whole, in a field with _base64 behind its name.
std::string JsonRecord(const ConsumedRecord& record);

}  // namespace quorate
