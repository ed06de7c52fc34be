#include "security/oauth/issuer_endpoint.h"

#include <curl/curl.h>
#include <re2/re2.h>

#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "security/keys/key_store.h"
#include "security/login/java_options.h"
#include "security/login/shared_library.h"

namespace quorate {
namespace {

constexpr size_t kIssuerResponseBytesMax = 1 << 20;
constexpr int kCancelCheckMs = 20;

// The functions of libcurl.
struct Curl {
  SharedLibrary library{"libcurl.so.4", "libcurl4"};
  Q_LIBRARY_FUNCTION(curl_easy_init);
  Q_LIBRARY_FUNCTION(curl_easy_setopt);
  Q_LIBRARY_FUNCTION(curl_easy_getinfo);
  Q_LIBRARY_FUNCTION(curl_easy_strerror);
  Q_LIBRARY_FUNCTION(curl_easy_cleanup);
  Q_LIBRARY_FUNCTION(curl_multi_init);
  Q_LIBRARY_FUNCTION(curl_multi_add_handle);
  Q_LIBRARY_FUNCTION(curl_multi_perform);
  Q_LIBRARY_FUNCTION(curl_multi_poll);
  Q_LIBRARY_FUNCTION(curl_multi_info_read);
  Q_LIBRARY_FUNCTION(curl_multi_remove_handle);
  Q_LIBRARY_FUNCTION(curl_multi_cleanup);
  Q_LIBRARY_FUNCTION(curl_slist_append);
  Q_LIBRARY_FUNCTION(curl_slist_free_all);
};

// One HTTP exchange. It uses the multi interface, because only that can be abandoned at any time.
class CurlTransfer {
 public:
  explicit CurlTransfer(const Curl& curl)
      : curl_(curl), easy_(curl.curl_easy_init()), multi_(curl.curl_multi_init()) {}
  ~CurlTransfer() {
    curl_.curl_multi_remove_handle(multi_, easy_);
    curl_.curl_easy_cleanup(easy_);
    curl_.curl_multi_cleanup(multi_);
    curl_.curl_slist_free_all(headers_);
  }
  CurlTransfer(const CurlTransfer&) = delete;
  CurlTransfer& operator=(const CurlTransfer&) = delete;

  absl::StatusOr<std::string> Run(const IssuerRequest& request,
                                  const std::atomic<bool>& cancelled) {
    Configure(request);
    if (!is_configured_ || curl_.curl_multi_add_handle(multi_, easy_) != CURLM_OK)
      return absl::FailedPreconditionError("libcurl rejects the request; it must be 7.87 or later");
    int count = 0;
    while (curl_.curl_multi_perform(multi_, &count) == CURLM_OK && count > 0) {
      if (cancelled) return absl::CancelledError("the request was cancelled");
      curl_.curl_multi_poll(multi_, nullptr, 0, kCancelCheckMs, nullptr);
    }
    const CURLMsg* const end = curl_.curl_multi_info_read(multi_, &count);
    return ResultOf(end == nullptr ? CURLE_RECV_ERROR : end->data.result);
  }

 private:
  template <typename Value>
  void Set(CURLoption option, Value value) {
    is_configured_ &= curl_.curl_easy_setopt(easy_, option, value) == CURLE_OK;
  }

  void Configure(const IssuerRequest& request) {
    Set(CURLOPT_URL, request.url.c_str());
    Set(CURLOPT_USERAGENT, "quorate");
    Set(CURLOPT_NOSIGNAL, 1L);
    Set(CURLOPT_QUICK_EXIT, 1L);  // Cleanup does not wait for a DNS lookup.
    Set(CURLOPT_TIMEOUT_MS, request.timeout.count());
    Set(CURLOPT_WRITEFUNCTION, &Append);
    Set(CURLOPT_WRITEDATA, &body_);
    if (request.url.starts_with("https:")) {
      std::string pem = request.trusted_pem;
      curl_blob trusted{pem.data(), pem.size(), CURL_BLOB_COPY};
      Set(CURLOPT_CAINFO_BLOB, &trusted);
      Set<const char*>(CURLOPT_CAINFO, nullptr);
      Set<const char*>(CURLOPT_CAPATH, nullptr);
    } else {
      Set(CURLOPT_PROXY, "");  // Plaintext goes to no third party.
    }
    if (!request.form.empty()) Set(CURLOPT_COPYPOSTFIELDS, request.form.c_str());
    if (request.authorization.empty()) return;
    headers_ =
        curl_.curl_slist_append(nullptr, ("Authorization: " + request.authorization).c_str());
    Set(CURLOPT_HTTPHEADER, headers_);
  }

  static size_t Append(const char* bytes, size_t /*one*/, size_t size, void* target) {
    auto& body = *static_cast<std::string*>(target);
    if (body.size() + size > kIssuerResponseBytesMax) return 0;
    body.append(bytes, size);
    return size;
  }

  // ERRORS: kUnavailable if another attempt may succeed, and otherwise kFailedPrecondition.
  absl::StatusOr<std::string> ResultOf(CURLcode code) {
    if (code == CURLE_WRITE_ERROR)
      return absl::FailedPreconditionError("the response exceeds 1 MB");
    if (code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE)
      return absl::FailedPreconditionError(curl_.curl_easy_strerror(code));
    if (code != CURLE_OK) return absl::UnavailableError(curl_.curl_easy_strerror(code));
    long status = 0;  // NOLINT(google-runtime-int): libcurl's type
    curl_.curl_easy_getinfo(easy_, CURLINFO_RESPONSE_CODE, &status);
    if (status == 200) return std::move(body_);
    // The error codes of RFC 6749, section 5.2.
    static const RE2 kCode(
        R"re("error"\s*:\s*"((?:invalid|unauthorized|unsupported)_\w{1,16})")re");
    std::string detail = status / 100 == 3 ? "redirects are not followed" : "";
    RE2::PartialMatch(body_, kCode, &detail);
    const bool is_temporary = status == 429 || status / 100 == 5;
    return absl::Status(
        is_temporary ? absl::StatusCode::kUnavailable : absl::StatusCode::kFailedPrecondition,
        absl::StrFormat("the issuer responded with HTTP status %d%s", status,
                        detail.empty() ? "" : ": " + detail));
  }

  const Curl& curl_;
  CURL* const easy_;
  CURLM* const multi_;
  curl_slist* headers_ = nullptr;
  bool is_configured_ = true;
  std::string body_;
};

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
  if (!PathOfFileUrl(url)) Q_RETURN_IF_ERROR(LoadLibrary<Curl>().status());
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
  Q_ASSIGN_OR_RETURN(const Curl* const curl, LoadLibrary<Curl>());
  return CurlTransfer(*curl).Run(request, cancelled);
}

}  // namespace quorate
