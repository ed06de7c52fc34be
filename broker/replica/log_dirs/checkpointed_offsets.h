// broker/replica/log_dirs/checkpointed_offsets.h
//
// CheckpointedOffsets has the contents of the three checkpoint files of a log directory. The files
// list partitions by name, and an entry can outlive its topic. So each offset also has the id of
// its topic, and counts for no other.
//
// A value. On disk: broker/replica/FORMAT.md#topic-ids-in-checkpoints.
#pragma once

#include <map>
#include <string>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "base/uuid.h"
#include "broker/replica/log_dirs/log_name.h"
#include "storage/log_types.h"
#include "storage/offset_checkpoint_file.h"

namespace quorate {

// One entry of a checkpoint file.
struct StoredOffset {
  // 0 if the entry belongs to another topic.
  Offset For(const Uuid& id) const {
    return topic_id.is_zero() || topic_id == id ? offset : Offset(0);
  }

  Offset offset{0};
  Uuid topic_id;  // zero: unknown, as in the files of earlier releases and of restored backups
};

// The entries of one partition's name.
struct StoredPositions {
  LogPositions For(const Uuid& id) const {
    return {recovery_point.For(id), high_watermark.For(id), log_start.For(id)};
  }

  StoredOffset recovery_point;
  StoredOffset high_watermark;
  StoredOffset log_start;
};

// A partition that a file does not name counts as at offset 0.
struct CheckpointedOffsets {
  using Offsets = std::map<OffsetCheckpointFile::Key, StoredOffset>;

  // The entries of a file, where some of them give the topic ids of the others.
  static Offsets FromFile(const OffsetCheckpointFile::Offsets& entries);
  static OffsetCheckpointFile::Offsets ToFile(const Offsets& offsets);

  StoredPositions Find(const OffsetCheckpointFile::Key& key) const;
  LogPositions Of(const LogName& name) const { return Find(name.Key()).For(name.topic_id); }
  // Sets what the checkpoints say about the log of `name`.
  // `are_exact`: the files are those of a clean shutdown, after which the log was not opened.
  void Describe(const LogName& name, bool are_exact, LogOpenOptions* options) const;
  void Set(const LogName& name, const LogPositions& positions);
  // Raises the two positions that a log cannot tell by itself.
  void Raise(const LogName& name, Offset high_watermark, Offset log_start);
  // Whether any topic of that name has an entry.
  bool Names(const LogName& name) const;
  void Forget(const LogName& name);
  // Takes the positions of `name` that `other` has, and this lacks.
  void Adopt(const LogName& name, const CheckpointedOffsets& other);
  // BLOCKS. DURABLE: when OK. ERRORS: as FileSystem.
  absl::Status Write(FileSystem* files, const std::string& directory) const;

  Offsets recovery_points;
  Offsets high_watermarks;
  Offsets log_starts;
};

}  // namespace quorate
