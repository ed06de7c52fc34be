#include "sim/cluster/rot.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/str_format.h"
#include "storage/log_files.h"
#include "storage/offset_checkpoint_file.h"
#include "storage/records/record_batch.h"
#include "storage/recovery_point_file.h"

namespace quorate::sim {
namespace {

// A batch begins with its base offset, its length and its leader epoch; offset and epoch lie
// outside of its CRC.
constexpr size_t kLengthAt = 8;
constexpr size_t kEpochAt = 12;
constexpr size_t kBehindEpoch = 16;

std::string LogDirectory(const PartitionName& partition) {
  return absl::StrFormat("%s/%s-%d", SimNode::kDirectory, partition.topic, partition.index);
}

// Where `bytes`, batches up to offset `end`, are not whole; "" if nowhere.
std::string DamageOf(std::string_view bytes, int64_t end) {
  for (size_t at = 0; at < bytes.size();) {
    // Zeros that were written ahead, unless a batch has to be there.
    if (end == INT64_MAX && bytes.find_first_not_of('\0', at) == std::string_view::npos) break;
    const auto batch = RecordBatchView::Parse(bytes.substr(at));
    const bool whole = batch.ok() && batch->VerifyCrc();
    if (!whole) return absl::StrFormat(" is corrupt at byte %d", at);
    if (batch->next_offset().value() >= end) break;
    at += static_cast<size_t>(batch->size_bytes());
  }
  return "";
}

}  // namespace

int64_t NotedEnd(SimNode& node, const PartitionName& partition) {
  SimFileSystem files(node.disk());
  const std::string directory = LogDirectory(partition);
  int64_t end = 0;
  const auto points = OffsetCheckpointFile(&files, absl::StrFormat("%s/%s", SimNode::kDirectory,
                                                                   kRecoveryPointCheckpointName))
                          .Read();
  if (points.ok()) {
    const auto it = points->find({partition.topic, PartitionIndex(partition.index)});
    if (it != points->end()) end = it->second.value();
  }
  if (const auto text = files.ReadFile(directory + "/" + kTruncationMarkName); text.ok()) {
    if (const auto cut = ParseTruncationMark(*text)) end = std::min(end, cut->end.value());
  }
  const std::string mark = directory + "/" + kFlushMarkName;
  if (files.Exists(mark)) {
    const auto file = RecoveryPointFile::Open(&files, mark);
    if (file.ok()) end = std::max(end, (*file)->point().value());
  }
  return end;
}

int64_t ReadBackFrom(SimNode& node, const PartitionName& partition, int64_t end) {
  int64_t from = 0;
  for (const auto& [name, bytes] : node.disk().Copy(LogDirectory(partition)).files) {
    int64_t base = 0;
    if (!name.ends_with(".log")) continue;
    if (std::from_chars(name.data() + 1, name.data() + name.size(), base).ec != std::errc()) {
      continue;
    }
    if (base < end) from = std::max(from, base);
  }
  return from;
}

std::string DamageIn(SimNode& node, const PartitionName& partition) {
  const std::string directory = LogDirectory(partition);
  for (const auto& [name, bytes] : node.disk().Copy(directory).files) {
    const std::string damage = name.ends_with(".log") ? DamageOf(bytes, INT64_MAX) : "";
    if (!damage.empty()) return node.host() + ", " + directory + name + damage;
  }
  return "";
}

bool IsWholeOnDisk(SimNode& node, const PartitionName& partition) {
  const int64_t end = NotedEnd(node, partition);
  const std::vector<std::string> paths = node.disk().DurableFiles(LogDirectory(partition));
  return std::all_of(paths.begin(), paths.end(), [&](const std::string& path) {
    return !path.ends_with(".log") || DamageOf(node.disk().DurableContents(path), end).empty();
  });
}

std::string FlipBitAt(SimNode& node, const PartitionName& partition, int64_t offset,
                      Random& random) {
  const SimDisk::Tree tree = node.disk().Copy(LogDirectory(partition));
  for (const auto& [name, bytes] : tree.files) {
    if (!name.ends_with(".log")) continue;
    for (size_t at = 0; at < bytes.size();) {
      const auto batch = RecordBatchView::Parse(std::string_view(bytes).substr(at));
      if (!batch.ok()) break;
      const auto size = static_cast<size_t>(batch->size_bytes());
      if (batch->base_offset().value() <= offset && offset <= batch->last_offset().value()) {
        const bool length = random.Chance(0.05);
        return node.disk().FlipBitIn(LogDirectory(partition) + name,
                                     at + (length ? kLengthAt : kBehindEpoch),
                                     at + (length ? kEpochAt : size), random);
      }
      at += size;
    }
  }
  return "";
}

}  // namespace quorate::sim
