// checking/producer.h
//
// SimProducer: an idempotent producer with acks=all that never gives up on a batch: it sends each
// again, with the same sequence number, until it is acknowledged. Up to three batches of a
// partition are under way at once. What a broker may never answer to that is an outrage.
//
// At a steady pace it has one partition, and its owner calls Send for each batch. It abandons a
// batch after an error that no retry mends, and without idempotence after any, because a retry
// could duplicate it.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "checking/history.h"
#include "checking/sent_record.h"
#include "checking/sim_client.h"

namespace quorate::sim {

struct ProducerOptions {
  Micros pause_low{2'000};  // between new batches, all partitions together
  Micros pause_high{40'000};
  int64_t max_burst = 1;        // batches of one partition made at once
  size_t max_records = 5;       // of a batch
  size_t max_filler = 300;      // bytes of a record
  size_t max_queued = 10;       // batches of a partition; beyond it nothing new is made
  bool corrupt_frames = false;  // batches may be damaged on their way
  Micros id_pause{3'000'000};   // about this often another producer id is asked for
  bool keyed = false;           // records of a compacted topic (keyed_record.h)
  // Nothing is sent behind a batch that is sent again, as by Java's client: brokers promise to know
  // only the last five batches of a producer.
  bool repeats_alone = false;
  // These two are for a steady pace.
  int16_t acks = -1;  // or 1, which turns idempotence off
  RecordMaker make_record = nullptr;
};

class SimProducer {
 public:
  SimProducer(int32_t id, SimClient& client, std::vector<PartitionName> partitions,
              const ProducerOptions& options, History& history);

  void Start();
  // At a steady pace: sends a batch of `count` records, or returns false if it has to wait.
  bool Send(int32_t count);
  // For a cluster that does not allow idempotence. REQUIRES: a request has just failed.
  void GiveUpIdempotence() { is_idempotent_ = false; }
  bool is_idempotent() const { return is_idempotent_; }
  // Makes no more records; those made are still sent.
  void Stop() { stopped_ = true; }
  // Makes no records for a while.
  void Pause(bool paused) { paused_ = paused; }
  // Every record made was acknowledged.
  bool Idle() const;
  uint64_t acked() const { return acked_; }
  uint64_t retries() const { return retries_; }
  // What is not acknowledged, for messages.
  std::string Describe() const;
  // Partitions to which it writes no more, although it was not stopped.
  std::vector<PartitionName> Ended() const;

 private:
  struct Batch {
    int64_t first_number = 0;
    int32_t base_sequence = 0;
    int32_t count = 0;
    std::string bytes;  // a whole record batch
    bool acked = false;
    bool repeated = false;
  };
  // One partition. Batches are sent in order; those answered leave at the front.
  struct Lane {
    PartitionName partition;
    std::deque<std::shared_ptr<Batch>> batches;
    size_t sent = 0;         // of `batches`, from the front
    size_t outstanding = 0;  // requests under way
    int32_t target = -1;     // the broker they went to
    bool rewind = false;     // something failed: once nothing is outstanding, all over again
    MonoTime not_before;
    int failures = 0;  // since the last success
    int64_t next_number = 0;
    int32_t next_sequence = 0;
    int16_t last_error = 0;
    bool acked_ahead = false;  // a batch was acknowledged before one that came first
    bool ended = false;
  };
  // One batch in a request.
  struct Sent {
    size_t lane;
    std::shared_ptr<Batch> batch;
    int32_t broker;  // it went to
    bool led;        // which led the partition then
    bool alone;      // nothing of its partition was under way, and all before it is acknowledged
  };

  void AskForId();
  void AskAgainLater();
  void MakeSome();
  void MakeOne(Lane& lane, int64_t count);
  void Pump();
  size_t MostInFlight(const Lane& lane) const;
  void PumpSoon(Micros delay);
  void SendTo(int32_t broker, const std::vector<size_t>& lanes);
  void OnAnswer(const Sent& sent, int16_t error, int64_t base_offset);
  void Abandon(Lane& lane);
  void Retry(Lane& lane);

  const int32_t id_;
  SimClient& client_;
  const ProducerOptions options_;
  History& history_;
  const int16_t version_;
  std::vector<Lane> lanes_;
  int64_t producer_id_ = -1;
  int16_t producer_epoch_ = -1;
  bool is_idempotent_ = options_.acks == -1;
  bool stopped_ = false;
  bool paused_ = false;
  bool pump_posted_ = false;
  uint64_t acked_ = 0;
  uint64_t retries_ = 0;
};

}  // namespace quorate::sim
