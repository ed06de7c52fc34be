// client/blocking/admin_client.h
//
// AdminClient: one blocking connection to a cluster for the admin commands. A KafkaClientConnection
// over a socket that the caller's thread waits for.
//
// Thread-compatible; composition root code.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/network.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_event_loop.h"
#include "client/blocking/blocking_stream.h"
#include "client/blocking/cluster_access.h"
#include "client/check_code.h"
#include "client/kafka_client_connection.h"

namespace quorate {

// Special values of request fields.
inline constexpr int8_t kGroupKey = 0;       // FindCoordinator's key type of a consumer group
inline constexpr int64_t kEarliest = -2;     // ListOffsets' timestamp of the log start offset
inline constexpr int8_t kCommittedOnly = 1;  // the isolation level read_committed

// One server of a bootstrap list, host:port as Kafka's clients take it: also with a protocol before
// it, or without the port.
std::optional<Endpoint> ParseServer(std::string_view item);

// "host:port,host:port".
std::string ListOf(const std::vector<Endpoint>& servers);

// OK if one of the servers of `list`, "host:port,...", takes connections; nothing is said to it.
// ERRORS: as AdminClient::Connect.
absl::Status CheckReachable(std::string_view list, int timeout_ms);

// What the `error_code` and `error_message` of an answer, or of a part of one, say; OK for code 0.
template <typename Answer>
absl::Status CheckAnswer(const Answer& answer) {
  return kafka::KafkaStatus(kafka::ErrorFromCode(answer.error_code),
                            answer.error_message.value_or(""));
}

class AdminClient {
 public:
  // Connects to the first server of "host:port,host:port" that answers, and logs in; the port is
  // 9092 if none is given, and a protocol before the host (PLAINTEXT://) is passed over.
  // ERRORS: kInvalidArgument (malformed list, a login that cannot be had); kUnavailable naming each
  // server and what it said.
  static absl::StatusOr<std::unique_ptr<AdminClient>> Connect(const ClusterAccess& access,
                                                              int timeout_ms);
  AdminClient(const AdminClient&) = delete;
  AdminClient& operator=(const AdminClient&) = delete;

  // Sends `request`, by default in the newest version the codec knows, and waits for its answer as
  // long as no `timeout_ms` pass in silence. After an error the client is unusable.
  // ERRORS: kUnavailable, kDeadlineExceeded, kDataLoss (no answer of this API).
  template <typename Request>
  absl::StatusOr<kafka::ResponseTo<Request>> Call(const Request& request, int timeout_ms,
                                                  int16_t version = Request::kMaxVersion) {
    if (!connection_.failure().ok()) return Explain(connection_.failure());
    std::optional<absl::StatusOr<kafka::ResponseTo<Request>>> response;
    stream_->SetTimeout(timeout_ms);
    connection_.Call(request, version, [&](absl::StatusOr<kafka::ResponseTo<Request>> r) {
      response = std::move(r);
    });
    while (!response.has_value()) stream_->Wait();
    answered_ = answered_ || response->ok();
    if (!response->ok())
      return ExplainLostResponse(kafka::ApiKey{Request::kApiKey}, response->status());
    return *std::move(response);
  }

  // False once the connection has ended.
  bool usable() const { return connection_.failure().ok(); }
  const Endpoint& server() const { return stream_->peer(); }
  // As it was connected; for connections to further servers.
  const ClusterAccess& access() const { return access_; }

 private:
  // `connection` is, or goes over, `stream`.
  AdminClient(ClusterAccess access, std::unique_ptr<Connection> connection, BlockingStream* stream);
  // Names the server, and what may be wrong with it.
  absl::Status Explain(const absl::Status& why) const;
  // Also says that a change may have been made.
  absl::Status ExplainLostResponse(kafka::ApiKey api, const absl::Status& why) const;

  const ClusterAccess access_;
  const PosixClock clock_;
  PosixEventLoop loop_{&clock_};  // never runs: the connection only asks it for the time
  KafkaClientConnection connection_;
  BlockingStream* const stream_;  // the connection's
  bool answered_ = false;
};

}  // namespace quorate
