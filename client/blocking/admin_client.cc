#include "client/blocking/admin_client.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_format.h"
#include "base/error_reason.h"
#include "base/status_macros.h"
#include "client/blocking/listener_hint.h"
#include "client/blocking/sasl_login.h"
#include "client/blocking/secured.h"
#include "metadata/config/config_text.h"
#include "metadata/config/endpoint_text.h"
#include "proto/kafka/messages/api_versions.h"
#include "proto/kafka/status_to_error.h"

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
  absl::Status reasons = absl::UnavailableError("");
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
    reasons = WithReasonsOf(status, reasons);
  }
  if (problems.empty()) return absl::InvalidArgumentError("no bootstrap server given");
  return Reworded(reasons, "no server reached: " + problems);
}

absl::Status WithHint(const absl::Status& status, const std::string& hint) {
  if (hint.empty()) return status;
  return WithReason(Reworded(status, std::string(status.message()) + hint),
                    ErrorReason::kListenerMismatch);
}

// Releases of Quorate before IsQuorate have exactly this metadata.version, and none of these APIs.
// Any other implementation of the protocol counts as Apache Kafka.
bool IsApacheKafka(const kafka::ApiVersionsResponse& response) {
  constexpr int16_t kMetadataVersionOfReleases = 30;
  constexpr std::array<int16_t, 3> kKafkaOnlyKeys = {
      4, 52, 76};  // LeaderAndIsr, Vote, ShareGroupHeartbeat
  if (response.is_quorate) return false;
  return std::ranges::any_of(response.api_keys,
                             [&](const auto& api) {
                               return std::ranges::count(kKafkaOnlyKeys, api.api_key) > 0;
                             }) ||
         std::ranges::none_of(response.supported_features, [](const auto& feature) {
           return feature.name == "metadata.version" &&
                  feature.max_version == kMetadataVersionOfReleases;
         });
}

std::string_view NameOfApi(kafka::ApiKey api) {
  return api == kafka::kFetchSnapshotKey ? "FetchSnapshot" : kafka::ApiFor(api).name;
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
      return WithHint(why, ListenerHint(server, access.security(), patience_ms));
    }
    client = *std::move(opened);
    client->may_need_hint_ = true;
    client->timeout_ms_ = timeout_ms;
    Q_RETURN_IF_ERROR(LogIn(*client, access.security(), patience_ms));
    client->recognizes_ = true;
    if (is_last) return absl::OkStatus();
    // One that ends, or stands still, takes connections and answers none.
    return client->Call(kafka::ApiVersionsRequest(), patience_ms, 0).status();
  };
  Q_RETURN_IF_ERROR(TryEach(access.servers(), timeout_ms, connect));
  return client;
}

absl::Status AdminClient::Recognize(int timeout_ms) {
  if (access_.server_kind() == ServerKind::kQuorate || !kafka_versions_.empty())
    return absl::OkStatus();
  kafka::ApiVersionsRequest request;
  request.client_software_name = "quorate-cli";
  request.client_software_version = "1";
  kafka::ApiVersionsResponse response;
  // A broker that lacks version 3 refuses it in the format of version 0.
  const auto encode = [&](kafka::Writer& out) { request.Encode(out, 3); };
  const auto decode = [&](kafka::Reader& in) {
    const bool is_decoded = response.Decode(in, 3).ok();
    if (!is_decoded) response.error_code = Code(kafka::KafkaError::kUnsupportedVersion);
    return absl::OkStatus();
  };
  Q_RETURN_IF_ERROR(Transmit({kafka::ApiKey::kApiVersions, 3, timeout_ms, encode, decode}, 3));
  const bool is_old = response.error_code == Code(kafka::KafkaError::kUnsupportedVersion);
  if (is_old) {
    Q_ASSIGN_OR_RETURN(response, Call(request, timeout_ms, 0));
  }
  const bool is_kafka = is_old || IsApacheKafka(response);
  access_.set_server_kind(is_kafka ? ServerKind::kKafka : ServerKind::kQuorate);
  for (const auto& api : response.api_keys) {
    if (is_kafka) kafka_versions_[kafka::ApiKey{api.api_key}] = api.max_version;
  }
  return absl::OkStatus();
}

absl::StatusOr<bool> AdminClient::IsKafka() {
  Q_RETURN_IF_ERROR(Recognize(timeout_ms_));
  return !kafka_versions_.empty();
}

absl::Status AdminClient::Run(const Exchange& exchange) {
  if (!recognizes_ || exchange.api == kafka::ApiKey::kApiVersions)
    return Transmit(exchange, exchange.version);
  Q_RETURN_IF_ERROR(Recognize(exchange.timeout_ms));
  if (kafka_versions_.empty()) return Transmit(exchange, exchange.version);
  if (static_cast<int16_t>(exchange.api) >= kafka::kFirstOwnKey) {
    return WithReason(
        absl::UnimplementedError(server().ToString() +
                                 " is Apache Kafka, and this needs a Quorate cluster"),
        ErrorReason::kNotQuorate);
  }
  const auto highest = kafka_versions_.find(exchange.api);
  if (highest != kafka_versions_.end() && highest->second >= exchange.version)
    return Transmit(exchange, exchange.version);
  if (highest == kafka_versions_.end() || exchange.lowered == nullptr ||
      !kafka::ApiFor(exchange.api).Decodes(highest->second)) {
    return kafka::KafkaStatus(kafka::KafkaError::kUnsupportedVersion,
                              absl::StrFormat("Apache Kafka at %s does not serve %s%s",
                                              server().ToString(), NameOfApi(exchange.api),
                                              kafka_versions_.contains(kafka::ApiKey::kMetadata)
                                                  ? ""
                                                  : ": this is a controller listener"));
  }
  *exchange.lowered = highest->second;
  return Transmit(exchange, highest->second);
}

absl::Status AdminClient::Transmit(const Exchange& exchange, int16_t version) {
  if (!connection_.failure().ok()) return Explain(connection_.failure());
  std::optional<absl::Status> status;
  stream_->SetTimeout(exchange.timeout_ms);
  connection_.CallAny(exchange.api, version, exchange.encode,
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
  const std::string_view name = NameOfApi(api);
  for (const char* verb : {"Create", "Delete", "Alter", "Add", "Remove", "Restore", "Renew",
                           "Elect", "Unregister", "Commit"}) {
    if (name.find(verb) == std::string_view::npos) continue;
    return Reworded(why, std::string(Explain(why).message()) +
                             "; the change may still take effect, so check it");
  }
  return Explain(why);
}

absl::Status AdminClient::Explain(const absl::Status& why) const {
  const bool strange = absl::IsDataLoss(why) || (absl::IsUnavailable(why) && !answered_);
  const bool has_cause = !hint_.empty() || HasReason(why, ErrorReason::kCertificate);
  return WithHint(
      Reworded(why, absl::StrFormat("%s: %s%s", server().ToString(), why.message(),
                                    strange && !has_cause
                                        ? "; is it a listener for Kafka's clients? A broker also "
                                          "closes connections beyond "
                                          "max.connections or half its limit of open files"
                                        : "")),
      hint_);
}

}  // namespace quorate
