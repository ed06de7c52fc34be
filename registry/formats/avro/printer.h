// registry/formats/avro/printer.h
//
// Prints an Avro schema as Java's Schema.toString() does, because that is the text that Confluent's
// registry stores: compact, with the attributes in a fixed order, and with documentation, defaults,
// aliases and custom properties. Imported types appear by name.
//
// Pure.
#pragma once

#include <string>

#include "registry/formats/avro/type_graph.h"

namespace quorate::avro {

std::string PrintCanonical(const TypeGraph& graph);
// The same with sorted aliases, custom properties and members of defaults.
std::string PrintNormalized(const TypeGraph& graph);
// The same with the definitions of imported types, as far as a schema's nesting allows.
std::string PrintInlined(const TypeGraph& graph);

// A text that is equal for two definitions of a named type if their values have the same encoding,
// provided that the named types inside them have. It is not JSON.
std::string PrintOutline(const Type& type);

}  // namespace quorate::avro
