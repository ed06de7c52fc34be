// cli/records/input_record.h
//
// How `produce` reads a line: as Kafka's console producer does.
//
// Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "client/rdkafka/rdkafka_client.h"

namespace quorate {

// Kafka's console reader properties.
struct LineFormat {
  bool parse_key = false;
  std::string key_separator = "\t";
  bool parse_headers = false;
  std::string headers_delimiter = "\t";
  std::string headers_separator = ",";
  std::string headers_key_separator = ":";
  std::string null_marker;
  bool ignore_error = false;
};

// "parse.key=true" and the like. ERRORS: kInvalidArgument that names what there is.
absl::Status ApplyReaderProperty(const std::string& text, LineFormat* format);

struct InputRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<ClientHeader> headers;
};

// ERRORS: kInvalidArgument if something is missing in the line.
absl::StatusOr<InputRecord> ParseLine(std::string_view line, const LineFormat& format);

}  // namespace quorate
