// proto/kafka/message_tree.h
//
// Any request or response as a tree of values, by its schema: for what treats all APIs alike and
// finds fields by name, as the simulator's strange clients do. The data path has the structs of
// messages/.
//
// Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "proto/kafka/api.h"
#include "proto/kafka/reader.h"
#include "proto/kafka/writer.h"

namespace quorate::kafka {

enum class FieldType : uint8_t {
  kBool,
  kInt8,
  kInt16,
  kUint16,
  kInt32,
  kUint32,
  kInt64,
  kUuid,
  kString,
  kBytes,
  kRecords,
  kStruct,
};

struct StructSchema;

// A field as schemas/*.schema has it; version ranges are inclusive.
struct FieldSchema {
  std::string_view name;
  FieldType type = FieldType::kBool;
  bool is_array = false;
  int16_t first_version = 0;
  int16_t last_version = 0;
  int16_t first_null = 1;  // versions that allow null; none if last < first
  int16_t last_null = 0;
  int32_t tag = -1;  // -1: in its place among the others
  bool null_by_default = false;
  int64_t default_number = 0;
  std::string_view default_text;
  const StructSchema* of = nullptr;  // of kStruct

  bool In(int16_t version) const { return first_version <= version && version <= last_version; }
  bool MayBeNull(int16_t version) const { return first_null <= version && version <= last_null; }
};

struct StructSchema {
  std::string_view name;
  std::span<const FieldSchema> fields;
};

// A value of a field, or of a whole message.
struct Tree {
  bool null = false;
  int64_t number = 0;       // of every integer, and of a bool
  std::string bytes;        // of strings, bytes, records, and the 16 of a uuid
  std::vector<Tree> parts;  // an array's elements, or a structure's fields as in its schema

  bool operator==(const Tree&) const = default;
};

// REQUIRES: `key` is in ApiTable().
const StructSchema& RequestSchema(ApiKey key);
const StructSchema& ResponseSchema(ApiKey key);

// With every field at its default.
Tree DefaultTree(const StructSchema& schema);
// What a new element of an array, or the field itself, begins as.
Tree DefaultElement(const FieldSchema& field);

// The field of this name; null if there is none.
Tree* FieldOf(const StructSchema& schema, Tree& tree, std::string_view name);

// Fields that `version` does not have are left out. REQUIRES: the tree is as the schema of
// the message says, and null only where the version allows it.
void EncodeRequest(Writer& out, ApiKey key, int16_t version, const Tree& request);
void EncodeResponse(Writer& out, ApiKey key, int16_t version, const Tree& response);
// ERRORS: kInvalidArgument, also for bytes that are left.
absl::StatusOr<Tree> DecodeRequest(Reader& in, ApiKey key, int16_t version);
absl::StatusOr<Tree> DecodeResponse(Reader& in, ApiKey key, int16_t version);

}  // namespace quorate::kafka
