// history/kafka/translated_file.h
//
// TranslatedFile is a file whose contents are made from those of another one as they are asked for.
//
// Thread-compatible; calls BLOCK.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/read_only_files.h"
#include "storage/records/record_batch.h"

namespace quorate {

// What has been made of it so far, from the first byte on.
class Translation {
 public:
  virtual ~Translation() = default;
  // Goes on until there are `size` bytes, or the source ends.
  // ERRORS: the source cannot be read any further; what there is stays.
  virtual absl::Status Make(int64_t size) = 0;
  const std::string& bytes() const { return bytes_; }

 protected:
  std::string bytes_;
};

class TranslatedFile final : public ReadOnlyFile {
 public:
  TranslatedFile(std::string path, std::shared_ptr<Translation> translation)
      : path_(std::move(path)), translation_(std::move(translation)) {}

  absl::StatusOr<size_t> ReadAt(int64_t offset, char* out, size_t length) const override {
    const absl::Status status = translation_->Make(offset + static_cast<int64_t>(length));
    const std::string& bytes = translation_->bytes();
    const auto begin = static_cast<size_t>(offset);
    if (begin >= bytes.size()) return status.ok() ? absl::StatusOr<size_t>(0) : status;
    const size_t got = std::min(length, bytes.size() - begin);
    std::memcpy(out, bytes.data() + begin, got);
    return got;
  }

  // Where not all can be read, somewhat more than what can: who reads on learns why.
  absl::StatusOr<int64_t> Size() const override {
    const absl::Status status = translation_->Make(INT64_MAX);
    return static_cast<int64_t>(translation_->bytes().size()) +
           (status.ok() ? 0 : int64_t{kBatchHeaderBytes});
  }

  absl::StatusOr<std::shared_ptr<const FileMapping>> Map() const override {
    return absl::UnimplementedError(path_ + " cannot be mapped");
  }
  const std::string& path() const override { return path_; }
  int descriptor() const override { return -1; }

 private:
  const std::string path_;
  const std::shared_ptr<Translation> translation_;
};

}  // namespace quorate
