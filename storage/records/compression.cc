#include "storage/records/compression.h"

#include <lz4frame.h>
#include <snappy.h>
#include <zlib.h>
#include <zstd.h>

#include <utility>

#include "base/byte_order.h"
#include "base/check.h"

namespace quorate {
namespace {

constexpr size_t kChunk = 64 << 10;
constexpr size_t kXerialBlockBytes = 32 << 10;

class PlainCopy final : public Compressor {
 public:
  void Add(std::string_view bytes, std::string* out) override { out->append(bytes); }
  void Finish(std::string*) override {}
};

class GzipCompressor final : public Compressor {
 public:
  explicit GzipCompressor(int level) {
    QCHECK_EQ(deflateInit2(&stream_, level, Z_DEFLATED, 15 + 16, 8, Z_DEFAULT_STRATEGY), Z_OK);
  }
  ~GzipCompressor() override { deflateEnd(&stream_); }

  void Add(std::string_view bytes, std::string* out) override { Run(bytes, Z_NO_FLUSH, out); }
  void Finish(std::string* out) override { Run({}, Z_FINISH, out); }

 private:
  void Run(std::string_view bytes, int flush, std::string* out) {
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream_.avail_in = static_cast<uInt>(bytes.size());
    int result = Z_OK;
    do {
      const size_t used = out->size();
      out->resize(used + kChunk);
      stream_.next_out = reinterpret_cast<Bytef*>(out->data() + used);
      stream_.avail_out = kChunk;
      result = deflate(&stream_, flush);
      QCHECK(result == Z_OK || result == Z_STREAM_END || result == Z_BUF_ERROR);
      out->resize(out->size() - stream_.avail_out);
    } while (stream_.avail_out == 0);
    QCHECK(flush != Z_FINISH || result == Z_STREAM_END);
  }

  z_stream stream_{};
};

// Blocks of a fixed size, each with its compressed length before it.
class SnappyCompressor final : public Compressor {
 public:
  void Add(std::string_view bytes, std::string* out) override {
    while (!bytes.empty()) {
      const std::string_view piece = bytes.substr(0, kXerialBlockBytes - block_.size());
      if (block_.empty() && piece.size() == kXerialBlockBytes) {
        AddBlock(piece, out);
      } else {
        block_ += piece;
        if (block_.size() == kXerialBlockBytes) Flush(out);
      }
      bytes.remove_prefix(piece.size());
    }
  }
  void Finish(std::string* out) override {
    if (!block_.empty()) Flush(out);
    Begin(out);
  }

 private:
  void Begin(std::string* out) {
    if (std::exchange(begun_, true)) return;
    out->append(kXerialMagic);
    AppendBe32(out, 1);
    AppendBe32(out, 1);
  }
  void Flush(std::string* out) {
    AddBlock(block_, out);
    block_.clear();
  }
  void AddBlock(std::string_view block, std::string* out) {
    Begin(out);
    snappy::Compress(block.data(), block.size(), &compressed_);
    AppendBe32(out, static_cast<int32_t>(compressed_.size()));
    *out += compressed_;
  }

  bool begun_ = false;
  std::string block_;
  std::string compressed_;
};

class Lz4Compressor final : public Compressor {
 public:
  explicit Lz4Compressor(int level) {
    preferences_.frameInfo.blockMode = LZ4F_blockIndependent;  // Java's reader knows no other
    preferences_.frameInfo.blockSizeID = LZ4F_max64KB;
    preferences_.compressionLevel = level;
    QCHECK(!LZ4F_isError(LZ4F_createCompressionContext(&context_, LZ4F_VERSION)));
  }
  ~Lz4Compressor() override { LZ4F_freeCompressionContext(context_); }

  void Add(std::string_view bytes, std::string* out) override {
    Begin(out);
    while (!bytes.empty()) {
      const std::string_view piece = bytes.substr(0, kChunk);
      Put(LZ4F_compressBound(piece.size(), &preferences_), out, [&](char* to, size_t room) {
        return LZ4F_compressUpdate(context_, to, room, piece.data(), piece.size(), nullptr);
      });
      bytes.remove_prefix(piece.size());
    }
  }
  void Finish(std::string* out) override {
    Begin(out);
    Put(LZ4F_compressBound(0, &preferences_), out,
        [&](char* to, size_t room) { return LZ4F_compressEnd(context_, to, room, nullptr); });
  }

 private:
  template <typename Call>
  static void Put(size_t room, std::string* out, Call call) {
    const size_t used = out->size();
    out->resize(used + room);
    const size_t made = call(out->data() + used, room);
    QCHECK(!LZ4F_isError(made));
    out->resize(used + made);
  }
  void Begin(std::string* out) {
    if (std::exchange(begun_, true)) return;
    Put(LZ4F_HEADER_SIZE_MAX, out, [&](char* to, size_t room) {
      return LZ4F_compressBegin(context_, to, room, &preferences_);
    });
  }

  LZ4F_preferences_t preferences_{};
  LZ4F_cctx* context_ = nullptr;
  bool begun_ = false;
};

class ZstdCompressor final : public Compressor {
 public:
  explicit ZstdCompressor(int level) : context_(ZSTD_createCCtx()) {
    QCHECK(context_ != nullptr);
    QCHECK(!ZSTD_isError(ZSTD_CCtx_setParameter(context_, ZSTD_c_compressionLevel, level)));
  }
  ~ZstdCompressor() override { ZSTD_freeCCtx(context_); }

  void Add(std::string_view bytes, std::string* out) override { Run(bytes, ZSTD_e_continue, out); }
  void Finish(std::string* out) override { Run({}, ZSTD_e_end, out); }

 private:
  void Run(std::string_view bytes, ZSTD_EndDirective end, std::string* out) {
    ZSTD_inBuffer in{bytes.data(), bytes.size(), 0};
    size_t left = 0;
    do {
      const size_t used = out->size();
      out->resize(used + kChunk);
      ZSTD_outBuffer piece{out->data() + used, kChunk, 0};
      left = ZSTD_compressStream2(context_, &piece, &in, end);
      QCHECK(!ZSTD_isError(left));
      out->resize(used + piece.pos);
    } while (end == ZSTD_e_end ? left != 0 : in.pos < in.size);
  }

  ZSTD_CCtx* const context_;
};

}  // namespace

std::unique_ptr<Compressor> Compressor::Make(CompressionCodec codec, std::optional<int> level) {
  switch (codec) {
    case CompressionCodec::kNone:
      return std::make_unique<PlainCopy>();
    case CompressionCodec::kGzip:
      return std::make_unique<GzipCompressor>(level.value_or(Z_DEFAULT_COMPRESSION));
    case CompressionCodec::kSnappy:
      return std::make_unique<SnappyCompressor>();
    case CompressionCodec::kLz4:
      return std::make_unique<Lz4Compressor>(level.value_or(0));
    case CompressionCodec::kZstd:
      return std::make_unique<ZstdCompressor>(level.value_or(ZSTD_CLEVEL_DEFAULT));
  }
  internal::CheckFailed(__FILE__, __LINE__, "known codec", "");
}

std::string Compress(CompressionCodec codec, std::string_view bytes, std::optional<int> level) {
  const std::unique_ptr<Compressor> compressor = Compressor::Make(codec, level);
  std::string out;
  compressor->Add(bytes, &out);
  compressor->Finish(&out);
  return out;
}

}  // namespace quorate
