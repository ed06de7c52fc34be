#include "client/rdkafka/rdkafka_sasl.h"

#include <librdkafka/rdkafka.h>

#include <array>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "client/blocking/sasl_plugins.h"
#include "security/kerberos/gssapi_exchange.h"

namespace quorate {
namespace {

absl::Status PrepareMechanism(const ClientSecurity& security,
                              std::map<std::string, std::string>* properties) {
  const ClientSettings given{"", *properties};
  if (!absl::AsciiStrToLower(given.Value({"security.protocol"})).starts_with("sasl_"))
    return absl::OkStatus();
  const SaslOptions& options = security.sasl;
  if (options.is_delegation_token) {
    return absl::UnimplementedError(
        "this command uses librdkafka, which does not support delegation tokens (tokenauth); use "
        "the owner's credentials or a Java client");
  }
  const std::string mechanism = given.Value({"sasl.mechanisms", "sasl.mechanism"});
  if (mechanism == kOAuthBearer) {
    if (options.bearer_tokens != nullptr)
      return options.bearer_tokens->Get(given.Value({"bootstrap.servers"})).status();
    if (properties->contains("enable.sasl.oauthbearer.unsecure.jwt")) return absl::OkStatus();
    return absl::UnauthenticatedError(kNoTokenEndpointMessage);
  }
  if (!mechanism.empty() && mechanism != kGssapi) return absl::OkStatus();
  UseBundledSaslPlugins();
  properties->try_emplace("sasl.kerberos.service.name", options.kerberos_service);
  // A whole command line is meant for librdkafka; Java's value is only the path of kinit.
  if (absl::StrContains(given.Value({"sasl.kerberos.kinit.cmd"}), " ")) return absl::OkStatus();
  (*properties)["sasl.kerberos.min.time.before.relogin"] = "0";  // Never run kinit.
  return SetDefaultKerberosIdentity(WithKerberosKeys(given, options.kerberos));
}

}  // namespace

absl::Status PrepareSasl(const ClientSecurity& security,
                         std::map<std::string, std::string>* properties) {
  const absl::Status status = PrepareMechanism(security, properties);
  if (status.ok()) return absl::OkStatus();
  return absl::InvalidArgumentError("cannot authenticate: " + std::string(status.message()));
}

void RefreshBearerToken(rd_kafka_s* client, BearerTokenSource& tokens) {
  const absl::StatusOr<BearerToken> token = tokens.Get(/*brokers=*/"");  // PrepareSasl was first.
  if (!token.ok()) {
    rd_kafka_oauthbearer_set_token_failure(client, std::string(token.status().message()).c_str());
    return;
  }
  std::vector<const char*> extensions;
  for (const auto& [key, value] : token->extensions)
    extensions.insert(extensions.end(), {key.c_str(), value.c_str()});
  std::array<char, 256> error{};
  // The principal appears only in librdkafka's own messages.
  if (rd_kafka_oauthbearer_set_token(client, token->value.c_str(), token->expiry_ms, "client",
                                     extensions.data(), extensions.size(), error.data(),
                                     error.size()) != RD_KAFKA_RESP_ERR_NO_ERROR)
    rd_kafka_oauthbearer_set_token_failure(client, error.data());
}

}  // namespace quorate
