// registry/formats/protobuf/protobuf_fixture.h
//
// Steps that the tests of the Protobuf format share.
#pragma once

#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "base/check.h"
#include "registry/formats/protobuf/protobuf_schema.h"

namespace quorate::protobuf_format {

inline std::string Proto2(const std::string& body) { return "syntax = \"proto2\";\n" + body; }
inline std::string Proto3(const std::string& body) { return "syntax = \"proto3\";\n" + body; }

// Converts a FileDescriptorProto from Protobuf's text format to base64.
inline std::string InBase64(const std::string& descriptor) {
  google::protobuf::FileDescriptorProto file;
  QCHECK(google::protobuf::TextFormat::ParseFromString(descriptor, &file));
  return absl::Base64Escape(file.SerializeAsString());
}

inline std::unique_ptr<const Schema> Parsed(const std::string& text,
                                            std::vector<ImportedSchema> imports = {}) {
  auto schema = ParseProtobufSchema({SchemaType::kProtobuf, text, std::move(imports)});
  QCHECK_EQ(schema.status().ToString(), "OK");
  return *std::move(schema);
}

// Returns the message of an INVALID_ARGUMENT error.
template <typename Result>
std::string ErrorOf(const Result& result) {
  EXPECT_EQ(result.status().code(), absl::StatusCode::kInvalidArgument);
  return std::string(result.status().message());
}

inline std::string ParseError(const std::string& text, std::vector<ImportedSchema> imports = {}) {
  return ErrorOf(ParseProtobufSchema({SchemaType::kProtobuf, text, std::move(imports)}));
}

inline std::string Repeated(const std::string& text, int count) {
  std::string all;
  for (int i = 0; i < count; ++i) all += text;
  return all;
}

// Succeeds if `text` contains `part`.
inline ::testing::AssertionResult Mentions(const std::string& text, const std::string& part) {
  if (text.find(part) != std::string::npos) return ::testing::AssertionSuccess();
  return ::testing::AssertionFailure() << "'" << part << "' is not in: " << text;
}

}  // namespace quorate::protobuf_format
