#include "broker/handlers/cluster/controller_port.h"

#include <array>
#include <cstring>
#include <utility>

#include "base/byte_order.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "proto/kafka/error.h"
#include "proto/kafka/header.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

constexpr size_t kMaxPortRequestBytes = 4096;
constexpr size_t kMaxPortSessions = 64;
constexpr size_t kMaxPortUnsentBytes = 1 << 20;
constexpr Millis kPortCallTimeout{5000};
constexpr Millis kPortIdleTimeout{600'000};
constexpr int8_t kControllerEndpoints = 2;
constexpr std::array kPortApis = {kafka::ApiKey::kApiVersions, kafka::ApiKey::kDescribeQuorum,
                                  kafka::ApiKey::kDescribeCluster};

absl::Status NoActiveController() {
  return kafka::KafkaStatus(kafka::KafkaError::kNotController, "no controller is active");
}

template <typename Response>
Response PortRefusal(const absl::Status& status) {
  Response response;
  response.error_code = Code(kafka::ErrorFor(status));
  response.error_message = std::string(status.message());
  return response;
}

kafka::DescribeClusterResponse ControllersIn(const kafka::DescribeQuorumResponse& quorum,
                                             const pb::QuorumStatusResponse& status) {
  kafka::DescribeClusterResponse response;
  response.endpoint_type = kControllerEndpoints;
  response.cluster_id = status.cluster_id();
  response.controller_id = status.leader_id();
  for (const auto& node : quorum.nodes) {
    auto& out = response.brokers.emplace_back();
    out.broker_id = node.node_id;
    out.host = node.listeners.front().host;
    out.port = node.listeners.front().port;
  }
  return response;
}

}  // namespace

// One connection. It handles a request at a time, which keeps the responses in order.
class ControllerPort::Session final : private Connection::Handler {
 public:
  Session(ControllerPort* port, uint64_t id, std::unique_ptr<Connection> connection)
      : port_(*port), id_(id), connection_(std::move(connection)) {
    connection_->Start(this);
    EndAfter(kPortIdleTimeout);
  }
  ~Session() override { port_.options_.loop->Cancel(timer_); }

 private:
  std::span<char> ReadBuffer() override { return std::span(buffer_).subspan(size_); }
  void OnRead(size_t length) override {
    size_ += length;
    QCHECK_LE(size_, buffer_.size());
    HandleNext();
  }
  void OnClosed(const absl::Status& /*why*/) override { End(); }

  void EndAfter(Micros time) {
    port_.options_.loop->Cancel(timer_);
    timer_ = port_.options_.loop->RunAfter(
        time, [port = &port_, id = id_] { port->sessions_.erase(id); });
  }

  void End() {
    guard_.Close();
    connection_->Close();
    EndAfter(Micros(0));
  }

  void HandleNext() {
    if (size_ < 4) return connection_->ResumeReading();
    const size_t length = static_cast<uint32_t>(LoadBe32(buffer_.data()));
    if (length > buffer_.size() - 4 || connection_->unsent_bytes() > kMaxPortUnsentBytes)
      return End();
    if (size_ < 4 + length) return connection_->ResumeReading();
    kafka::Reader in(SharedBytes::Copy({buffer_.data() + 4, length}));
    size_ -= 4 + length;
    std::memmove(buffer_.data(), buffer_.data() + 4 + length, size_);
    connection_->PauseReading();
    EndAfter(kPortIdleTimeout);
    const auto header = kafka::DecodeRequestHeader(in);
    if (!header.ok()) return End();
    header_ = *header;
    if (header_.key() == kafka::ApiKey::kApiVersions) return SendVersions(in);
    if (header_.key() == kafka::ApiKey::kDescribeQuorum)
      return Describe<kafka::DescribeQuorumResponse>();
    const auto request =
        kafka::DecodeMessage<kafka::DescribeClusterRequest>(in, header_.api_version);
    if (header_.key() != kafka::ApiKey::kDescribeCluster || !request.ok()) return End();
    if (request->endpoint_type == kControllerEndpoints)
      return Describe<kafka::DescribeClusterResponse>();
    Send(PortRefusal<kafka::DescribeClusterResponse>(
        kafka::KafkaStatus(kafka::KafkaError::kMismatchedEndpointType,
                           "this is a controller listener; give the address of a broker")));
  }

  template <typename Response>
  void Send(const Response& response) {
    connection_->Send(kafka::ResponseFrame(header_.correlation_id, header_.api_version, response));
    port_.options_.loop->Post(guard_.Wrap([this] { HandleNext(); }));
  }

  void SendVersions(kafka::Reader& in) {
    kafka::ApiVersionsResponse response;
    if (!kafka::ApiFor(header_.key()).Decodes(header_.api_version)) {
      response.error_code = Code(kafka::KafkaError::kUnsupportedVersion);
      header_.api_version = 0;
    } else if (const auto request =
                   kafka::DecodeMessage<kafka::ApiVersionsRequest>(in, header_.api_version);
               request.ok()) {
      response.error_code =
          Code(CheckAddressee(*request, port_.options_.cluster_id, port_.options_.node));
      if (response.error_code != 0) return Send(response);
    }
    for (const kafka::ApiKey key : kPortApis) {
      auto& out = response.api_keys.emplace_back();
      out.api_key = static_cast<int16_t>(key);
      out.max_version = kafka::ApiFor(key).max_version;
    }
    if (const ImagePtr image = port_.options_.image())
      AddFeatures(*image, header_.api_version, &response);
    response.is_quorate = header_.client_id == "quorate-cli";
    Send(response);
  }

  template <typename Response>
  void Describe() {
    if (!kafka::ApiFor(header_.key()).Decodes(header_.api_version)) return End();
    if (port_.options_.enforces_acls) {
      return Send(PortRefusal<Response>(
          absl::PermissionDeniedError("this cluster enforces ACLs, and its controller listener has "
                                      "no authentication; use --bootstrap-server")));
    }
    port_.ReadQuorum(guard_.Wrap([this](const absl::StatusOr<pb::DescribeQuorumResponse>& answer) {
      if (!answer.ok()) return Send(PortRefusal<Response>(answer.status()));
      const auto quorum =
          QuorumResponseOf(port_.options_.listener_name, port_.options_.voters, *answer);
      if constexpr (std::is_same_v<Response, kafka::DescribeQuorumResponse>) {
        Send(quorum);
      } else {
        Send(ControllersIn(quorum, answer->status()));
      }
    }));
  }

  ControllerPort& port_;
  const uint64_t id_;
  const std::unique_ptr<Connection> connection_;
  std::array<char, kMaxPortRequestBytes> buffer_{};
  size_t size_ = 0;              // of what `buffer_` holds
  kafka::RequestHeader header_;  // of the request that is being handled
  TimerId timer_ = TimerId::kNone;
  Guard guard_;
};

ControllerPort::ControllerPort(Options options) : options_(std::move(options)) {}
ControllerPort::~ControllerPort() = default;

void ControllerPort::Serve(std::unique_ptr<Connection> connection) {
  if (sessions_.size() == kMaxPortSessions) sessions_.erase(sessions_.begin());  // the oldest
  const uint64_t id = ++last_session_;
  sessions_[id] = std::make_unique<Session>(this, id, std::move(connection));
  QCHECK_LE(sessions_.size(), kMaxPortSessions);
}

void ControllerPort::ReadQuorum(const QuorumDone& done) {
  const auto on_quorum = [done](const absl::StatusOr<std::string>& bytes) {
    pb::DescribeQuorumResponse answer;
    if (!bytes.ok() || !answer.ParseFromString(*bytes) || answer.header().error() != 0)
      return done(NoActiveController());
    done(answer);
  };
  options_.rpc->Call(
      options_.self, options_.find_leader_method, "", kPortCallTimeout, options_.loop,
      guard_.Wrap([this, done, on_quorum](const absl::StatusOr<std::string>& bytes) {
        pb::NodeAddress leader;
        if (!bytes.ok() || !leader.ParseFromString(*bytes) || leader.host().empty())
          return done(NoActiveController());
        pb::DescribeQuorumRequest request;
        request.mutable_caller()->set_broker_id(-1);
        options_.rpc->Call({leader.host(), leader.port()}, "Controller.DescribeQuorum",
                           request.SerializeAsString(), kPortCallTimeout, options_.loop, on_quorum);
      }));
}

}  // namespace quorate
