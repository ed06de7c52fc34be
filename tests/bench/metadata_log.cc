// Writes a long metadata log, to measure what questions about its past take: leaders that move, for
// the most part, each in a batch of its own.
//
//   metadata_log --directory=D --records=1000000 [--snapshot-every=100000]
//   time quorate metadata blame D topic-7/3
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/posix/posix_file_system.h"
#include "metadata/cause.h"
#include "metadata/image_records.h"
#include "metadata/replay.h"
#include "metadata/testing/records.h"
#include "raft/metadata_batch_codec.h"
#include "raft/snapshot_file.h"
#include "storage/records/record_batch.h"
#include "tests/bench/flags.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

constexpr int kTopics = 100;
constexpr int kPartitions = 100;
constexpr WallMillis kBegin = 1'700'000'000'000;
constexpr WallMillis kStepMs = 500;

class LogWriter {
 public:
  LogWriter(std::string directory, int64_t snapshot_every)
      : directory_(std::move(directory) + "/__cluster_metadata-0"),
        snapshot_every_(snapshot_every) {
    QCHECK(files_.CreateDirectories(directory_).ok());
    Open();
  }

  int64_t next() const { return image_.index().value(); }

  void Append(const std::vector<std::string>& records, const Cause& cause) {
    const WallMillis now = kBegin + kStepMs * next();
    std::string batch = EncodeMetadataBatch(records, EncodeCause(cause), Term(1), now);
    PatchBatchHeader(batch.data(), Offset(next()), LeaderEpoch(1));
    buffer_ += batch;
    for (const std::string& record : records) {
      QCHECK(Replay(image_.index(), record, &image_, nullptr).ok());
    }
    AdvanceTo(image_.index(), Term(1), &image_);
    if (buffer_.size() > (1 << 20)) Flush();
    if (snapshot_every_ > 0 && next() / snapshot_every_ > snapshots_) Snapshot(now);
  }
  void Flush() {
    const std::string_view piece = buffer_;
    QCHECK(file_->WriteAt(position_, {&piece, 1}).ok());
    position_ += static_cast<int64_t>(buffer_.size());
    buffer_.clear();
  }

 private:
  void Open() {
    file_ =
        *files_.Open(absl::StrFormat("%s/%020d.log", directory_, next()), OpenMode::kCreateFresh);
    position_ = 0;
  }
  void Snapshot(WallMillis now) {
    ++snapshots_;
    Flush();
    const raft::SnapshotId id{image_.index(), Term(1)};
    auto writer = *SnapshotWriter::Create(&files_, directory_ + "/" + SnapshotFileName(id),
                                          {id, now, "cluster"});
    QCHECK(WriteImageRecords(image_, 1 << 20, [&](std::vector<std::string> records) {
             return writer->Add(records);
           }).ok());
    QCHECK(writer->Finish().ok());
    Open();
  }

  PosixFileSystem files_;
  const std::string directory_;
  const int64_t snapshot_every_;
  int64_t snapshots_ = 0;
  MetadataImage image_;
  std::shared_ptr<File> file_;
  int64_t position_ = 0;
  std::string buffer_;
};

void Write(const std::string& directory, int64_t records, int64_t snapshot_every) {
  LogWriter log(directory, snapshot_every);
  for (int broker = 1; broker <= 3; ++broker) {
    log.Append({RegisterRecord(broker, log.next())}, {.trigger = "RegisterBroker"});
  }
  for (int topic = 0; topic < kTopics; ++topic) {
    std::vector<std::string> batch = {
        TopicRecord(absl::StrFormat("topic-%d", topic), TestUuid(topic))};
    for (int i = 0; i < kPartitions; ++i)
      batch.push_back(PartitionRecord(TestUuid(topic), i, {1, 2, 3}));
    log.Append(batch,
               {.trigger = "CreateTopics", .principal = "User:ANONYMOUS", .client_id = "bench"});
  }
  for (int64_t number = 0; log.next() < records; ++number) {
    const int topic = static_cast<int>(number * 7919 % kTopics);
    const int partition = static_cast<int>(number / kTopics % kPartitions);
    const bool away = number / (kTopics * kPartitions) % 2 == 0;
    log.Append(
        {away ? IsrRecord(TestUuid(topic), partition, {2, 3}, 2)
              : IsrRecord(TestUuid(topic), partition, {1, 2, 3}, 1)},
        {.trigger = "AlterPartition", .principal = "broker:2", .reason = "a replica fell behind"});
  }
  log.Flush();
}

}  // namespace
}  // namespace quorate

int main(int argc, char** argv) {
  const quorate::bench::Flags flags(
      argc, argv, {"directory", "records", "snapshot-every"},
      "usage: metadata_log --directory=D [--records=1000000] [--snapshot-every=N]");
  quorate::Write(flags.Text("directory", "metadata-log"), flags.Number("records", 1'000'000),
                 flags.Number("snapshot-every", 0));
}
