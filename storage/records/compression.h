// storage/records/compression.h
//
// The four codecs of record batches, framed as Kafka's clients frame them: gzip (one or more
// members), snappy (xerial chunks; raw snappy is read too), lz4 frames with independent blocks,
// zstd. Both directions work piece by piece, so that a few bytes that expand to very many never
// need memory for all of them.
//
// Pure, except for the libraries' contexts, which each thread keeps for its next use.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "storage/records/record_batch.h"

namespace quorate {

// The first bytes of a snappy stream in xerial framing.
inline constexpr std::string_view kXerialMagic("\x82SNAPPY\0", 8);

// Compresses one stream. Thread-compatible.
class Compressor {
 public:
  // `level`: in the codec's own scale; nullopt: the library's default. Ignored by snappy.
  // REQUIRES: a codec of the enum.
  static std::unique_ptr<Compressor> Make(CompressionCodec codec, std::optional<int> level);
  virtual ~Compressor() = default;

  // Takes the next bytes of the stream, and appends to `*out` the compressed bytes that are ready.
  virtual void Add(std::string_view bytes, std::string* out) = 0;
  // Ends the stream: appends the rest. Nothing may follow.
  virtual void Finish(std::string* out) = 0;
};

// Decompresses one stream. Thread-compatible; may change its thread between calls.
class Decompressor {
 public:
  // `bytes` have to outlive it. ERRORS: kInvalidArgument (unknown codec).
  static absl::StatusOr<std::unique_ptr<Decompressor>> Make(CompressionCodec codec,
                                                            std::string_view bytes);
  virtual ~Decompressor() = default;

  // The next piece, valid until the next call; empty after the last one. Pieces have tens of
  // kilobytes, but for snappy, whose blocks come whole: at most 32 times their compressed size.
  // ERRORS: kDataLoss (not such a stream, cut short, bytes left over).
  virtual absl::StatusOr<std::string_view> Next() = 0;
};

// All at once. REQUIRES: as Compressor::Make.
std::string Compress(CompressionCodec codec, std::string_view bytes,
                     std::optional<int> level = std::nullopt);

// The inverse. Allocates memory for the actual output, never for the size that the bytes claim.
// ERRORS: as Decompressor; kResourceExhausted (more than `max_bytes` would come out).
absl::StatusOr<std::string> Decompress(CompressionCodec codec, std::string_view bytes,
                                       size_t max_bytes);

}  // namespace quorate
