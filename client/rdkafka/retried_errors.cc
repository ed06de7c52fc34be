#include "client/rdkafka/retried_errors.h"

#include <librdkafka/rdkafka.h>

#include <atomic>
#include <cstring>

#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

std::atomic<rd_kafka_resp_err_t> latest_retried_error = RD_KAFKA_RESP_ERR_NO_ERROR;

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

}  // namespace quorate
