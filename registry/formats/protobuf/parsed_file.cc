#include "registry/formats/protobuf/parsed_file.h"

#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <algorithm>
#include <cstddef>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "registry/formats/schema.h"

namespace quorate::protobuf_format {
namespace {

// The canonical text spells out every type name, so it can be much longer than a request.
constexpr size_t kMaxFileBytes = size_t{16} << 20;
constexpr char kNoEditions[] =
    "Protobuf editions are not supported; use syntax = \"proto2\" or \"proto3\"";

// Keeps the first error, because the later ones mostly follow from it.
class FirstSyntaxError : public pb::io::ErrorCollector {
 public:
  void AddError(int line, int column, const std::string& message) override {
    if (status_.ok()) status_ = absl::InvalidArgumentError(AtPosition(line, column, message));
  }
  const absl::Status& status() const { return status_; }

 private:
  absl::Status status_;
};

// libprotobuf's parsers recurse without a limit, and assert that number tokens are well-formed.
absl::Status CheckTokens(std::string_view text) {
  pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  FirstSyntaxError errors;
  pb::io::Tokenizer tokens(&input, &errors);
  int braces = 0;
  int angle_brackets = 0;  // An option's value may enclose messages in these.
  bool is_first = true;
  while (errors.status().ok() && tokens.Next()) {
    const pb::io::Tokenizer::Token& token = tokens.current();
    if (is_first && token.text == "edition") errors.AddError(token.line, token.column, kNoEditions);
    is_first = false;
    braces = std::max(0, braces + (token.text == "{") - (token.text == "}"));
    angle_brackets = std::max(0, angle_brackets + (token.text == "<") - (token.text == ">"));
    if (braces + angle_brackets > kMaxSchemaNesting) {
      errors.AddError(
          token.line, token.column,
          absl::StrFormat("the schema is nested more than %d levels deep", kMaxSchemaNesting));
    }
  }
  if (is_first) errors.AddError(0, 0, "the schema is empty");
  return errors.status();
}

// Text is never mistaken for base64, because each statement has a semicolon or a brace.
bool MaybeParseDescriptor(std::string_view text, pb::FileDescriptorProto* proto) {
  std::string bytes;
  if (absl::Base64Unescape({text.data(), text.size()}, &bytes) && proto->ParseFromString(bytes) &&
      (proto->has_name() || proto->message_type_size() > 0 || proto->enum_type_size() > 0)) {
    return true;
  }
  proto->Clear();
  return false;
}

}  // namespace

std::string AtPosition(int line, int column, std::string_view message) {
  if (line < 0) return std::string(message);
  return absl::StrFormat("line %d, column %d: %s", line + 1, column + 1, message);
}

absl::Status ParseFile(std::string_view text, ParsedFile* file) {
  QCHECK_EQ(file->proto.ByteSizeLong(), size_t{0});
  if (text.size() > kMaxFileBytes) {
    return absl::InvalidArgumentError(
        absl::StrFormat("the schema is larger than %d MiB", kMaxFileBytes >> 20));
  }
  file->is_text = !MaybeParseDescriptor(text, &file->proto);
  if (file->is_text) {
    Q_RETURN_IF_ERROR(CheckTokens(text));
    pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
    FirstSyntaxError errors;
    pb::io::Tokenizer tokens(&input, &errors);
    pb::compiler::Parser parser;
    parser.RecordErrorsTo(&errors);
    parser.RecordSourceLocationsTo(&file->positions);
    if (!parser.Parse(&tokens, &file->proto)) errors.AddError(-1, 0, "the schema is not valid");
    Q_RETURN_IF_ERROR(errors.status());
  }
  if (file->proto.syntax() == "editions") return absl::InvalidArgumentError(kNoEditions);
  file->proto.clear_source_code_info();
  return absl::OkStatus();
}

}  // namespace quorate::protobuf_format
