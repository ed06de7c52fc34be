// The routes of configs and modes, for one subject or for all.
#include <algorithm>
#include <array>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "registry/routes/routes.h"

namespace quorate::routes {
namespace {

constexpr auto kCompatibilityLevels =
    std::to_array<const char*>({"NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD",
                                "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"});
constexpr auto kPolicies = std::to_array<const char*>({"STRICT", "LENIENT"});
constexpr auto kModes =
    std::to_array<const char*>({"READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT"});
// Confluent's registry acts on these, and ignores the fields that it does not know.
constexpr auto kUnsupportedConfigs = std::to_array<const char*>(
    {"aliasForDeks", "compatibilityGroup", "defaultMetadata", "defaultRuleSet", "overrideMetadata",
     "overrideRuleSet", "validateFields", "validateNewSchemas", "validateRules"});

// Some clients send every field that they know, with its default.
bool HasEffect(std::string_view json) {
  return json != "false" && json != "null" && json != "\"\"" && json != "{}";
}

template <typename Value>
Value InheritedConfig(const RegistryState& state, const std::string& subject,
                      std::optional<Value> SubjectConfig::*field, Value otherwise) {
  for (const SubjectConfig* config : {state.FindConfig(subject), state.FindConfig(kAllSubjects)}) {
    if (config != nullptr && config->*field) return *(config->*field);
  }
  return otherwise;
}

template <typename Names>
absl::StatusOr<std::string> OneOf(const Names& names, const std::optional<std::string>& value,
                                  std::string_view field, RegistryErrorCode code) {
  const std::string name = absl::AsciiStrToUpper(value.value_or(""));
  if (std::ranges::find(names, name) != names.end()) return name;
  return RegistryError(
      code, absl::StrFormat("The field '%s' must be one of %s", field, absl::StrJoin(names, ", ")));
}

std::string DescribeConfig(const RouteInput& in) {
  JsonObjectText body;
  const SubjectConfig* const own = in.state.FindConfig(in.subject);
  if (own != nullptr && !own->alias.empty()) body.Text("alias", own->alias);
  if (NormalizesByDefault(in.state, in.subject)) body.Flag("normalize", true);
  body.Text("compatibilityLevel", CompatibilityOf(in.state, in.subject));
  const auto policy =
      InheritedConfig<std::string>(in.state, in.subject, &SubjectConfig::policy, "");
  if (!policy.empty()) body.Text("compatibilityPolicy", policy);
  return body.Finish();
}

// An empty `name` removes the alias.
absl::StatusOr<std::string> AliasNamed(const RouteInput& in, const std::string& name,
                                       RegistryOutcome* outcome) {
  if (name.empty()) return name;
  if (in.subject.empty())
    return RegistryError(RegistryErrorCode::kUnprocessable, "Only a subject can be an alias");
  Q_ASSIGN_OR_RETURN(std::string subject, SubjectNamed(name));
  outcome->referenced_subjects.insert(subject);
  return subject;
}

// ERRORS: `code` if the subject has no setting of its own.
absl::Status CheckHasOwn(const RouteInput& in, const void* own, RegistryErrorCode code) {
  if (own != nullptr || in.subject.empty()) return absl::OkStatus();
  return RegistryError(code, absl::StrFormat("Subject '%s' has no setting of its own", in.subject));
}

}  // namespace

absl::StatusOr<JsonMembers> BodyOf(const RouteInput& in) {
  absl::StatusOr<JsonMembers> body = JsonMembers::Parse(in.body);
  if (body.ok()) return body;
  return RegistryError(
      in.body.empty() ? RegistryErrorCode::kUnprocessable : RegistryErrorCode::kBadRequest,
      "The body is not valid: " + std::string(body.status().message()));
}

std::string CompatibilityOf(const RegistryState& state, const std::string& subject) {
  return InheritedConfig<std::string>(state, subject, &SubjectConfig::compatibility, "BACKWARD");
}

bool NormalizesByDefault(const RegistryState& state, const std::string& subject) {
  return InheritedConfig(state, subject, &SubjectConfig::normalize, false);
}

CompatibilityPolicy PolicyOf(const RegistryState& state, const std::string& subject) {
  return InheritedConfig<std::string>(state, subject, &SubjectConfig::policy, "") == "LENIENT"
             ? CompatibilityPolicy::kLenient
             : CompatibilityPolicy::kStrict;
}

std::string ModeOf(const RegistryState& state, const std::string& subject) {
  const std::string* const global = state.FindMode(kAllSubjects);
  const std::string* const own = state.FindMode(subject);
  if (global != nullptr && (own == nullptr || *global == "READONLY_OVERRIDE")) return *global;
  return own != nullptr ? *own : "READWRITE";
}

absl::Status CheckWritable(const RouteInput& in) {
  const std::string mode = ModeOf(in.state, in.subject);
  if (mode == "READWRITE" || mode == "IMPORT") return absl::OkStatus();
  return RegistryError(
      RegistryErrorCode::kNotPermitted,
      absl::StrFormat("%s is in %s mode",
                      in.subject.empty() ? "The registry" : "Subject '" + in.subject + "'", mode));
}

absl::Status CheckConfigIsSupported(const RouteInput& in) {
  for (const std::string& subject : {in.subject, std::string(kAllSubjects)}) {
    const SubjectConfig* const config = in.state.FindConfig(subject);
    if (config == nullptr) continue;
    for (const char* const name : kUnsupportedConfigs) {
      const auto found = config->unknown_members.find(name);
      if (found == config->unknown_members.end() || !HasEffect(found->second)) continue;
      return RegistryError(
          RegistryErrorCode::kNotPermitted,
          absl::StrFormat(
              "Another registry has stored the config '%s' for %s, which this one "
              "cannot apply to a new schema. To do without it, DELETE /config%s and set "
              "the compatibility level again",
              name, subject.empty() ? "all subjects" : "this subject",
              subject.empty() ? "" : "/" + subject));
    }
  }
  return absl::OkStatus();
}

Body GetConfig(const RouteInput& in, RegistryOutcome*) {
  if (!in.Flag("defaultToGlobal")) {
    Q_RETURN_IF_ERROR(
        CheckHasOwn(in, in.state.FindConfig(in.subject), RegistryErrorCode::kNoSubjectConfig));
  }
  return DescribeConfig(in);
}

Body PutConfig(const RouteInput& in, RegistryOutcome* outcome) {
  Q_ASSIGN_OR_RETURN(JsonMembers body, BodyOf(in));
  std::optional<std::string> level = body.Text("compatibility");
  // Python's client sends back what it has read, under the name that the response has.
  if (!level) level = body.Text("compatibilityLevel");
  const std::optional<bool> normalize = body.Flag("normalize");
  const std::optional<std::string> alias = body.Text("alias");
  const std::string policy = body.Text("compatibilityPolicy").value_or("");
  if (!body.status().ok())
    return RegistryError(RegistryErrorCode::kUnprocessable, std::string(body.status().message()));
  const SubjectConfig* const before = in.state.FindConfig(in.subject);
  SubjectConfig config = before == nullptr ? SubjectConfig() : *before;
  JsonObjectText response;
  if (level || (!normalize && !alias && policy.empty())) {
    Q_ASSIGN_OR_RETURN(config.compatibility, OneOf(kCompatibilityLevels, level, "compatibility",
                                                   RegistryErrorCode::kInvalidCompatibility));
    response.Text("compatibility", *config.compatibility);
  }
  if (normalize) {
    config.normalize = normalize;
    response.Flag("normalize", *normalize);
  }
  if (!policy.empty()) {
    Q_ASSIGN_OR_RETURN(config.policy, OneOf(kPolicies, policy, "compatibilityPolicy",
                                            RegistryErrorCode::kInvalidCompatibility));
    response.Text("compatibilityPolicy", *config.policy);
  }
  if (alias) {
    Q_ASSIGN_OR_RETURN(config.alias, AliasNamed(in, *alias, outcome));
    if (!config.alias.empty()) response.Text("alias", config.alias);
  }
  for (const char* const name : kUnsupportedConfigs) {
    if (const auto json = body.Raw(name); json && HasEffect(*json)) {
      return RegistryError(RegistryErrorCode::kUnprocessable,
                           absl::StrFormat("The config '%s' is not supported", name));
    }
  }
  Q_RETURN_IF_ERROR(CheckWritable(in));
  outcome->records.push_back(ConfigRecord(in.subject, config));
  return response.Finish();
}

Body DeleteConfig(const RouteInput& in, RegistryOutcome* outcome) {
  if (!in.subject.empty() && in.state.FindConfig(in.subject) == nullptr)
    return SubjectNotFound(in.subject);
  Q_RETURN_IF_ERROR(CheckWritable(in));
  in.state.AddTombstones({SchemaKey::Type::kConfig, in.subject}, &outcome->records);
  return DescribeConfig(in);
}

Body GetMode(const RouteInput& in, RegistryOutcome*) {
  if (!in.Flag("defaultToGlobal")) {
    Q_RETURN_IF_ERROR(
        CheckHasOwn(in, in.state.FindMode(in.subject), RegistryErrorCode::kNoSubjectMode));
  }
  return JsonObjectText().Text("mode", ModeOf(in.state, in.subject)).Finish();
}

Body PutMode(const RouteInput& in, RegistryOutcome* outcome) {
  Q_ASSIGN_OR_RETURN(JsonMembers body, BodyOf(in));
  Q_ASSIGN_OR_RETURN(const std::string mode,
                     OneOf(kModes, body.Text("mode"), "mode", RegistryErrorCode::kInvalidMode));
  if (mode == "IMPORT") {
    outcome->needs_cluster_acl = true;  // All subjects share the IDs that an import chooses.
    const auto is_in_the_way = [&in](const auto& subject) {
      return subject.second && (in.subject.empty() || subject.first == in.subject);
    };
    if (!in.Flag("force") && ModeOf(in.state, in.subject) != mode &&
        std::ranges::any_of(in.state.Subjects(), is_in_the_way)) {
      return RegistryError(RegistryErrorCode::kNotPermitted,
                           "IMPORT mode needs force=true, because there are schemas already");
    }
  }
  outcome->records.push_back(ModeRecord(in.subject, mode));
  return JsonObjectText().Text("mode", mode).Finish();
}

Body DeleteMode(const RouteInput& in, RegistryOutcome* outcome) {
  const std::string* const mode = in.state.FindMode(in.subject);
  if (mode == nullptr && in.subject.empty()) return GetMode(in, outcome);
  if (mode == nullptr) return SubjectNotFound(in.subject);
  in.state.AddTombstones({SchemaKey::Type::kMode, in.subject}, &outcome->records);
  return JsonObjectText().Text("mode", *mode).Finish();
}

}  // namespace quorate::routes
