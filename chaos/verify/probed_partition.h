// chaos/verify/probed_partition.h
//
// ProbedPartition joins the clients of one partition to its ledger: the writer, a reader that
// follows it, and the reader of the audit.
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstdint>
#include <string>

#include "chaos/verify/gap_log.h"
#include "chaos/verify/partition_reader.h"
#include "chaos/verify/record_ledger.h"
#include "chaos/verify/record_writer.h"

namespace quorate::verify {

// See the top of this file.
class ProbedPartition {
 public:
  // It sets `options.on_acknowledged`. The references outlive it.
  ProbedPartition(const ProbeGround& ground, const ClusterWatcher& cluster,
                  RecordWriter::Options options, GapLog& gaps);

  void Start();
  void BeginAudit();

  const PartitionName& name() const { return key_.second; }
  const RecordLedger& ledger() const { return ledger_; }
  const RecordWriter& writer() const { return writer_; }
  const PartitionReader& reader() const { return reader_; }
  const PartitionReader& auditor() const { return auditor_; }

 private:
  RecordWriter::Options Connected(RecordWriter::Options options);
  PartitionReader::Options ReaderOptions();
  PartitionReader::Options AuditorOptions();
  void OnAcknowledged(int64_t number, int64_t offset);
  void OnReadAttempt(bool has_advanced);

  const ProbeGround& ground_;
  GapLog& gaps_;
  const GapLog::Key key_;  // of the reads
  RecordLedger ledger_;
  RecordWriter writer_;
  PartitionReader reader_;
  PartitionReader auditor_;
  int64_t last_offset_ = -1;  // of the last acknowledged batch
  int64_t cut_ = 0;
};

}  // namespace quorate::verify
