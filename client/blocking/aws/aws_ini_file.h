// client/blocking/aws/aws_ini_file.h
//
// The syntax of AWS's credentials file and config file. A text that botocore rejects is an error.
// What botocore accepts, but reads differently from the SDK for Go or from what its author must
// have meant, is a defect of one section, and matters only if that section is used.
//
// An indented setting is named after the one above it, so this has the key "s3.endpoint_url":
//
//   [services local]
//   s3 =
//     endpoint_url = http://localhost:9000
//
// Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace quorate {

// The settings by their keys in lower case. A value may be empty.
using AwsSection = std::map<std::string, std::string>;

// See the top of this file.
struct AwsIniSection {
  std::string title;  // all between the brackets
  AwsSection settings = {};
  std::string defect = {};  // completes a sentence about the section; may be empty
};

// The sections in their order. ERRORS: kInvalidArgument, with a line's number but not its text.
absl::StatusOr<std::vector<AwsIniSection>> ParseAwsIniFile(const std::string& text);

}  // namespace quorate
