#include "client/blocking/aws/msk_tokens.h"

#include <re2/re2.h>

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "client/blocking/aws/credential_process.h"
#include "client/blocking/aws/signature.h"

namespace quorate {
namespace {

constexpr Millis kMskTokenLifetime{900'000};  // as with AWS's signers
constexpr Millis kCredentialProcessTimeout{60'000};
constexpr int kCredentialAttempts = 4;

class MskTokens final : public BearerTokenSource {
 public:
  MskTokens(CredentialProvider::Env env, std::string sts_region)
      : env_(std::move(env)), sts_region_(std::move(sts_region)) {}

  absl::StatusOr<BearerToken> Get(const std::string& brokers) override {
    absl::StatusOr<BearerToken> token = Sign(brokers);
    for (int i = 1; i < kCredentialAttempts && absl::IsUnavailable(token.status()); ++i)
      token = Sign(brokers);
    if (token.ok()) return token;
    return absl::UnauthenticatedError("IAM: " + std::string(token.status().message()));
  }

 private:
  absl::Status FindRegion(const std::string& brokers) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_) {
    if (RE2::PartialMatch(brokers, R"(\.kafka(?:-serverless)?\.([a-z0-9-]+)\.amazonaws\.com)",
                          &region_)) {
      return absl::OkStatus();
    }
    const AwsEnvironment environment(*env_.files, env_.variables);
    Q_RETURN_IF_ERROR(environment.Check());
    region_ = environment.Find({"AWS_REGION", "AWS_DEFAULT_REGION"}, "region");
    if (RE2::FullMatch(region_, "[a-z0-9-]+")) return absl::OkStatus();
    return absl::InvalidArgumentError(
        "the broker's host name has no AWS region; set AWS_REGION to a name such as eu-west-1");
  }

  absl::StatusOr<BearerToken> Sign(const std::string& brokers) {
    const MutexLock lock(&mu_);
    if (!credentials_.has_value()) {
      Q_RETURN_IF_ERROR(FindRegion(brokers));
      CredentialProvider::Env env = env_;
      env.region = sts_region_.empty() ? region_ : sts_region_;
      credentials_.emplace(std::move(env));
    }
    Q_ASSIGN_OR_RETURN(const AwsCredentials keys, credentials_->Get());
    const WallMillis now = env_.clock->WallNow();
    const AwsAction connect{"kafka." + region_ + ".amazonaws.com", region_, "kafka-cluster",
                            "kafka-cluster:Connect"};
    const std::string url = PresignedUrl(connect, keys, now, kMskTokenLifetime);
    WallMillis expiry_ms = now + kMskTokenLifetime.count();
    if (keys.expires_at > now) expiry_ms = std::min(expiry_ms, keys.expires_at);
    return BearerToken{absl::WebSafeBase64Escape(url + "&User-Agent=quorate"), expiry_ms};
  }

  const CredentialProvider::Env env_;
  const std::string sts_region_;  // empty: the cluster's
  Mutex mu_;
  std::string region_ ABSL_GUARDED_BY(mu_);
  std::optional<CredentialProvider> credentials_ ABSL_GUARDED_BY(mu_);  // from the first token on
};

// A misspelt option would choose another identity.
absl::Status CheckMskOptions(const JaasModule& login) {
  static const RE2 kKnown(
      "aws(ProfileName|StsRegion|DebugCreds|MaxRetries|MaxBackOffTimeMs|AddDefaultProviders|"
      "Role(Arn|SessionName|ExternalId|AccessKeyId|SecretAccessKey|SessionToken))");
  for (const auto& [name, value] : login.options) {
    if (!RE2::FullMatch(name, kKnown))
      return absl::InvalidArgumentError("the option " + Printable(name) + " is not supported");
    if (value.empty()) return absl::InvalidArgumentError(name + " is empty");
    if (name.starts_with("awsRole") && !login.options.contains("awsRoleArn"))
      return absl::InvalidArgumentError(name + " needs awsRoleArn");
  }
  if (login.options.contains("awsRoleAccessKeyId") !=
      login.options.contains("awsRoleSecretAccessKey"))
    return absl::InvalidArgumentError(
        "awsRoleAccessKeyId and awsRoleSecretAccessKey need each other");
  if (!login.options.contains("awsProfileName") || !login.options.contains("awsRoleArn"))
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      "awsProfileName and awsRoleArn choose different identities; keep one, or put the role into "
      "the profile");
}

}  // namespace

bool UsesMskIam(const ClientSettings& settings) {
  const std::string mechanism = settings.Value({"sasl.mechanism", "sasl.mechanisms"});
  const std::string handler =
      settings.Value({"sasl.login.callback.handler.class", "sasl.client.callback.handler.class"});
  return mechanism == "AWS_MSK_IAM" ||
         (mechanism == kOAuthBearer && handler.starts_with("software.amazon.msk.auth.iam."));
}

CredentialProvider::Env AwsOfProcess() {
  static auto* const kFiles = new PosixFileSystem();
  static const auto* const kClock = new PosixClock();
  return {
      .files = kFiles,
      .clock = kClock,
      .variables = AwsVariableOfProcess,
      .region = "",
      .ca_file = AwsEnvironment(*kFiles, AwsVariableOfProcess).Find({"AWS_CA_BUNDLE"}, "ca_bundle"),
      .send = std::bind_front(&HttpClient::Send, std::make_shared<HttpClient>()),
      .run = [](const std::string& command) {
        return RunCredentialProcess(command, kCredentialProcessTimeout, [] { return false; });
      }};
}

absl::StatusOr<std::shared_ptr<BearerTokenSource>> MskTokensOf(const JaasModule& login,
                                                               CredentialProvider::Env env) {
  Q_RETURN_IF_ERROR(CheckMskOptions(login));
  // The options take precedence over the variables that would choose other credentials.
  std::map<std::string, std::string> replaced;
  if (login.options.contains("awsProfileName")) {
    replaced = {{"AWS_PROFILE", login.Option("awsProfileName")},
                {"AWS_DEFAULT_PROFILE", ""},
                {"AWS_ACCESS_KEY_ID", ""},
                {"AWS_WEB_IDENTITY_TOKEN_FILE", ""}};
  } else if (login.options.contains("awsRoleAccessKeyId")) {
    replaced = {{"AWS_ACCESS_KEY_ID", login.Option("awsRoleAccessKeyId")},
                {"AWS_SECRET_ACCESS_KEY", login.Option("awsRoleSecretAccessKey")},
                {"AWS_SESSION_TOKEN", login.Option("awsRoleSessionToken")},
                {"AWS_SECURITY_TOKEN", ""}};
  }
  env.variables = [replaced, variables = std::move(env.variables)](const char* name) {
    return replaced.contains(name) ? replaced.at(name) : variables(name);
  };
  if (login.options.contains("awsRoleArn")) {
    const std::string session = login.Option("awsRoleSessionName");
    env.role = {login.Option("awsRoleArn"), session.empty() ? "quorate" : session,
                login.Option("awsRoleExternalId")};
  }
  return std::make_shared<MskTokens>(std::move(env), login.Option("awsStsRegion"));
}

}  // namespace quorate
