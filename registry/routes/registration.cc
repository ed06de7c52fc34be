// The routes whose body is a schema: registering it, looking it up, and testing its compatibility.
#include <algorithm>
#include <limits>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "registry/routes/routes.h"
#include "registry/routes/stored_versions.h"

namespace quorate::routes {
namespace {

constexpr int32_t kMaxIdOrVersion = std::numeric_limits<int32_t>::max();

// The body of these routes. Clients send 0 or -1 for an ID or a version that they leave open.
struct SchemaRequest {
  NewSchema schema;
  int32_t id = 0;
  int32_t version = 0;
  absl::Status defect;  // why it is invalid. Another registry may have stored it all the same.
  bool is_importable = false;
};

absl::Status InvalidSchema(const std::string& why) {
  return RegistryError(RegistryErrorCode::kInvalidSchema, "Invalid schema: " + why);
}

absl::StatusOr<SchemaRequest> ReadSchemaRequest(const RouteInput& in, RegistryOutcome* outcome) {
  Q_ASSIGN_OR_RETURN(JsonMembers body, BodyOf(in));
  SchemaRequest request;
  request.id = std::max(body.Number("id").value_or(0), 0);
  request.version = std::max(body.Number("version").value_or(0), 0);
  absl::StatusOr<StoredSchema> sent = TakeSchemaMembers(&body);
  if (!sent.ok()) return InvalidSchema(std::string(sent.status().message()));
  NewSchema& schema = request.schema;
  schema.stored = *std::move(sent);
  for (SchemaReference& reference : schema.stored.references) {
    if (reference.subject.starts_with(":.:")) reference.subject.erase(0, 3);
    outcome->referenced_subjects.insert(reference.subject);
    const auto* const found = in.state.Find(reference.subject, reference.version, Deleted::kHidden);
    if (reference.version == kLatestVersion)
      reference.version = found != nullptr ? found->version : 0;
  }
  const bool normalizes = in.Flag("normalize") || NormalizesByDefault(in.state, in.subject);
  schema.compares_normalized = normalizes || schema.stored.type != "PROTOBUF";
  auto parsed =
      ParseInState(in.state, schema.stored, normalizes ? SchemaChecks::kAll : SchemaChecks::kNames,
                   &outcome->referenced_subjects);
  request.defect = parsed.status();
  if (!parsed.ok())
    parsed =
        ParseInState(in.state, schema.stored, SchemaChecks::kNone, &outcome->referenced_subjects);
  request.is_importable = parsed.ok();
  // Without checks, Protobuf drops what it cannot resolve, so only the text itself is the schema.
  if (!parsed.ok() || (!request.defect.ok() && schema.stored.type != "AVRO")) return request;
  schema.parsed = *std::move(parsed);
  schema.stored.text = normalizes ? schema.parsed->Normalized() : schema.parsed->Canonical();
  return request;
}

// A schema with rules equals only a version with the same ones.
const SubjectVersion* FindRegistered(const RouteInput& in, const SchemaRequest& request,
                                     Deleted deleted) {
  std::vector<const SubjectVersion*> versions = in.state.Versions(in.subject, deleted);
  const RawMembers& contract = request.schema.stored.contract;
  std::erase_if(versions, [&](const SubjectVersion* one) {
    return (request.id != 0 && one->id != request.id) ||
           (request.version != 0 && one->version != request.version) ||
           (!contract.empty() && contract != one->schema->contract);
  });
  // A version that is not deleted comes first in the search.
  std::ranges::stable_partition(versions, &SubjectVersion::is_deleted);
  return FindEqual(in, versions, request.schema);
}

// In IMPORT mode, the client chooses the ID and may choose the version.
absl::Status CheckImport(const RouteInput& in, const SchemaRequest& request) {
  const auto refuse = [](const std::string& why) {
    return RegistryError(RegistryErrorCode::kNotPermitted, why);
  };
  if (!request.is_importable) return request.defect;
  if (request.id == 0) {
    return refuse(
        absl::StrFormat("Subject '%s' is in IMPORT mode, so the schema needs an id", in.subject));
  }
  const RawMembers& contract = request.schema.stored.contract;
  const SubjectVersion* const holder = in.state.FindById(request.id);
  if (holder != nullptr && (FindEqual(in, {holder}, request.schema) == nullptr ||
                            (!contract.empty() && contract != holder->schema->contract)))
    return refuse(absl::StrFormat("Schema ID %d belongs to another schema", request.id));
  const SubjectVersion* const taken =
      in.state.Find(in.subject, request.version, Deleted::kIncluded);
  if (taken != nullptr && taken->id != request.id)
    return refuse(absl::StrFormat("Version %d has another schema%s", request.version,
                                  taken->is_deleted ? ", which is only soft deleted" : ""));
  return absl::OkStatus();
}

absl::Status CheckNextVersion(const RouteInput& in, const SchemaRequest& request, int64_t next,
                              RegistryOutcome* outcome) {
  Q_RETURN_IF_ERROR(request.defect);
  if (request.id != 0) {
    return RegistryError(
        RegistryErrorCode::kNotPermitted,
        absl::StrFormat("Subject '%s' is not in IMPORT mode, so the registry chooses the id",
                        in.subject));
  }
  if (request.version != 0 && request.version != next)
    return InvalidSchema(absl::StrFormat("the next version is %d, not %d", next, request.version));
  for (const SchemaReference& reference : request.schema.stored.references) {
    if (in.state.Find(reference.subject, reference.version, Deleted::kHidden) == nullptr)
      return InvalidSchema(absl::StrFormat("the reference '%s' is deleted", reference.name));
  }
  const std::string level = CompatibilityOf(in.state, in.subject);
  const std::vector<std::string> conflicts =
      Conflicts(in, in.state.Versions(in.subject, Deleted::kHidden), request.schema, level,
                &outcome->referenced_subjects);
  if (conflicts.empty()) return absl::OkStatus();
  return RegistryError(
      RegistryErrorCode::kIncompatible,
      absl::StrFormat("Schema being registered is incompatible with an earlier schema for subject "
                      "\"%s\" at the level %s. %s",
                      in.subject, level, absl::StrJoin(conflicts, " ")));
}

// Another registry may have removed a version that a schema still refers to. With that number,
// the new one would change what this schema means.
int64_t NextVersion(const RouteInput& in) {
  const SubjectVersion* const last = in.state.Find(in.subject, kLatestVersion, Deleted::kIncluded);
  SubjectVersion next{
      .subject = in.subject, .version = last == nullptr ? 0 : last->version, .schema = nullptr};
  do {
    if (next.version == kMaxIdOrVersion) return int64_t{kMaxIdOrVersion} + 1;
    ++next.version;
  } while (!in.state.Referrers(next, Deleted::kIncluded).empty());
  return next.version;
}

// The version whose ID and schema the new one shares, if there is one.
const SubjectVersion* FindTwin(const RouteInput& in, const SchemaRequest& request) {
  if (request.id != 0) return in.state.FindById(request.id);
  const SubjectVersion* const deleted = FindRegistered(in, request, Deleted::kIncluded);
  return deleted != nullptr ? deleted : in.state.FindBySchema(request.schema.stored);
}

}  // namespace

Body Register(const RouteInput& in, RegistryOutcome* outcome) {
  Q_ASSIGN_OR_RETURN(SchemaRequest request, ReadSchemaRequest(in, outcome));
  if (const SubjectVersion* const found = FindRegistered(in, request, Deleted::kHidden))
    return JsonObjectText().Number("id", found->id).Finish();
  Q_RETURN_IF_ERROR(CheckWritable(in));
  const int64_t next = NextVersion(in);
  const bool imports = ModeOf(in.state, in.subject) == "IMPORT";
  outcome->needs_cluster_acl = imports;  // All subjects share the IDs.
  RawMembers& contract = request.schema.stored.contract;
  if (!imports) {
    const auto* const latest = in.state.Find(in.subject, kLatestVersion, Deleted::kHidden);
    const RawMembers inherited = latest == nullptr ? RawMembers() : latest->schema->contract;
    if (!contract.empty() && contract != inherited)
      return InvalidSchema("data contracts (metadata and ruleSet) are not supported");
    contract = inherited;
  }
  Q_RETURN_IF_ERROR(imports ? CheckImport(in, request)
                            : CheckNextVersion(in, request, next, outcome));
  const SubjectVersion* const twin = FindTwin(in, request);
  const int64_t id = twin != nullptr   ? twin->id
                     : request.id != 0 ? request.id
                                       : std::max(in.first_id, int64_t{in.state.highest_id()} + 1);
  const int64_t version = request.version != 0 ? request.version : next;
  if (id > kMaxIdOrVersion || version > kMaxIdOrVersion)
    return RegistryError(RegistryErrorCode::kNotPermitted, "No ID or version is left");
  const SubjectVersion added{
      .subject = in.subject,
      .version = static_cast<int32_t>(version),
      .id = static_cast<int32_t>(id),
      .schema = twin != nullptr ? twin->schema
                                : std::make_shared<const StoredSchema>(request.schema.stored)};
  QCHECK(twin != nullptr || in.state.FindById(added.id) == nullptr);
  if (twin == nullptr) outcome->new_id = added.id;
  in.state.AddTombstonesOfRejected(&outcome->records);
  outcome->records.push_back(VersionRecord(added));
  return JsonObjectText().Number("id", id).Finish();
}

Body LookUpSchema(const RouteInput& in, RegistryOutcome* outcome) {
  if (in.state.Versions(in.subject, in.deleted()).empty()) return SubjectNotFound(in.subject);
  Q_ASSIGN_OR_RETURN(SchemaRequest request, ReadSchemaRequest(in, outcome));
  request.id = 0;
  const SubjectVersion* const found = FindRegistered(in, request, in.deleted());
  if (found == nullptr) Q_RETURN_IF_ERROR(request.defect);
  if (found == nullptr)
    return RegistryError(RegistryErrorCode::kSchemaNotFound, "Schema not found");
  return DescribeVersion(in, *found);
}

Body TestCompatibility(const RouteInput& in, RegistryOutcome* outcome) {
  std::vector<const SubjectVersion*> versions = in.state.Versions(in.subject, Deleted::kHidden);
  // Any schema may be a subject's first one.
  if (in.number > 0 || (in.number == kLatestVersion && !versions.empty())) {
    Q_ASSIGN_OR_RETURN(const SubjectVersion* const version, VersionInPath(in, Deleted::kHidden));
    versions = {version};
  }
  Q_ASSIGN_OR_RETURN(const SchemaRequest request, ReadSchemaRequest(in, outcome));
  if (request.schema.parsed == nullptr || FindRegistered(in, request, Deleted::kHidden) == nullptr)
    Q_RETURN_IF_ERROR(request.defect);
  std::vector<std::string> conflicts =
      Conflicts(in, versions, request.schema, CompatibilityOf(in.state, in.subject),
                &outcome->referenced_subjects);
  JsonObjectText body;
  body.Flag("is_compatible", conflicts.empty());
  for (std::string& conflict : conflicts) conflict = JsonQuoted(conflict);
  if (in.Flag("verbose")) body.Raw("messages", JsonArrayText(conflicts));
  return body.Finish();
}

}  // namespace quorate::routes
