#include "backup/store/s3_client.h"

#include <curl/curl.h>
#include <re2/re2.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "backup/store/object_store.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "security/keys/sealing.h"
#include "security/login/shared_library.h"

namespace quorate {
namespace {

using CurlLong = long;  // NOLINT(google-runtime-int): libcurl's type

struct S3Curl {
  SharedLibrary library{"libcurl.so.4", "libcurl4"};
  Q_LIBRARY_FUNCTION(curl_easy_init);
  Q_LIBRARY_FUNCTION(curl_easy_reset);
  Q_LIBRARY_FUNCTION(curl_easy_setopt);
  Q_LIBRARY_FUNCTION(curl_easy_perform);
  Q_LIBRARY_FUNCTION(curl_easy_getinfo);
  Q_LIBRARY_FUNCTION(curl_easy_header);
  Q_LIBRARY_FUNCTION(curl_easy_strerror);
  Q_LIBRARY_FUNCTION(curl_easy_cleanup);
  Q_LIBRARY_FUNCTION(curl_getdate);
  Q_LIBRARY_FUNCTION(curl_slist_append);
  Q_LIBRARY_FUNCTION(curl_slist_free_all);
};

// One HTTP exchange.
class S3Transfer {
 public:
  S3Transfer(const S3Curl& curl, CURL* handle, const S3Request& request)
      : curl_(curl), handle_(handle), request_(request) {}
  ~S3Transfer() {
    curl_.curl_easy_reset(handle_);
    curl_.curl_slist_free_all(headers_);
  }

  absl::StatusOr<S3Response> Run(const S3Settings& settings, Micros timeout) {
    Configure(settings, std::clamp<CurlLong>(timeout / Millis(1000), 1, 20));
    if (!is_configured_)
      return absl::FailedPreconditionError("libcurl rejects the request; it must be 7.87 or later");
    const CURLcode code = curl_.curl_easy_perform(handle_);
    const std::string text = settings.bucket_url + ": " + curl_.curl_easy_strerror(code);
    if (code == CURLE_WRITE_ERROR)
      return absl::DataLossError("it is larger than any object of a backup");
    if (code == CURLE_SSL_CACERT_BADFILE)
      return absl::FailedPreconditionError(
          settings.ca_file + " is missing or has no PEM certificate; check --ca-file");
    if (code == CURLE_PEER_FAILED_VERIFICATION)
      return absl::FailedPreconditionError(text +
                                           "; give the server's CA certificate with --ca-file");
    if (code != CURLE_OK) return absl::UnavailableError(text + "; check the server and --endpoint");
    CurlLong status = 0;
    curl_.curl_easy_getinfo(handle_, CURLINFO_RESPONSE_CODE, &status);
    response_.status = static_cast<int>(status);
    response_.etag = Header("ETag");
    const int64_t modified = curl_.curl_getdate(Header("Last-Modified").c_str(), nullptr);
    if (modified > 0)
      response_.age_seconds = curl_.curl_getdate(Header("Date").c_str(), nullptr) - modified;
    return std::move(response_);
  }

 private:
  template <typename Value>
  void Set(CURLoption option, Value value) {
    is_configured_ &= curl_.curl_easy_setopt(handle_, option, value) == CURLE_OK;
  }
  void AddHeader(const std::string& line) {
    headers_ = curl_.curl_slist_append(headers_, line.c_str());
  }
  std::string Header(const char* name) const {
    curl_header* found = nullptr;
    return curl_.curl_easy_header(handle_, name, 0, CURLH_HEADER, -1, &found) == CURLHE_OK
               ? found->value
               : "";
  }

  void Configure(const S3Settings& settings, CurlLong stall_seconds) {
    Set(CURLOPT_URL, (settings.bucket_url + request_.resource).c_str());
    Set(CURLOPT_CUSTOMREQUEST, request_.method.c_str());
    Set(CURLOPT_USERAGENT, "quorate");
    Set(CURLOPT_NOSIGNAL, 1L);
    Set(CURLOPT_CONNECTTIMEOUT, stall_seconds);
    Set(CURLOPT_LOW_SPEED_LIMIT, 1L);
    Set(CURLOPT_LOW_SPEED_TIME, stall_seconds);
    Set(CURLOPT_BUFFERSIZE, 256L << 10);
    Set(CURLOPT_WRITEFUNCTION, &Receive);
    Set(CURLOPT_WRITEDATA, this);
    if (!settings.ca_file.empty()) {
      Set(CURLOPT_CAINFO, settings.ca_file.c_str());
      Set<const char*>(CURLOPT_CAPATH, nullptr);
    }
    Set(CURLOPT_AWS_SIGV4, ("aws:amz:" + settings.region + ":s3").c_str());
    Set(CURLOPT_USERNAME, settings.access_key.c_str());
    Set(CURLOPT_PASSWORD, settings.secret_key.c_str());
    // AWS requires this header, and libcurl 7.88 does not add it.
    AddHeader("x-amz-content-sha256: " + absl::BytesToHexString(request_.sha256.empty()
                                                                    ? Sha256Of(request_.body)
                                                                    : request_.sha256));
    if (!settings.session_token.empty())
      AddHeader("x-amz-security-token: " + settings.session_token);
    if (!request_.condition.empty()) AddHeader(request_.condition);
    Set(CURLOPT_HTTPHEADER, headers_);
    if (request_.method != "PUT") return;
    curl_off_t size = 0;
    for (const std::string_view piece : request_.body) size += std::ssize(piece);
    Set(CURLOPT_UPLOAD, 1L);
    Set(CURLOPT_INFILESIZE_LARGE, size);
    Set(CURLOPT_UPLOAD_BUFFERSIZE, 256L << 10);
    Set(CURLOPT_READFUNCTION, &Provide);
    Set(CURLOPT_READDATA, this);
  }

  static size_t Receive(const char* bytes, size_t /*one*/, size_t size, S3Transfer* self) {
    std::string& body = self->response_.body;
    size_t announced = 0;
    if (body.empty() && absl::SimpleAtoi(self->Header("Content-Length"), &announced))
      body.reserve(std::min<size_t>(announced, 32 << 20));
    if (std::ssize(body) > ObjectStore::kMaxObjectBytes) return 0;
    body.append(bytes, size);
    return size;
  }

  static size_t Provide(char* out, size_t /*one*/, size_t size, S3Transfer* self) {
    while (self->unsent_.empty() && self->next_piece_ < self->request_.body.size())
      self->unsent_ = self->request_.body[self->next_piece_++];
    const size_t length = self->unsent_.copy(out, size);
    self->unsent_.remove_prefix(length);
    return length;
  }

  const S3Curl& curl_;
  CURL* const handle_;
  const S3Request& request_;
  curl_slist* headers_ = nullptr;
  bool is_configured_ = true;
  size_t next_piece_ = 0;
  std::string_view unsent_;  // of the piece before it
  S3Response response_;
};

// Quotes only the error's code, because its other fields can repeat the credentials.
absl::Status CheckS3Status(const S3Settings& settings, const S3Response& response) {
  const int status = response.status;
  if (status / 100 == 2 || status == 409 || status == 412) return absl::OkStatus();
  std::string code;
  RE2::PartialMatch(response.body, R"(<Code>(\w{1,64})</Code>)", &code);
  if (code == "NoSuchKey") return absl::OkStatus();
  const std::string text = absl::StrFormat("%s: HTTP status %d%s%s; ", settings.bucket_url, status,
                                           code.empty() ? "" : " ", code);
  if (status == 507) return absl::ResourceExhaustedError(text + "free some space on the server");
  if ((status >= 500 && status != 501) || status == 429 || status == 408 ||
      code == "RequestTimeout")
    return absl::UnavailableError(text + "check the server");
  const char* remedy = "check --endpoint and --region";
  if (code == "NoSuchBucket") {
    remedy = "create the bucket first";
  } else if (status == 400 && code.empty() && settings.bucket_url.starts_with("http:")) {
    remedy = "if that port uses TLS, begin --endpoint with https://";
  } else if (code == "RequestTimeTooSkewed") {
    remedy = "set this machine's clock";
  } else if (status == 403 || code.ends_with("Token")) {
    remedy = "check the credentials, and that they may list, get, put and delete objects there";
  }
  return absl::FailedPreconditionError(text + remedy);
}

}  // namespace

S3Client::~S3Client() {
  for (void* const handle : idle_handles_) (*LoadLibrary<S3Curl>())->curl_easy_cleanup(handle);
}

absl::StatusOr<S3Response> S3Client::SendOnce(const S3Request& request) {
  Q_ASSIGN_OR_RETURN(const S3Curl* const curl, LoadLibrary<S3Curl>());
  CURL* handle = nullptr;
  {
    const MutexLock lock(&mu_);
    if (idle_handles_.empty()) idle_handles_.push_back(curl->curl_easy_init());
    handle = idle_handles_.back();
    idle_handles_.pop_back();
  }
  QCHECK(handle != nullptr);
  auto response = S3Transfer(*curl, handle, request).Run(settings_, retries_.timeout);
  const MutexLock lock(&mu_);
  idle_handles_.push_back(handle);
  if (response.ok()) Q_RETURN_IF_ERROR(CheckS3Status(settings_, *response));
  return response;
}

absl::StatusOr<S3Response> S3Client::Send(const S3Request& request) {
  const MonoTime deadline = clock().Now() + retries_.timeout;
  for (Micros backoff = Millis(50);; backoff = std::min<Micros>(2 * backoff, Millis(1000))) {
    auto response = SendOnce(request);
    if (!absl::IsUnavailable(response.status()) || clock().Now() >= deadline) return response;
    if (!retries_.wait(backoff)) return absl::CancelledError("interrupted");
  }
}

}  // namespace quorate
