// registry/routes/routes.h
//
// The handlers of the REST API; registry_call.cc has their paths. Each one returns the body of its
// response, and adds its records to `outcome`. An error is a RegistryError, and discards them.
//
// Pure.
// Source: Confluent's "Schema Registry API Reference".
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "registry/formats/schema.h"
#include "registry/registry_call.h"

namespace quorate::routes {

using Body = absl::StatusOr<std::string>;
using Handler = Body(const RouteInput& in, RegistryOutcome* outcome);

// lookups.cc
Handler GetRoot, ListTypes, ListSubjects, ListVersions, GetVersion, GetVersionText, ListReferrers,
    GetSchema, GetSchemaText, ListSubjectsOfId, ListVersionsOfId, GetSchemaOfGuid, ListIdsOfGuid,
    ListContexts, GetClusterId;
// schema_search.cc
Handler ListSchemas, FindByMetadata;
// registration.cc
Handler Register, LookUpSchema, TestCompatibility;
// deletion.cc
Handler DeleteSubject, DeleteVersion;
// settings.cc
Handler GetConfig, PutConfig, DeleteConfig, GetMode, PutMode, DeleteMode;

// The path's version. Only for a hard delete can the latest be a deleted one.
// ERRORS: kSubjectNotFound, kVersionNotFound.
absl::StatusOr<const SubjectVersion*> VersionInPath(const RouteInput& in, Deleted deleted);
absl::Status SubjectNotFound(const std::string& subject);
// Whether `handler` is a lookup that has to parse its schema for the text that it serves.
bool ParsesToServe(const RouteInput& in, Handler* handler);
// Adds the GUID and the schema, with its text in the format that the request asks for.
absl::Status AddServedSchema(const RouteInput& in, const SubjectVersion& version,
                             JsonObjectText* body);
// The same with the subject, the version, the ID and `more`.
Body DescribeVersion(const RouteInput& in, const SubjectVersion& version,
                     const RawMembers& more = {});
// The version that the response for the path's ID names: one of the parameter `subject` if there is
// one, or else any that the client may see. Null if it may see none.
const SubjectVersion* ShownVersionOfId(const RouteInput& in);
// The parameter `subjectPrefix`, without a context.
std::string SubjectPrefixOf(const RouteInput& in);

// ERRORS: kBadRequest.
absl::StatusOr<JsonMembers> BodyOf(const RouteInput& in);

// What counts for a subject: its own setting, or else the global one, or else the default.
std::string CompatibilityOf(const RegistryState& state, const std::string& subject);
bool NormalizesByDefault(const RegistryState& state, const std::string& subject);
CompatibilityPolicy PolicyOf(const RegistryState& state, const std::string& subject);
std::string ModeOf(const RegistryState& state, const std::string& subject);
// ERRORS: kNotPermitted in a read-only mode.
absl::Status CheckWritable(const RouteInput& in);
// ERRORS: kNotPermitted if a config applies that would change a new schema in Confluent's registry,
// such as a rule that encrypts fields.
absl::Status CheckConfigIsSupported(const RouteInput& in);

}  // namespace quorate::routes
