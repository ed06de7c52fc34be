#include "admin/record_codec.h"

#include <vector>

#include "absl/strings/str_format.h"
#include "base/byte_order.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "registry/references.h"

namespace quorate {
namespace {

constexpr size_t kSchemaPrefixBytes = 5;

absl::StatusOr<FetchedSchema> WithReferences(const RegistryChannel& registry,
                                             FetchedSchema fetched) {
  std::vector<SchemaReference> open = fetched.schema.references;
  size_t bytes = 0;
  // Beyond the limit, Parse says what is missing.
  while (!open.empty() && bytes <= kMaxReferencedBytes) {
    const std::pair place(open.back().subject, open.back().version);
    open.pop_back();
    if (fetched.referenced.contains(place)) continue;
    Q_ASSIGN_OR_RETURN(const SubjectVersion version,
                       ReadSchemaVersion(registry, place.first, place.second));
    const StoredSchema& schema = fetched.referenced[place] = *version.schema;
    open.insert(open.end(), schema.references.begin(), schema.references.end());
    bytes += schema.text.size() + sizeof(schema);
  }
  return fetched;
}

}  // namespace

std::optional<int32_t> SchemaIdOf(std::string_view bytes) {
  if (bytes.size() < kSchemaPrefixBytes || bytes[0] != 0) return std::nullopt;
  const auto id = static_cast<int32_t>(LoadBe32(bytes.substr(1).data()));
  return id > 0 ? std::optional(id) : std::nullopt;
}

absl::StatusOr<std::string> RecordCodec::Encode(std::string_view json,
                                                std::string_view message) const {
  Q_ASSIGN_OR_RETURN(const std::string payload, schema_->Encode(json, message));
  std::string bytes(kSchemaPrefixBytes, '\0');
  StoreBe32(&bytes[1], id_);
  return bytes + payload;
}

absl::StatusOr<std::string> RecordCodec::Decode(std::string_view bytes) const {
  QCHECK_EQ(SchemaIdOf(bytes).value_or(0), id_);
  absl::StatusOr<std::string> json = schema_->Decode(bytes.substr(kSchemaPrefixBytes));
  if (json.ok()) return json;
  return absl::InvalidArgumentError(
      absl::StrFormat("it does not match schema %d: %s", id_, json.status().message()));
}

absl::StatusOr<RecordCodec> FetchedSchema::Parse() const {
  Q_ASSIGN_OR_RETURN(auto parsed, ParseStoredSchema(schema, [this](const SchemaReference& wanted) {
                       const auto found = referenced.find({wanted.subject, wanted.version});
                       return found == referenced.end() ? nullptr : &found->second;
                     }));
  return RecordCodec(id, std::move(parsed));
}

absl::StatusOr<FetchedSchema> FetchSchemaById(const RegistryChannel& registry, int32_t id) {
  Q_ASSIGN_OR_RETURN(StoredSchema schema, ReadSchemaById(registry, id));
  return WithReferences(registry, {id, std::move(schema)});
}

absl::StatusOr<FetchedSchema> FetchSchemaOfSubject(const RegistryChannel& registry,
                                                   const std::string& subject, int32_t version) {
  Q_ASSIGN_OR_RETURN(const SubjectVersion found, ReadSchemaVersion(registry, subject, version));
  return WithReferences(registry, {found.id, *found.schema});
}

absl::StatusOr<std::string> RecordDecoder::Decode(std::string_view bytes) {
  const std::optional<int32_t> id = SchemaIdOf(bytes);
  if (!id) return absl::InvalidArgumentError("it does not begin with a schema ID");
  auto found = codecs_.find(*id);
  if (found == codecs_.end() ||
      (!found->second.codec.ok() && clock_->Now() - found->second.fetched >= kRetryAfter)) {
    const absl::StatusOr<FetchedSchema> fetched = FetchSchemaById(registry_, *id);
    if (codecs_.size() >= kMaxSchemas) codecs_.clear();
    found = codecs_
                .insert_or_assign(
                    *id, Entry{fetched.ok() ? fetched->Parse() : fetched.status(), clock_->Now()})
                .first;
  }
  Q_RETURN_IF_ERROR(found->second.codec.status());
  return found->second.codec->Decode(bytes);
}

}  // namespace quorate
