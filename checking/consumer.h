// checking/consumer.h
//
// SimConsumer: reads partitions from their leaders or preferred replicas, from the start, and
// reports every record. It never sees a gap, what it had before, an offset that is gone, or bytes
// that nobody wrote, or else reports an outrage. At a provoking pace, it now and then asks
// leaders for their latest offsets.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checking/history.h"
#include "checking/sim_client.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/list_offsets.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_iterator.h"

namespace quorate::sim {

struct ConsumerOptions {
  bool last = false;  // the final reader of a run
  Micros pause{0};    // between fetches, for those that look only now and then
  // Of its records nobody knows the names: that they come, each once and in order, is looked at.
  std::string unnamed_topic = {};
  // Set: it reads committed records only, and hears of each that counts, instead of the history.
  std::function<void(const PartitionName&, const Record&)> on_committed = {};
  bool compacted = false;  // offsets may be missing
  std::string rack = {};   // client.rack
  // Where it returns true, the consumer checks no CRC, as librdkafka by default.
  std::function<bool(const PartitionName&)> skips_crc = {};
  bool reads_uncommitted = false;  // although `on_committed` is set
  // Set: it begins at the log start offset, and again whenever its position is out of range. It
  // hears of that offset each time.
  std::function<void(int64_t offset)> on_log_start = {};
};

// Knows whose records do not count within one answer to a reader of committed records.
class AbortedProducers {
 public:
  using Aborted = kafka::FetchResponse::AbortedTransaction;
  explicit AbortedProducers(const std::optional<std::vector<Aborted>>& aborted);
  // Whether the records of `batch`, the next one, count. Control batches have none.
  bool Counts(const RecordBatchView& batch);

 private:
  std::vector<Aborted> aborted_;  // by first offset, latest first
  std::set<int64_t> producers_;   // of open ones
};

class SimConsumer {
 public:
  SimConsumer(SimClient& client, std::vector<PartitionName> partitions,
              const ConsumerOptions& options, History& history);

  SimClient& client() { return client_; }
  void Start();
  void Stop() { stopped_ = true; }
  // Begins anew at this offset everywhere.
  void Rewind(int64_t offset = 0);
  // REQUIRES: the consumer was made with a rack.
  void SetRack(std::string rack) { rack_ = std::move(rack); }
  // The broker that it was sent to; -1: it reads from the leader.
  int32_t preferred_replica(const PartitionName& partition) const {
    return lanes_.at(partition).preferred_replica;
  }
  // Next offset to read.
  int64_t position(const PartitionName& partition) const { return lanes_.at(partition).position; }
  // As of the last answer; -1 before it.
  int64_t high_watermark(const PartitionName& partition) const {
    return lanes_.at(partition).high_watermark;
  }
  // Whether the partition is read up to its high watermark, as of the last answer.
  bool IsAtEnd(const PartitionName& partition) const {
    return high_watermark(partition) >= 0 && position(partition) >= high_watermark(partition);
  }
  // The same for all of its partitions.
  bool IsAtEnd() const;
  // The latest error, for messages.
  int16_t last_error(const PartitionName& partition) const {
    return lanes_.at(partition).last_error;
  }
  // Whether a record is due, and fetching it has got a storage error. The broker verifies a corrupt
  // batch again now and then, and meanwhile responds with neither records nor an error.
  bool is_stopped_by_storage(const PartitionName& partition) const {
    const Lane& lane = lanes_.at(partition);
    return lane.storage_error_at == lane.position && lane.position < lane.high_watermark;
  }
  uint64_t records_read() const { return records_read_; }

 private:
  // What a fetch was sent with.
  struct Asked {
    uint64_t rewinds = 0;
    int32_t epoch = -1;  // of the leader, as the client knew it
    int64_t position = 0;
    int64_t floor = -1;  // History::LatestFloor
  };
  struct Lane {
    int64_t position = 0;  // -1: the log start offset, which it has yet to ask for
    int64_t high_watermark = -1;
    int64_t last_stable_offset = -1;
    int32_t preferred_replica = -1;  // until an error
    uint64_t rewinds = 0;            // tells answers to fetches before a rewind
    int32_t newest_epoch = -1;       // of the batches read
    int16_t last_error = 0;
    int64_t storage_error_at = -1;  // the offset whose fetch last got KAFKA_STORAGE_ERROR
  };

  void Pump();
  void PumpSoon(Micros delay);
  void FetchFrom(int32_t broker, const std::vector<PartitionName>& partitions);
  void OnFetched(int32_t broker, const kafka::FetchResponse& response,
                 const std::map<PartitionName, Asked>& asked);
  void ReturnToLeaders(const std::map<PartitionName, Asked>& asked);
  // An outrage, unless failures explain it.
  void JudgeRefusal(int32_t broker, const PartitionName& name, const Asked& asked,
                    kafka::KafkaError error);
  kafka::ListOffsetsRequest OffsetsRequest(const std::vector<PartitionName>& partitions,
                                           int64_t timestamp) const;
  void AskForStart(int32_t broker, const PartitionName& name);
  void AskForLatest(int32_t broker, const std::vector<PartitionName>& partitions);
  void OnLatest(const kafka::ListOffsetsResponse& response,
                const std::map<PartitionName, Asked>& asked);
  // Returns false at a corrupt batch.
  bool OnRecords(const PartitionName& name, Lane& lane, int64_t asked, std::string_view bytes,
                 AbortedProducers aborted);

  SimClient& client_;
  const ConsumerOptions options_;
  History& history_;
  const int16_t version_;
  const bool sends_epoch_;
  std::string rack_;
  std::map<PartitionName, Lane> lanes_;
  std::set<int32_t> busy_;  // brokers with a fetch under way
  bool stopped_ = false;
  bool pump_posted_ = false;
  bool pausing_ = false;  // the next pump has its timer
  uint64_t records_read_ = 0;
};

}  // namespace quorate::sim
