#include "storage/wal/wal_mark.h"

#include <algorithm>
#include <charconv>

#include "base/fault_point.h"
#include "base/status_macros.h"
#include "storage/verify/checksum_line.h"
#include "storage/wal/wal_format.h"

namespace quorate {
namespace {

// Empty if there is no such file.
absl::StatusOr<std::string> ReadIdentityText(FileSystem& files, const std::string& directory) {
  absl::StatusOr<std::string> text = files.ReadFile(directory + "/meta.properties", 1 << 16);
  if (absl::IsNotFound(text.status())) return std::string();
  if (!text.ok()) return text;
  return UndoBitFlip(*text).value_or(*text);
}

// `text` with `version` as the value of its version line, which operators may have reformatted.
std::string WithVersion(std::string_view text, std::string_view version) {
  std::string changed;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    text.remove_prefix(line.size());
    const size_t key = std::min(line.find_first_not_of(" \t\xEF\xBB\xBF"), line.size());
    if (line.substr(key).starts_with("version")) {
      changed.append("version=").append(version).append("\n");
    } else {
      changed.append(line);
    }
  }
  return changed;
}

std::optional<uint64_t> NonceIn(std::string_view text) {
  const size_t at = text.find(kVersionWithWal);
  if (at == std::string_view::npos) return std::nullopt;
  text.remove_prefix(at + kVersionWithWal.size());
  uint64_t nonce = 0;  // A malformed one matches no WAL.
  std::from_chars(text.data(), text.data() + text.size(), nonce);
  return nonce;
}

}  // namespace

absl::StatusOr<std::optional<uint64_t>> ReadWalMark(FileSystem& files,
                                                    const std::string& directory) {
  Q_ASSIGN_OR_RETURN(const std::string text, ReadIdentityText(files, directory));
  return NonceIn(text);
}

absl::Status SetWalMark(FileSystem& files, const std::string& directory,
                        std::optional<uint64_t> nonce) {
  Q_ASSIGN_OR_RETURN(const std::string text, ReadIdentityText(files, directory));
  if (text.empty()) return absl::OkStatus();
  // An earlier attempt may have failed after its rename.
  if (NonceIn(text) == nonce) return files.SyncDirectory(directory);
  const std::string version = nonce ? std::string(kVersionWithWal) + std::to_string(*nonce) : "1";
  return files.WriteFileAtomically(directory + "/meta.properties",
                                   WithChecksumLine(WithVersion(text, version)));
}

bool HasWal(FileSystem& files, const std::string& directory) {
  return files.Exists(directory + "/" + kWalStateName) ||
         ReadWalMark(files, directory).value_or(std::nullopt).has_value();
}

absl::Status RemoveWal(FileSystem& files, const std::string& directory, std::string_view suffix) {
  Q_RETURN_IF_ERROR(SetWalMark(files, directory, std::nullopt));
  FAILPOINT("wal.in_removal");
  // Data files without a state are leftovers, but a state without them is a disk fault.
  for (const std::string& name : {std::string(kWalStateName), WalFileName(0), WalFileName(1)}) {
    const std::string path = directory + "/" + name;
    if (!files.Exists(path)) continue;
    Q_RETURN_IF_ERROR(suffix.empty() ? files.Remove(path)
                                     : files.Rename(path, path + std::string(suffix)));
    if (name == kWalStateName) Q_RETURN_IF_ERROR(files.SyncDirectory(directory));
  }
  return absl::OkStatus();
}

}  // namespace quorate
