#include "console/web/schema_reader.h"

#include "admin/record_codec.h"
#include "console/cluster_health.h"
#include "metadata/schema_registry.h"

namespace quorate {
namespace {

// Of one page. The pool also runs fsyncs.
constexpr size_t kMaxDecodedPageBytes = size_t{8} << 20;

using FetchedSchemas = std::map<int32_t, absl::StatusOr<FetchedSchema>>;

FetchedSchemas FetchAll(const RegistryChannel& registry, const std::set<int32_t>& ids) {
  FetchedSchemas schemas;
  absl::Status outage;  // It would delay the page once for each ID.
  for (const int32_t id : ids) {
    const auto& fetched = schemas[id] = outage.ok() ? FetchSchemaById(registry, id) : outage;
    if (absl::IsUnavailable(fetched.status()) || absl::IsDeadlineExceeded(fetched.status()))
      outage = fetched.status();
  }
  return schemas;
}

DecodedRecords DecodeAll(const absl::StatusOr<FetchedSchemas>& schemas,
                         const std::set<std::string>& records) {
  DecodedRecords decoded;
  std::map<int32_t, absl::StatusOr<RecordCodec>> codecs;
  size_t bytes = 0;
  for (const std::string& record : records) {
    const int32_t id = SchemaIdOf(record).value_or(0);
    if (!codecs.contains(id)) {
      const absl::StatusOr<FetchedSchema> fetched =
          schemas.ok() ? schemas->at(id) : schemas.status();
      codecs[id] = fetched.ok() ? fetched->Parse() : fetched.status();
    }
    const absl::StatusOr<RecordCodec>& codec = codecs[id];
    const auto& json = decoded[record] = bytes > kMaxDecodedPageBytes
                                             ? absl::ResourceExhaustedError("the page is full")
                                         : codec.ok() ? codec->Decode(record)
                                                      : codec.status();
    if (json.ok()) bytes += json->size();
  }
  return decoded;
}

}  // namespace

bool HasSchemaRegistry(const WebEnv& env) {
  return env.external_registry != nullptr ||
         IsOwnedByRegistry(*env.cluster->image(), kSchemasTopic);
}

void DecodeRecords(const WebEnv& env, std::set<std::string> records,
                   absl::AnyInvocable<void(DecodedRecords)> done) {
  std::erase_if(records, [](const std::string& record) { return !SchemaIdOf(record); });
  if (records.empty() || !HasSchemaRegistry(env)) return done({});
  std::set<int32_t> ids;
  for (const std::string& record : records) ids.insert(SchemaIdOf(record).value_or(0));
  AskSchemaRegistry(
      env,
      [ids](const RegistryChannel& registry) {
        return absl::StatusOr<FetchedSchemas>(FetchAll(registry, ids));
      },
      [loop = env.loop, pool = env.pool, records = std::move(records),
       done = std::move(done)](absl::StatusOr<FetchedSchemas> schemas) mutable {
        pool->RunThen(
            loop,
            [schemas = std::move(schemas), records = std::move(records)] {
              return DecodeAll(schemas, records);
            },
            std::move(done));
      });
}

}  // namespace quorate
