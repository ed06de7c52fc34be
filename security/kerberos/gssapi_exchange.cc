#include "security/kerberos/gssapi_exchange.h"

#include "absl/strings/str_replace.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

// A bit mask of layers, in which 1 means none, and a buffer size of three bytes.
constexpr std::string_view kNoSecurityLayer("\1\0\0\0", 4);

}  // namespace

absl::StatusOr<std::string> GssapiServer::Evaluate(std::string response) {
  if (has_offered_) {
    Q_ASSIGN_OR_RETURN(const std::string choice, context_->Unwrap(std::move(response)));
    Q_RETURN_IF_ERROR(CheckChoice(choice));
    done_ = true;
    return "";
  }
  if (!context_->established()) {
    Q_ASSIGN_OR_RETURN(std::string token, context_->Establish(std::move(response)));
    if (!context_->established() || !token.empty()) return token;
  } else if (!response.empty()) {
    return absl::UnauthenticatedError("the client sent a token after the context was established");
  }
  has_offered_ = true;
  return context_->Wrap(std::string(kNoSecurityLayer));
}

absl::Status GssapiServer::CheckChoice(const std::string& choice) const {
  if (choice.size() < kNoSecurityLayer.size() || choice[0] != kNoSecurityLayer[0])
    return absl::UnauthenticatedError("the client chose a security layer that was not offered");
  const std::string id = choice.substr(kNoSecurityLayer.size());
  const std::string client = context_->initiator();
  // kafka-python sends SERVICE@HOST here. It names this server, and no user to act as.
  const std::string server = context_->acceptor();
  const std::string service =
      absl::StrReplaceAll(server.substr(0, server.rfind('@')), {{"/", "@"}});
  if (id.empty() || id == client || id == client.substr(0, client.rfind('@')) || id == service)
    return absl::OkStatus();
  return absl::UnauthenticatedError("the authorization ID differs from the principal " + client);
}

absl::StatusOr<std::string> GssapiClient::Evaluate(std::string challenge) {
  if (!context_->established()) return context_->Establish(std::move(challenge));
  Q_ASSIGN_OR_RETURN(const std::string offer, context_->Unwrap(std::move(challenge)));
  if (offer.size() != kNoSecurityLayer.size() || (offer[0] & kNoSecurityLayer[0]) == 0)
    return absl::UnauthenticatedError("the server requires a SASL security layer");
  done_ = true;
  return context_->Wrap(std::string(kNoSecurityLayer));
}

}  // namespace quorate
