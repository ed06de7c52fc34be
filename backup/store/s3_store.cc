#include "backup/store/s3_store.h"

#include <re2/re2.h>

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/mutex.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "client/blocking/aws/signature.h"
#include "client/blocking/aws/xml_element.h"

namespace quorate {
namespace {

constexpr int64_t kLockExpirySeconds = 120;
constexpr Millis kLockRenewal{15'000};
constexpr char kMatchOfNoLock[] = R"(If-Match: "00000000000000000000000000000000")";

class S3Lock final : public StoreLock {
 public:
  // `*held` names this lock until it is released.
  S3Lock(S3Client* client, std::string resource, const std::string& holder, StoreLock** held)
      : client_(*client), resource_(std::move(resource)), first_line_(holder + "\n"), held_(held) {
    QCHECK(*held_ == nullptr);
    *held_ = this;
  }

  ~S3Lock() override {
    *held_ = nullptr;
    if (!may_hold_) return;
    const absl::Status released = client_.CleanUp(std::bind_front(&S3Lock::Release, this));
    if (!released.ok() && !etag_.empty())
      client_.Warn(absl::StrFormat("the lock was not released, and expires in %d s: %s",
                                   kLockExpirySeconds, released.message()));
  }

  absl::Status Acquire() {
    Q_ASSIGN_OR_RETURN(S3Response found, Write("If-None-Match: *"));
    if (etag_.empty() && found.status == 404) {  // Its holder has just released it.
      Q_ASSIGN_OR_RETURN(found, Write("If-None-Match: *"));
    }
    // A target that was copied from a directory has an empty lock file.
    const bool has_no_holder = found.status == 200 && found.body.empty();
    if (etag_.empty() && (has_no_holder || found.age_seconds >= kLockExpirySeconds)) {
      Q_ASSIGN_OR_RETURN(found, Write("If-Match: " + found.etag));
    }
    if (!etag_.empty()) return ProveConditions();
    const std::string holder =
        found.status == 200 ? found.body.substr(0, found.body.find('\n')) : "another process";
    return absl::FailedPreconditionError(absl::StrFormat(
        "%s is locked by %s; wait until it has ended. If it was killed, its lock expires in %d s",
        client_.settings().location, Printable(holder.substr(0, 200)),
        kLockExpirySeconds - found.age_seconds));
  }

  // Thread-safe.
  absl::Status Renew() override {
    const MutexLock lock(&mu_);
    // The wall clock also counts the time in which the machine was suspended.
    if (!etag_.empty() && Millis(std::abs(client_.clock().WallNow() - written_at_)) >= kLockRenewal)
      Q_RETURN_IF_ERROR(Write("If-Match: " + etag_).status());
    return etag_.empty() ? Lost() : absl::OkStatus();
  }

 private:
  // Some stores, such as Google Cloud Storage, accept a write whatever its condition says. The lock
  // exists now, so both of these must fail.
  absl::Status ProveConditions() {
    const std::string_view body = first_line_;
    for (const std::string condition : {"If-None-Match: *", kMatchOfNoLock}) {
      Q_ASSIGN_OR_RETURN(const S3Response response,
                         client_.Send({"PUT", resource_, {&body, 1}, "", condition}));
      if (response.status == 412) continue;
      if (response.status == 404) return Lost();
      return absl::FailedPreconditionError(absl::StrFormat(
          "%s ignores %s on a write, so its lock cannot keep a prune from deleting what a running "
          "backup needs; use a store with conditional writes, or a directory",
          client_.settings().bucket_url, condition.substr(0, condition.find(':'))));
    }
    return absl::OkStatus();
  }

  absl::Status Lost() const {
    return absl::FailedPreconditionError("the lock of " + client_.settings().location +
                                         " was lost; run the command again");
  }

  // A write whose response was lost may have taken the lock, and after such a delete another
  // process may have it. So each attempt looks first.
  absl::Status Release(const S3Client::SendOnce& send) const {
    Q_ASSIGN_OR_RETURN(const S3Response found, send({"GET", resource_}));
    return found.body.starts_with(first_line_) ? send({"DELETE", resource_}).status()
                                               : absl::OkStatus();
  }

  // Sets etag_ if this process holds the lock afterwards, and otherwise returns the other's lock.
  absl::StatusOr<S3Response> Write(const std::string& condition) {
    const WallMillis now = client_.clock().WallNow();
    const std::string text = first_line_ + std::to_string(now) + "\n";  // changes the ETag
    const std::string_view body = text;
    may_hold_ = true;
    Q_ASSIGN_OR_RETURN(S3Response response,
                       client_.Send({"PUT", resource_, {&body, 1}, "", condition}));
    bool is_held = response.status == 200;
    if (!is_held) {  // possibly because of an earlier attempt whose response was lost
      Q_ASSIGN_OR_RETURN(response, client_.Send({"GET", resource_}));
      is_held = response.body == text;
      may_hold_ = response.body.starts_with(first_line_);
    }
    etag_ = is_held ? response.etag : "";
    written_at_ = now;
    return response;
  }

  S3Client& client_;
  const std::string resource_;
  const std::string first_line_;
  StoreLock** const held_;
  Mutex mu_;
  std::string etag_;  // empty: not held
  bool may_hold_ = false;
  WallMillis written_at_ = 0;
};

// Adds the entries of one ListObjectsV2 response, and returns the token of the next one or "".
std::string ParseS3Listing(const std::string& xml, ObjectStore::Listing* listing) {
  static const RE2 kEntry("(?s)<Contents>(.*?)</Contents>|<CommonPrefixes>(.*?)</CommonPrefixes>");
  static const RE2 kName("([^/>]+)(?:</Key>|/</Prefix>)");
  static const RE2 kSize(R"(<Size>(\d+)<)");
  re2::StringPiece rest = xml;
  for (std::string object, directory, name;
       RE2::FindAndConsume(&rest, kEntry, &object, &directory);) {
    int64_t size = -1;
    RE2::PartialMatch(object, kSize, &size);
    if (RE2::PartialMatch(object + directory, kName, &name)) (*listing)[name] = size;
  }
  return XmlElement(xml, "NextContinuationToken");
}

class S3Store final : public ObjectStore {
 public:
  S3Store(S3Settings settings, S3Env env, std::string holder)
      : client_(std::move(settings), std::move(env)), holder_(std::move(holder)) {}

  absl::Status Put(const std::string& name, std::span<const std::string_view> pieces,
                   const std::string& sha256) override {
    return BodyOf({"PUT", ResourceOf(name), pieces, sha256}).status();
  }

  absl::StatusOr<SharedBytes> Get(const std::string& name) override {
    Q_ASSIGN_OR_RETURN(std::string body, BodyOf({"GET", ResourceOf(name)}));
    return SharedBytes::FromString(std::move(body));
  }

  absl::StatusOr<Listing> List(const std::string& directory) override {
    Listing listing;
    std::string token;
    do {
      const std::string query =
          (token.empty() ? "" : "continuation-token=" + EncodeForAws(token, false) + "&") +
          "delimiter=%2F&list-type=2&prefix=" +
          EncodeForAws(client_.settings().prefix + directory, false);
      Q_ASSIGN_OR_RETURN(const std::string xml, BodyOf({"GET", "/?" + query}));
      // A listing that is silently incomplete would make prune delete chunks that are in use.
      token = ParseS3Listing(xml, &listing);
      if (!absl::StrContains(xml, "</ListBucketResult>") ||
          (token.empty() && absl::StrContains(xml, "<IsTruncated>true")))
        return absl::FailedPreconditionError(client_.settings().bucket_url +
                                             " does not respond like S3; check --endpoint");
    } while (!token.empty());
    return listing;
  }

  absl::Status Delete(const std::string& name) override {
    const absl::Status status = BodyOf({"DELETE", ResourceOf(name)}).status();
    return absl::IsNotFound(status) ? absl::OkStatus() : status;
  }

  absl::Status Sync(const std::string& /*directory*/) override { return absl::OkStatus(); }

  absl::StatusOr<std::unique_ptr<StoreLock>> Lock() override {
    auto lock = std::make_unique<S3Lock>(&client_, ResourceOf(kLockName), holder_, &lock_);
    Q_RETURN_IF_ERROR(lock->Acquire());
    return lock;
  }

  const std::string& location() const override { return client_.settings().location; }

 private:
  std::string ResourceOf(const std::string& name) const {
    return "/" + EncodeForAws(client_.settings().prefix + name, true);
  }

  absl::StatusOr<std::string> BodyOf(S3Request request) {
    // Retries, or a pause of this machine, can outlast the lock.
    if (lock_ != nullptr && request.method != "GET")
      request.before_attempt = std::bind_front(&StoreLock::Renew, lock_);
    Q_ASSIGN_OR_RETURN(S3Response response, client_.Send(request));
    if (response.status / 100 == 2) return std::move(response.body);
    return absl::Status(
        response.status == 404 ? absl::StatusCode::kNotFound : absl::StatusCode::kUnavailable,
        absl::StrFormat("%s%s: HTTP status %d", client_.settings().bucket_url, request.resource,
                        response.status));
  }

  S3Client client_;
  const std::string holder_;
  StoreLock* lock_ = nullptr;
};

}  // namespace

std::unique_ptr<ObjectStore> NewS3Store(S3Settings settings, S3Env env, std::string holder) {
  return std::make_unique<S3Store>(std::move(settings), std::move(env), std::move(holder));
}

}  // namespace quorate
