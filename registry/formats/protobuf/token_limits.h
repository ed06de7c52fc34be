// registry/formats/protobuf/token_limits.h
//
// Checks .proto text before libprotobuf parses it. That parser trusts its input. It recurses
// without a limit, stores the path of every token, copies an extended type's name into each
// extension and a statement's options into each of its ranges, and takes cubic time for optional
// fields that share a name.
//
// Pure.
#pragma once

#include <google/protobuf/io/tokenizer.h>

#include <string_view>

namespace quorate::protobuf_format {

inline constexpr char kNoEditions[] =
    "Protobuf editions are not supported; use syntax = \"proto2\" or \"proto3\"";

// Reports malformed tokens, an edition, empty text, and the first token that exceeds a limit.
void CheckTokens(std::string_view text, google::protobuf::io::ErrorCollector* errors);

}  // namespace quorate::protobuf_format
