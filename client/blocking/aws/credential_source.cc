#include "client/blocking/aws/credential_source.h"

#include <re2/re2.h>

#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "base/printable.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

using SourceKind = CredentialSource::Kind;

constexpr char kDefaultSessionName[] = "quorate-backup";

absl::StatusOr<CredentialSource> SourceWith(AwsCredentials keys, const std::string& owner) {
  if (keys.secret_key.empty())
    return absl::InvalidArgumentError("no AWS credentials: " + owner +
                                      " has an access key id, but no secret access key");
  return CredentialSource{.keys = std::move(keys)};
}

absl::Status CheckServiceUrl(const std::string& url, const char* variable) {
  if (RE2::FullMatch(url, R"(https?://[\w.:\[\]-]+(/[!-~]*)?)")) return absl::OkStatus();
  return absl::InvalidArgumentError(std::string(variable) + " must be an http or https URL");
}

// The token goes without encryption only to this machine, or to the agent of ECS or EKS.
bool IsContainerEndpoint(const std::string& url) {
  return RE2::FullMatch(url, R"((https://[\w.\[\]:-]+|http://(localhost|127(\.\d{1,3}){3}|\[::1\]|)"
                             R"(169\.254\.170\.23?|\[fd00:ec2::23\])(:\d+)?)(/[!-~]*)?)");
}

absl::Status BadProfile(const std::string& name, const std::string& why) {
  return absl::InvalidArgumentError(
      absl::StrFormat("the AWS profile [%s] %s", Printable(name), Printable(why)));
}

absl::Status UnsupportedInProfile(const std::string& name, const char* key) {
  return BadProfile(name, absl::StrFormat("uses %s, which is not supported; use another profile "
                                          "with the setting credential_process = aws configure "
                                          "export-credentials --profile %s",
                                          key, ShellWord(name)));
}

absl::StatusOr<AwsRole> RoleOfProfile(const std::string& name, const AwsSection& profile) {
  AwsRole role{SettingOf(profile, "role_arn"), SettingOf(profile, "role_session_name"),
               SettingOf(profile, "external_id")};
  if (role.session_name.empty()) role.session_name = kDefaultSessionName;
  if (role.arn.empty()) return BadProfile(name, "needs a role_arn");
  if (!SettingOf(profile, "mfa_serial").empty()) return UnsupportedInProfile(name, "mfa_serial");
  const std::string duration = SettingOf(profile, "duration_seconds");
  if (!duration.empty() &&
      (!absl::SimpleAtoi(duration, &role.duration_seconds) || role.duration_seconds <= 0))
    return BadProfile(name, "needs a positive integer as its duration_seconds");
  return role;
}

// Skipping such a setting would choose another identity.
absl::Status CheckIdentityHasValues(const std::string& name, const AwsSection& profile) {
  for (const char* const key :
       {"role_arn", "source_profile", "credential_source", "web_identity_token_file",
        "credential_process", "aws_access_key_id"}) {
    if (profile.contains(key) && profile.at(key).empty())
      return BadProfile(name, absl::StrFormat("has no value for %s", key));
  }
  return absl::OkStatus();
}

// Follows the settings from one profile to the next.
class SourceFinder {
 public:
  explicit SourceFinder(const AwsEnvironment& environment) : environment_(environment) {}

  absl::StatusOr<CredentialSource> Find() {
    if (!Variable("AWS_ACCESS_KEY_ID").empty()) return OfVariables();
    if (!Variable("AWS_WEB_IDENTITY_TOKEN_FILE").empty()) return WebIdentityOfVariables();
    if (environment_.files().profiles.contains(environment_.profile_name())) {
      Q_ASSIGN_OR_RETURN(MaybeSource source, OfProfile(environment_.profile_name()));
      if (source) return *std::move(source);
    }
    // The next source would be another identity than the one that the user has chosen.
    if (const std::string& path = environment_.files().unreadable_file; !path.empty())
      return absl::InvalidArgumentError("no AWS credentials: " + path + " cannot be read");
    return ContainerUrl().empty() ? OfInstance() : OfContainer();
  }

 private:
  using MaybeSource = std::optional<CredentialSource>;

  std::string Variable(const char* name) const { return environment_.Find({name}); }

  absl::StatusOr<CredentialSource> OfVariables() const {
    return SourceWith({Variable("AWS_ACCESS_KEY_ID"), Variable("AWS_SECRET_ACCESS_KEY"),
                       environment_.Find({"AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN"})},
                      "the environment");
  }

  absl::StatusOr<CredentialSource> WebIdentityOfVariables() const {
    const auto profile = environment_.files().profiles.find(environment_.profile_name());
    // botocore assumes the profile's role, and the SDK for Go that of the variables.
    if (profile != environment_.files().profiles.end() && profile->second.contains("role_arn") &&
        !profile->second.contains("web_identity_token_file")) {
      return BadProfile(profile->first,
                        "has a role_arn while AWS_WEB_IDENTITY_TOKEN_FILE is set, and the AWS SDKs "
                        "disagree on which one counts; unset the variable to use the profile");
    }
    CredentialSource source{
        .kind = SourceKind::kWebIdentity,
        .token_file = Variable("AWS_WEB_IDENTITY_TOKEN_FILE"),
        .role = {Variable("AWS_ROLE_ARN"),
                 environment_.Find({"AWS_ROLE_SESSION_NAME"}, "role_session_name")}};
    if (source.role.session_name.empty()) source.role.session_name = kDefaultSessionName;
    if (!source.role.arn.empty()) return source;
    return absl::InvalidArgumentError("a web identity token needs a role; set AWS_ROLE_ARN");
  }

  // With the token file of the chosen profile, only botocore lets the variables take precedence.
  absl::Status ApplyRoleVariables(const std::string& name, const AwsSection& profile,
                                  AwsRole* role) const {
    for (const auto& [variable, key] : {std::pair("AWS_ROLE_ARN", "role_arn"),
                                        std::pair("AWS_ROLE_SESSION_NAME", "role_session_name")}) {
      const std::string own = SettingOf(profile, key);
      if (own.empty() || environment_.Find({variable}, key) == own) continue;
      return BadProfile(name, absl::StrFormat("has another %s than %s, and the AWS SDKs disagree "
                                              "on which one counts; remove one",
                                              key, variable));
    }
    if (std::string session = Variable("AWS_ROLE_SESSION_NAME"); !session.empty())
      role->session_name = std::move(session);
    return absl::OkStatus();
  }

  // nullopt if the profile says nothing about credentials.
  absl::StatusOr<MaybeSource> OfProfile(const std::string& name) {
    const AwsSection& profile = environment_.files().profiles.at(name);
    Q_RETURN_IF_ERROR(environment_.CheckProfile(name));
    Q_RETURN_IF_ERROR(CheckIdentityHasValues(name, profile));
    const bool is_chosen = visited_.empty();
    // As the source of a role, a profile gives its keys, even if it has a role of its own.
    const bool gives_keys = !is_chosen && profile.contains("aws_access_key_id");
    if (!visited_.insert(name).second && !gives_keys)
      return BadProfile(name, "is its own source_profile, directly or not");
    if (profile.contains("web_identity_token_file")) {
      Q_ASSIGN_OR_RETURN(AwsRole role, RoleOfProfile(name, profile));
      if (is_chosen) Q_RETURN_IF_ERROR(ApplyRoleVariables(name, profile, &role));
      return MaybeSource({.kind = SourceKind::kWebIdentity,
                          .token_file = profile.at("web_identity_token_file"),
                          .role = std::move(role)});
    }
    if (gives_keys || !profile.contains("role_arn")) return OwnOfProfile(name, profile);
    Q_ASSIGN_OR_RETURN(AwsRole role, RoleOfProfile(name, profile));
    Q_ASSIGN_OR_RETURN(MaybeSource source, SourceOfRole(name, profile));
    if (!source) return BadProfile(name, "has a role_arn, but no source with credentials");
    source->assumed_roles.push_back(std::move(role));
    return source;
  }

  absl::StatusOr<MaybeSource> OwnOfProfile(const std::string& name,
                                           const AwsSection& profile) const {
    if (!environment_.files().with_stored_keys.contains(name)) {
      for (const char* const key : {"sso_session", "sso_start_url", "login_session"}) {
        if (!SettingOf(profile, key).empty()) return UnsupportedInProfile(name, key);
      }
      if (profile.contains("credential_process")) {
        return MaybeSource(
            {.kind = SourceKind::kProcess, .command = profile.at("credential_process")});
      }
    }
    if (!profile.contains("aws_access_key_id")) return MaybeSource();
    std::string token = SettingOf(profile, "aws_session_token");
    if (token.empty()) token = SettingOf(profile, "aws_security_token");
    return SourceWith(
        {profile.at("aws_access_key_id"), SettingOf(profile, "aws_secret_access_key"), token},
        "the profile");
  }

  absl::StatusOr<MaybeSource> SourceOfRole(const std::string& name, const AwsSection& profile) {
    const std::string other = SettingOf(profile, "source_profile");
    const std::string kind = SettingOf(profile, "credential_source");
    if (!other.empty() && !kind.empty())
      return BadProfile(name, "has both source_profile and credential_source");
    if (!other.empty()) {
      if (environment_.files().profiles.contains(other)) return OfProfile(other);
      return BadProfile(name, "has the source_profile [" + other + "], which does not exist");
    }
    if (kind.empty()) return OwnOfProfile(name, profile);
    // Keys in the variables would have taken precedence over the profile.
    if (absl::EqualsIgnoreCase(kind, "Environment")) return MaybeSource();
    if (absl::EqualsIgnoreCase(kind, "Ec2InstanceMetadata")) return OfInstance();
    if (!absl::EqualsIgnoreCase(kind, "EcsContainer")) {
      return BadProfile(
          name, "needs Environment, Ec2InstanceMetadata or EcsContainer as its credential_source");
    }
    if (ContainerUrl().empty()) return MaybeSource();
    return OfContainer();
  }

  std::string ContainerUrl() const {
    const std::string relative = Variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    return relative.empty() ? Variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")
                            : "http://169.254.170.2" + relative;
  }

  absl::StatusOr<CredentialSource> OfContainer() const {
    if (!IsContainerEndpoint(ContainerUrl()))
      return absl::InvalidArgumentError(
          "AWS_CONTAINER_CREDENTIALS_FULL_URI must use https, or name loopback or the agent of ECS "
          "or EKS; AWS_CONTAINER_CREDENTIALS_RELATIVE_URI must be a path");
    return CredentialSource{.kind = SourceKind::kContainer,
                            .url = ContainerUrl(),
                            .token_file = Variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"),
                            .token = Variable("AWS_CONTAINER_AUTHORIZATION_TOKEN")};
  }

  absl::StatusOr<CredentialSource> OfInstance() const {
    if (absl::EqualsIgnoreCase(Variable("AWS_EC2_METADATA_DISABLED"), "true"))
      return environment_.NoCredentials();
    CredentialSource source{.kind = SourceKind::kInstance};
    Q_ASSIGN_OR_RETURN(
        const std::string mode,
        environment_.FindOneOf({"AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE"},
                               "ec2_metadata_service_endpoint_mode", {"ipv4", "ipv6"}));
    source.url =
        environment_.Find({"AWS_EC2_METADATA_SERVICE_ENDPOINT"}, "ec2_metadata_service_endpoint");
    if (source.url.empty())
      source.url = mode == "ipv6" ? "http://[fd00:ec2::254]" : "http://169.254.169.254";
    Q_RETURN_IF_ERROR(CheckServiceUrl(source.url, "AWS_EC2_METADATA_SERVICE_ENDPOINT"));
    source.url = std::string(absl::StripSuffix(source.url, "/"));
    Q_ASSIGN_OR_RETURN(source.needs_session, environment_.FindFlag({"AWS_EC2_METADATA_V1_DISABLED"},
                                                                   "ec2_metadata_v1_disabled"));
    Q_ASSIGN_OR_RETURN(
        source.timeout_seconds,
        environment_.FindCount({"AWS_METADATA_SERVICE_TIMEOUT"}, "metadata_service_timeout"));
    Q_ASSIGN_OR_RETURN(source.attempts,
                       environment_.FindCount({"AWS_METADATA_SERVICE_NUM_ATTEMPTS"},
                                              "metadata_service_num_attempts"));
    return source;
  }

  const AwsEnvironment& environment_;
  std::set<std::string> visited_;  // profiles
};

}  // namespace

absl::StatusOr<CredentialSource> FindCredentialSource(const AwsEnvironment& environment,
                                                      const std::string& region,
                                                      const std::optional<AwsRole>& last_role) {
  Q_RETURN_IF_ERROR(environment.Check());
  Q_ASSIGN_OR_RETURN(CredentialSource source, SourceFinder(environment).Find());
  if (last_role.has_value()) source.assumed_roles.push_back(*last_role);
  if (source.kind != SourceKind::kWebIdentity && source.assumed_roles.empty()) return source;
  Q_ASSIGN_OR_RETURN(source.sts_url, environment.FindEndpoint("sts"));
  Q_ASSIGN_OR_RETURN(const AwsHostVariant variant, environment.FindHostVariant());
  if (source.sts_url.empty()) source.sts_url = StsUrlIn(region, variant);
  Q_RETURN_IF_ERROR(CheckServiceUrl(source.sts_url, "AWS_ENDPOINT_URL_STS"));
  Q_RETURN_IF_ERROR(environment.CheckProxyFor(source.sts_url));
  source.sts_may_use_proxy = !environment.BypassesProxy(source.sts_url);
  return source;
}

}  // namespace quorate
