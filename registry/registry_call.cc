#include "registry/registry_call.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "metadata/schema_registry.h"
#include "metadata/topic_name.h"
#include "registry/routes/routes.h"

namespace quorate {

// One method and path.
struct RegistryRoute {
  std::string_view method;
  std::string_view path;  // S is a subject, V a version, and I an ID
  // On the subject or ID. Without either, all clients may read, and a change needs the cluster's.
  AclOperation operation;
  routes::Handler* handler;
};

namespace {

constexpr size_t kMaxSubjectBytes = 1024;
constexpr AclOperation kToRead = AclOperation::kDescribe;
constexpr AclOperation kToAlter = AclOperation::kAlterConfigs;

constexpr auto kRegistryRoutes = std::to_array<RegistryRoute>({
    {"GET", "", kToRead, routes::GetRoot},
    {"GET", "schemas/types", kToRead, routes::ListTypes},
    {"GET", "schemas/ids/I", kToRead, routes::GetSchema},
    {"GET", "schemas/ids/I/schema", kToRead, routes::GetSchemaText},
    {"GET", "schemas/ids/I/subjects", kToRead, routes::ListSubjectsOfId},
    {"GET", "schemas/ids/I/versions", kToRead, routes::ListVersionsOfId},
    {"GET", "subjects", kToRead, routes::ListSubjects},
    {"POST", "subjects/S", kToRead, routes::LookUpSchema},
    {"DELETE", "subjects/S", kToAlter, routes::DeleteSubject},
    {"GET", "subjects/S/versions", kToRead, routes::ListVersions},
    {"POST", "subjects/S/versions", AclOperation::kWrite, routes::Register},
    {"GET", "subjects/S/versions/V", kToRead, routes::GetVersion},
    {"DELETE", "subjects/S/versions/V", kToAlter, routes::DeleteVersion},
    {"GET", "subjects/S/versions/V/schema", kToRead, routes::GetVersionText},
    {"GET", "subjects/S/versions/V/referencedby", kToRead, routes::ListReferrers},
    {"POST", "compatibility/subjects/S/versions", kToRead, routes::TestCompatibility},
    {"POST", "compatibility/subjects/S/versions/V", kToRead, routes::TestCompatibility},
    {"GET", "config", kToRead, routes::GetConfig},
    {"PUT", "config", kToAlter, routes::PutConfig},
    {"DELETE", "config", kToAlter, routes::DeleteConfig},
    {"GET", "config/S", kToRead, routes::GetConfig},
    {"PUT", "config/S", kToAlter, routes::PutConfig},
    {"DELETE", "config/S", kToAlter, routes::DeleteConfig},
    {"GET", "mode", kToRead, routes::GetMode},
    {"PUT", "mode", kToAlter, routes::PutMode},
    {"GET", "mode/S", kToRead, routes::GetMode},
    {"PUT", "mode/S", kToAlter, routes::PutMode},
    {"DELETE", "mode/S", kToAlter, routes::DeleteMode},
});

std::vector<std::string> SegmentsOf(std::string_view path) {
  return absl::StrSplit(std::string(path), '/', absl::SkipEmpty());
}

bool MatchesRoute(const RegistryRoute& route, const std::vector<std::string>& segments) {
  return std::ranges::equal(SegmentsOf(route.path), segments,
                            [](const std::string& expected, const std::string& segment) {
                              return expected.size() == 1 || expected == segment;
                            });
}

// A percent sign without two hexadecimal digits stands for itself.
std::string PercentDecoded(const std::string& text, bool plus_is_space) {
  const auto is_hex = [&](size_t at) {
    return at < text.size() && absl::ascii_isxdigit(static_cast<unsigned char>(text[at]));
  };
  std::string decoded;
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '%' && is_hex(at + 1) && is_hex(at + 2)) {
      decoded += absl::HexStringToBytes(text.substr(at + 1, 2));
      at += 2;
    } else {
      decoded += plus_is_space && text[at] == '+' ? ' ' : text[at];
    }
  }
  return decoded;
}

absl::StatusOr<std::string> SubjectNamed(std::string name) {
  if (name.starts_with(":.:")) name.erase(0, 3);  // the default context
  const auto invalid = [](std::string_view why) {
    return RegistryError(RegistryErrorCode::kInvalidSubject,
                         absl::StrFormat("Invalid subject: %s", why));
  };
  if (name.starts_with(":.") || name.starts_with(":*:"))
    return invalid("contexts are not supported");
  if (name.empty() || name.size() > kMaxSubjectBytes)
    return invalid(absl::StrFormat("its name must have 1 to %d bytes", kMaxSubjectBytes));
  if (!IsUtf8(name) || std::ranges::any_of(name, [](char c) {
        return absl::ascii_iscntrl(static_cast<unsigned char>(c));
      }))
    return invalid("its name must be UTF-8 without control characters");
  return name;
}

absl::Status CheckSubjectAcl(const RegistryAcls& acls, AclOperation operation,
                             std::string_view subject) {
  return acls.check(operation, ResourceType::kTopic, AclTopicOf(subject));
}

}  // namespace

std::string_view AclTopicOf(std::string_view subject) {
  for (const std::string_view suffix : {"-key", "-value"}) {
    if (!subject.ends_with(suffix)) continue;
    const std::string_view topic = subject.substr(0, subject.size() - suffix.size());
    if (TopicNameFault(topic).empty()) return topic;
  }
  return kSchemasTopic;
}

absl::Status RegistryOutcome::Authorize(const RegistryAcls& acls) const {
  for (const std::string& subject : referenced_subjects)
    Q_RETURN_IF_ERROR(CheckSubjectAcl(acls, kToRead, subject));
  return needs_cluster_acl ? acls.check(kToAlter, ResourceType::kCluster, kClusterName)
                           : absl::OkStatus();
}

std::string RouteInput::Text(const std::string& parameter) const {
  const auto found = parameters.find(parameter);
  return found == parameters.end() ? "" : found->second;
}

bool RouteInput::Flag(const std::string& parameter) const {
  return absl::EqualsIgnoreCase(Text(parameter), "true");
}

absl::StatusOr<RegistryCall> RegistryCall::Parse(RegistryRequest request) {
  if (request.body.size() > kMaxRegistryBodyBytes)
    return RegistryError(RegistryErrorCode::kBodyTooLarge, "The body is larger than 1 MB");
  const std::pair<std::string, std::string> target =
      absl::StrSplit(request.target, absl::MaxSplits('?', 1));
  const std::vector<std::string> segments = SegmentsOf(target.first);
  RegistryCall call;
  bool has_path = false;
  for (const RegistryRoute& route : kRegistryRoutes) {
    if (!MatchesRoute(route, segments)) continue;
    has_path = true;
    if (route.method == request.method) call.route_ = &route;
  }
  if (!has_path) return RegistryError(RegistryErrorCode::kNoSuchRoute, "HTTP 404 Not Found");
  if (call.route_ == nullptr)
    return RegistryError(RegistryErrorCode::kMethodNotAllowed, "HTTP 405 Method Not Allowed");
  Q_RETURN_IF_ERROR(call.ReadPathValues(segments));
  for (const absl::string_view parameter : absl::StrSplit(target.second, '&', absl::SkipEmpty())) {
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(parameter, absl::MaxSplits('=', 1));
    call.parameters_.emplace(parts.first, PercentDecoded(parts.second, /*plus_is_space=*/true));
  }
  call.body_ = std::move(request.body);
  return call;
}

absl::Status RegistryCall::ReadPathValues(const std::vector<std::string>& segments) {
  const std::vector<std::string> expected = SegmentsOf(route_->path);
  QCHECK_EQ(expected.size(), segments.size());
  // A compatibility test without a version follows the subject's level.
  if (!absl::StrContains(std::string(route_->path), 'V')) number_ = 0;
  for (size_t i = 0; i < segments.size(); ++i) {
    const std::string value = PercentDecoded(segments[i], /*plus_is_space=*/false);
    if (expected[i] == "S") {
      Q_ASSIGN_OR_RETURN(subject_, SubjectNamed(value));
    } else if (expected[i] == "I" && !absl::SimpleAtoi(value, &number_)) {
      return RegistryError(RegistryErrorCode::kNoSuchRoute, "HTTP 404 Not Found");
    } else if (expected[i] == "V" && !absl::EqualsIgnoreCase(value, "latest") &&
               (!absl::SimpleAtoi(value, &number_) || number_ == 0 || number_ < kLatestVersion)) {
      return RegistryError(
          RegistryErrorCode::kInvalidVersion,
          absl::StrFormat("The version '%s' is neither a positive 32-bit integer nor 'latest'",
                          value));
    }
  }
  return absl::OkStatus();
}

bool RegistryCall::is_quick() const {
  const auto format = parameters_.find("format");
  const bool lists = route_->handler == routes::ListSubjects ||
                     route_->handler == routes::ListSubjectsOfId ||
                     route_->handler == routes::ListVersionsOfId;
  return route_->method == "GET" &&
         (lists || format == parameters_.end() || format->second != "serialized");
}

bool RegistryCall::may_write() const { return route_->operation != kToRead; }

absl::Status RegistryCall::Authorize(const RegistryState& state, const RegistryAcls& acls) const {
  if (!subject_.empty()) return CheckSubjectAcl(acls, route_->operation, subject_);
  if (route_->operation != kToRead)
    return acls.check(route_->operation, ResourceType::kCluster, kClusterName);
  if (!route_->path.starts_with("schemas/ids")) return absl::OkStatus();
  const SubjectVersion* const first = state.FindById(number_);
  if (first == nullptr) return absl::OkStatus();
  const SubjectVersion* const shown = state.FindById(number_, [&](const SubjectVersion& one) {
    return acls.shows_topic(AclTopicOf(one.subject));
  });
  if (CheckSubjectAcl(acls, kToRead, (shown != nullptr ? shown : first)->subject).ok())
    return absl::OkStatus();
  // The name of the subject would be news to this client.
  return RegistryError(
      RegistryErrorCode::kForbidden,
      absl::StrFormat("Schema %d needs Describe on the topic of one of its subjects", number_));
}

RegistryOutcome RegistryCall::Run(const RegistryState& state, int64_t first_id,
                                  const RegistryAcls* acls,
                                  const std::atomic<bool>* abandoned) const {
  QCHECK(acls != nullptr || !is_quick());
  const RouteInput input{
      state,
      subject_,
      number_,
      parameters_,
      body_,
      first_id,
      [acls](std::string_view subject) { return acls->shows_topic(AclTopicOf(subject)); },
      abandoned};
  RegistryOutcome outcome;
  routes::Body body = route_->handler(input, &outcome);
  QCHECK(outcome.records.empty() || may_write());
  if (input.is_abandoned())
    body = RegistryError(RegistryErrorCode::kTimeout, "Comparing the schemas takes too long");
  const bool has_succeeded = body.ok();
  if (has_succeeded) {
    outcome.response.body = *std::move(body);
  } else {
    outcome.response = ErrorResponse(body.status());
    outcome.is_timeless = false;
  }
  if (!has_succeeded || input.Flag(kDryRunParameter)) {
    outcome.records.clear();
    outcome.new_id.reset();
  }
  return outcome;
}

}  // namespace quorate
