// chaos/verify/record_writer.h
//
// RecordWriter writes numbered records to one partition at a steady rate, with one batch in flight.
//
// With a producer ID it retries a batch until that is acknowledged. Without one, a retry could
// duplicate the batch, so it abandons one that has failed. Any duplicate is therefore the
// cluster's.
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "chaos/verify/client_trouble.h"
#include "chaos/verify/cluster_watcher.h"
#include "chaos/verify/gap_log.h"
#include "chaos/verify/probe_link.h"
#include "chaos/verify/probe_record.h"
#include "chaos/verify/record_ledger.h"

namespace quorate::verify {

// See the top of this file.
class RecordWriter {
 public:
  // How it writes.
  struct Options {
    PartitionName partition;
    int16_t acks = -1;  // or 1, which turns idempotence off
    int64_t rate = 50;  // records a second
    // Gets the first number and the offset of each acknowledged batch.
    std::function<void(int64_t number, int64_t offset)> on_acknowledged = nullptr;
  };

  // The references outlive it.
  RecordWriter(const ProbeGround& ground, const ClusterWatcher& cluster, Options options,
               RecordLedger& ledger, GapLog& gaps);

  void Start();
  // Lowers the rate to a trickle, which the audit needs.
  void SlowDown();

  // No record from this number on has been sent.
  int64_t sent() const { return batch_.second; }
  int64_t acknowledged() const { return acknowledged_; }
  // The shortest time that an acknowledgement has taken.
  Micros round_trip() const { return round_trip_; }
  const ClientTrouble& trouble() const { return trouble_; }
  // Why the cluster allows no idempotence; empty if it does, or if acks is 1.
  const std::string& why_not_idempotent() const { return why_not_idempotent_; }

 private:
  void Tick();
  void MaybeSend();
  void RequestProducerId(const Endpoint& broker);
  void Produce(const Endpoint& broker);
  void OnProduced(MonoTime sent_at, const Produced& produced);
  // The request has failed for the reason in `trouble_`.
  void BackOff();
  void Abandon();

  const ProbeGround& ground_;
  const ClusterWatcher& cluster_;
  Options options_;
  RecordLedger& ledger_;
  GapLog& gaps_;
  const GapLog::Key key_;
  ProbeLink link_;

  MonoTime last_tick_;
  double due_ = 0;                   // records that wait for the next batch
  NumberSet::Range batch_ = {0, 0};  // empty: none is unacknowledged
  bool is_idempotent_;
  BatchOptions identity_;  // with the batch's sequence number
  bool is_calling_ = false;
  std::optional<ClusterWatcher::Leader> called_;
  MonoTime retry_at_;  // unless the leader changes

  int64_t acknowledged_ = 0;
  Micros round_trip_ = Micros::max();
  ClientTrouble trouble_;
  std::string why_not_idempotent_;
};

}  // namespace quorate::verify
