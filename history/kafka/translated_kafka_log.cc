#include "history/kafka/translated_kafka_log.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "history/kafka/kafka_log_files.h"
#include "history/kafka/kafka_record.h"
#include "metadata/record_json.h"
#include "raft/voters_record.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {

absl::Status TranslatedKafkaLog::Reopen(FileSystem* files, const std::string& directory) {
  Q_ASSIGN_OR_RETURN(log_, MetadataLogScan::Open(files, directory));
  read_ = false;
  return absl::OkStatus();
}

void TranslatedKafkaLog::StartOver() {
  bytes_.clear();
  last_.reset();
  transaction_.reset();
  held_.clear();
  aborted_.clear();
}

absl::Status TranslatedKafkaLog::Make(int64_t /*size*/) {
  if (std::exchange(read_, true)) return end_;
  if (last_ && last_->first >= log_->begin()) {
    bool same = false;
    const Seen last = *last_;
    end_ = log_->Read(last.first, [&](const MetadataBatchView& view) -> absl::StatusOr<bool> {
      if (same) Q_RETURN_IF_ERROR(Take(view));
      same = same || Seen{view.first(), view.term()} == last;
      return same;
    });
    if (same) return end_;
  }
  StartOver();
  end_ = log_->Read(log_->begin(), [this](const MetadataBatchView& view) -> absl::StatusOr<bool> {
    Q_RETURN_IF_ERROR(Take(view));
    return true;
  });
  return end_;
}

absl::Status TranslatedKafkaLog::Take(const MetadataBatchView& view) {
  Held held{};
  Q_ASSIGN_OR_RETURN(held.batch, view.Decode());
  if (view.control()) {
    Q_ASSIGN_OR_RETURN(held.type, view.ControlType());
  } else {
    Follow(*held.batch);
  }
  last_ = Seen{view.first(), view.term()};
  held_.push_back(std::move(held));
  if (transaction_) return absl::OkStatus();
  for (const Held& one : std::exchange(held_, {})) {
    if (one.batch->control) {
      WriteOfQuorum(one);
    } else {
      Q_RETURN_IF_ERROR(Write(*one.batch));
    }
  }
  aborted_.clear();
  return absl::OkStatus();
}

void TranslatedKafkaLog::Follow(const MetadataBatch& batch) {
  LogIndex index = batch.first;
  for (const std::string& record : batch.records) {
    const KafkaTransactionStep step = KafkaTransactionStepOf(record);
    if (step == KafkaTransactionStep::kAbort && transaction_) {
      aborted_.emplace_back(*transaction_ + 1, index);
    }
    if (step != KafkaTransactionStep::kNone) transaction_.reset();
    if (step == KafkaTransactionStep::kBegin) transaction_ = index;
    index = index + 1;
  }
}

bool TranslatedKafkaLog::IsAborted(LogIndex index) const {
  return std::any_of(aborted_.begin(), aborted_.end(), [index](const Range& range) {
    return range.first <= index && index < range.second;
  });
}

absl::Status TranslatedKafkaLog::Write(const MetadataBatch& batch) {
  std::vector<std::string> records;  // that come before `index`
  LogIndex index = batch.first;
  const auto flush = [&] {
    const auto size = static_cast<int64_t>(records.size());
    if (size > 0) WriteRecords(batch, index - size, std::exchange(records, {}));
  };
  for (const std::string& value : batch.records) {
    if (IsKafkaNoOp(value)) {  // nearly all that some logs have
      static const std::string kText = TranslateKafkaRecord(value)->text;
      flush();
      WriteControl(batch, index, kKafkaNoOp, kText);
      index = index + 1;
      continue;
    }
    const absl::StatusOr<KafkaRecord> record = TranslateKafkaRecord(value);
    if (!record.ok()) {
      flush();
      return absl::DataLossError(
          absl::StrFormat("metadata record %d: %s", index.value(), record.status().message()));
    }
    if (IsAborted(index)) {
      flush();
      const std::string text = record->record.empty() ? record->text : RecordToJson(record->record);
      WriteControl(batch, index, kKafkaOnlyRecord,
                   absl::StrFormat("{\"type\":\"aborted\",\"record\":%s}", text));
    } else if (record->record.empty()) {
      flush();
      WriteControl(batch, index, kKafkaOnlyRecord, record->text);
    } else {
      records.push_back(record->record);
    }
    index = index + 1;
  }
  flush();
  return absl::OkStatus();
}

void TranslatedKafkaLog::WriteRecords(const MetadataBatch& from, LogIndex first,
                                      const std::vector<std::string>& records) {
  BatchOptions options;
  options.base_offset = Offset(first.value());
  options.leader_epoch = LeaderEpoch(from.term.value());
  RecordBatchBuilder out(options);
  for (const std::string& record : records) out.Add(from.append_time, std::nullopt, record);
  bytes_ += out.Build();
}

void TranslatedKafkaLog::WriteControl(const MetadataBatch& from, LogIndex index,
                                      ControlRecordType type, std::string_view value) {
  BatchOptions options;
  options.base_offset = Offset(index.value());
  options.leader_epoch = LeaderEpoch(from.term.value());
  options.control = true;
  RecordBatchBuilder out(options);
  out.AddControl(from.append_time, type, value);
  bytes_ += out.Build();
}

// Kafka's leaders write what the quorum has to know as one batch: the leader, then maybe the
// version of the protocol and the voters. Here each has its own.
void TranslatedKafkaLog::WriteOfQuorum(const Held& held) {
  LogIndex index = held.batch->first;
  for (const std::string& value : held.batch->records) {
    const absl::StatusOr<raft::VoterSet> voters = ParseKafkaVoters(value);
    ControlRecordType type = held.type;
    if (index != held.batch->first) {
      type = voters.ok() ? ControlRecordType::kRaftVoters : ControlRecordType::kRaftVersion;
    }
    const bool names_voters = type == ControlRecordType::kRaftVoters && voters.ok();
    WriteControl(*held.batch, index, type, names_voters ? EncodeVoters(*voters) : value);
    index = index + 1;
  }
}

}  // namespace quorate
