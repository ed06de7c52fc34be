// history/kafka/kafka_log_files.h
//
// KafkaLogFiles shows the directory of a KRaft controller or broker of Apache Kafka as one of ours,
// so that what reads a metadata log (MetadataPast, MetadataLogScan, ListSnapshots) reads Kafka's
// too, with the same indexes, terms and times. All segments are shown as one file. No batch says
// who asked for it, as Kafka does not note that. Records that have no counterpart here
// (kafka_record.h) are control records of types of their own, which replay passes over. A
// transaction shows when it has ended.
//
// Thread-compatible, and so are its files; calls BLOCK. Nothing can be written.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/read_only_files.h"
#include "storage/records/record_batch.h"

namespace quorate {

class TranslatedKafkaLog;

// Types of control records that only stand in these files. Their value is what Kafka's record says,
// a JSON object with its "type".
inline constexpr ControlRecordType kKafkaOnlyRecord{1000};
// Written twice a second while nothing happens.
inline constexpr ControlRecordType kKafkaNoOp{1001};

// Whether `directory`, or its __cluster_metadata-0, is one that Apache Kafka wrote: by the first
// record in it that can be read.
bool HoldsKafkaLog(FileSystem* files, const std::string& directory);

class KafkaLogFiles final : public ReadOnlyFileSystem {
 public:
  // REQUIRES: HoldsKafkaLog(files, directory).
  KafkaLogFiles(std::unique_ptr<FileSystem> files, const std::string& directory);
  ~KafkaLogFiles() override;

  // Reading a file fails with kDataLoss, naming Kafka's file and the position, where that is
  // damaged; what is before can be read. ERRORS: else as FileSystem.
  absl::StatusOr<std::shared_ptr<File>> Open(const std::string& path, OpenMode mode) override;
  absl::StatusOr<std::vector<std::string>> List(const std::string& path) override;
  bool Exists(const std::string& path) override { return files_->Exists(path); }
  bool IsDirectory(const std::string& path) override { return files_->IsDirectory(path); }

 private:
  const std::unique_ptr<FileSystem> files_;
  const std::string directory_;  // that of the log itself
  // Kept from one Open to the next, which only reads what the log has more.
  std::shared_ptr<TranslatedKafkaLog> log_;
};

}  // namespace quorate
