#include "node/url_key_set_source.h"

#include <pthread.h>

#include "base/posix/posix_file_system.h"
#include "security/oauth/issuer_endpoint.h"
#include "security/oauth/jwks.h"

namespace quorate {

void UrlKeySetSource::Fetch(Done done) {
  // The assignment joins the previous thread, whose last act was to post its result.
  thread_ = std::jthread([this, done = std::move(done)]() mutable {
    pthread_setname_np(pthread_self(), "jwks");
    PosixFileSystem files;
    // The URL's scheme was checked with the node's settings.
    const IssuerRequest request{
        .url = settings_.url, .trusted_pem = settings_.trusted_pem, .allows_http = true};
    const auto text = CallIssuer(files, request, cancelled_);
    Result keys = text.ok() ? ParseJwks(*text) : text.status();
    loop_->Post(
        [done = std::move(done), keys = std::move(keys)]() mutable { done(std::move(keys)); });
  });
}

}  // namespace quorate
