// The routes whose body is a schema: registering it, looking it up, and testing its compatibility.
#include <algorithm>
#include <limits>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "registry/routes/imported_version.h"
#include "registry/routes/routes.h"
#include "registry/routes/schema_request.h"
#include "registry/schema_guid.h"

namespace quorate::routes {
namespace {

constexpr int32_t kMaxIdOrVersion = std::numeric_limits<int32_t>::max();

// Gives version `next` the rules of the latest one, and its metadata unless the request has some.
absl::Status InheritContract(const RouteInput& in, int64_t next, SchemaRequest* request) {
  const auto* const latest = in.state.Find(in.subject, kLatestVersion, Deleted::kHidden);
  RawMembers inherited = latest == nullptr ? RawMembers() : latest->schema->contract;
  StoredSchema& schema = request->schema.stored;
  const auto rules = schema.contract.find(kRulesMember);
  if (rules != schema.contract.end() && rules->second != inherited[kRulesMember])
    return InvalidSchema("rules (ruleSet) are not supported");
  if (request->metadata) inherited.erase(kMetadataMember);
  schema.contract.merge(inherited);
  SchemaMetadata metadata = SchemaMetadata::Of(schema);
  if (!request->must_be_latest && !metadata.properties.contains(kVersionProperty))
    return absl::OkStatus();
  metadata.properties[kVersionProperty] = std::to_string(next);
  metadata.StoreIn(&schema);
  return absl::OkStatus();
}

// Another registry may have soft-deleted a version that the latest one uses. Its successor may too.
absl::Status CheckReferencesExist(const RouteInput& in, const StoredSchema& schema) {
  const auto* const latest = in.state.Find(in.subject, kLatestVersion, Deleted::kHidden);
  for (const SchemaReference& reference : schema.references) {
    const auto* const target =
        in.state.Find(reference.subject, reference.version, Deleted::kIncluded);
    if (target != nullptr &&
        (!target->is_deleted ||
         std::ranges::count(in.state.Referrers(*target, Deleted::kHidden), latest) > 0))
      continue;
    return InvalidSchema(absl::StrFormat("the reference '%s' is deleted", reference.name));
  }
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
  for (const int32_t version : {request.version, request.VersionInMetadata()}) {
    if (version != 0 && version != next)
      return InvalidSchema(absl::StrFormat("the next version is %d, not %d", next, version));
  }
  Q_RETURN_IF_ERROR(CheckReferencesExist(in, request.schema.stored));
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

// The version that makes a registration unnecessary, if there is one.
const SubjectVersion* FindRepeated(const RouteInput& in, SchemaRequest* request) {
  if (!request->must_be_latest || ModeOf(in.state, in.subject) == "IMPORT")
    return FindRegistered(in, *request, Deleted::kHidden);
  const SubjectVersion* const latest = in.state.Find(in.subject, kLatestVersion, Deleted::kHidden);
  if (latest == nullptr) return nullptr;
  const int32_t open = std::exchange(request->version, latest->version);
  const SubjectVersion* const found = FindRegistered(in, *request, Deleted::kHidden);
  request->version = open;
  return found;
}

// "" if the schema has none.
std::string VersionPropertyText(const StoredSchema& schema) {
  return SchemaMetadata::Of(schema).properties[kVersionProperty];
}

// The version whose ID and schema the new one shares, if there is one.
const SubjectVersion* FindTwin(const RouteInput& in, const SchemaRequest& request) {
  if (request.id != 0) return in.state.FindById(request.id);
  const SubjectVersion* const deleted = FindRegistered(in, request, Deleted::kIncluded);
  // An ID stands for its metadata too, so one that names another version cannot be shared.
  if (deleted != nullptr &&
      VersionPropertyText(*deleted->schema) == VersionPropertyText(request.schema.stored))
    return deleted;
  return in.state.FindBySchema(request.schema.stored);
}

// Python's and JavaScript's clients send a Protobuf schema as a descriptor in base64.
bool HasDescriptor(const SchemaRequest& request) {
  return request.schema.stored.type == "PROTOBUF" && !request.sent_text.empty() &&
         std::ranges::all_of(request.sent_text, [](unsigned char c) {
           return absl::ascii_isalnum(c) || c == '+' || c == '/' || c == '=';
         });
}

Body DescribeRegistration(const RouteInput& in, const SchemaRequest& request,
                          const SubjectVersion& version) {
  JsonObjectText body;
  body.Number("id", version.id).Number("version", version.version);
  if (HasDescriptor(request)) {
    // Such a client caches this response for its consumers, which cannot parse a .proto text.
    AddSchemaMembers(*version.schema, request.sent_text,
                     &body.Text("guid", in.state.GuidFor(version)));
  } else {
    Q_RETURN_IF_ERROR(AddServedSchema(in, version, &body));
  }
  return body.Finish();
}

std::string DescribeVerdict(const RouteInput& in, std::vector<std::string> conflicts) {
  JsonObjectText body;
  body.Flag("is_compatible", conflicts.empty());
  for (std::string& conflict : conflicts) conflict = JsonQuoted(conflict);
  if (in.Flag("verbose")) body.Raw("messages", JsonArrayText(conflicts));
  return body.Finish();
}

}  // namespace

Body Register(const RouteInput& in, RegistryOutcome* outcome) {
  Q_ASSIGN_OR_RETURN(SchemaRequest request, ReadSchemaRequest(in, outcome));
  if (const SubjectVersion* const found = FindRepeated(in, &request))
    return DescribeRegistration(in, request, *found);
  Q_RETURN_IF_ERROR(CheckWritable(in));
  const int64_t next = NextVersion(in);
  in.state.AddTombstonesOfRejected(&outcome->records);
  if (ModeOf(in.state, in.subject) == "IMPORT") {
    outcome->needs_cluster_acl = true;  // All subjects share the IDs.
    Q_RETURN_IF_ERROR(PrepareImport(in, request, next, outcome));
  } else {
    Q_RETURN_IF_ERROR(CheckConfigIsSupported(in));
    Q_RETURN_IF_ERROR(InheritContract(in, next, &request));
    Q_RETURN_IF_ERROR(CheckNextVersion(in, request, next, outcome));
  }
  const SubjectVersion* const twin = FindTwin(in, request);
  const int64_t id = twin != nullptr   ? twin->id
                     : request.id != 0 ? request.id
                                       : std::max(in.first_id, int64_t{in.state.highest_id()} + 1);
  const int64_t version = request.version != 0 ? request.version : next;
  if (id > kMaxIdOrVersion || version > kMaxIdOrVersion)
    return RegistryError(RegistryErrorCode::kNotPermitted, "No ID or version is left");
  SubjectVersion added{.subject = in.subject,
                       .version = static_cast<int32_t>(version),
                       .id = static_cast<int32_t>(id),
                       .schema = twin != nullptr
                                     ? twin->schema
                                     : std::make_shared<const StoredSchema>(request.schema.stored),
                       .guid = twin != nullptr ? twin->guid : GuidOf(request.schema.stored)};
  added.guid = in.state.GuidFor(added);
  QCHECK(twin != nullptr || in.state.FindById(added.id) == nullptr);
  if (twin == nullptr) outcome->new_id = added.id;
  outcome->records.push_back(VersionRecord(added));
  return DescribeRegistration(in, request, added);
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
  const std::vector<const SubjectVersion*> all = in.state.Versions(in.subject, Deleted::kHidden);
  std::vector<const SubjectVersion*> versions = all;
  // Any schema may be a subject's first one.
  if (in.number > 0 || (in.number == kLatestVersion && !versions.empty())) {
    Q_ASSIGN_OR_RETURN(const SubjectVersion* const version, VersionInPath(in, Deleted::kHidden));
    versions = {version};
  }
  Q_ASSIGN_OR_RETURN(const SchemaRequest request, ReadSchemaRequest(in, outcome));
  // A text that does not parse cannot be compared, but it is compatible with itself.
  const bool is_parsed = request.schema.parsed != nullptr;
  if (!request.defect.ok() &&
      FindEqual(in, is_parsed ? all : versions, request.schema) == nullptr) {
    if (!in.Flag("verbose")) return request.defect;
    return DescribeVerdict(in, {std::string(request.defect.message())});
  }
  if (!is_parsed) return DescribeVerdict(in, {});
  if (const absl::Status supported = CheckConfigIsSupported(in);
      !supported.ok() && FindEqual(in, all, request.schema) == nullptr) {
    return DescribeVerdict(in, {std::string(supported.message())});
  }
  return DescribeVerdict(
      in, Conflicts(in, versions, request.schema, CompatibilityOf(in.state, in.subject),
                    &outcome->referenced_subjects));
}

}  // namespace quorate::routes
