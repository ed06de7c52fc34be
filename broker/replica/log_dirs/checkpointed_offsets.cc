#include "broker/replica/log_dirs/checkpointed_offsets.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string_view>

#include "base/fault_point.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

// "#id=<topic>=<topic id> <partition> 0" applies to that partition of the topic and to the higher
// ones, up to the next such entry. No topic can have this name.
constexpr std::string_view kTopicIdEntry = "#id=";

}  // namespace

CheckpointedOffsets::Offsets CheckpointedOffsets::FromFile(
    const OffsetCheckpointFile::Offsets& entries) {
  std::map<OffsetCheckpointFile::Key, Uuid> ids;
  Offsets offsets;
  for (const auto& [key, offset] : entries) {
    std::string_view name = key.first;
    if (!name.starts_with(kTopicIdEntry)) {
      offsets.emplace_hint(offsets.end(), key, StoredOffset{offset, Uuid()});
      continue;
    }
    name.remove_prefix(kTopicIdEntry.size());
    const size_t split = name.find('=');
    if (split == std::string_view::npos) continue;
    ids[{std::string(name.substr(0, split)), key.second}] =
        Uuid::Parse(name.substr(split + 1)).value_or(Uuid());
  }
  for (auto& [key, stored] : offsets) {
    const auto after = ids.upper_bound(key);
    if (after != ids.begin() && std::prev(after)->first.first == key.first)
      stored.topic_id = std::prev(after)->second;
  }
  return offsets;
}

OffsetCheckpointFile::Offsets CheckpointedOffsets::ToFile(const Offsets& offsets) {
  OffsetCheckpointFile::Offsets entries;
  std::string_view topic;
  Uuid id;  // that applies to the next partition of `topic`
  for (const auto& [key, stored] : offsets) {
    if (key.first != topic) id = Uuid();
    topic = key.first;
    if (stored.topic_id != id) {
      id = stored.topic_id;
      entries[{std::string(kTopicIdEntry) + key.first + "=" + id.ToString(), key.second}] =
          Offset(0);
    }
    entries.emplace_hint(entries.end(), key, stored.offset);
  }
  return entries;
}

StoredPositions CheckpointedOffsets::Find(const OffsetCheckpointFile::Key& key) const {
  const auto in = [&key](const Offsets& offsets) {
    const auto found = offsets.find(key);
    return found == offsets.end() ? StoredOffset() : found->second;
  };
  return {in(recovery_points), in(high_watermarks), in(log_starts)};
}

void CheckpointedOffsets::Describe(const LogName& name, bool are_exact,
                                   LogOpenOptions* options) const {
  const StoredPositions stored = Find(name.Key());
  const bool is_listed =
      !name.topic_id.is_zero() && stored.recovery_point.topic_id == name.topic_id;
  options->recovery_point = stored.recovery_point.For(name.topic_id);
  options->log_start_offset = stored.log_start.For(name.topic_id);
  options->expects_manifest = is_listed && options->recovery_point > Offset(0);
  const bool is_proven =
      stored.log_start.topic_id == name.topic_id || stored.log_start.offset == Offset(0);
  options->start_proof = !is_proven               ? StartProof::kNone
                         : are_exact && is_listed ? StartProof::kExact
                                                  : StartProof::kLowerBound;
}

void CheckpointedOffsets::Set(const LogName& name, const LogPositions& positions) {
  const OffsetCheckpointFile::Key key = name.Key();
  recovery_points[key] = {positions.recovery_point, name.topic_id};
  high_watermarks[key] = {positions.high_watermark, name.topic_id};
  if (positions.log_start > Offset(0)) {
    log_starts[key] = {positions.log_start, name.topic_id};
  } else {
    log_starts.erase(key);
  }
}

void CheckpointedOffsets::Raise(const LogName& name, Offset high_watermark, Offset log_start) {
  const LogPositions stored = Of(name);
  high_watermarks[name.Key()] = {std::max(stored.high_watermark, high_watermark), name.topic_id};
  if (log_start > stored.log_start) log_starts[name.Key()] = {log_start, name.topic_id};
}

bool CheckpointedOffsets::Names(const LogName& name) const {
  const OffsetCheckpointFile::Key key = name.Key();
  return recovery_points.contains(key) || high_watermarks.contains(key) || log_starts.contains(key);
}

void CheckpointedOffsets::Forget(const LogName& name) {
  for (Offsets* const offsets : {&recovery_points, &high_watermarks, &log_starts}) {
    offsets->erase(name.Key());
  }
}

void CheckpointedOffsets::Adopt(const LogName& name, const CheckpointedOffsets& other) {
  for (const auto file :
       {&CheckpointedOffsets::recovery_points, &CheckpointedOffsets::high_watermarks,
        &CheckpointedOffsets::log_starts}) {
    const auto found = (other.*file).find(name.Key());
    if (found != (other.*file).end()) (this->*file).insert(*found);
  }
}

absl::Status CheckpointedOffsets::Write(FileSystem* files, const std::string& directory) const {
  const auto write = [&](const char* name, const Offsets& offsets) {
    return OffsetCheckpointFile(files, directory + "/" + name).Write(ToFile(offsets));
  };
  FAILPOINT("broker.before_checkpoints");
  Q_RETURN_IF_ERROR(write(kRecoveryPointCheckpointName, recovery_points));
  FAILPOINT("broker.between_checkpoints");
  Q_RETURN_IF_ERROR(write(kHighWatermarkCheckpointName, high_watermarks));
  return write(kLogStartCheckpointName, log_starts);
}

}  // namespace quorate
