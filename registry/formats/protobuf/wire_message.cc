#include "registry/formats/protobuf/wire_message.h"

#include <google/protobuf/wire_format_lite.h>

#include <bit>
#include <charconv>
#include <cmath>
#include <cstddef>
#include <limits>

#include "absl/strings/str_format.h"
#include "base/check.h"

namespace quorate::protobuf_format {
namespace {

using Field = ::google::protobuf::FieldDescriptor;
using Wire = pb::internal::WireFormatLite;

Wire::WireType WireTypeOf(const Field& field) {
  return Wire::WireTypeForFieldType(static_cast<Wire::FieldType>(field.type()));
}

size_t FixedBytes(Wire::WireType type) { return type == Wire::WIRETYPE_FIXED32 ? 4 : 8; }

// Returns 0 for a malformed tag.
uint32_t TakeTag(std::string_view* bytes) {
  const uint64_t tag = TakeVarint(bytes).value_or(0);
  return tag < 8 || tag > std::numeric_limits<uint32_t>::max() ? 0 : static_cast<uint32_t>(tag);
}

// Fails for the tags of groups.
std::optional<WireValue> TakeValue(Wire::WireType type, std::string_view* bytes) {
  WireValue value;
  if (type == Wire::WIRETYPE_FIXED32 || type == Wire::WIRETYPE_FIXED64) {
    if (bytes->size() < FixedBytes(type)) return std::nullopt;
    for (size_t i = 0; i < FixedBytes(type); ++i) {
      value.number |= uint64_t{static_cast<uint8_t>((*bytes)[i])} << (8 * i);
    }
    bytes->remove_prefix(FixedBytes(type));
    return value;
  }
  if (type != Wire::WIRETYPE_VARINT && type != Wire::WIRETYPE_LENGTH_DELIMITED) return std::nullopt;
  const std::optional<uint64_t> varint = TakeVarint(bytes);
  if (!varint) return std::nullopt;
  if (type == Wire::WIRETYPE_VARINT) return WireValue{.number = *varint};
  if (*varint > bytes->size()) return std::nullopt;
  value.bytes = bytes->substr(0, *varint);
  bytes->remove_prefix(*varint);
  return value;
}

// Takes the body and the end tag of the group `number`.
std::optional<WireValue> TakeGroup(int number, std::string_view* bytes) {
  const std::string_view start = *bytes;
  for (size_t depth = 1;;) {
    const std::string_view body = start.substr(0, start.size() - bytes->size());
    const uint32_t tag = TakeTag(bytes);
    if (tag == 0) return std::nullopt;
    const Wire::WireType type = Wire::GetTagWireType(tag);
    if (type == Wire::WIRETYPE_START_GROUP) {
      ++depth;
    } else if (type != Wire::WIRETYPE_END_GROUP) {
      if (!TakeValue(type, bytes)) return std::nullopt;
    } else if (--depth == 0) {
      if (Wire::GetTagFieldNumber(tag) != number) return std::nullopt;
      return WireValue{.bytes = body};
    }
  }
}

// Converts a number from its form on the wire to that of WireValue.
uint64_t FromWire(const Field& field, uint64_t raw) {
  const auto low = static_cast<uint32_t>(raw);
  if (field.type() == Field::TYPE_SINT32) return int64_t{Wire::ZigZagDecode32(low)};
  if (field.type() == Field::TYPE_SINT64) return Wire::ZigZagDecode64(raw);
  switch (field.cpp_type()) {
    case Field::CPPTYPE_INT32:
    case Field::CPPTYPE_ENUM:
      return int64_t{static_cast<int32_t>(low)};
    case Field::CPPTYPE_UINT32:
      return low;
    case Field::CPPTYPE_BOOL:
      return raw != 0;
    default:
      return raw;
  }
}

void AppendNumber(const Field& field, uint64_t number, std::string* out) {
  const Wire::WireType type = WireTypeOf(field);
  if (field.type() == Field::TYPE_SINT32 || field.type() == Field::TYPE_SINT64) {
    AppendVarint(Wire::ZigZagEncode64(static_cast<int64_t>(number)), out);
  } else if (type == Wire::WIRETYPE_VARINT) {
    AppendVarint(number, out);
  } else {
    for (size_t i = 0; i < FixedBytes(type); ++i) *out += static_cast<char>(number >> (8 * i));
  }
}

void AppendDelimited(int number, std::string_view bytes, std::string* out) {
  AppendVarint(Wire::MakeTag(number, Wire::WIRETYPE_LENGTH_DELIMITED), out);
  AppendVarint(bytes.size(), out);
  *out += bytes;
}

// Returns the shortest text that reads back as `value`.
template <typename Float>
std::string FloatText(Float value) {
  if (std::isnan(value)) return "nan";
  char text[32];
  // Other parsers take a long run of digits for an integer, and reject it as too large.
  const auto written = std::abs(value) < 1e15 ? std::to_chars(text, text + sizeof(text), value)
                                              : std::to_chars(text, text + sizeof(text), value,
                                                              std::chars_format::scientific);
  return std::string(text, written.ptr);
}

// Adds values to a message by the rules for merging.
class FieldMerger {
 public:
  explicit FieldMerger(WireMessage* message) : message_(message) {}

  // Returns false if the value does not have the field's type.
  bool Add(const Field& field, Wire::WireType type, WireValue value) {
    if (type == WireTypeOf(field)) {
      AddOne(field, value);
      return true;
    }
    if (type != Wire::WIRETYPE_LENGTH_DELIMITED || !field.is_packable()) return false;
    while (!value.bytes.empty()) {
      const std::optional<WireValue> element = TakeValue(WireTypeOf(field), &value.bytes);
      if (!element) return false;
      AddOne(field, *element);
    }
    return true;
  }

 private:
  void AddOne(const Field& field, WireValue value) {
    value.number = FromWire(field, value.number);
    if (const pb::OneofDescriptor* oneof = field.real_containing_oneof()) {
      int& chosen = chosen_[oneof->index()];
      if (chosen != field.number()) message_->fields.erase(chosen);
      chosen = field.number();
    }
    if (!field.is_repeated() && !field.has_presence() && !field.is_extension() &&
        value.number == 0 && value.bytes.empty()) {
      message_->fields.erase(field.number());
      return;
    }
    WireField& present = message_->fields[field.number()];
    present.descriptor = &field;
    if (!field.is_repeated() && field.message_type() == nullptr) present.values.clear();
    present.values.push_back(value);
  }

  WireMessage* const message_;
  // The number of the field that is set, by the index of its oneof.
  std::map<int, int> chosen_;
};

}  // namespace

absl::StatusOr<WireMessage> ReadWireMessage(const pb::Descriptor& type,
                                            std::span<const WireValue> parts) {
  WireMessage message;
  FieldMerger merger(&message);
  for (const WireValue& part : parts) {
    for (std::string_view rest = part.bytes; !rest.empty();) {
      const uint32_t tag = TakeTag(&rest);
      const int number = Wire::GetTagFieldNumber(tag);
      const Wire::WireType wire_type = Wire::GetTagWireType(tag);
      const Field* field = type.FindFieldByNumber(number);
      if (field == nullptr) field = type.file()->pool()->FindExtensionByNumber(&type, number);
      const std::optional<WireValue> value = wire_type == Wire::WIRETYPE_START_GROUP
                                                 ? TakeGroup(number, &rest)
                                                 : TakeValue(wire_type, &rest);
      if (tag == 0 || !value) {
        if (field != nullptr) return FieldError(*field, "is truncated or malformed");
        return absl::InvalidArgumentError(
            absl::StrFormat("the message '%s' is truncated or malformed", type.full_name()));
      }
      if (field == nullptr) {
        message.has_unknown_fields = true;
      } else if (!merger.Add(*field, wire_type, *value)) {
        return FieldError(*field, absl::StrFormat("is not encoded as %s", field->type_name()));
      }
    }
  }
  return message;
}

std::span<const WireValue> ValuesOrZero(const WireMessage& message, int number) {
  static constexpr WireValue kZero;
  const auto found = message.fields.find(number);
  if (found == message.fields.end()) return {&kZero, 1};
  QCHECK(!found->second.values.empty());
  return found->second.values;
}

std::string NumberText(const Field& field, const WireValue& value) {
  QCHECK(Field::IsTypePackable(field.type()));
  switch (field.cpp_type()) {
    case Field::CPPTYPE_BOOL:
      return value.number != 0 ? "true" : "false";
    case Field::CPPTYPE_FLOAT:
      return FloatText(std::bit_cast<float>(static_cast<uint32_t>(value.number)));
    case Field::CPPTYPE_DOUBLE:
      return FloatText(std::bit_cast<double>(value.number));
    case Field::CPPTYPE_UINT32:
    case Field::CPPTYPE_UINT64:
      return std::to_string(value.number);
    default:
      return std::to_string(static_cast<int64_t>(value.number));
  }
}

void AppendField(const Field& field, const WireValue& value, std::string* out) {
  const Wire::WireType type = WireTypeOf(field);
  if (type == Wire::WIRETYPE_LENGTH_DELIMITED) {
    return AppendDelimited(field.number(), value.bytes, out);
  }
  AppendVarint(Wire::MakeTag(field.number(), type), out);
  if (type != Wire::WIRETYPE_START_GROUP) return AppendNumber(field, value.number, out);
  *out += value.bytes;
  AppendVarint(Wire::MakeTag(field.number(), Wire::WIRETYPE_END_GROUP), out);
}

void AppendPackedField(const Field& field, std::span<const WireValue> values, std::string* out) {
  QCHECK(field.is_packable());
  std::string packed;
  for (const WireValue& value : values) AppendNumber(field, value.number, &packed);
  if (!packed.empty()) AppendDelimited(field.number(), packed, out);
}

std::optional<uint64_t> TakeVarint(std::string_view* bytes) {
  uint64_t value = 0;
  for (int shift = 0; shift < 64 && !bytes->empty(); shift += 7) {
    const auto byte = static_cast<uint8_t>(bytes->front());
    bytes->remove_prefix(1);
    value |= uint64_t{byte & 0x7fu} << shift;
    if (byte < 0x80) return value;
  }
  return std::nullopt;
}

void AppendVarint(uint64_t value, std::string* out) {
  for (; value >= 0x80; value >>= 7) *out += static_cast<char>(value | 0x80);
  *out += static_cast<char>(value);
}

absl::Status FieldError(const Field& field, std::string_view problem) {
  // The schema does not spell the entries of a map, so the error names the map.
  const pb::Descriptor* owner = field.containing_type()->containing_type();
  for (int i = 0; owner != nullptr && i < owner->field_count(); ++i) {
    if (owner->field(i)->is_map() && owner->field(i)->message_type() == field.containing_type()) {
      return absl::InvalidArgumentError(absl::StrFormat("a %s of the field '%s' %s", field.name(),
                                                        owner->field(i)->full_name(), problem));
    }
  }
  return absl::InvalidArgumentError(
      absl::StrFormat("the field '%s' %s", field.full_name(), problem));
}

}  // namespace quorate::protobuf_format
