// registry/formats/protobuf/builtin_files.h
//
// The files that a schema imports without a reference: google/protobuf/*, google/type/* and
// confluent/*. Confluent's serializers never register them.
//
// They are kept as text, because linking their generated classes would add static initializers.
//
// Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate::protobuf_format {

inline constexpr char kDescriptorFile[] = "google/protobuf/descriptor.proto";
inline constexpr char kConfluentMetaFile[] = "confluent/meta.proto";

// Returns the file of this import path, as .proto text or as a descriptor in base64.
std::optional<std::string> BuiltinFileFor(std::string_view path);

}  // namespace quorate::protobuf_format
