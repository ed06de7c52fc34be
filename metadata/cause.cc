#include "metadata/cause.h"

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {

std::string EncodeCause(const Cause& cause) {
  pb::Cause out;
  out.set_trigger(cause.trigger);
  out.set_principal(cause.principal);
  out.set_broker_id(cause.broker.value());
  out.set_client_id(cause.client_id);
  out.set_request_id(cause.request_id);
  out.set_reason(cause.reason);
  out.set_client_host(cause.client_host);
  return out.SerializeAsString();
}

absl::StatusOr<Cause> DecodeCause(std::string_view bytes) {
  if (bytes.empty()) return Cause{};
  pb::Cause in;
  if (!in.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return absl::DataLossError(absl::StrFormat("a cause of %d bytes does not parse", bytes.size()));
  }
  return Cause{.trigger = in.trigger(),
               .principal = in.principal(),
               .broker = NodeId(in.broker_id()),
               .client_id = in.client_id(),
               .request_id = in.request_id(),
               .reason = in.reason(),
               .client_host = in.client_host()};
}

std::string ToString(const Cause& cause) {
  std::string out = cause.trigger.empty() ? "unknown" : cause.trigger;
  if (!cause.principal.empty()) out += " by " + cause.principal;
  if (!cause.reason.empty()) out += ": " + cause.reason;
  return out;
}

bool NamesPrincipal(std::string_view name, std::string_view principal) {
  constexpr std::string_view kUser = "User:";
  return principal.starts_with(kUser) &&
         (name == principal || name == principal.substr(kUser.size()));
}

bool IsCausedBy(const Cause& cause, std::string_view client) {
  return cause.client_id == client || cause.client_host == client ||
         NamesPrincipal(client, cause.principal);
}

}  // namespace quorate
