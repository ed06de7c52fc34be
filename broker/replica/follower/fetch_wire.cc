#include "broker/replica/follower/fetch_wire.h"

#include <algorithm>

#include "proto/kafka/status_to_error.h"

namespace quorate {

kafka::FetchRequest::FetchPartition ToWire(const FetchPartition& fetch) {
  kafka::FetchRequest::FetchPartition out;
  out.partition = fetch.partition.partition.value();
  out.current_leader_epoch = fetch.current_leader_epoch.value();
  out.fetch_offset = fetch.fetch_offset.value();
  out.last_fetched_epoch = fetch.last_fetched_epoch.value();
  out.log_start_offset = fetch.log_start_offset.value();
  out.durable_offset = fetch.durable_offset.value();
  out.partition_max_bytes = fetch.max_bytes;
  out.high_watermark = fetch.high_watermark.value();
  out.wants_producers = fetch.wants_producers;
  return out;
}

LeaderResponse FromWire(const kafka::FetchResponse::PartitionData& wire) {
  LeaderResponse answer;
  if (wire.error_code != 0)
    answer.status = kafka::KafkaStatus(static_cast<kafka::KafkaError>(wire.error_code));
  answer.high_watermark = Offset(wire.high_watermark);
  answer.log_start_offset = Offset(wire.log_start_offset);
  if (wire.diverging_epoch.epoch >= 0) {
    answer.diverging = EpochEndOffset{LeaderEpoch(wire.diverging_epoch.epoch),
                                      Offset(wire.diverging_epoch.end_offset)};
  }
  if (!wire.records.empty()) answer.records = wire.records.bytes();
  // An older leader vouches for nothing.
  if (wire.times_right_from >= 0) answer.times_right_from = Offset(wire.times_right_from);
  answer.gaps_to = Offset(std::max<int64_t>(wire.gaps_to, 0));
  answer.purged_to = Offset(std::max<int64_t>(wire.purged_to, 0));
  answer.compacted_to = Offset(std::max<int64_t>(wire.compacted_to, 0));
  answer.trimmed_producers = wire.trimmed_producers;
  return answer;
}

}  // namespace quorate
