#include "client/blocking/aws/credential_provider.h"

#include <re2/re2.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "base/check.h"
#include "base/json_parse.h"
#include "base/status_macros.h"
#include "client/blocking/aws/signature.h"
#include "client/blocking/aws/xml_element.h"
#include "security/keys/machine_trust.h"
#include "security/keys/sealing.h"

namespace quorate {
namespace {

constexpr Millis kRefreshRetry{10'000};
// Elsewhere than on EC2, nothing responds at the metadata service's address.
constexpr int kMaxProbes = 3;

absl::Status CheckSourceStatus(const std::string& name, const IncomingResponse& response) {
  if (response.status == 200) return absl::OkStatus();
  std::string code = XmlElement(response.body, "Code");
  if (!RE2::FullMatch(code, R"(\w{1,64})")) code.clear();
  // STS reports a failed call to the issuer with 400, and the SDKs retry both of its codes.
  const bool is_temporary = response.status >= 500 || response.status == 429 ||
                            response.status == 408 || response.status == 409 ||
                            code.starts_with("Throttling") || code == "IDPCommunicationError" ||
                            code == "InvalidIdentityToken";
  return absl::Status(
      is_temporary ? absl::StatusCode::kUnavailable : absl::StatusCode::kFailedPrecondition,
      absl::StrFormat("no AWS credentials from %s: HTTP status %d%s%s", name, response.status,
                      code.empty() ? "" : " ", code));
}

absl::StatusOr<AwsCredentials> WithExpiration(AwsCredentials credentials, const std::string& time,
                                              const std::string& name) {
  if (credentials.access_key.empty() || credentials.secret_key.empty())
    return absl::FailedPreconditionError("no AWS credentials from " + name +
                                         ": AccessKeyId or SecretAccessKey is missing");
  if (time.empty()) return credentials;
  absl::Time parsed;
  if (!absl::ParseTime(absl::RFC3339_full, time, &parsed, nullptr))
    return absl::FailedPreconditionError("no AWS credentials from " + name +
                                         ": Expiration is not a time as in RFC 3339");
  credentials.expires_at = absl::ToUnixMillis(parsed);
  return credentials;
}

absl::StatusOr<AwsCredentials> CredentialsInJson(const std::string& text, const std::string& name) {
  const auto object = ParseJson(text);
  if (!object.is_object())
    return absl::FailedPreconditionError("no AWS credentials from " + name + ": expected JSON");
  const auto field = [&object](const char* key) {
    const auto found = object.find(key);
    return found != object.end() && found->is_string() ? found->get<std::string>() : "";
  };
  const std::string token = field(object.contains("SessionToken") ? "SessionToken" : "Token");
  return WithExpiration({field("AccessKeyId"), field("SecretAccessKey"), token},
                        field("Expiration"), name);
}

absl::StatusOr<std::string> ReadTokenFile(FileSystem& files, const std::string& path) {
  const absl::StatusOr<std::string> text = files.ReadFile(path, 1 << 20);
  if (!text.ok())
    return absl::FailedPreconditionError("no AWS credentials: " +
                                         std::string(text.status().message()));
  std::string token(absl::StripAsciiWhitespace(*text));
  // An agent may be replacing it.
  if (token.empty()) return absl::UnavailableError("no AWS credentials: " + path + " is empty");
  return token;
}

// A line break would begin another header.
bool FitsInHeader(const std::string& text) { return RE2::FullMatch(text, "[ -~]*"); }

absl::Status CheckSignable(const AwsCredentials& credentials) {
  if (RE2::FullMatch(credentials.access_key + credentials.session_token, "[!-~]+"))
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      "the AWS access key or session token contains spaces or control characters");
}

std::string StsForm(const char* action, const AwsRole& role) {
  std::string form =
      absl::StrFormat("Action=%s&Version=2011-06-15&RoleArn=%s&RoleSessionName=%s", action,
                      EncodeForAws(role.arn, false), EncodeForAws(role.session_name, false));
  if (role.duration_seconds > 0)
    absl::StrAppendFormat(&form, "&DurationSeconds=%d", role.duration_seconds);
  return form;
}

}  // namespace

absl::StatusOr<AwsCredentials> CredentialProvider::Get() {
  const MutexLock lock(&mu_);
  const WallMillis now = env_.clock->WallNow();
  if (current_ && now < refresh_at_) return *current_;
  const absl::Status status = Refresh();
  if (!status.ok()) {
    if (!current_ || now >= current_->expires_at) return status;
    refresh_at_ = std::min(now + kRefreshRetry.count(), current_->expires_at);
  }
  return *current_;
}

absl::StatusOr<bool> CredentialProvider::Replace(const AwsCredentials& used) {
  const MutexLock lock(&mu_);
  QCHECK(current_.has_value());
  if (*current_ == used) Q_RETURN_IF_ERROR(Refresh());
  return *current_ != used;
}

absl::Status CredentialProvider::Refresh() {
  Q_ASSIGN_OR_RETURN(AwsCredentials fresh, Fetch());
  Q_RETURN_IF_ERROR(CheckSignable(fresh));
  const WallMillis now = env_.clock->WallNow();
  const int64_t left = fresh.expires_at - now;
  // If they seem expired, AWS's clock decides.
  const int64_t usable =
      left <= 0 ? kRefreshRetry.count() : std::max(left - kRefreshAhead.count(), left / 2);
  refresh_at_ = fresh.expires_at == 0 ? INT64_MAX : now + usable;
  QCHECK_GE(refresh_at_, now);
  current_ = std::move(fresh);
  return absl::OkStatus();
}

absl::StatusOr<AwsCredentials> CredentialProvider::Fetch() {
  const AwsEnvironment environment(*env_.files, env_.variables);
  absl::StatusOr<CredentialSource> found =
      FindCredentialSource(environment, env_.region, env_.role);
  if (!source_) Q_RETURN_IF_ERROR(found.status());
  // A command keeps its identity, whatever files appear meanwhile.
  if (!source_ || (found.ok() && found->kind == source_->kind &&
                   found->assumed_roles == source_->assumed_roles))
    source_ = *std::move(found);
  const CredentialSource& source = *source_;
  Q_ASSIGN_OR_RETURN(AwsCredentials credentials, FromSource(source, environment));
  for (const AwsRole& role : source.assumed_roles) {
    Q_ASSIGN_OR_RETURN(credentials, AssumeRole(source, role, credentials));
  }
  return credentials;
}

absl::StatusOr<AwsCredentials> CredentialProvider::FromSource(const CredentialSource& source,
                                                              const AwsEnvironment& environment) {
  using enum CredentialSource::Kind;
  if (source.kind == kKeys) return source.keys;
  if (source.kind == kWebIdentity) return FromWebIdentity(source);
  if (source.kind == kContainer) return FromContainer(source);
  if (source.kind == kInstance) return FromInstance(source, environment);
  const absl::StatusOr<std::string> output = env_.run(source.command);
  // It has worked before.
  if (absl::IsFailedPrecondition(output.status()) && current_)
    return absl::UnavailableError(output.status().message());
  Q_RETURN_IF_ERROR(output.status());
  return CredentialsInJson(*output, "credential_process");
}

absl::StatusOr<IncomingResponse> CredentialProvider::Send(OutgoingRequest request) const {
  request.ca_file = env_.ca_file;
  if (request.ca_file.empty() && request.url.starts_with("https:")) {
    Q_ASSIGN_OR_RETURN(request.ca_file, MachineTrustFile(*env_.files));
  }
  return env_.send(request);
}

absl::StatusOr<AwsCredentials> CredentialProvider::FromWebIdentity(
    const CredentialSource& source) const {
  Q_ASSIGN_OR_RETURN(const std::string token, ReadTokenFile(*env_.files, source.token_file));
  return AskSts({.method = "POST",
                 .url = source.sts_url,
                 .name = "",
                 .headers = {"Expect:"},
                 .may_use_proxy = source.sts_may_use_proxy},
                StsForm("AssumeRoleWithWebIdentity", source.role) +
                    "&WebIdentityToken=" + EncodeForAws(token, false));
}

absl::StatusOr<AwsCredentials> CredentialProvider::AssumeRole(const CredentialSource& source,
                                                              const AwsRole& role,
                                                              const AwsCredentials& caller) const {
  Q_RETURN_IF_ERROR(CheckSignable(caller));
  std::string form = StsForm("AssumeRole", role);
  if (!role.external_id.empty()) form += "&ExternalId=" + EncodeForAws(role.external_id, false);
  // libcurl signs a streamed body only by this header.
  OutgoingRequest request{
      .method = "POST",
      .url = source.sts_url,
      .name = "",
      .headers = {"x-amz-content-sha256: " + absl::BytesToHexString(Sha256Of(form))},
      .signer = RequestSigner{env_.region, caller.access_key, caller.secret_key, "sts"},
      .may_use_proxy = source.sts_may_use_proxy};
  if (!caller.session_token.empty())
    request.headers.push_back("x-amz-security-token: " + caller.session_token);
  return AskSts(std::move(request), form);
}

absl::StatusOr<AwsCredentials> CredentialProvider::AskSts(OutgoingRequest request,
                                                          std::string_view form) const {
  const std::string name = request.name = "STS at " + request.url;
  request.headers.emplace_back("Content-Type: application/x-www-form-urlencoded");
  request.body = {&form, 1};
  Q_ASSIGN_OR_RETURN(const IncomingResponse response, Send(std::move(request)));
  Q_RETURN_IF_ERROR(CheckSourceStatus(name, response));
  const auto field = [&response](const char* key) { return XmlElement(response.body, key); };
  return WithExpiration({field("AccessKeyId"), field("SecretAccessKey"), field("SessionToken")},
                        field("Expiration"), name);
}

absl::StatusOr<AwsCredentials> CredentialProvider::FromContainer(
    const CredentialSource& source) const {
  OutgoingRequest request{.method = "GET",
                          .url = source.url,
                          .name = "the container credentials endpoint",
                          .may_use_proxy = source.url.starts_with("https:"),
                          .stall_timeout = Millis(5000)};
  std::string token = source.token;
  if (!source.token_file.empty()) {
    Q_ASSIGN_OR_RETURN(token, ReadTokenFile(*env_.files, source.token_file));
  }
  if (!FitsInHeader(token))
    return absl::InvalidArgumentError("the container's authorization token has control characters");
  if (!token.empty()) request.headers.push_back("Authorization: " + token);
  Q_ASSIGN_OR_RETURN(const IncomingResponse response, Send(request));
  Q_RETURN_IF_ERROR(CheckSourceStatus(request.name, response));
  return CredentialsInJson(response.body, request.name);
}

absl::Status CredentialProvider::CountFailedProbe(const absl::Status& why,
                                                  const CredentialSource& source,
                                                  const AwsEnvironment& environment) {
  if (!absl::IsUnavailable(why) || is_on_instance_ ||
      ++unanswered_probes_ < (source.attempts > 0 ? source.attempts : kMaxProbes))
    return why;
  return absl::InvalidArgumentError(
      std::string(environment.NoCredentials().message()) +
      ". The instance metadata service issues no token; from a container on EC2, it needs a hop "
      "limit of 2");
}

absl::StatusOr<AwsCredentials> CredentialProvider::FromInstance(const CredentialSource& source,
                                                                const AwsEnvironment& environment) {
  const int usual_seconds = is_on_instance_ ? 5 : 1;
  OutgoingRequest request{
      .method = "PUT",
      .url = source.url + "/latest/api/token",
      .name = "the instance metadata service",
      .headers = {"X-aws-ec2-metadata-token-ttl-seconds: 300", "Expect:"},
      .may_use_proxy = false,
      .stall_timeout =
          Millis(1000) * (source.timeout_seconds > 0 ? source.timeout_seconds : usual_seconds)};
  const absl::StatusOr<IncomingResponse> session = Send(request);
  request.headers.clear();
  if (!session.ok()) {
    // With a hop limit of 1, only this response does not reach a container.
    if (source.needs_session || !absl::IsUnavailable(session.status()))
      return CountFailedProbe(session.status(), source, environment);
  } else if (session->status == 403 || session->status == 404 || session->status == 405) {
    if (source.needs_session) return environment.NoCredentials();
  } else {
    is_on_instance_ = true;
    const absl::Status granted = CheckSourceStatus(request.name, *session);
    // Other clouds have another service at this address.
    if (absl::IsFailedPrecondition(granted) || (granted.ok() && !FitsInHeader(session->body)))
      return environment.NoCredentials();
    Q_RETURN_IF_ERROR(granted);
    request.headers = {"X-aws-ec2-metadata-token: " + session->body};
  }
  request.method = "GET";
  request.url = source.url + "/latest/meta-data/iam/security-credentials/";
  absl::StatusOr<IncomingResponse> roles = Send(request);
  if (roles.ok() && roles->status == 401)
    roles = absl::UnavailableError(request.name + " requires a token, and has issued none");
  if (!roles.ok()) return CountFailedProbe(roles.status(), source, environment);
  is_on_instance_ = true;
  const absl::Status listed = CheckSourceStatus(request.name, *roles);
  if (roles->status == 404 || (request.headers.empty() && absl::IsFailedPrecondition(listed)))
    return environment.NoCredentials();
  Q_RETURN_IF_ERROR(listed);
  std::string role;
  RE2::PartialMatch(roles->body, R"(^([\w+=,.@-]+))", &role);
  request.url += role;
  Q_ASSIGN_OR_RETURN(const IncomingResponse response, Send(request));
  Q_RETURN_IF_ERROR(CheckSourceStatus(request.name, response));
  return CredentialsInJson(response.body, request.name);
}

}  // namespace quorate
