// registry/formats/avro/value_path.h
//
// The position of a value inside a record, for messages: "lines[2].price".
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/strings/str_format.h"
#include "registry/formats/json_text.h"

namespace quorate::avro {

// One step, which lives on the stack. The default is the path of the whole value.
struct ValuePath {
  ValuePath Member(std::string_view member) const { return {this, member, -1, depth + 1}; }
  ValuePath Item(int64_t item) const { return {this, {}, item, depth + 1}; }

  // "field 'lines[2].price'", or "the value".
  std::string Describe() const {
    std::string text;
    for (const ValuePath* step = this; step->outer != nullptr; step = step->outer) {
      text.insert(0, step->index >= 0 ? absl::StrFormat("[%d]", step->index)
                                      : (step->depth > 1 ? "." : "") + Abbreviated(step->name));
    }
    return outer == nullptr ? "the value" : absl::StrFormat("field '%s'", Abbreviated(text));
  }

  const ValuePath* outer = nullptr;
  std::string_view name = {};
  // The position in an array, or -1 in a record or map.
  int64_t index = -1;
  // How many records, arrays and maps are around the value.
  int depth = 0;
};

}  // namespace quorate::avro
