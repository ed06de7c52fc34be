#include "chaos/verify/metadata_offsets.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "base/status_macros.h"
#include "history/record_subject.h"

namespace quorate::verify {
namespace {

// What a record of the metadata log has changed in a partition.
struct LoggedChange {
  int64_t offset = 0;
  PartitionState before;
  PartitionState after;
};

bool Decides(const LoggedChange& change, const ClusterEvent& event) {
  const NodeId broker(event.broker);
  const bool was_in_sync = Contains(change.before.isr, broker);
  const bool is_in_sync = Contains(change.after.isr, broker);
  if (change.after.leader_epoch.value() > event.leader_epoch) return false;
  if (event.kind == ClusterEvent::Kind::kLeftIsr) return was_in_sync && !is_in_sync;
  if (event.kind == ClusterEvent::Kind::kJoinedIsr) return !was_in_sync && is_in_sync;
  return change.before.leader != change.after.leader && change.after.leader == broker;
}

}  // namespace

absl::Status FindMetadataOffsets(MetadataPast& past, Observation* observation) {
  if (observation->partitions.empty()) return absl::OkStatus();
  const std::string& topic = observation->partitions.front().name.topic;
  std::map<int32_t, std::vector<LoggedChange>> changes;  // by partition
  Q_ASSIGN_OR_RETURN(PastWalk walk, past.FromOldest(RecordFocus(StatePath({"topics", topic}))));
  Q_RETURN_IF_ERROR(walk.GoTo(std::nullopt, [&](const PastChange& change) {
    return change.batch.ForEachRecord([&](LogIndex index, std::string_view record) {
      const RecordSubject subject = SubjectOf(record);
      const TopicPartition id{subject.topic, subject.partition};
      const PartitionState* const before = change.before.FindPartition(id);
      const PartitionState* const after = change.after.FindPartition(id);
      if (before != nullptr && after != nullptr &&
          std::ranges::binary_search(change.records, index))
        changes[subject.partition.value()].push_back({index.value(), *before, *after});
      return absl::OkStatus();
    });
  }));
  // Backwards, because an existing topic has older changes too. Events and records have one order.
  // The events of one response may stem from several records, in any order.
  struct Cursor {
    MonoTime at = MonoTime::Max();  // of that response
    int64_t end = INT64_MAX;        // Its records are at most at this offset ...
    int64_t lowest = INT64_MAX;     // ... and those of earlier ones at this one.
  };
  std::map<int32_t, Cursor> cursors;  // by partition
  for (auto event = observation->events.rbegin(); event != observation->events.rend(); ++event) {
    if (event->partition.topic != topic) continue;
    const std::vector<LoggedChange>& logged = changes[event->partition.index];
    Cursor& cursor = cursors[event->partition.index];
    if (std::exchange(cursor.at, event->at) != event->at) cursor.end = cursor.lowest;
    const auto found = std::find_if(logged.rbegin(), logged.rend(), [&](const LoggedChange& one) {
      // Its epoch identifies a leader change.
      const bool is_earlier =
          event->kind == ClusterEvent::Kind::kLeaderMoved || one.offset <= cursor.end;
      return is_earlier && Decides(one, *event);
    });
    if (found == logged.rend()) continue;
    event->metadata_offset = found->offset;
    cursor.lowest = std::min(cursor.lowest, found->offset);
  }
  return absl::OkStatus();
}

}  // namespace quorate::verify
