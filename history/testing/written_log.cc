#include "history/testing/written_log.h"

#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "metadata/cluster_time.h"
#include "metadata/image_records.h"
#include "metadata/testing/records.h"
#include "raft/metadata_batch_codec.h"
#include "raft/snapshot_file.h"
#include "storage/records/record_batch.h"

namespace quorate::testing {

std::string ClockTickRecord(WallMillis time) {
  ClusterEra era;
  era.time = time;
  return RecordOf(era).SerializeAsString();
}

WrittenLog::WrittenLog(FileSystem* files, std::string directory)
    : files_(files), directory_(std::move(directory)) {
  QCHECK(files_->CreateDirectories(directory_).ok());
}

void WrittenLog::Add(std::vector<std::string> records, WallMillis time, const Cause& cause,
                     Term term) {
  batches_.push_back({std::move(records), time, EncodeCause(cause), term});
}

void WrittenLog::Write(size_t first) const {
  std::string bytes;
  int64_t index = 0;
  int64_t begin = 0;
  for (size_t i = 0; i < batches_.size(); ++i) {
    const Batch& one = batches_[i];
    std::string batch = EncodeMetadataBatch(one.records, one.cause, one.term, one.time);
    PatchBatchHeader(batch.data(), Offset(index), LeaderEpoch(one.term.value()));
    if (i == first) begin = index;
    if (i >= first) bytes += batch;
    index += static_cast<int64_t>(one.records.size());
  }
  const std::string path = absl::StrFormat("%s/%020d.log", directory_, begin);
  QCHECK(files_->WriteFileAtomically(path, bytes).ok());
}

MetadataImage WrittenLog::ImageAfter(size_t batches) const {
  std::vector<std::string> records;
  for (size_t i = 0; i < batches; ++i) {
    records.insert(records.end(), batches_[i].records.begin(), batches_[i].records.end());
  }
  return ImageOf(records);
}

std::string WrittenLog::WriteSnapshot(size_t batches) const {
  const MetadataImage image = ImageAfter(batches);
  const raft::SnapshotId id{image.index(), Term(1)};
  const std::string path = directory_ + "/" + SnapshotFileName(id);
  auto writer = SnapshotWriter::Create(files_, path, {id, batches_[batches - 1].time, "cluster"});
  QCHECK(writer.ok());
  QCHECK(WriteImageRecords(image, 100, [&](std::vector<std::string> records) {
           return (*writer)->Add(records);
         }).ok());
  QCHECK((*writer)->Finish().ok());
  return path;
}

}  // namespace quorate::testing
