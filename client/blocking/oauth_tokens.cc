#include "client/blocking/oauth_tokens.h"

#include <re2/re2.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <thread>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/backoff.h"
#include "base/json_fields.h"
#include "base/json_parse.h"
#include "base/mutex.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "security/oauth/issuer_endpoint.h"
#include "security/oauth/jwt.h"

namespace quorate {
namespace {

constexpr const char* kTokenEndpointKey = "sasl.oauthbearer.token.endpoint.url";
constexpr Backoff kGrantBackoff{Millis(100), Millis(800)};
constexpr int kGrantAttempts = 5;

// The tokens of one endpoint. Threads that need a token wait for the same request.
class EndpointTokens final : public BearerTokenSource {
 public:
  EndpointTokens(IssuerRequest request, SaslExtensions extensions, const Clock* clock)
      : request_(std::move(request)), extensions_(std::move(extensions)), clock_(clock) {}

  absl::StatusOr<BearerToken> Get(const std::string& /*brokers*/) override {
    const MutexLock lock(&mu_);
    const WallMillis now = clock_->WallNow();
    if (now < renewal_ms_) return token_;
    if (const absl::StatusOr<BearerToken> fresh = Fetch(now); fresh.ok()) {
      token_ = *fresh;
    } else if (clock_->WallNow() >= token_.expiry_ms) {
      return absl::UnauthenticatedError(
          absl::StrFormat("%s yields no token (%s)", kTokenEndpointKey, fresh.status().message()));
    }
    if (is_grant()) renewal_ms_ = now + (token_.expiry_ms - now) / 2;
    return token_;
  }

 private:
  bool is_grant() const { return !request_.form.empty(); }

  // Retries temporary failures. All attempts share the timeout of one request.
  absl::StatusOr<std::string> CallWithRetries() const {
    PosixFileSystem files;
    IssuerRequest request = request_;
    const MonoTime deadline = clock_->Now() + request.timeout;
    for (int attempt = 1;; ++attempt) {
      const Micros backoff = kGrantBackoff.After(attempt);
      absl::StatusOr<std::string> body = CallIssuer(files, request);
      request.timeout = std::chrono::floor<Millis>(deadline - clock_->Now() - backoff);
      if (!absl::IsUnavailable(body.status()) || attempt == kGrantAttempts ||
          request.timeout <= Millis(0))
        return body;
      std::this_thread::sleep_for(backoff);
    }
  }

  absl::StatusOr<BearerToken> Fetch(WallMillis now) const {
    Q_ASSIGN_OR_RETURN(std::string text, CallWithRetries());
    double lifetime_s = 60;  // of an opaque token, unless the issuer states it
    if (is_grant()) {
      const auto response = ParseJson(text);
      JsonFields fields(response);
      fields.Read("access_token", &text);
      if (!fields.ok()) return absl::DataLossError(fields.error());
      fields.ReadOptional("expires_in", &lifetime_s);
    }
    absl::StripAsciiWhitespace(&text);
    const auto sent = ParseBearerMessage(FormatBearerMessage(text));
    if (!sent.ok() || sent->token != text) return absl::DataLossError("it is empty or malformed");
    const auto lifetime_ms = static_cast<int64_t>(std::clamp(lifetime_s, 1.0, 86'400.0) * 1000);
    return BearerToken{text, UnverifiedExpiryOf(text).value_or(now + lifetime_ms), extensions_};
  }

  const IssuerRequest request_;
  const SaslExtensions extensions_;
  const Clock* const clock_;
  Mutex mu_;
  BearerToken token_ ABSL_GUARDED_BY(mu_);
  WallMillis renewal_ms_ ABSL_GUARDED_BY(mu_) = 0;
};

std::string FormEncoded(std::string_view text) {
  std::string encoded;
  for (const char c : text) {
    const bool is_plain = absl::ascii_isalnum(c) || absl::StrContains("-._", c);
    encoded += is_plain ? std::string(1, c) : absl::StrFormat("%%%02X", static_cast<uint8_t>(c));
  }
  return encoded;
}

absl::Status CheckOAuthFlow(const ClientSettings& settings) {
  static const RE2 kBuiltIn(R"(|org\.apache\.kafka\.common\.security\.oauthbearer\.)"
                            R"(((secured\.)?OAuthBearerLoginCallbackHandler|)"
                            R"((Default|ClientCredentials|File)JwtRetriever))");
  for (const char* key :
       {"sasl.login.callback.handler.class", "sasl.oauthbearer.jwt.retriever.class",
        "sasl.oauthbearer.assertion.file", "sasl.oauthbearer.assertion.private.key.file"}) {
    if (RE2::FullMatch(settings.Value({key}), kBuiltIn)) continue;
    return absl::InvalidArgumentError(
        absl::StrFormat("%s is not supported with this value; use a client ID and secret, or put a "
                        "token into a file and name it in %s",
                        key, kTokenEndpointKey));
  }
  return absl::OkStatus();
}

absl::Status AddClientGrant(const ClientSettings& settings, const JaasModule& module,
                            IssuerRequest* request) {
  const auto value = [&](std::initializer_list<const char*> keys, const char* option) {
    const std::string set = settings.Value(keys);
    return set.empty() ? module.Option(option) : set;
  };
  std::string id = value(
      {"sasl.oauthbearer.client.credentials.client.id", "sasl.oauthbearer.client.id"}, "clientId");
  std::string secret =
      value({"sasl.oauthbearer.client.credentials.client.secret", "sasl.oauthbearer.client.secret"},
            "clientSecret");
  if (id.empty() || secret.empty()) {
    return absl::InvalidArgumentError(
        "set sasl.oauthbearer.client.credentials.client.id and .client.secret, or clientId and "
        "clientSecret in sasl.jaas.config");
  }
  if (absl::EqualsIgnoreCase(settings.Value({"sasl.oauthbearer.header.urlencode"}), "true")) {
    id = FormEncoded(id);
    secret = FormEncoded(secret);
  }
  request->authorization = "Basic " + absl::Base64Escape(id + ":" + secret);
  request->form = "grant_type=client_credentials";
  const std::string scope = value({"sasl.oauthbearer.scope"}, "scope");
  if (!scope.empty()) request->form += "&scope=" + FormEncoded(scope);
  return absl::OkStatus();
}

absl::StatusOr<SaslExtensions> ExtensionsOf(const ClientSettings& settings,
                                            const JaasModule& module) {
  constexpr std::string_view kPrefix = "extension_";
  SaslExtensions extensions;
  const std::string listed = settings.Value({"sasl.oauthbearer.extensions"});
  for (const absl::string_view item : absl::StrSplit(listed, ',', absl::SkipEmpty())) {
    const std::pair<std::string, std::string> entry =
        absl::StrSplit(absl::StripAsciiWhitespace(item), absl::MaxSplits('=', 1));
    extensions.insert(entry);
  }
  for (const auto& [option, value] : module.options) {
    if (option.starts_with(kPrefix)) extensions[option.substr(kPrefix.size())] = value;
  }
  if (ParseBearerMessage(FormatBearerMessage("token", extensions)).ok()) return extensions;
  return absl::InvalidArgumentError(
      "a SASL extension needs a name of letters, other than auth, and an ASCII value");
}

}  // namespace

absl::StatusOr<std::shared_ptr<BearerTokenSource>> BearerTokensOf(const ClientSettings& settings,
                                                                  const JaasModule& module,
                                                                  const Clock* clock) {
  Q_RETURN_IF_ERROR(CheckOAuthFlow(settings));
  const std::string url = settings.Value({kTokenEndpointKey});
  if (url.empty()) return std::shared_ptr<BearerTokenSource>();
  PosixFileSystem files;
  const bool allows_http = settings.Value({kAllowHttpIssuerKey}) == "true";
  const auto trusted = PrepareIssuerEndpoint(files, url, module, allows_http);
  if (!trusted.ok())
    return absl::InvalidArgumentError(
        absl::StrFormat("%s: %s", kTokenEndpointKey, trusted.status().message()));
  IssuerRequest request{.url = url, .trusted_pem = *trusted, .allows_http = allows_http};
  if (!url.starts_with("file:")) Q_RETURN_IF_ERROR(AddClientGrant(settings, module, &request));
  Q_ASSIGN_OR_RETURN(SaslExtensions extensions, ExtensionsOf(settings, module));
  return std::make_shared<EndpointTokens>(std::move(request), std::move(extensions), clock);
}

bool IsOAuthClientKey(std::string_view key) {
  static const RE2 kKey(R"(sasl\.login\.callback\.handler\.class|sasl\.oauthbearer\.()"
                        R"(token\.endpoint\.url|(client\.credentials\.)?client\.(id|secret)|scope|)"
                        R"(extensions|method|header\.urlencode|jwt\.retriever\.class))");
  return RE2::FullMatch({key.data(), key.size()}, kKey) || key == "https.ca.location" ||
         key == "https.ca.pem" || key == kAllowHttpIssuerKey;
}

}  // namespace quorate
