#include "sim/cluster/file_damage.h"

#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/metadata_topic.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "storage/records/record_batch.h"

namespace quorate::sim {
namespace {

std::string DirectoryOfFile(const std::string& path) { return path.substr(0, path.rfind('/')); }

bool IsLeftBehind(std::string_view path) {
  return path.find(kStraySuffix) != std::string_view::npos ||
         path.find(".delete/") != std::string_view::npos;
}

// The file's name without its numbers.
std::string KindOfFile(const std::string& path) {
  std::string kind = path.substr(path.rfind('/'));
  std::erase_if(kind, absl::ascii_isdigit);
  return IsInMetadataLog(path) ? "metadata" + kind : kind;
}

// A digit of the last number in some entry of a checkpoint, so that the file often still parses.
std::optional<size_t> AnyOffsetDigit(std::string_view text, Random& random) {
  std::vector<size_t> digits;
  for (size_t space = text.find(' '); space != std::string_view::npos;
       space = text.find(' ', space + 1)) {
    const size_t end = text.find_first_not_of("0123456789", space + 1);
    if (end == std::string_view::npos || text[end] != '\n') continue;
    for (size_t at = space + 1; at < end; ++at) digits.push_back(at);
  }
  if (digits.empty()) return std::nullopt;
  return digits[random.Below(digits.size())];
}

// The range of the batch that has byte `at`; empty if there is none.
std::pair<size_t, size_t> BatchAround(std::string_view segment, size_t at) {
  for (size_t begin = 0; begin < segment.size();) {
    const auto batch = RecordBatchView::Parse(segment.substr(begin));
    if (!batch.ok()) break;
    const size_t end = begin + static_cast<size_t>(batch->size_bytes());
    if (at < end) return {begin, end};
    begin = end;
  }
  return {0, 0};
}

FileDamage FlipAnyBit(SimDisk& disk, const std::string& path, std::string bytes, bool aims_at_digit,
                      Random& random) {
  const std::optional<size_t> digit = aims_at_digit ? AnyOffsetDigit(bytes, random) : std::nullopt;
  // Zeros at the end are space that is not used yet.
  const size_t used = bytes.find_last_not_of('\0') + 1;
  const size_t at = digit ? *digit : random.Below(used > 0 ? used : bytes.size());
  const uint64_t bit = random.Below(digit ? 4 : 8);
  const bool is_segment = path.ends_with(".log");
  const auto [begin, end] = BatchAround(is_segment ? bytes : std::string_view(), at);
  bytes[at] = static_cast<char>(bytes[at] ^ (1 << bit));
  disk.SetByte(path, at, bytes[at]);
  return {path, absl::StrFormat("bit %d of byte %d + %d flips in %s", bit, begin, at - begin, path),
          is_segment, bytes.substr(begin, end - begin)};
}

}  // namespace

bool IsInMetadataLog(std::string_view path) {
  return path.find(kMetadataLogName) != std::string_view::npos;
}

std::optional<FileDamage> DamageAnyFile(SimDisk& disk, bool spares_metadata_log, Random& random) {
  const SimDisk::Tree tree = disk.Copy("");
  // Checkpoints and segments decide the most, and get an extra share.
  const uint64_t lot = random.Below(10);
  const bool aims_at_digit = lot < 3;
  const std::string_view suffix = aims_at_digit ? "-checkpoint" : lot < 5 ? ".log" : "";
  std::map<std::string, std::vector<std::string>> kinds;
  for (const auto& [path, bytes] : tree.files) {
    if (IsLeftBehind(path) || (spares_metadata_log && IsInMetadataLog(path))) continue;
    if (path.ends_with(suffix)) kinds[KindOfFile(path)].push_back(path);
  }
  if (kinds.empty()) return std::nullopt;
  const std::vector<std::string>& paths =
      std::next(kinds.begin(), random.Between(0, std::ssize(kinds) - 1))->second;
  const std::string& path = paths[random.Below(paths.size())];
  const std::string& bytes = tree.files.at(path);
  if (!bytes.empty() && (aims_at_digit || random.Chance(0.5))) {
    return FlipAnyBit(disk, path, bytes, aims_at_digit, random);
  }
  const bool is_segment = path.ends_with(".log");
  if (is_segment && random.Chance(0.5)) {
    const std::string directory = DirectoryOfFile(path);
    LoseDirectory(disk, directory);
    return FileDamage{directory, directory + " is gone", true, ""};
  }
  disk.Lose(path);
  return FileDamage{path, path + " is gone", is_segment, ""};
}

std::string LogWithBatch(const SimDisk& disk, std::string_view batch) {
  for (const auto& [path, bytes] : disk.Copy("").files) {
    if (!path.ends_with(".log") || IsLeftBehind(path)) continue;
    // A repair that is not synced yet can still be lost.
    if (bytes.find(batch) != std::string::npos ||
        disk.DurableContents(path).find(batch) != std::string_view::npos) {
      return DirectoryOfFile(path);
    }
  }
  return "";
}

void LoseDirectory(SimDisk& disk, const std::string& path) {
  SimDisk::Tree tree = disk.Copy(DirectoryOfFile(path));
  const std::string name = path.substr(path.rfind('/'));
  std::erase_if(tree.files, [&](const auto& file) { return file.first.starts_with(name + "/"); });
  tree.directories.erase(name);
  disk.Replace(DirectoryOfFile(path), tree);
}

}  // namespace quorate::sim
