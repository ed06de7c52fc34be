#include "storage/wal/wal_reader.h"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/wal/wal_mark.h"

namespace quorate {
namespace {

constexpr size_t kWalReadBytes = 1 << 20;
constexpr char kOfAnotherWal[] = " is from another run or another directory";

// The groups of one generation.
class GenerationReader {
 public:
  GenerationReader(std::shared_ptr<File> file, const WalState& state, int64_t generation)
      : file_(std::move(file)), state_(state), generation_(generation) {}

  // Up to the first place without a valid group.
  absl::Status Visit(WalVisitor visit) {
    while (true) {
      Q_ASSIGN_OR_RETURN(const std::optional<WalGroupHeader> header, GroupAt(end_));
      if (!header.has_value() || (header->generation != generation_ && !MUTANT("wal-trusts-stale")))
        return absl::OkStatus();
      Q_ASSIGN_OR_RETURN(std::string_view entries, Read(end_, header->bytes));
      entries.remove_prefix(kWalGroupHeaderBytes);
      for (WalEntry entry; !entries.empty();) {
        const std::optional<std::string_view> batches = TakeWalEntry(&entries, &entry);
        if (!batches.has_value()) return absl::DataLossError(file_->path() + ": malformed entry");
        if (!state_.voided.contains(entry.stream)) Q_RETURN_IF_ERROR(visit(entry, *batches));
      }
      previous_bytes_ = std::max(previous_bytes_, header->previous_bytes);
      end_ += WalPadded(header->bytes);
    }
  }

  // Whether a group that was written after the bad one at end() is valid.
  absl::StatusOr<bool> Continues() {
    Q_ASSIGN_OR_RETURN(const int64_t size, file_->Size());
    for (int64_t at = end_; at < std::min(size, end_ + 2 * kWalMaxGroupBytes);
         at += kWalBlockBytes) {
      Q_ASSIGN_OR_RETURN(const std::optional<WalGroupHeader> header, GroupAt(at));
      if (header.has_value() && header->generation >= generation_) return true;
    }
    return false;
  }

  // Whether the file begins with a group of another WAL. Each WAL starts with new files.
  absl::StatusOr<bool> IsForeign() {
    Q_ASSIGN_OR_RETURN(const std::optional<WalGroupHeader> header, AnyGroupAt(0));
    return header.has_value() && header->nonce != state_.nonce;
  }

  int64_t end() const { return end_; }
  int64_t previous_bytes() const { return previous_bytes_; }

 private:
  // Shorter at the end of the file. Valid until the next call.
  absl::StatusOr<std::string_view> Read(int64_t position, int64_t length) {
    if (position < buffer_at_ || position + length > buffer_at_ + std::ssize(buffer_)) {
      buffer_at_ = position;
      buffer_.resize(std::max(kWalReadBytes, static_cast<size_t>(length)));
      Q_ASSIGN_OR_RETURN(const size_t got, file_->ReadAt(position, buffer_.data(), buffer_.size()));
      buffer_.resize(got);
    }
    return std::string_view(buffer_).substr(static_cast<size_t>(position - buffer_at_),
                                            static_cast<size_t>(length));
  }

  // The header of the valid group of any generation that was written at `position`.
  absl::StatusOr<std::optional<WalGroupHeader>> GroupAt(int64_t position) {
    Q_ASSIGN_OR_RETURN(const std::optional<WalGroupHeader> header, AnyGroupAt(position));
    return header.has_value() && header->nonce == state_.nonce ? header : std::nullopt;
  }

  // The same, of any WAL.
  absl::StatusOr<std::optional<WalGroupHeader>> AnyGroupAt(int64_t position) {
    Q_ASSIGN_OR_RETURN(const std::string_view start, Read(position, kWalGroupHeaderBytes));
    const std::optional<WalGroupHeader> header = ParseWalGroupHeader(start);
    if (!header || header->position != position) return std::nullopt;
    Q_ASSIGN_OR_RETURN(const std::string_view group, Read(position, header->bytes));
    return HasValidWalChecksum(group) ? header : std::nullopt;
  }

  const std::shared_ptr<File> file_;
  const WalState& state_;
  const int64_t generation_;
  int64_t end_ = 0;
  int64_t previous_bytes_ = 0;
  std::string buffer_;
  int64_t buffer_at_ = 0;
};

std::string DescribeShortWal(const std::string& path, int64_t end) {
  return absl::StrFormat("%s is corrupt or outdated at byte %d", path, end);
}

}  // namespace

absl::StatusOr<std::string> ReadWal(FileSystem& files, const std::string& directory,
                                    WalVisitor visit, std::string_view suffix) {
  const std::string state_path = directory + "/" + kWalStateName + std::string(suffix);
  Q_ASSIGN_OR_RETURN(const std::optional<uint64_t> mark, ReadWalMark(files, directory));
  const bool is_named = suffix.empty() && mark.has_value();
  if (!files.Exists(state_path)) return is_named ? state_path + " is missing" : "";
  Q_ASSIGN_OR_RETURN(const std::string bytes, files.ReadFile(state_path));
  const std::optional<WalState> state = WalState::Parse(bytes);
  if (!state.has_value()) return state_path + " is corrupt";
  std::string fault;
  int64_t oldest_end = 0;
  for (size_t i = 0; i < state->synced_bytes.size(); ++i) {
    const int64_t generation = state->oldest + static_cast<int64_t>(i);
    const std::string path = directory + "/" + WalFileName(generation) + std::string(suffix);
    if (!files.Exists(path)) {
      fault = path + " is missing";
      continue;
    }
    Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, files.Open(path, OpenMode::kRead));
    Q_ASSIGN_OR_RETURN(const int64_t size, file->Size());
    GenerationReader reader(std::move(file), *state, generation);
    Q_RETURN_IF_ERROR(reader.Visit(visit));
    Q_ASSIGN_OR_RETURN(const bool continues, reader.Continues());
    if (continues || reader.end() < state->synced_bytes[i])
      fault = DescribeShortWal(path, reader.end());
    if (size < state->file_bytes[static_cast<size_t>(generation % 2)])
      fault = absl::StrFormat("%s is truncated at byte %d", path, size);
    Q_ASSIGN_OR_RETURN(const bool is_foreign, reader.IsForeign());
    if (is_foreign) fault = path + kOfAnotherWal;
    if (i == 0) {
      oldest_end = reader.end();
    } else if (fault.empty() && reader.previous_bytes() > oldest_end) {
      fault = DescribeShortWal(directory + "/" + WalFileName(state->oldest), oldest_end);
    }
  }
  if (is_named && mark != state->nonce) fault = state_path + kOfAnotherWal;
  return MUTANT("wal-ignores-faults") ? "" : fault;
}

std::optional<uint64_t> ReadWalNonce(FileSystem& files, const std::string& directory) {
  const std::optional<WalState> state =
      WalState::Parse(files.ReadFile(directory + "/" + kWalStateName).value_or(""));
  return state.has_value() ? std::optional(state->nonce) : std::nullopt;
}

}  // namespace quorate
