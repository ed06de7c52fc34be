#include "broker/net/frame_reader.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "base/byte_order.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr size_t kSizeBytes = 4;
constexpr size_t kApiKeyBytes = 2;
// What is read of a frame that is likely large, to learn its size.
constexpr size_t kHeadBytes = 64;
// A block filled in at most this many reads was too small; one that lasted for that many or more
// was too big.
constexpr int kFewReads = 2;
constexpr int kManyReads = 32;

}  // namespace

absl::StatusOr<size_t> FrameReader::PartialSize() const {
  const size_t available = end_ - begin_;
  if (available < kSizeBytes) return 0;
  const char* p = block_.get() + begin_;
  const int32_t size = LoadBe32(p);
  if (size <= 0 || size > limits_.max_frame_bytes) {
    return absl::InvalidArgumentError(
        absl::StrFormat("frame size %d is not within 1..%d", size, limits_.max_frame_bytes));
  }
  if (size > limits_.max_other_frame_bytes) {
    // Only Produce (key 0) may be this large.
    if (available < kSizeBytes + kApiKeyBytes) return 0;
    if (next_key() != 0) {
      return absl::InvalidArgumentError(
          absl::StrFormat("frame size %d is above the limit %d of requests with API key %d", size,
                          limits_.max_other_frame_bytes, *next_key()));
    }
  }
  return static_cast<size_t>(size);
}

std::optional<int16_t> FrameReader::next_key() const {
  const size_t available =
      large_ != nullptr ? large_filled_ : std::max(end_ - begin_, kSizeBytes) - kSizeBytes;
  if (available < kApiKeyBytes) return std::nullopt;
  return LoadBe16(large_ != nullptr ? large_.get() : block_.get() + begin_ + kSizeBytes);
}

void FrameReader::StartLarge(size_t size) {
  // Its first bytes stay in the block until there is room for more.
  large_ = std::shared_ptr<char[]>(block_, block_.get() + begin_ + kSizeBytes);
  large_size_ = size;
  large_filled_ = large_allowed_ = large_capacity_ = end_ - begin_ - kSizeBytes;
  QCHECK_LT(large_filled_, large_size_);
  begin_ = end_;
}

void FrameReader::AllowLarge(size_t bytes) {
  QCHECK_LE(large_filled_, bytes);
  QCHECK_LE(bytes, large_bytes());
  large_allowed_ = bytes;
  if (bytes <= large_capacity_) return;
  // Pages are committed only when they are written, and the copies add up to a seventh of a frame.
  large_capacity_ = std::min(8 * bytes, large_size_);
  auto grown = std::make_shared_for_overwrite<char[]>(large_capacity_);
  std::memcpy(grown.get(), large_.get(), large_filled_);
  large_ = std::move(grown);
}

void FrameReader::NewBlock(size_t min_bytes) {
  if (reads_in_block_ <= kFewReads) {
    next_block_bytes_ = std::min(next_block_bytes_ * 2, kMaxBlockBytes);
  } else if (reads_in_block_ >= kManyReads) {
    next_block_bytes_ = std::max(next_block_bytes_ / 2, kMinBlockBytes);
  }
  const size_t kept = end_ - begin_;
  // A partial frame that is not large fits a block of the largest size.
  size_t bytes = block_ == nullptr ? kMinBlockBytes : next_block_bytes_;
  while (bytes < std::max(kept * 2, min_bytes)) bytes *= 2;
  auto fresh = std::make_shared_for_overwrite<char[]>(bytes);
  if (kept > 0) std::memcpy(fresh.get(), block_.get() + begin_, kept);
  block_ = std::move(fresh);
  capacity_ = bytes;
  begin_ = 0;
  end_ = kept;
  reads_in_block_ = 0;
}

std::span<char> FrameReader::Space() {
  if (large_ != nullptr) {
    // A whole one that Next has not taken yet: further bytes go to the block.
    if (large_filled_ < large_size_) {
      if (large_filled_ == large_allowed_) AllowLarge(large_size_);
      return {large_.get() + large_filled_, large_allowed_ - large_filled_};
    }
  }
  if (end_ == capacity_) NewBlock(kMinBlockBytes);
  if (BUGGIFY("net.read_one_byte", 0.02)) return {block_.get() + end_, 1};
  if (last_was_large_ && begin_ == end_) {
    return {block_.get() + end_, std::min(kHeadBytes, capacity_ - end_)};
  }
  return {block_.get() + end_, capacity_ - end_};
}

BufferLoan FrameReader::Lend() {
  // A read that stops at the end of a block costs a further handover between the threads.
  const bool is_busy = next_block_bytes_ == kMaxBlockBytes && !last_was_large_;
  if (is_busy && large_ == nullptr && capacity_ - end_ < kMaxBlockBytes)
    NewBlock(2 * kMaxBlockBytes);
  const std::span<char> space = Space();
  return {needs_more_of_large() ? large_ : block_, space, needs_more_of_large()};
}

void FrameReader::Commit(size_t length) {
  if (large_ != nullptr && large_filled_ < large_size_) {
    QCHECK_LE(length, large_allowed_ - large_filled_);
    large_filled_ += length;
    return;
  }
  QCHECK_LE(length, capacity_ - end_);
  end_ += length;
  ++reads_in_block_;
}

absl::StatusOr<std::optional<SharedBytes>> FrameReader::Next() {
  if (large_ != nullptr) {
    if (large_filled_ < large_size_) return std::nullopt;
    std::string_view view(large_.get(), large_size_);
    last_was_large_ = true;
    return SharedBytes(std::exchange(large_, nullptr), view);
  }
  Q_ASSIGN_OR_RETURN(const size_t size, PartialSize());
  if (size == 0) return std::nullopt;
  if (end_ - begin_ - kSizeBytes < size) {
    // Its API key decides which memory it takes.
    if (kSizeBytes + size > kMaxBlockBytes && next_key()) StartLarge(size);
    return std::nullopt;
  }
  std::string_view view(block_.get() + begin_ + kSizeBytes, size);
  begin_ += kSizeBytes + size;
  last_was_large_ = false;
  return SharedBytes(block_, view);
}

}  // namespace quorate
