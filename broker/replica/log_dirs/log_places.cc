#include "broker/replica/log_dirs/log_places.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/metadata_topic.h"
#include "base/status_macros.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "broker/replica/partition/partition_directory.h"
#include "broker/replica/wal/wal_recovery.h"
#include "storage/log_files.h"
#include "storage/segment.h"

namespace quorate {
namespace {

// Remembers a quarantined log, if its topic id is known and no other one is more advanced.
void AddQuarantinedLog(LogPlaces& places, LogDirectory* directory, const std::string& name) {
  // "orders-3.1a2b3c4d.stray"
  const auto partition =
      ParsePartitionDirectory(name.substr(0, name.rfind('.', name.rfind('.') - 1)));
  const std::string path = directory->path() + "/" + name;
  const auto topic = TopicIdIn(places.env.file_system, path);
  const auto files = places.env.file_system->List(path);
  if (!partition || !topic || !files.ok()) return;
  places.quarantined_names.insert(name.substr(0, name.rfind('.', name.rfind('.') - 1)));
  CatalogueRecord record{.directory = directory,
                         .state = CatalogueRecord::State::kQuarantined,
                         .name = name,
                         .last_segment = kNoOffset};
  for (const std::string& file : *files) {
    record.last_segment =
        std::max(record.last_segment, ParseSegmentFileName(file, ".log").value_or(kNoOffset));
  }
  const TopicPartition id{*topic, partition->second};
  const std::vector<CatalogueRecord> known = places.catalogue.Parked(record.state, id);
  if (!known.empty() && known.front().last_segment >= record.last_segment) return;
  places.catalogue.Unpark(record.state, id);
  places.catalogue.Park(id, std::move(record));
}

void AddEntryOf(LogPlaces& places, LogDirectory* directory, const std::string& name) {
  using State = CatalogueRecord::State;
  FileSystem* const files = places.env.file_system;
  const std::string path = directory->path() + "/" + name;
  if (name == kMetadataLogName || !files->IsDirectory(path)) return;
  if (name.ends_with(kDeleteSuffix)) {
    directory->RemoveTree(name);
  } else if (const auto kept = ParseKeptDirectory(name)) {
    const Uuid origin = ReadKeptPositions(files, path).value_or(KeptPositions()).directory;
    places.catalogue.Park(*kept,
                          {.directory = directory, .state = State::kRestorable, .origin = origin});
  } else if (const auto moving = ParseMovingDirectory(name)) {
    places.catalogue.Park(moving->first,
                          {.directory = directory,
                           .state = State::kMoving,
                           .is_wanted = files->Exists(path + "/" + kPartitionMetadataName),
                           .origin = moving->second});
  } else if (name.ends_with(kStraySuffix)) {
    ++places.strays;
    AddQuarantinedLog(places, directory, name);
  } else if (!ParsePartitionDirectory(name).has_value()) {
    return;
  } else if (places.catalogue.Placed(name) != nullptr) {
    places.catalogue.AddSpare(name, directory);
  } else {
    places.catalogue.Place(name, directory, State::kFound);
  }
}

// Notes the topic id of the log `name`, and whether an operator has moved it here.
void TraceOrigin(LogPlaces& places, const LogDirectory* directory, const std::string& name,
                 bool has_checkpoints) {
  const auto key = ParsePartitionDirectory(name);
  CatalogueRecord* const record = places.catalogue.In(name, directory);
  if (!key || record == nullptr) return;
  const CheckpointedOffsets& offsets = directory->offsets();
  const StoredPositions stored = offsets.Find(*key);
  record->found_as = stored.recovery_point.topic_id.is_zero() ? stored.high_watermark.topic_id
                                                              : stored.recovery_point.topic_id;
  if (record->found_as.is_zero()) {
    record->found_as =
        TopicIdIn(places.env.file_system, directory->path() + "/" + name).value_or(Uuid());
  }
  const bool is_listed =
      offsets.recovery_points.contains(*key) || offsets.high_watermarks.contains(*key);
  if (has_checkpoints && !is_listed) record->moved_in_as = record->found_as;
}

}  // namespace

absl::StatusOr<BrokerEpoch> LogPlaces::Load() {
  std::vector<std::string> responsive;
  for (const auto& directory : directories) {
    if (!directory->hangs()) responsive.push_back(directory->path());
  }
  std::optional<BrokerEpoch> epoch;
  for (const auto& directory : directories) {
    CheckpointedOffsets::Offsets flushed;
    if (!directory->hangs()) {
      auto recovered = RecoverWal(env, directory->path(), responsive);
      const absl::Status status = recovered.status();
      if (!status.ok() && !absl::IsResourceExhausted(status) && directories.size() == 1)
        return status;
      if (!status.ok()) directory->FailReplay(status);
      if (status.ok()) flushed = *std::move(recovered);
    }
    Q_ASSIGN_OR_RETURN(const std::vector<std::string> entries,
                       env.file_system->List(directory->path()));
    for (const std::string& name : entries) AddEntryOf(*this, directory.get(), name);
    const LogDirectory::Loaded loaded = directory->Load(entries);
    epoch = epoch.value_or(loaded.epoch) == loaded.epoch ? loaded.epoch : kNoBrokerEpoch;
    for (const std::string& name : entries)
      TraceOrigin(*this, directory.get(), name, loaded.has_checkpoints);
    // A log that is missing or shorter than that is then found out, as after a later checkpoint.
    for (const auto& [key, known] : flushed) {
      StoredOffset& point = directory->offsets().recovery_points[key];
      if (point.For(known.topic_id) < known.offset) point = known;
    }
    if (directory->hangs()) continue;
    Q_RETURN_IF_ERROR(env.file_system->SyncDirectory(directory->path()));
  }
  return epoch.value_or(kNoBrokerEpoch);
}

void LogPlaces::Reload(LogDirectory* directory, const std::vector<std::string>& entries) {
  QCHECK(names.empty());
  catalogue.Forget(directory);
  for (const std::string& name : entries) {
    if (!name.ends_with(kStraySuffix) && !ParseMovingDirectory(name))
      AddEntryOf(*this, directory, name);
  }
}

std::string LogPlaces::StrayName(const std::string& name) const {
  return absl::StrFormat("%s.%08x%s", name.substr(0, 200),
                         static_cast<uint32_t>(env.random->Next()), std::string(kStraySuffix));
}

std::string LogPlaces::ReplacedName(const LogName& name) const {
  return StrayName(ReplacedPrefixOf(name));
}

}  // namespace quorate
