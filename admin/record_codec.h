// admin/record_codec.h
//
// Keys and values as Confluent's serializers write them: a zero byte, the schema's ID in four
// big-endian bytes, and the payload.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "admin/schemas.h"
#include "registry/formats/schema.h"

namespace quorate {

// nullopt if `bytes` cannot have been written with a schema.
std::optional<int32_t> SchemaIdOf(std::string_view bytes);

// Converts records of one schema from and to JSON. Thread-safe.
class RecordCodec {
 public:
  RecordCodec(int32_t id, std::shared_ptr<const Schema> schema)
      : id_(id), schema_(std::move(schema)) {}

  int32_t id() const { return id_; }
  // See Schema::Encode.
  absl::StatusOr<std::string> Encode(std::string_view json, std::string_view message = "") const;
  // REQUIRES: SchemaIdOf(bytes) == id(). ERRORS: kInvalidArgument.
  absl::StatusOr<std::string> Decode(std::string_view bytes) const;

 private:
  int32_t id_;
  std::shared_ptr<const Schema> schema_;
};

// A schema with all that it refers to. Fetching waits and parsing computes, so they are apart.
struct FetchedSchema {
  int32_t id = 0;
  StoredSchema schema;
  std::map<std::pair<std::string, int32_t>, StoredSchema> referenced =
      {};  // by subject and version

  // ERRORS: as ParseStoredSchema.
  absl::StatusOr<RecordCodec> Parse() const;
};

absl::StatusOr<FetchedSchema> FetchSchemaById(const RegistryChannel& registry, int32_t id);
// `version` may be kLatestVersion.
absl::StatusOr<FetchedSchema> FetchSchemaOfSubject(const RegistryChannel& registry,
                                                   const std::string& subject, int32_t version);

// Decodes records of any schema, and fetches each schema once. Thread-compatible.
class RecordDecoder {
 public:
  static constexpr size_t kMaxSchemas = 1000;
  // A schema that could not be fetched is asked for again after this time.
  static constexpr Millis kRetryAfter{5000};

  // `clock` outlives it.
  RecordDecoder(RegistryChannel registry, const Clock* clock)
      : registry_(std::move(registry)), clock_(clock) {}

  // ERRORS: why the bytes cannot be decoded.
  absl::StatusOr<std::string> Decode(std::string_view bytes);

 private:
  struct Entry {
    absl::StatusOr<RecordCodec> codec;
    MonoTime fetched;
  };

  const RegistryChannel registry_;
  const Clock* const clock_;
  std::map<int32_t, Entry> codecs_;
};

}  // namespace quorate
