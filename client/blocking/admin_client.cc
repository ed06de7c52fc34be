#include "client/blocking/admin_client.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "client/blocking/listener_hint.h"
#include "client/blocking/sasl_login.h"
#include "client/blocking/secured.h"
#include "node/config/config_keys.h"
#include "node/config/server_config.h"
#include "proto/kafka/messages/api_versions.h"

namespace quorate {
namespace {

constexpr int32_t kMaxResponse = 256 << 20;
constexpr char kDefaultPort[] = ":9092";
// How long a server that says nothing is waited for at most, if there is another one to ask. A
// container or machine that has gone says nothing.
constexpr int kPatienceWithOneMs = 2000;

// Has `connect` try one server after the other, until it returns OK or what no other server can
// mend.
absl::Status TryEach(
    std::string_view list, int timeout_ms,
    absl::FunctionRef<absl::Status(const Endpoint& server, int timeout_ms, bool is_last)> connect) {
  if (list.find('@') != std::string_view::npos)
    return absl::InvalidArgumentError(
        "bootstrap server: host:port expected; a user and a password belong in sasl.jaas.config");
  std::string problems;
  const std::vector<std::string> items = SplitList(list);
  for (const std::string& item : items) {
    const std::optional<Endpoint> server = ParseServer(item);
    if (!server) {
      return absl::InvalidArgumentError(
          absl::StrFormat("bootstrap server '%s': host:port expected", item));
    }
    const bool is_last = &item == &items.back();
    const int patience_ms = is_last ? timeout_ms : std::min(timeout_ms, kPatienceWithOneMs);
    const absl::Status status = connect(*server, patience_ms, is_last);
    if (status.ok() || absl::IsInvalidArgument(status)) return status;
    problems += (problems.empty() ? "" : "; ") + std::string(status.message());
  }
  if (problems.empty()) return absl::InvalidArgumentError("no bootstrap server given");
  return absl::UnavailableError(absl::StrFormat("no server reached: %s", problems));
}

}  // namespace

std::optional<Endpoint> ParseServer(std::string_view item) {
  if (const size_t scheme = item.find("://"); scheme != std::string_view::npos) {
    item.remove_prefix(scheme + 3);
  }
  const bool has_port = item.find(':') != std::string_view::npos && !item.ends_with(']');
  std::optional<Endpoint> server =
      has_port ? ParseEndpoint(item) : ParseEndpoint(std::string(item) + kDefaultPort);
  if (server && (server->host.empty() || server->port == 0)) return std::nullopt;
  return server;
}

std::string ListOf(const std::vector<Endpoint>& servers) {
  std::string list;
  for (const Endpoint& server : servers) list += (list.empty() ? "" : ",") + server.ToString();
  return list;
}

absl::Status CheckReachable(std::string_view list, int timeout_ms) {
  return TryEach(list, timeout_ms, [](const Endpoint& server, int patience_ms, bool) {
    return BlockingStream::Connect(server, patience_ms).status();
  });
}

AdminClient::AdminClient(ClusterAccess access, std::unique_ptr<Connection> connection,
                         BlockingStream* stream)
    : access_(std::move(access)),
      connection_(&loop_, {.client_id = "quorate-cli", .max_frame_bytes = kMaxResponse}),
      stream_(stream) {
  connection_.Start(std::move(connection));
}

absl::StatusOr<std::unique_ptr<AdminClient>> AdminClient::Open(const Endpoint& server,
                                                               const ClusterAccess& access,
                                                               int timeout_ms) {
  Q_ASSIGN_OR_RETURN(auto stream, BlockingStream::Connect(server, timeout_ms));
  BlockingStream* const raw = stream.get();
  Q_ASSIGN_OR_RETURN(auto connection, Secured(std::move(stream), access.security()));
  std::unique_ptr<AdminClient> client(new AdminClient(access, std::move(connection), raw));
  client->timeout_ms_ = timeout_ms;
  return client;
}

absl::StatusOr<std::unique_ptr<AdminClient>> AdminClient::Connect(const ClusterAccess& access,
                                                                  int timeout_ms) {
  std::unique_ptr<AdminClient> client;
  const auto connect = [&](const Endpoint& server, int patience_ms, bool is_last) -> absl::Status {
    auto opened = Open(server, access, patience_ms);
    if (absl::Status why = opened.status(); !why.ok()) {
      if (!access.security().uses_tls() || absl::IsDeadlineExceeded(why)) return why;
      return absl::Status(why.code(), std::string(why.message()) +
                                          ListenerHint(server, access.security(), patience_ms));
    }
    client = *std::move(opened);
    client->may_need_hint_ = true;
    client->timeout_ms_ = timeout_ms;
    Q_RETURN_IF_ERROR(LogIn(*client, access.security(), patience_ms));
    if (is_last) return absl::OkStatus();
    // One that ends, or stands still, takes connections and answers none.
    return client->Call(kafka::ApiVersionsRequest(), patience_ms, 0).status();
  };
  Q_RETURN_IF_ERROR(TryEach(access.servers(), timeout_ms, connect));
  return client;
}

absl::Status AdminClient::Run(const Exchange& exchange) {
  if (!connection_.failure().ok()) return Explain(connection_.failure());
  std::optional<absl::Status> status;
  stream_->SetTimeout(exchange.timeout_ms);
  connection_.CallAny(exchange.api, exchange.version, exchange.encode,
                      [&](absl::StatusOr<kafka::Reader> in) {
                        status = in.ok() ? exchange.decode(*in) : in.status();
                      });
  while (!status.has_value()) stream_->Wait();
  answered_ = answered_ || status->ok();
  if (status->ok()) {
    if (exchange.api != kafka::ApiKey::kApiVersions) may_need_hint_ = false;
    return *status;
  }
  if (may_need_hint_ && !usable() && !absl::IsDeadlineExceeded(*status))
    hint_ = ListenerHint(server(), access_.security(), exchange.timeout_ms);
  return hint_.empty() ? ExplainLostResponse(exchange.api, *status) : Explain(*status);
}

void AdminClient::Sleep(Micros time) { std::this_thread::sleep_for(time); }

absl::Status AdminClient::ExplainLostResponse(kafka::ApiKey api, const absl::Status& why) const {
  const std::string_view name = kafka::ApiFor(api).name;
  for (const char* verb : {"Create", "Delete", "Alter", "Add", "Remove", "Restore", "Renew",
                           "Elect", "Unregister", "Commit"}) {
    if (name.find(verb) == std::string_view::npos) continue;
    return absl::Status(why.code(), std::string(Explain(why).message()) +
                                        "; the change may still take effect, so check it");
  }
  return Explain(why);
}

absl::Status AdminClient::Explain(const absl::Status& why) const {
  const bool strange = absl::IsDataLoss(why) || (absl::IsUnavailable(why) && !answered_);
  const bool has_cause = !hint_.empty() || absl::StrContains(why.message(), "certificate");
  return absl::Status(
      why.code(),
      absl::StrFormat("%s: %s%s", server().ToString(), std::string(why.message()),
                      strange && !has_cause ? "; is it a listener for Kafka's clients?" : hint_));
}

}  // namespace quorate
