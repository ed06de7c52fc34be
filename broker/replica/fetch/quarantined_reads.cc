#include "broker/replica/fetch/quarantined_reads.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "broker/replica/log_dirs/log_manager.h"
#include "storage/segment_names.h"
#include "storage/verify/segment_walk.h"

namespace quorate {
namespace {

using Batches = QuarantinedReads::Batches;

// A search through a large segment can outlast the request that began it.
constexpr Micros kResultLifetime = std::chrono::seconds(10);

// BLOCKS. ERRORS: as FileSystem.
absl::StatusOr<Batches> SearchLog(FileSystem* files, const std::string& path, Offset offset,
                                  int64_t max_bytes) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files->List(path));
  Offset segment = kNoOffset;
  for (const std::string& name : names) {
    const Offset base = ParseSegmentFileName(name, ".log").value_or(kNoOffset);
    if (base <= offset) segment = std::max(segment, base);
  }
  Batches found;
  if (segment == kNoOffset) return found;
  Q_ASSIGN_OR_RETURN(found.slice.file,
                     files->Open(path + "/" + SegmentFileName(segment, ".log"), OpenMode::kRead));
  Q_ASSIGN_OR_RETURN(const int64_t size, found.slice.file->Size());
  SegmentWalk walk(found.slice.file, segment, size);
  while (std::cmp_less(found.slice.length, max_bytes)) {
    Q_ASSIGN_OR_RETURN(const std::optional<SegmentWalk::Piece> piece, walk.Next());
    const bool has_begun = found.slice.length > 0;
    if (!piece.has_value() || (has_begun && !piece->batch.has_value())) break;
    if (!has_begun) {
      // A corrupt base offset must not end the search, so it looks for the offset itself.
      const std::optional<RecordBatchView>& batch = piece->batch;
      if (!batch || batch->base_offset() > offset ||
          offset - batch->last_offset_delta() > batch->base_offset())
        continue;
      found.slice.offset = piece->begin;
      found.epoch = batch->leader_epoch();
    }
    found.slice.length = static_cast<size_t>(piece->end - found.slice.offset);
  }
  return found;
}

// BLOCKS. A log that cannot be read has no batches.
Batches SearchDirectory(FileSystem* files, const std::string& directory, const LogName& name,
                        Offset offset, int64_t max_bytes) {
  Batches best;
  const std::string prefix = ReplacedPrefixOf(name) + ".";
  for (const std::string& entry : files->List(directory).value_or(std::vector<std::string>())) {
    const std::string path = directory + "/" + entry;
    if (!entry.starts_with(prefix) || TopicIdIn(files, path) != name.topic_id) continue;
    Batches found = SearchLog(files, path, offset, max_bytes).value_or(Batches());
    if (found.epoch > best.epoch) best = std::move(found);
  }
  return best;
}

}  // namespace

const FileSlice* QuarantinedReads::Find(Offset offset, int64_t max_bytes) {
  loop_->AssertOnLoop();
  if (searching_ > 0) return nullptr;
  if (wanted_ == offset) return &best_.slice;
  wanted_ = offset;
  best_ = {};
  ++searches_;
  for (const auto& directory : logs_->directories()) {
    if (directory->has_failed() || logs_->directories().IsStalled(directory->path())) continue;
    ++searching_;
    directory->Submit(
        DiskJob::kRead,
        [files = logs_->file_system(), path = directory->path(), name = name_, offset, max_bytes] {
          return SearchDirectory(files, path, name, offset, max_bytes);
        },
        guard_.Wrap([this](const absl::StatusOr<Batches>& found) {
          OnSearched(found.value_or(Batches()));
        }));
  }
  if (searching_ > 0) return nullptr;
  wanted_ = kNoOffset;
  return &best_.slice;
}

void QuarantinedReads::OnSearched(Batches found) {
  QCHECK_GT(searching_, 0);
  if (found.epoch > best_.epoch) best_ = std::move(found);
  if (--searching_ > 0) return;
  // An open file would keep its space after an operator has removed the log.
  loop_->RunAfter(kResultLifetime, guard_.Wrap([this, search = searches_] {
    if (search != searches_) return;
    wanted_ = kNoOffset;
    best_ = {};
  }));
  on_found_();
}

}  // namespace quorate
