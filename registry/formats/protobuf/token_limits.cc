#include "registry/formats/protobuf/token_limits.h"

#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "registry/formats/schema.h"

namespace quorate::protobuf_format {
namespace {

using Tokenizer = ::google::protobuf::io::Tokenizer;

constexpr size_t kMaxDottedNameBytes = 1024;
// A plain field of a top-level message costs 25, so a file can have about 40,000.
constexpr int64_t kMaxTokenCost = 1'000'000;
constexpr int kFreeDots = 10;

// Each check returns the error, or an empty string.
class TokenLimits {
 public:
  std::string Check(const Tokenizer::Token& token) {
    std::string error = CheckNesting(token.text);
    if (error.empty()) error = CheckCost(token);
    if (error.empty()) error = CheckOptionalField(token.text);
    previous_ = token.text;
    return error;
  }

 private:
  std::string CheckNesting(const std::string& text) {
    if (text == "{") optional_fields_.emplace_back();
    if (text == "}" && optional_fields_.size() > 1) optional_fields_.pop_back();
    angle_brackets_ = std::max(0, angle_brackets_ + (text == "<") - (text == ">"));
    if (Depth() <= kMaxSchemaNesting) return "";
    return absl::StrFormat("the schema is nested more than %d levels deep", kMaxSchemaNesting);
  }

  std::string CheckCost(const Tokenizer::Token& token) {
    const std::string& text = token.text;
    // In `extensions 1, 5 to 9 [...]`, each range gets the options. That is so rare that the factor
    // may apply to the rest of the file.
    if (text == "[") copies_ = std::max(copies_, listed_commas_ + 1);
    if (text == ",") {
      ++listed_commas_;
    } else if (token.type != Tokenizer::TYPE_INTEGER && text != "to" && text != "max") {
      listed_commas_ = 0;
    }
    // Usual qualified names cost as much as short ones, because the canonical text qualifies all.
    const bool is_name = token.type == Tokenizer::TYPE_IDENTIFIER || text == ".";
    const bool continues_name = is_name && (text == "." || previous_ == ".");
    name_bytes_ = (continues_name ? name_bytes_ : 0) + (is_name ? text.size() : 0);
    if (name_bytes_ > kMaxDottedNameBytes) {
      return absl::StrFormat("a name is longer than %d bytes", kMaxDottedNameBytes);
    }
    name_dots_ = (continues_name ? name_dots_ : 0) + (text == ".");
    if (!continues_name || name_dots_ > kFreeDots) cost_ += 4 + Depth();
    cost_ += (copies_ - 1) * (8 + std::ssize(text));
    return cost_ > kMaxTokenCost ? "the schema has too many declarations" : "";
  }

  std::string CheckOptionalField(const std::string& text) {
    QCHECK(!optional_fields_.empty());
    if (previous_ == ";" || previous_ == "{" || previous_ == "}") is_optional_ = text == "optional";
    if (text == "=" && std::exchange(is_optional_, false) &&
        !optional_fields_.back().insert(previous_).second) {
      return absl::StrFormat("the field \"%s\" is already defined", previous_);
    }
    return "";
  }

  int Depth() const { return static_cast<int>(optional_fields_.size()) - 1 + angle_brackets_; }

  std::string previous_;
  // The names in the file, and in each open pair of braces.
  std::vector<std::set<std::string>> optional_fields_{1};
  // Whether the statement began with `optional`, and has not reached its `=`.
  bool is_optional_ = false;
  // An option's value may enclose messages in these.
  int angle_brackets_ = 0;
  size_t name_bytes_ = 0;
  int name_dots_ = 0;
  int64_t listed_commas_ = 0;
  int64_t copies_ = 1;
  int64_t cost_ = 0;
};

}  // namespace

void CheckTokens(std::string_view text, google::protobuf::io::ErrorCollector* errors) {
  google::protobuf::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  Tokenizer tokens(&input, errors);
  if (!tokens.Next()) return errors->AddError(0, 0, "the schema is empty");
  const Tokenizer::Token& token = tokens.current();
  if (token.text == "edition") return errors->AddError(token.line, token.column, kNoEditions);
  TokenLimits limits;
  do {
    const std::string error = limits.Check(token);
    if (!error.empty()) return errors->AddError(token.line, token.column, error);
  } while (tokens.Next());
}

}  // namespace quorate::protobuf_format
