#include "history/kafka/translated_kafka_snapshot.h"

#include <utility>

#include "absl/strings/str_format.h"
#include "base/byte_order.h"
#include "base/status_macros.h"
#include "history/kafka/kafka_record.h"
#include "proto/quorate/raft.pb.h"
#include "raft/voters_record.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

constexpr size_t kReadChunk = 1 << 18;
constexpr int kVersion = 1;  // of our format, as raft/snapshot_file.cc reads it

BatchOptions OptionsOf(const SnapshotHeader& header, int64_t base, bool control) {
  BatchOptions options;
  options.base_offset = Offset(base);
  options.leader_epoch = LeaderEpoch(header.id.term.value());
  options.control = control;
  return options;
}

}  // namespace

TranslatedKafkaSnapshot::TranslatedKafkaSnapshot(const std::shared_ptr<File>& file, int64_t size,
                                                 const raft::SnapshotId& id)
    : path_(file->path()), batches_(file, 0, size, kReadChunk) {
  header_.id = id;
}

absl::Status TranslatedKafkaSnapshot::Make(int64_t size) {
  while (!ended_ && static_cast<int64_t>(bytes_.size()) < size) {
    const absl::StatusOr<BatchReader::Found> found = batches_.Next(/*whole=*/true);
    ended_ = !found.ok() || *found != BatchReader::Found::kBatch;
    if (ended_) {
      const bool bad = found.ok() && *found == BatchReader::Found::kBad;
      end_ = bad ? absl::DataLossError(batches_.bad()) : found.status();
    } else {
      end_ = batches_.batch().VerifyCrc()
                 ? Take(batches_.batch())
                 : absl::DataLossError("the checksum of the batch does not fit");
      ended_ = !end_.ok();
    }
    if (!end_.ok()) {
      end_ = absl::Status(end_.code(), absl::StrFormat("snapshot %s: position %d: %s", path_,
                                                       batches_.position(), end_.message()));
    }
  }
  return end_;
}

absl::Status TranslatedKafkaSnapshot::Take(const RecordBatchView& batch) {
  Q_ASSIGN_OR_RETURN(RecordIterator records, RecordIterator::Open(batch));
  if (batch.is_control()) {
    while (true) {
      Q_ASSIGN_OR_RETURN(const std::optional<Record> record, records.Next());
      if (!record) return absl::OkStatus();
      Q_RETURN_IF_ERROR(TakeControl(*record));
    }
  }
  WriteHeader();
  RecordBatchBuilder out(OptionsOf(header_, next_offset_, /*control=*/false));
  absl::Status problem;
  Q_RETURN_IF_ERROR(ForEachRecord(records, [&](const Record& record) {
    const absl::StatusOr<KafkaRecord> one = TranslateKafkaRecord(record.value.value_or(""));
    if (!one.ok()) problem = one.status();
    if (!one.ok() || one->record.empty()) return;  // it is no part of our state
    out.Add(header_.append_time, std::nullopt, one->record);
    if (!one->more.empty()) out.Add(header_.append_time, std::nullopt, one->more);
  }));
  Q_RETURN_IF_ERROR(problem);
  next_offset_ += out.record_count();
  records_ += out.record_count();
  if (!out.empty()) bytes_ += out.Build();
  return absl::OkStatus();
}

absl::Status TranslatedKafkaSnapshot::TakeControl(const Record& record) {
  if (!record.key || record.key->size() < 4 || !record.value) {
    return absl::DataLossError("a control record that cannot be read");
  }
  const auto type = static_cast<ControlRecordType>(LoadBe16(record.key->data() + 2));
  if (type == ControlRecordType::kSnapshotHeader) {
    Q_ASSIGN_OR_RETURN(header_.append_time, ParseKafkaSnapshotTime(*record.value));
  } else if (type == ControlRecordType::kRaftVoters) {
    Q_ASSIGN_OR_RETURN(header_.voters, ParseKafkaVoters(*record.value));
  } else if (type == ControlRecordType::kSnapshotFooter) {
    WriteHeader();
    pb::SnapshotFooter footer;
    footer.set_record_count(records_);
    WriteControl(type, footer.SerializeAsString());
  }
  return absl::OkStatus();
}

// Behind all control records at the begin, which tell what belongs into it.
void TranslatedKafkaSnapshot::WriteHeader() {
  if (std::exchange(header_written_, true)) return;
  pb::SnapshotHeader out;
  out.set_version(kVersion);
  out.set_end_index(header_.id.end.value());
  out.set_term(header_.id.term.value());
  out.set_append_time_ms(header_.append_time);
  if (header_.voters) out.set_voters(EncodeVoters(*header_.voters));
  WriteControl(ControlRecordType::kSnapshotHeader, out.SerializeAsString());
}

void TranslatedKafkaSnapshot::WriteControl(ControlRecordType type, const std::string& value) {
  RecordBatchBuilder out(OptionsOf(header_, next_offset_++, /*control=*/true));
  out.AddControl(header_.append_time, type, value);
  bytes_ += out.Build();
}

}  // namespace quorate
