#include "storage/wal/wal_writer.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/wal/wal_mark.h"
#include "storage/wal/wal_replay.h"

namespace quorate {
namespace {

// An idle file keeps this size, so that a small burst does not wait for the state file.
constexpr int64_t kMinWalFileBytes = int64_t{256} << 10;
constexpr int64_t kMaxWalFileStep = int64_t{64} << 20;
constexpr std::array<char, kWalBlockBytes> kWalPadding = {};

int64_t WalFileBytesFor(int64_t end) {
  int64_t bytes = kMinWalFileBytes;
  while (bytes < end) bytes += std::min(3 * bytes, kMaxWalFileStep);
  return bytes;
}

}  // namespace

WalWriter::WalWriter(FileSystem* files, std::string directory, uint64_t nonce)
    : files_(files), directory_(std::move(directory)), nonce_(nonce) {}

uint64_t WalWriter::StreamFor(const std::string& log, int64_t generation,
                              std::shared_ptr<TailBuffer> tail) {
  const MutexLock lock(&mu_);
  QCHECK_GE(generation, oldest_);
  QCHECK_LE(generation, oldest_ + 1);
  Stream& stream = streams_[log];
  if (stream.id == 0) stream.id = ++last_stream_;
  QCHECK_LE(stream.generation, generation);
  stream.generation = generation;
  stream.tail = std::move(tail);
  return stream.id;
}

std::shared_ptr<TailBuffer> WalWriter::TailOf(const std::string& log) const {
  const MutexLock lock(&mu_);
  const auto found = streams_.find(log);
  return found == streams_.end() ? nullptr : found->second.tail;
}

bool WalWriter::HasEntries(const std::string& log) const {
  const MutexLock lock(&mu_);
  return streams_.contains(log);
}

bool WalWriter::IsCurrent(const std::string& log, uint64_t stream) const {
  const MutexLock lock(&mu_);
  const auto found = streams_.find(log);
  return found != streams_.end() && found->second.id == stream;
}

absl::Status WalWriter::Create() {
  // An earlier attempt may have stored the state, which must not be without its files.
  const bool has_named_files = files_->Exists(directory_ + "/" + kWalStateName);
  std::array<std::shared_ptr<File>, 2> data;
  for (size_t i = 0; i < data.size(); ++i) {
    const std::string path = directory_ + "/" + WalFileName(static_cast<int64_t>(i));
    // After a mere truncation, a power loss could bring back the groups of an earlier WAL.
    if (!has_named_files && files_->Exists(path)) Q_RETURN_IF_ERROR(files_->Remove(path));
    Q_ASSIGN_OR_RETURN(data[i], files_->Open(path, OpenMode::kCreateFresh));
  }
  Q_RETURN_IF_ERROR(files_->SyncDirectory(directory_));
  {
    const MutexLock lock(&state_mu_);
    has_state_ = true;
    Q_RETURN_IF_ERROR(StoreState(oldest()));
  }
  FAILPOINT("wal.in_creation");
  Q_RETURN_IF_ERROR(SetWalMark(*files_, directory_, nonce_));
  data_ = std::move(data);
  return absl::OkStatus();
}

absl::Status WalWriter::Write(int64_t generation, std::span<const SharedBytes> entries) {
  const MutexLock writing(&write_mu_);
  // A group that follows a lost one would be acknowledged behind a gap.
  Q_RETURN_IF_ERROR(failure_);
  absl::Status written = WriteGroup(generation, entries);
  if (!absl::IsResourceExhausted(written)) failure_ = written;
  return written;
}

absl::Status WalWriter::WriteGroup(int64_t generation, std::span<const SharedBytes> entries) {
  if (is_removed_) return absl::ResourceExhaustedError("the write-ahead log is closed");
  if (data_[0] == nullptr) Q_RETURN_IF_ERROR(Create());
  WalGroupHeader header{.nonce = nonce_, .generation = generation, .bytes = kWalGroupHeaderBytes};
  for (const SharedBytes& piece : entries) header.bytes += static_cast<int64_t>(piece.size());
  {
    const MutexLock lock(&mu_);
    QCHECK_GE(generation, oldest_);
    QCHECK_LE(generation, oldest_ + 1);
    header.position = synced_bytes_[generation];
    if (generation > oldest_) header.previous_bytes = synced_bytes_[oldest_];
  }
  const std::array<char, kWalGroupHeaderBytes> sealed = SealWalGroup(header, entries);
  const int64_t padded = WalPadded(header.bytes);
  absl::InlinedVector<std::string_view, 8> pieces = {{sealed.data(), sealed.size()}};
  for (const SharedBytes& piece : entries) pieces.push_back(piece.view());
  pieces.emplace_back(kWalPadding.data(), static_cast<size_t>(padded - header.bytes));
  const auto index = static_cast<size_t>(generation % 2);
  File& file = *data_[index];
  const int64_t size = WalFileBytesFor(header.position + padded);
  const bool grows = size > data_bytes_[index];
  if (grows) Q_RETURN_IF_ERROR(file.Truncate(size));
  FAILPOINT("wal.before_write");
  Q_RETURN_IF_ERROR(file.WriteAt(header.position, pieces));
  FAILPOINT("wal.before_sync");
  Q_RETURN_IF_ERROR(file.Sync());
  FAILPOINT("wal.after_sync");
  if (grows) {
    // The group is durable. Without space, the next state that is stored has the size.
    const absl::Status noted = NoteFileBytes(index, size);
    if (!noted.ok() && !absl::IsResourceExhausted(noted)) return noted;
  }
  const MutexLock lock(&mu_);
  synced_bytes_[generation] += padded;
  return absl::OkStatus();
}

absl::Status WalWriter::NoteFileBytes(size_t file, int64_t bytes) {
  data_bytes_[file] = bytes;
  const MutexLock storing(&state_mu_);
  noted_bytes_ = data_bytes_;
  return StoreState(oldest());
}

absl::Status WalWriter::StoreState(int64_t oldest) {
  // Until then there are no entries either, and the first state has what was decided meanwhile.
  if (!has_state_) return absl::OkStatus();
  WalState state;
  state.nonce = nonce_;
  state.oldest = oldest;
  state.file_bytes = noted_bytes_;
  for (const auto& [stream, generation] : voided_) {
    if (generation >= oldest) state.voided.insert(stream);
  }
  {
    const MutexLock lock(&mu_);
    state.synced_bytes = {synced_bytes_[oldest], synced_bytes_[oldest + 1]};
  }
  return files_->WriteFileAtomically(directory_ + "/" + kWalStateName, state.Serialize());
}

absl::Status WalWriter::Void(const std::string& log, bool needs_sync) {
  if (!HasEntries(log)) return absl::OkStatus();
  if (const std::shared_ptr<TailBuffer> tail = TailOf(log)) {
    // Followers may have the records of a group that was never written, and their leader may go on
    // in the same epoch. Nor may a late sweep write into the next log of this name.
    if (needs_sync && !MUTANT("tail-forgotten-by-void")) Q_RETURN_IF_ERROR(tail->WriteOut());
    tail->Discard();
  }
  if (needs_sync) {
    // A sync alone would miss the pages whose sync has failed before.
    const MutexLock writing(&write_mu_);
    const MutexLock storing(&state_mu_);
    if (has_state_) Q_RETURN_IF_ERROR(ReplayWalInto(*files_, directory_, {&log, 1}));
  }
  const MutexLock storing(&state_mu_);
  Stream stream;
  {
    const MutexLock lock(&mu_);
    const auto found = streams_.find(log);
    if (found == streams_.end()) return absl::OkStatus();
    stream = found->second;
    // A failed attempt may have voided it too, so later entries need another stream.
    found->second.id = ++last_stream_;
  }
  voided_[stream.id] = stream.generation;
  FAILPOINT("wal.before_void");
  Q_RETURN_IF_ERROR(StoreState(oldest()));
  const MutexLock lock(&mu_);
  streams_.erase(log);
  return absl::OkStatus();
}

absl::Status WalWriter::Release(int64_t generation) {
  {
    const MutexLock storing(&state_mu_);
    QCHECK_EQ(generation, oldest());
    FAILPOINT("wal.before_release");
    Q_RETURN_IF_ERROR(StoreState(generation + 1));
    std::erase_if(voided_, [generation](const auto& one) { return one.second <= generation; });
    const MutexLock lock(&mu_);
    oldest_ = generation + 1;
    synced_bytes_.erase(generation);
    std::erase_if(streams_,
                  [generation](const auto& one) { return one.second.generation <= generation; });
  }
  // An idle WAL gives its space back.
  const MutexLock writing(&write_mu_);
  {
    const MutexLock lock(&mu_);
    if (data_[0] == nullptr || synced_bytes_[oldest_] > 0) return absl::OkStatus();
  }
  for (size_t i = 0; i < data_.size(); ++i) {
    const int64_t before = data_bytes_[i];
    if (before <= kMinWalFileBytes) continue;
    if (NoteFileBytes(i, kMinWalFileBytes).ok()) {
      IgnoreError(data_[i]->Truncate(kMinWalFileBytes), "the rest is stale");
    } else {
      data_bytes_[i] = before;  // The state may still say so.
    }
  }
  return absl::OkStatus();
}

absl::Status WalWriter::Remove(const std::set<std::string>& closed) {
  const MutexLock writing(&write_mu_);
  const MutexLock storing(&state_mu_);
  is_removed_ = true;
  if (!has_state_) return absl::OkStatus();
  std::vector<std::string> open;
  {
    const MutexLock lock(&mu_);
    for (const auto& [log, stream] : streams_) {
      if (!closed.contains(log)) open.push_back(log);
    }
  }
  Q_RETURN_IF_ERROR(ReplayWalInto(*files_, directory_, open));
  has_state_ = false;
  data_ = {};
  return RemoveWal(*files_, directory_);
}

}  // namespace quorate
