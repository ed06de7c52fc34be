// security/kerberos/gssapi_exchange.h
//
// The SASL mechanism GSSAPI, without a security layer:
//
//   client                                     server
//   ticket                           -->
//                                    <--       proof of the server, if the client asked for it
//   nothing                          -->
//                                    <--       wrapped: the layers on offer
//   wrapped: layer, authorization ID -->
//
// Thread-compatible, and blocking as GssContext. Neither side can be used after an error.
// Source: RFC 4752, section 3.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "security/kerberos/gss_context.h"

namespace quorate {

inline constexpr std::string_view kGssapi = "GSSAPI";

// The server's side of one authentication.
class GssapiServer {
 public:
  explicit GssapiServer(std::unique_ptr<GssContext> context) : context_(std::move(context)) {}

  // Returns the next challenge; there is none once done(). ERRORS: kUnauthenticated.
  absl::StatusOr<std::string> Evaluate(std::string response);
  bool done() const { return done_; }
  // REQUIRES: done().
  std::string principal() const { return context_->initiator(); }

 private:
  absl::Status CheckChoice(const std::string& choice) const;

  std::unique_ptr<GssContext> context_;
  bool has_offered_ = false;
  bool done_ = false;
};

// The client's side of one authentication.
class GssapiClient {
 public:
  explicit GssapiClient(std::unique_ptr<GssContext> context) : context_(std::move(context)) {}

  // Returns the next response; the first challenge is empty. ERRORS: kUnauthenticated.
  absl::StatusOr<std::string> Evaluate(std::string challenge);
  // Whether Evaluate has returned the last response.
  bool done() const { return done_; }

 private:
  std::unique_ptr<GssContext> context_;
  bool done_ = false;
};

}  // namespace quorate
