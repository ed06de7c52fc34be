// backup/testing/sample_backup.h
//
// A source with one partition, t-0, and a target in memory.
#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "backup/restore/restore_source.h"
#include "backup/store/directory_store.h"
#include "base/testing/test_loop.h"
#include "metadata/testing/records.h"
#include "storage/records/record_batch_builder.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {

// A batch with one record for each offset.
inline SharedBytes BatchesAt(const std::vector<int64_t>& offsets, int32_t epoch = 0) {
  std::string bytes;
  for (const int64_t offset : offsets) {
    RecordBatchBuilder builder({.base_offset = Offset(offset), .leader_epoch = LeaderEpoch(epoch)});
    builder.Add(1000, "key", std::to_string(offset));
    bytes += builder.Build();
  }
  return SharedBytes::FromString(std::move(bytes));
}

// The other offsets below `end` were compacted away.
inline RestoreSource SampleSource(const std::vector<int64_t>& offsets, int64_t end) {
  RestoreSource source;
  source.manifest.set_cluster_id("sample");
  source.manifest.set_time_ms(2000);
  source.metadata.records.add_records(testing::TopicRecord("t", testing::TestUuid(1)));
  source.metadata.records.add_records(testing::PartitionRecord(testing::TestUuid(1), 0, {1, 2, 3}));
  pb::BackupPartition& partition = *source.manifest.add_partitions();
  partition.set_topic("t");
  partition.set_topic_id(testing::TestUuid(1).ToBytes());
  partition.set_end(end);
  partition.set_gaps_to(std::ssize(offsets) < end ? end : 0);
  source.read = [offsets](const auto& /*partition*/, BatchSink take) {
    return take(BatchesAt(offsets));
  };
  return source;
}

// Has an empty target.
class SampleBackupTest : public ::testing::Test {
 protected:
  std::unique_ptr<BackupWriter> NewWriter() {
    return *BackupWriter::Open(repository_.get(), {.clock = &loop_.clock(), .chunk_bytes = 1});
  }

  TestLoop loop_;
  MemoryFileSystem files_;
  SeededRandom random_{1};
  std::shared_ptr<BackupRepository> repository_ =
      *BackupRepository::Open(NewDirectoryStore(&files_, "/b"), /*may_be_new=*/true);
};

}  // namespace quorate
