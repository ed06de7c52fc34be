// metadata/image_records.h
//
// Turns an image into records and back, for snapshots of the metadata log
// (raft/FORMAT.md#snapshots) and other stored states. They are the records of the log, with two
// differences: a broker's registration keeps the epoch that it got from its place in the log, and
// one record may replace many steps.
//
// Pure; WriteImageRecords may run on any thread.
// Source: KIP-630.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/ids.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

// Gets some records, each a serialised pb::MetadataRecord; an error ends the writing.
using ImageRecordSink = absl::FunctionRef<absl::Status(std::vector<std::string> records)>;

// Passes the records that rebuild `image` to `sink`, in the order of replay, in batches of at most
// `max_batch_bytes` (or one larger record); no batch is empty. Equal images give equal records.
// Memory: one batch.
// ERRORS: those of `sink`.
[[nodiscard]] absl::Status WriteImageRecords(const MetadataImage& image, size_t max_batch_bytes,
                                             ImageRecordSink sink);

// Rebuilds an image from records of WriteImageRecords.
class ImageBuilder {
 public:
  // The image is at index `end`; `term` is the term of the last record before it.
  ImageBuilder(LogIndex end, Term term) : end_(end), term_(term) {}

  // ERRORS: as Replay (replay.h), with the record's number, from 0 on; the builder then has the
  // records before it.
  [[nodiscard]] absl::Status Add(std::string_view record);

  // Records added so far.
  int64_t count() const { return count_; }
  // Their state, at index 0.
  const MetadataImage& image() const { return image_; }

  // The image of all added records. Call once, as the last function.
  MetadataImage Take() &&;

 private:
  const LogIndex end_;
  const Term term_;
  int64_t count_ = 0;
  MetadataImage image_;  // at index 0 until Take
};

// The image of all of `records`. ERRORS: as ImageBuilder::Add.
absl::StatusOr<MetadataImage> ImageOfRecords(LogIndex end, Term term,
                                             const std::vector<std::string>& records);

// The changes from `previous` to `next`, by comparing them: O(size of both). The delta has no
// batches, as those between the two images are unknown. For an image from a snapshot.
MetadataDelta DeltaBetween(const ImagePtr& previous, const MetadataImage& next);

}  // namespace quorate
