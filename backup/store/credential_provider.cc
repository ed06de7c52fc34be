#include "backup/store/credential_provider.h"

#include <re2/re2.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "backup/store/s3_settings.h"
#include "backup/store/xml_element.h"
#include "base/check.h"
#include "base/json_parse.h"
#include "base/status_macros.h"
#include "security/keys/machine_trust.h"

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
      absl::StrFormat("no S3 credentials from %s: HTTP status %d%s%s", name, response.status,
                      code.empty() ? "" : " ", code));
}

absl::StatusOr<AwsCredentials> WithExpiration(AwsCredentials credentials, const std::string& time,
                                              const std::string& name) {
  if (credentials.access_key.empty() || credentials.secret_key.empty())
    return absl::FailedPreconditionError("no S3 credentials from " + name +
                                         ": AccessKeyId or SecretAccessKey is missing");
  if (time.empty()) return credentials;
  absl::Time parsed;
  if (!absl::ParseTime(absl::RFC3339_full, time, &parsed, nullptr))
    return absl::FailedPreconditionError("no S3 credentials from " + name +
                                         ": Expiration is not a time as in RFC 3339");
  credentials.expires_at = absl::ToUnixMillis(parsed);
  return credentials;
}

absl::StatusOr<AwsCredentials> CredentialsInJson(const std::string& text, const std::string& name) {
  const auto object = ParseJson(text);
  if (!object.is_object())
    return absl::FailedPreconditionError("no S3 credentials from " + name + ": expected JSON");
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
    return absl::FailedPreconditionError("no S3 credentials: " +
                                         std::string(text.status().message()));
  std::string token(absl::StripAsciiWhitespace(*text));
  // An agent may be replacing it.
  if (token.empty()) return absl::UnavailableError("no S3 credentials: " + path + " is empty");
  return token;
}

// A line break would begin another header.
bool FitsInHeader(const std::string& text) { return RE2::FullMatch(text, "[ -~]*"); }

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
  if (!RE2::FullMatch(fresh.access_key + fresh.session_token, "[!-~]+"))
    return absl::InvalidArgumentError(
        "the S3 access key or session token contains spaces or control characters");
  const WallMillis now = env_.clock->WallNow();
  const int64_t left = fresh.expires_at - now;
  // If they seem expired, S3's clock decides.
  const int64_t usable =
      left <= 0 ? kRefreshRetry.count() : std::max(left - kRefreshAhead.count(), left / 2);
  refresh_at_ = fresh.expires_at == 0 ? INT64_MAX : now + usable;
  QCHECK_GE(refresh_at_, now);
  current_ = std::move(fresh);
  return absl::OkStatus();
}

absl::StatusOr<AwsCredentials> CredentialProvider::Fetch() {
  using enum CredentialSource::Kind;
  const AwsEnvironment environment(*env_.files, env_.variables);
  absl::StatusOr<CredentialSource> found = environment.FindSource(env_.region);
  if (!source_) Q_RETURN_IF_ERROR(found.status());
  // A command keeps its identity, whatever files appear meanwhile.
  if (!source_ || (found.ok() && found->kind == source_->kind)) source_ = *std::move(found);
  const CredentialSource& source = *source_;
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
  const std::string form = absl::StrFormat(
      "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn=%s&RoleSessionName=%s&"
      "WebIdentityToken=%s",
      EncodeForS3(source.role, false), EncodeForS3(source.session_name, false),
      EncodeForS3(token, false));
  const std::string_view body = form;
  const std::string name = "STS at " + source.url;
  Q_ASSIGN_OR_RETURN(const IncomingResponse response,
                     Send({"POST",
                           source.url,
                           name,
                           {"Content-Type: application/x-www-form-urlencoded", "Expect:"},
                           {&body, 1}}));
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

absl::StatusOr<AwsCredentials> CredentialProvider::FromInstance(const CredentialSource& source,
                                                                const AwsEnvironment& environment) {
  OutgoingRequest request{.method = "PUT",
                          .url = source.url + "/latest/api/token",
                          .name = "the instance metadata service",
                          .headers = {"X-aws-ec2-metadata-token-ttl-seconds: 300", "Expect:"},
                          .may_use_proxy = false,
                          .stall_timeout = Millis(is_on_instance_ ? 5000 : 1000)};
  const absl::StatusOr<IncomingResponse> session = Send(request);
  if (absl::IsUnavailable(session.status()) && !is_on_instance_ &&
      ++unanswered_probes_ >= kMaxProbes)
    return absl::InvalidArgumentError(
        std::string(environment.NoCredentials().message()) +
        ". The instance metadata service does not respond; from a container on EC2, it needs a hop "
        "limit of 2");
  Q_RETURN_IF_ERROR(session.status());
  is_on_instance_ = true;
  const absl::Status granted = CheckSourceStatus(request.name, *session);
  // Other clouds have another service at this address.
  if (absl::IsFailedPrecondition(granted) || (granted.ok() && !FitsInHeader(session->body)))
    return environment.NoCredentials();
  Q_RETURN_IF_ERROR(granted);
  request.method = "GET";
  request.url = source.url + "/latest/meta-data/iam/security-credentials/";
  request.headers = {"X-aws-ec2-metadata-token: " + session->body};
  Q_ASSIGN_OR_RETURN(const IncomingResponse roles, Send(request));
  if (roles.status == 404) return environment.NoCredentials();
  Q_RETURN_IF_ERROR(CheckSourceStatus(request.name, roles));
  std::string role;
  RE2::PartialMatch(roles.body, R"(^([\w+=,.@-]+))", &role);
  request.url += role;
  Q_ASSIGN_OR_RETURN(const IncomingResponse response, Send(request));
  Q_RETURN_IF_ERROR(CheckSourceStatus(request.name, response));
  return CredentialsInJson(response.body, request.name);
}

}  // namespace quorate
