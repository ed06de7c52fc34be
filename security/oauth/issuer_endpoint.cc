#include "security/oauth/issuer_endpoint.h"

#include <re2/re2.h>

#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "base/http_client.h"
#include "base/status_macros.h"
#include "security/keys/key_store.h"
#include "security/login/java_options.h"

namespace quorate {
namespace {

constexpr size_t kIssuerResponseBytesMax = 1 << 20;

// ERRORS: kUnavailable if another attempt may succeed, and otherwise kFailedPrecondition.
absl::Status IssuerRefusal(const IncomingResponse& response) {
  // The error codes of RFC 6749, section 5.2.
  static const RE2 kCode(R"re("error"\s*:\s*"((?:invalid|unauthorized|unsupported)_\w{1,16})")re");
  std::string detail = response.status / 100 == 3 ? "redirects are not followed" : "";
  RE2::PartialMatch(response.body, kCode, &detail);
  const bool is_temporary = response.status == 429 || response.status / 100 == 5;
  return absl::Status(
      is_temporary ? absl::StatusCode::kUnavailable : absl::StatusCode::kFailedPrecondition,
      absl::StrFormat("the issuer responded with HTTP status %d%s", response.status,
                      detail.empty() ? "" : ": " + detail));
}

absl::StatusOr<std::string> CallIssuerByHttp(const IssuerRequest& request,
                                             const std::atomic<bool>& cancelled) {
  const bool is_encrypted = request.url.starts_with("https:");
  const std::string_view form = request.form;
  OutgoingRequest outgoing{.method = form.empty() ? "GET" : "POST",
                           .url = request.url,
                           .name = "the issuer",
                           .may_use_proxy = is_encrypted,  // Plaintext goes to no third party.
                           .stall_timeout = request.timeout + Millis(1000),
                           .timeout = request.timeout,
                           .max_response_bytes = kIssuerResponseBytesMax,
                           .is_cancelled = [&cancelled] { return cancelled.load(); }};
  if (is_encrypted) outgoing.trusted_pem = request.trusted_pem;
  if (!form.empty()) {
    outgoing.headers = {"Content-Type: application/x-www-form-urlencoded", "Expect:"};
    outgoing.body = {&form, 1};
  }
  if (!request.authorization.empty())
    outgoing.headers.push_back("Authorization: " + request.authorization);
  absl::StatusOr<IncomingResponse> response = HttpClient().Send(outgoing);
  if (absl::IsDataLoss(response.status()))
    return absl::FailedPreconditionError("the response exceeds 1 MB");
  Q_RETURN_IF_ERROR(response.status());
  if (response->status != 200) return IssuerRefusal(*response);
  return std::move(response->body);
}

std::optional<std::string> PathOfFileUrl(const std::string& url) {
  static const RE2 kFile("file:(?://(?:localhost)?)?(/[^/].*)");
  static const RE2 kEscape("(.*?)%([[:xdigit:]]{2})");
  re2::StringPiece rest;
  if (!RE2::FullMatch(url, kFile, &rest)) return std::nullopt;
  std::string path;
  for (std::string text, hex; RE2::Consume(&rest, kEscape, &text, &hex);)
    path += text + absl::HexStringToBytes(hex);
  return path + std::string(rest);
}

absl::StatusOr<std::string> IssuerTrust(FileSystem& files, const JaasModule& module) {
  std::string bytes = module.Option("ssl.truststore.certificates");
  if (bytes.empty()) {
    Q_ASSIGN_OR_RETURN(bytes, files.ReadFile(module.Option("ssl.truststore.location")));
  }
  const KeyStorePasswords passwords{.store = module.Option("ssl.truststore.password"), .key = ""};
  Q_ASSIGN_OR_RETURN(const KeyStore store, ReadKeyStore(bytes, passwords));
  Q_ASSIGN_OR_RETURN(const auto trusted, TrustedIn(store));
  return ToPem(trusted);
}

}  // namespace

absl::Status CheckIssuerUrl(const std::string& url, bool allows_http) {
  static const RE2 kPlain(R"(http://(?:[\w.-]+|\[[[:xdigit:]:.]+\])(?::\d{1,5})?(?:[/?][!-~]*)?)");
  if (allows_http && RE2::FullMatch(url, kPlain)) return absl::OkStatus();
  static const RE2 kAllowed(R"((?:https://(?:[\w.-]+|\[[[:xdigit:]:.]+\])|)"
                            R"(http://(?:localhost|\[::1\]|)"
                            R"(127(?:\.(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){3})))"
                            R"((?::\d{1,5})?(?:[/?][!-~]*)?)");
  if (PathOfFileUrl(url) || RE2::FullMatch(url, kAllowed)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrFormat("the URL must be https://HOST/PATH or file:/PATH; http is allowed only on "
                      "loopback, or on a trusted network with %s=true",
                      kAllowHttpIssuerKey));
}

absl::StatusOr<std::string> PrepareIssuerEndpoint(FileSystem& files, const std::string& url,
                                                  const JaasModule& module, bool allows_http) {
  Q_RETURN_IF_ERROR(CheckIssuerUrl(url, allows_http));
  if (!PathOfFileUrl(url)) Q_RETURN_IF_ERROR(HttpClient::Prepare());
  if (!url.starts_with("https:")) return "";
  if (!module.Option("ssl.keystore.location").empty() ||
      !module.Option("ssl.keystore.key").empty()) {
    return absl::InvalidArgumentError(
        "client certificates for the issuer are not supported; remove the JAAS options "
        "ssl.keystore.*");
  }
  if (module.Option("ssl.truststore.certificates").empty() &&
      module.Option("ssl.truststore.location").empty())
    return ReadDefaultTrust(files);
  absl::StatusOr<std::string> trusted = IssuerTrust(files, module);
  if (trusted.ok()) return trusted;
  return absl::InvalidArgumentError("the JAAS option ssl.truststore.location: " +
                                    std::string(trusted.status().message()));
}

absl::StatusOr<std::string> CallIssuer(FileSystem& files, const IssuerRequest& request,
                                       const std::atomic<bool>& cancelled) {
  Q_RETURN_IF_ERROR(CheckIssuerUrl(request.url, request.allows_http));
  if (const auto path = PathOfFileUrl(request.url))
    return files.ReadFile(*path, kIssuerResponseBytesMax);
  return CallIssuerByHttp(request, cancelled);
}

}  // namespace quorate
