// chaos/verify/probed_partition.h
//
// ProbedPartition joins the clients of one partition to its ledger and to the gaps: a producer of
// numbered records at a steady rate, a consumer that follows it, and the consumer of the audit.
// Each has a connection of its own.
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstdint>
#include <string>

#include "chaos/verify/cluster_watcher.h"
#include "chaos/verify/probe_history.h"
#include "chaos/verify/record_ledger.h"
#include "checking/consumer.h"
#include "checking/gap_log.h"
#include "checking/producer.h"

namespace quorate::verify {

// See the top of this file.
class ProbedPartition final : private ProbeHistory {
 public:
  // `rate` is in records a second. The references outlive it.
  ProbedPartition(ClusterWatcher& cluster, PartitionName name, int16_t acks, int64_t rate,
                  sim::GapLog& gaps);

  void Start();
  // Also lowers the rate to a trickle, which the audit needs.
  void BeginAudit();

  const PartitionName& name() const { return name_; }
  const RecordLedger& ledger() const { return ledger_; }
  // Numbers of records.
  int64_t acknowledged() const { return acknowledged_; }
  int64_t read() const { return read_; }
  int64_t audited() const { return audited_; }
  int64_t position() const { return consumer_.position(name_); }
  const ClientTrouble& write_trouble() const { return writes_.trouble(); }
  const ClientTrouble& read_trouble() const { return reads_.trouble(); }
  const ClientTrouble& audit_trouble() const { return audits_.trouble(); }
  // The shortest time that an acknowledgement has taken.
  Micros round_trip() const { return round_trip_; }
  // Why the cluster allows no idempotence; empty if it does, or if acks is 1.
  const std::string& why_not_idempotent() const { return why_not_idempotent_; }

 private:
  void OnAck(const PartitionName& partition, const sim::RecordName& record,
             int64_t offset) override;
  void OnAbandoned(int64_t first, int64_t end) override { ledger_.OnAbandoned({first, end}); }
  void Tick();
  void OnWriteOutcome();
  void OnReadOutcome();
  void OnAudited(int64_t number, int64_t offset);

  const PartitionName name_;
  int64_t rate_;
  sim::GapLog& gaps_;
  RecordLedger ledger_;
  sim::SimClient writes_;
  sim::SimClient reads_;
  sim::SimClient audits_;
  sim::SimProducer producer_;
  sim::SimConsumer consumer_;  // starts at the first acknowledged offset
  sim::SimConsumer auditor_;

  MonoTime last_tick_;
  double due_ = 1;    // records that wait for the next batch
  int64_t sent_ = 0;  // No record from this number on has been sent.
  MonoTime sent_at_;  // of the last batch
  int64_t acknowledged_ = 0;
  int64_t read_ = 0;
  int64_t audited_ = 0;
  int64_t last_offset_ = -1;    // of the last acknowledged record
  int64_t last_position_ = -1;  // of the consumer, after its last fetch
  int64_t cut_ = 0;
  Micros round_trip_ = Micros::max();
  std::string why_not_idempotent_;
};

}  // namespace quorate::verify
