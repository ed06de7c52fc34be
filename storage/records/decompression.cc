// The reading half of compression.h.
#include <lz4frame.h>
#include <snappy.h>
#include <zlib.h>
#include <zstd.h>

#include <utility>

#include "absl/strings/str_format.h"
#include "base/byte_order.h"
#include "base/status_macros.h"
#include "storage/records/compression.h"

namespace quorate {
namespace {

constexpr size_t kPiece = 64 << 10;
constexpr size_t kXerialHeaderBytes = 16;  // magic, version i32, compatible version i32

absl::Status Broken(const char* codec, const char* what) {
  return absl::DataLossError(absl::StrFormat("%s: %s", codec, what));
}

class Plain final : public Decompressor {
 public:
  explicit Plain(std::string_view bytes) : bytes_(bytes) {}
  absl::StatusOr<std::string_view> Next() override { return std::exchange(bytes_, {}); }

 private:
  std::string_view bytes_;
};

// A codec whose library fills a buffer of ours.
class Streamed : public Decompressor {
 public:
  absl::StatusOr<std::string_view> Next() final {
    if (buffer_ == nullptr) buffer_ = std::make_unique_for_overwrite<char[]>(kPiece);
    size_t filled = 0;
    while (!done_ && filled < kPiece) {
      Q_ASSIGN_OR_RETURN(const size_t more, Fill(buffer_.get() + filled, kPiece - filled));
      filled += more;
    }
    return std::string_view(buffer_.get(), filled);
  }

 protected:
  // Puts at most `room` bytes at `to`, and returns how many. 0 with done_ unset only if it got on
  // with its input.
  virtual absl::StatusOr<size_t> Fill(char* to, size_t room) = 0;
  bool done_ = false;

 private:
  std::unique_ptr<char[]> buffer_;
};

class GzipDecompressor final : public Streamed {
 public:
  explicit GzipDecompressor(std::string_view bytes) {
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream_.avail_in = static_cast<uInt>(bytes.size());
    started_ = inflateInit2(&stream_, 15 + 16) == Z_OK;
  }
  ~GzipDecompressor() override {
    if (started_) inflateEnd(&stream_);
  }

 private:
  absl::StatusOr<size_t> Fill(char* to, size_t room) override {
    if (!started_) return Broken("gzip", "cannot start");
    stream_.next_out = reinterpret_cast<Bytef*>(to);
    stream_.avail_out = static_cast<uInt>(room);
    const int result = inflate(&stream_, Z_NO_FLUSH);
    if (result == Z_STREAM_END) {
      done_ = stream_.avail_in == 0;
      // Else another member follows.
      if (!done_ && inflateReset(&stream_) != Z_OK) return Broken("gzip", "cannot restart");
    } else if (result != Z_OK && result != Z_BUF_ERROR) {
      return Broken("gzip", "bad stream");
    } else if (stream_.avail_in == 0 && stream_.avail_out != 0) {
      return Broken("gzip", "cut short");
    }
    return room - stream_.avail_out;
  }

  z_stream stream_{};
  bool started_ = false;
};

class SnappyDecompressor final : public Decompressor {
 public:
  explicit SnappyDecompressor(std::string_view bytes) : rest_(bytes) {
    framed_ = rest_.substr(0, kXerialMagic.size()) == kXerialMagic;
    cut_short_ = framed_ && rest_.size() < kXerialHeaderBytes;
    if (framed_ && !cut_short_) rest_.remove_prefix(kXerialHeaderBytes);
  }

  absl::StatusOr<std::string_view> Next() override {
    if (cut_short_) return Broken("snappy", "cut short");
    out_.clear();
    if (!framed_ && !std::exchange(begun_, true)) {
      Q_RETURN_IF_ERROR(Block(std::exchange(rest_, {})));
    }
    while (out_.empty() && !rest_.empty()) {
      if (rest_.size() < 4) return Broken("snappy", "cut short");
      const int32_t length = LoadBe32(rest_.data());
      rest_.remove_prefix(4);
      if (length < 0 || static_cast<size_t>(length) > rest_.size()) {
        return Broken("snappy", "block cut short");
      }
      Q_RETURN_IF_ERROR(Block(rest_.substr(0, static_cast<size_t>(length))));
      rest_.remove_prefix(static_cast<size_t>(length));
    }
    return out_;
  }

 private:
  absl::Status Block(std::string_view block) {
    size_t length = 0;
    if (!snappy::GetUncompressedLength(block.data(), block.size(), &length)) {
      return Broken("snappy", "bad block");
    }
    // Snappy expands a byte to fewer than 32; a larger claim is false, do not allocate for it.
    if (length / 32 > block.size()) return Broken("snappy", "impossible length");
    out_.resize(length);
    if (!snappy::RawUncompress(block.data(), block.size(), out_.data())) {
      return Broken("snappy", "bad block");
    }
    return absl::OkStatus();
  }

  std::string_view rest_;
  bool framed_ = false;
  bool cut_short_ = false;
  bool begun_ = false;
  std::string out_;
};

struct FreeLz4 {
  void operator()(LZ4F_dctx* context) const { LZ4F_freeDecompressionContext(context); }
};
using Lz4Context = std::unique_ptr<LZ4F_dctx, FreeLz4>;

struct FreeZstd {
  void operator()(ZSTD_DCtx* context) const { ZSTD_freeDCtx(context); }
};
using ZstdContext = std::unique_ptr<ZSTD_DCtx, FreeZstd>;

// Contexts cost more to make than most batches to read: each thread keeps one of them. One that has
// grown for a large window is not worth its memory.
constexpr size_t kLargestKept = 4 << 20;
thread_local Lz4Context spare_lz4;
thread_local ZstdContext spare_zstd;

class Lz4Decompressor final : public Streamed {
 public:
  explicit Lz4Decompressor(std::string_view bytes) : rest_(bytes), context_(std::move(spare_lz4)) {
    if (context_ != nullptr) {
      LZ4F_resetDecompressionContext(context_.get());
      return;
    }
    LZ4F_dctx* made = nullptr;
    if (!LZ4F_isError(LZ4F_createDecompressionContext(&made, LZ4F_VERSION))) context_.reset(made);
  }
  ~Lz4Decompressor() override { spare_lz4 = std::move(context_); }

 private:
  absl::StatusOr<size_t> Fill(char* to, size_t room) override {
    if (context_ == nullptr) return Broken("lz4", "cannot start");
    size_t produced = room;
    size_t consumed = rest_.size();
    const size_t hint =
        LZ4F_decompress(context_.get(), to, &produced, rest_.data(), &consumed, nullptr);
    if (LZ4F_isError(hint)) return Broken("lz4", "bad frame");
    rest_.remove_prefix(consumed);
    if (hint == 0 && rest_.empty()) {
      done_ = true;  // the end of the (last) frame
    } else if (hint != 0 && rest_.empty() && produced < room) {
      return Broken("lz4", "cut short");
    } else if (consumed == 0 && produced == 0) {
      return Broken("lz4", "no progress");
    }
    return produced;
  }

  std::string_view rest_;
  Lz4Context context_;
};

class ZstdDecompressor final : public Streamed {
 public:
  explicit ZstdDecompressor(std::string_view bytes)
      : in_{bytes.data(), bytes.size(), 0}, context_(std::move(spare_zstd)) {
    if (context_ != nullptr) {
      ZSTD_DCtx_reset(context_.get(), ZSTD_reset_session_only);
      return;
    }
    context_.reset(ZSTD_createDCtx());
    // Refuses windows above 128 MiB instead of allocating them.
    if (context_ != nullptr &&
        ZSTD_isError(ZSTD_DCtx_setParameter(context_.get(), ZSTD_d_windowLogMax, 27))) {
      context_.reset();
    }
  }
  ~ZstdDecompressor() override {
    if (context_ != nullptr && ZSTD_sizeof_DCtx(context_.get()) <= kLargestKept) {
      spare_zstd = std::move(context_);
    }
  }

 private:
  absl::StatusOr<size_t> Fill(char* to, size_t room) override {
    if (context_ == nullptr) return Broken("zstd", "cannot start");
    ZSTD_outBuffer out{to, room, 0};
    const size_t hint = ZSTD_decompressStream(context_.get(), &out, &in_);
    if (ZSTD_isError(hint)) return Broken("zstd", ZSTD_getErrorName(hint));
    if (hint == 0 && in_.pos == in_.size) {
      done_ = true;
    } else if (in_.pos == in_.size && out.pos < out.size) {
      return Broken("zstd", "cut short");
    }
    return out.pos;
  }

  ZSTD_inBuffer in_;
  ZstdContext context_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Decompressor>> Decompressor::Make(CompressionCodec codec,
                                                                 std::string_view bytes) {
  switch (codec) {
    case CompressionCodec::kNone:
      return std::make_unique<Plain>(bytes);
    case CompressionCodec::kGzip:
      return std::make_unique<GzipDecompressor>(bytes);
    case CompressionCodec::kSnappy:
      return std::make_unique<SnappyDecompressor>(bytes);
    case CompressionCodec::kLz4:
      return std::make_unique<Lz4Decompressor>(bytes);
    case CompressionCodec::kZstd:
      return std::make_unique<ZstdDecompressor>(bytes);
  }
  return absl::InvalidArgumentError(
      absl::StrFormat("unknown compression codec %d", static_cast<int>(codec)));
}

absl::StatusOr<std::string> Decompress(CompressionCodec codec, std::string_view bytes,
                                       size_t max_bytes) {
  Q_ASSIGN_OR_RETURN(const std::unique_ptr<Decompressor> source, Decompressor::Make(codec, bytes));
  std::string out;
  while (true) {
    Q_ASSIGN_OR_RETURN(const std::string_view piece, source->Next());
    if (piece.empty()) return out;
    if (piece.size() > max_bytes - out.size()) {
      return absl::ResourceExhaustedError(
          absl::StrFormat("decompressed batch exceeds %d bytes", max_bytes));
    }
    out.append(piece);
  }
}

}  // namespace quorate
