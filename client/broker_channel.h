// client/broker_channel.h
//
// What the operations of admin/ send their requests through. A call returns the response; the
// implementation decides how to wait for it:
//
//   AdminClient, BlockingBrokers   block the calling thread (commands)
//   LoopOperations                 suspends a fiber on an event loop (the console)
#pragma once

#include <algorithm>
#include <map>

#include "absl/functional/function_ref.h"
#include "base/clock.h"
#include "client/check_code.h"
#include "proto/kafka/api.h"
#include "proto/kafka/header.h"
#include "proto/kafka/reader.h"
#include "proto/kafka/response_to.h"
#include "proto/kafka/writer.h"

namespace quorate {

// Special values of request fields.
inline constexpr int8_t kGroupKey = 0;       // FindCoordinator's key type of a consumer group
inline constexpr int64_t kEarliest = -2;     // ListOffsets' timestamp of the log start offset
inline constexpr int64_t kLatest = -1;       // and of the high watermark
inline constexpr int8_t kCommittedOnly = 1;  // the isolation level read_committed

using PartitionName = std::pair<std::string, int32_t>;  // topic, number
using PartitionResults = std::map<PartitionName, absl::Status>;

// A connection to one broker. Thread-compatible.
class BrokerChannel {
 public:
  // One request and its response, without their types.
  struct Exchange {
    kafka::ApiKey api;
    int16_t version;
    int timeout_ms;
    absl::FunctionRef<void(kafka::Writer&)> encode;
    absl::FunctionRef<absl::Status(kafka::Reader&)> decode;
    // If set, a channel to an older Apache Kafka may store a lower version here, which `encode` and
    // `decode` then use.
    int16_t* lowered = nullptr;
  };

  virtual ~BrokerChannel() = default;

  // Sends `request` unchanged, and does not look at the response. An older broker gets the highest
  // version that it serves.
  // ERRORS: kUnavailable, kDeadlineExceeded, kDataLoss (a malformed response), kCancelled.
  template <typename Request>
  absl::StatusOr<kafka::ResponseTo<Request>> Call(const Request& request, int timeout_ms,
                                                  int16_t version = Request::kMaxVersion) {
    Q_RETURN_IF_ERROR(Negotiate(kafka::ApiKey{Request::kApiKey}, timeout_ms, &version));
    absl::StatusOr<kafka::ResponseTo<Request>> response;
    const auto encode = [&](kafka::Writer& out) { request.Encode(out, version); };
    const auto decode = [&](kafka::Reader& in) {
      response = kafka::DecodeMessage<kafka::ResponseTo<Request>>(in, version);
      return response.ok() ? absl::OkStatus() : absl::DataLossError(response.status().message());
    };
    Q_RETURN_IF_ERROR(
        Run({kafka::ApiKey{Request::kApiKey}, version, timeout_ms, encode, decode, &version}));
    return response;
  }

  // Call with the channel's timeout. A request that has a timeout field gets that value, and the
  // broker a second more to respond. ERRORS: as Call; the response's top-level Kafka error.
  template <typename Request>
  absl::StatusOr<kafka::ResponseTo<Request>> Send(Request request,
                                                  int16_t version = Request::kMaxVersion) {
    constexpr bool kHasTimeout = requires { request.timeout_ms; };
    if constexpr (kHasTimeout) request.timeout_ms = timeout_ms();
    auto response = Call(request, timeout_ms() + (kHasTimeout ? 1000 : 0), version);
    if constexpr (requires { response->error_code; }) {
      if (response.ok()) Q_RETURN_IF_ERROR(CheckAnswer(*response));
    }
    return response;
  }

  virtual absl::Status Run(const Exchange& exchange) = 0;
  virtual void Sleep(Micros time) = 0;
  virtual int timeout_ms() const = 0;
  virtual const Clock& clock() const = 0;

 private:
  // Asks the broker, and lowers `version`, unless every release of Quorate serves it.
  absl::Status Negotiate(kafka::ApiKey api, int timeout_ms, int16_t* version);
};

// Connections to the brokers that are up. As a channel, it stands for any one of them.
class BrokerClients : public BrokerChannel {
 public:
  // Their addresses, by id.
  const std::map<int32_t, std::string>& brokers() const { return brokers_; }
  int timeout_ms() const override { return timeout_ms_; }
  void set_timeout_ms(int timeout_ms) { timeout_ms_ = timeout_ms; }

  // The cluster is Apache Kafka, which has none of Quorate's private APIs.
  bool is_kafka() const { return is_kafka_; }

  // The channel to one broker, valid until this object moves. Its calls fail as Reach does.
  BrokerChannel& At(int32_t id) {
    return channels_.insert_or_assign(id, One(this, id)).first->second;
  }

  // Fails if the broker is down or unreachable; it is then not tried again.
  virtual absl::Status Reach(int32_t id) = 0;

  // Pauses before a request is retried because a broker has not yet applied a metadata change.
  // Returns false at once when the budget is spent. All operations on this object share the budget,
  // so an error that persists delays a command once, and not for each group or partition.
  bool BackOffForMetadata() {
    if (backoff_ms_ >= std::min(kMaxBackoffMs, timeout_ms_)) return false;
    const int pause_ms = std::max(kFirstBackoffMs, backoff_ms_ / 2);
    backoff_ms_ += pause_ms;
    Sleep(Millis(pause_ms));
    return true;
  }

 protected:
  BrokerClients(std::map<int32_t, std::string> brokers, int timeout_ms, bool is_kafka = false)
      : brokers_(std::move(brokers)), timeout_ms_(timeout_ms), is_kafka_(is_kafka) {}
  virtual absl::Status RunAt(int32_t id, const Exchange& exchange) = 0;

 private:
  struct One final : BrokerChannel {
    One(BrokerClients* all, int32_t id) : all(all), id(id) {}
    absl::Status Run(const Exchange& exchange) override { return all->RunAt(id, exchange); }
    void Sleep(Micros time) override { all->Sleep(time); }
    int timeout_ms() const override { return all->timeout_ms(); }
    const Clock& clock() const override { return all->clock(); }

    BrokerClients* all;
    int32_t id;
  };

  static constexpr int kFirstBackoffMs = 20;
  static constexpr int kMaxBackoffMs = 1000;

  const std::map<int32_t, std::string> brokers_;
  int timeout_ms_;
  bool is_kafka_;
  int backoff_ms_ = 0;  // spent so far
  std::map<int32_t, One> channels_;
};

}  // namespace quorate
