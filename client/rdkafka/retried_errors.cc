#include "client/rdkafka/retried_errors.h"

#include <librdkafka/rdkafka.h>

#include <atomic>
#include <chrono>
#include <cstring>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/mutex.h"
#include "base/status_macros.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

std::atomic<rd_kafka_resp_err_t> latest_retried_error = RD_KAFKA_RESP_ERR_NO_ERROR;
std::atomic<int> latest_throttle_ms = 0;
std::atomic<std::chrono::steady_clock::time_point> throttle_end;
std::atomic<bool> has_warned_of_throttle = false;

// The failed login that has not been taken yet.
struct FailedLogin {
  Mutex mu;
  absl::Status status ABSL_GUARDED_BY(mu);
};

absl::Status ExchangeFailedLogin(absl::Status next) {
  static auto* const latest = new FailedLogin();
  const MutexLock lock(&latest->mu);
  return std::exchange(latest->status, std::move(next));
}

}  // namespace

void NoteRetriedError(const char* log_line) {
  for (const rd_kafka_resp_err_t error :
       {RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS, RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND,
        RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR}) {
    if (std::strstr(log_line, rd_kafka_err2str(error)) != nullptr) latest_retried_error = error;
  }
}

absl::Status TakeRetriedError() {
  const rd_kafka_resp_err_t error = latest_retried_error.exchange(RD_KAFKA_RESP_ERR_NO_ERROR);
  if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return absl::OkStatus();
  return kafka::KafkaStatus(
      kafka::ErrorFromCode(static_cast<int16_t>(error)),
      error == RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR
          ? "the leader cannot write to its log directory"
          : "the partition has fewer in-sync replicas than min.insync.replicas");
}

void NoteThrottle(int throttle_ms) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(throttle_ms);
  if (throttle_ms <= 0 || end < throttle_end.load()) return;
  throttle_end = end;
  latest_throttle_ms = throttle_ms;
}

std::string CurrentThrottle() {
  constexpr std::chrono::seconds kGrace{1};  // for the next response to arrive
  const int throttle_ms = latest_throttle_ms;
  if (throttle_ms == 0 || std::chrono::steady_clock::now() > throttle_end.load() + kGrace)
    return "";
  return absl::StrFormat("the client exceeds a quota and is throttled for %d ms", throttle_ms);
}

std::string TakeThrottleWarning() {
  if (has_warned_of_throttle) return "";
  const std::string throttle = CurrentThrottle();
  return throttle.empty() || has_warned_of_throttle.exchange(true) ? "" : "warning: " + throttle;
}

void NoteFailedLogin(const char* reason) {
  IgnoreError(ExchangeFailedLogin(
                  absl::UnauthenticatedError(std::string("cannot authenticate: ") + reason)),
              "the latest failure replaces it");
}

absl::Status TakeFailedLogin() { return ExchangeFailedLogin(absl::OkStatus()); }

}  // namespace quorate
