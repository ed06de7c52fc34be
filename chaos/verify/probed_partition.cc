#include "chaos/verify/probed_partition.h"

#include <utility>

namespace quorate::verify {

ProbedPartition::ProbedPartition(const ProbeGround& ground, const ClusterWatcher& cluster,
                                 RecordWriter::Options options, GapLog& gaps)
    : ground_(ground),
      gaps_(gaps),
      key_(PartitionGap::Kind::kReads, options.partition),
      ledger_(options.partition),
      writer_(ground, cluster, Connected(std::move(options)), ledger_, gaps),
      reader_(ground, cluster, ReaderOptions()),
      auditor_(ground, cluster, AuditorOptions()) {}

RecordWriter::Options ProbedPartition::Connected(RecordWriter::Options options) {
  options.on_acknowledged = [this](int64_t number, int64_t offset) {
    OnAcknowledged(number, offset);
  };
  return options;
}

PartitionReader::Options ProbedPartition::ReaderOptions() {
  return {.partition = name(),
          .on_record = [this](int64_t number, int64_t offset) { ledger_.OnRead(number, offset); },
          .on_attempt = [this](bool has_advanced) { OnReadAttempt(has_advanced); }};
}

PartitionReader::Options ProbedPartition::AuditorOptions() {
  return {.partition = name(),
          .on_record =
              [this](int64_t number, int64_t offset) {
                ledger_.OnAudited(number, offset);
                if (ledger_.is_audited()) auditor_.Stop();
              },
          .on_start = [this](int64_t offset) { ledger_.BeginAudit(cut_, offset); }};
}

void ProbedPartition::Start() {
  writer_.Start();
  reader_.Start();
}

void ProbedPartition::OnAcknowledged(int64_t number, int64_t offset) {
  if (offset < 0) return;
  last_offset_ = offset;
  // The reader is beyond a record that it has not seen, so the log was truncated.
  const bool is_ahead = offset < reader_.position() && number > ledger_.last_read();
  if (reader_.position() < 0 || is_ahead) reader_.Seek(offset);
}

void ProbedPartition::OnReadAttempt(bool has_advanced) {
  const MonoTime now = ground_.loop.Now();
  if (!reader_.trouble().text().empty()) {
    gaps_.OnError(key_, reader_.trouble());
  } else if (has_advanced || reader_.position() > last_offset_) {
    gaps_.OnProgress(key_, now);
  }
  gaps_.OnThrottle(key_, reader_.throttled_until());
  gaps_.Await(key_, now);
}

void ProbedPartition::BeginAudit() {
  cut_ = writer_.sent();
  writer_.SlowDown();
  auditor_.Start();
}

}  // namespace quorate::verify
