#include "history/bookkeeping.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/str_split.h"
#include "history/record_subject.h"
#include "metadata/cause.h"
#include "metadata/kinds.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

// A replica's first directory replaces an unknown one, which is no move.
bool MovesReplicaToAnotherDisk(const PartChange& change) {
  const FieldChange* const field = FindField(change, "directories");
  if (field == nullptr || !field->before) return false;
  const std::vector<std::string> before = absl::StrSplit(ToString(*field->before), ',');
  const std::vector<std::string> after = absl::StrSplit(ToString(field->now.value), ',');
  for (size_t i = 0; i < std::min(before.size(), after.size()); ++i) {
    if (before[i] != after[i] && before[i] != kUnknownDirectory && after[i] != kUnknownDirectory)
      return true;
  }
  return false;
}

// A replica leaves the ELR when it returns to the ISR.
bool ShrinksElr(const FieldChange& field) {
  using Brokers = std::vector<int32_t>;
  return field.now.name == "elr" && field.before &&
         std::get<Brokers>(field.now.value).size() < std::get<Brokers>(*field.before).size();
}

// The field is new with a value other than 0, or has changed.
bool SetsCounter(const PartChange& change, std::string_view name) {
  const FieldChange* const field = FindField(change, name);
  return field != nullptr && (field->before || field->now.value != PartValue(int64_t{0}));
}

}  // namespace

bool IsClockTick(std::string_view record) {
  if (SubjectOf(record).type != pb::MetadataRecord::kClusterTime) return false;
  pb::MetadataRecord parsed;
  if (!parsed.ParseFromArray(record.data(), static_cast<int>(record.size()))) return false;
  const pb::ClusterTimeRecord& time = parsed.cluster_time();
  // Every record repeats the earlier jumps. The one that makes a jump has the time at its end.
  return !time.is_stopped() && std::ranges::none_of(time.jumps(), [&time](const auto& jump) {
    return jump.after_ms() == time.time_ms();
  });
}

bool IsBookkeepingRecord(std::string_view record) {
  const pb::MetadataRecord::RecordCase type = SubjectOf(record).type;
  return type == pb::MetadataRecord::kProducerIds || type == pb::MetadataRecord::kOwedMarker ||
         IsClockTick(record);
}

bool IsEpochOnlyChange(const PartChange& change) {
  return change.path.parts()[0] == "topics" && change.kind == PartChange::Kind::kChanged &&
         HasOnlyMinorFields(change) && !MovesReplicaToAnotherDisk(change);
}

bool IsBookkeepingChange(const PartChange& change, std::string_view trigger) {
  const std::vector<std::string>& parts = change.path.parts();
  if (parts[0] == "cluster_time") return !SetsCounter(change, "era");
  if (parts[0] == "schema_registry") return FindField(change, "owner") == nullptr;
  if (parts[0] == "deleted_topic") return change.kind == PartChange::Kind::kChanged;
  // The level also rises by itself, when a record needs it.
  if (parts[0] == "feature_level" && parts[1] == kMetadataLevelFeature)
    return trigger != "Upgrade" && trigger != "UpdateFeatures";
  return IsBookkeepingPart(change.path) || IsEpochOnlyChange(change);
}

bool IsBookkeepingPart(const StatePath& path) {
  if (path.parts().empty()) return false;
  const std::string& root = path.parts()[0];
  return root == "cluster_time" || root == "producer_ids" || root == "owed_marker" ||
         root == "schema_registry";
}

bool IsIsrOnlyChange(const PartChange& change) {
  return change.kind == PartChange::Kind::kChanged && FindField(change, "isr") != nullptr &&
         std::ranges::all_of(change.fields, [](const FieldChange& field) {
           return field.now.name == "isr" || field.now.minor || ShrinksElr(field);
         });
}

bool IsRoutineIsrDecision(const PastDecision& decision) {
  // Apache Kafka's log has no causes.
  const std::string trigger = DecodeCause(decision.batch->cause).value_or(Cause()).trigger;
  return (trigger.empty() || trigger == "AlterPartition") &&
         std::ranges::any_of(decision.changes, IsIsrOnlyChange) &&
         std::ranges::all_of(decision.changes, [](const PartChange& change) {
           return IsIsrOnlyChange(change) || IsEpochOnlyChange(change);
         });
}

}  // namespace quorate
