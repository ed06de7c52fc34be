// history/kafka/translated_kafka_snapshot.h
//
// A snapshot of the metadata log of Apache Kafka as one of ours (raft/snapshot_file.h), batch by
// batch. See kafka_log_files.h.
//
// Thread-compatible; calls BLOCK.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "history/kafka/translated_file.h"
#include "raft/snapshot_file.h"
#include "storage/batch_reader.h"
#include "storage/records/record_iterator.h"

namespace quorate {

class TranslatedKafkaSnapshot final : public Translation {
 public:
  // `size`: of `file`, in bytes.
  TranslatedKafkaSnapshot(const std::shared_ptr<File>& file, int64_t size,
                          const raft::SnapshotId& id);

  // ERRORS: kDataLoss with path and position.
  absl::Status Make(int64_t size) override;

 private:
  absl::Status Take(const RecordBatchView& batch);
  absl::Status TakeControl(const Record& record);
  void WriteHeader();
  void WriteControl(ControlRecordType type, const std::string& value);

  const std::string path_;
  BatchReader batches_;
  SnapshotHeader header_;
  bool header_written_ = false;
  bool ended_ = false;
  absl::Status end_;         // why it could not be read any further
  int64_t next_offset_ = 0;  // of what is written
  int64_t records_ = 0;      // without control records
};

}  // namespace quorate
