#include "chaos/verify/logged_incidents.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "metadata/partition_health.h"

namespace quorate::verify {
namespace {

using chaos::Incident;

// More would take longer than any replay may.
constexpr size_t kMaxIncidents = 5000;
// Kafka appends a record twice a second, and an election takes up to about three.
constexpr WallMillis kLeastQuorumGapMs = 5000;
// Leader changes that follow each other so soon are one event for a client.
constexpr WallMillis kSameLeaderChangeMs = 5000;
// A broker that has returned gets its leaderships back, as it does on the local cluster.
constexpr WallMillis kReturnOfLeadersMs = 30'000;

// A time without records that ended with a new controller.
struct QuorumGap {
  WallMillis begin = 0;
  WallMillis end = 0;
  LogIndex next;
};

// The times of the records in a range.
struct LogTimes {
  WallMillis last = 0;  // 0: it has no record
  std::vector<QuorumGap> gaps;
};

absl::StatusOr<LogTimes> ReadLogTimes(MetadataLogScan& log, LogIndex begin,
                                      std::optional<LogIndex> end) {
  LogTimes times;
  Term term{0};
  Q_RETURN_IF_ERROR(log.Read(std::max(begin, log.begin()), [&](const MetadataBatchView& batch) {
    if (end.has_value() && batch.first() >= *end) return false;
    const WallMillis last = std::exchange(times.last, batch.append_time());
    if (std::exchange(term, batch.term()) != batch.term() && last != 0 &&
        times.last - last >= kLeastQuorumGapMs) {
      times.gaps.push_back({last, times.last, batch.first()});
    }
    return true;
  }));
  return times;
}

bool IsListed(const BrokerImage* broker) { return broker != nullptr && !broker->fenced; }

// Another host may be gone altogether; on the same one, the old port is closed.
chaos::OldAddress OldAddressOf(const BrokerImage& before, const BrokerImage& after) {
  for (const BrokerListener& old : before.listeners) {
    const BrokerListener* const now = after.FindListener(old.name);
    if (now == nullptr || (now->host == old.host && now->port == old.port)) continue;
    return now->host == old.host ? chaos::OldAddress::kRefusing : chaos::OldAddress::kSilent;
  }
  return chaos::OldAddress::kKept;
}

// Takes the changes of a log in their order.
class IncidentFinder {
 public:
  IncidentFinder(const LogRange& range, const PastWalk& start) : range_(range) {
    const WallMillis begin = std::max(range.begin_time, start.last_time());
    for (const auto& [id, broker] : start.image().brokers()) {
      brokers_.insert(id.value());
      if (IsListed(&broker)) continue;
      away_[id.value()] = {story_.incidents.size(), broker};
      story_.incidents.push_back(
          {Incident::Kind::kShutdown, begin, begin,
           absl::StrFormat("broker %d was away when the range began", id.value()), id.value()});
    }
  }

  absl::Status Take(const PastChange& change) {
    for (const NodeId id : change.delta.brokers) Q_RETURN_IF_ERROR(TakeBroker(change, id));
    if (change.delta.brokers.empty()) TakeLeaders(change);
    TakeShortages(change);
    if (story_.incidents.size() <= kMaxIncidents) return absl::OkStatus();
    return absl::OutOfRangeError(absl::StrFormat(
        "the log has more than %d incidents; give a narrower range with --from and --to",
        kMaxIncidents));
  }

  chaos::Incidents Finish(const LogTimes& times) {
    const WallMillis end = std::max(times.last, range_.end_time);
    for (const auto& [id, absence] : away_) {
      story_.incidents[absence.incident].end = end;
      story_.incidents[absence.incident].source += "; it has not returned in this range";
    }
    if (shortage_.has_value()) story_.incidents[*shortage_].end = end;
    for (const QuorumGap& gap : times.gaps) ExplainGap(gap);
    story_.brokers.assign(brokers_.begin(), brokers_.end());
    return std::move(story_);
  }

 private:
  // A broker that has left.
  struct Departure {
    size_t incident = 0;
    BrokerImage last;  // while it was listed
  };

  static std::string At(const PastChange& change) {
    return absl::StrFormat("offset %d", change.records.front().value());
  }

  absl::Status TakeBroker(const PastChange& change, NodeId id) {
    const BrokerImage* const before = change.before.FindBroker(id);
    const BrokerImage* const after = change.after.FindBroker(id);
    if (IsListed(before) && !(IsListed(after) && after->incarnation == before->incarnation))
      Q_RETURN_IF_ERROR(
          Depart(change, *before,
                 IsListed(after) || after == nullptr || after->incarnation != before->incarnation));
    if (IsListed(after)) brokers_.insert(id.value());
    const auto absence = away_.find(id.value());
    if (absence == away_.end() || (after != nullptr && after->fenced)) return absl::OkStatus();
    Incident& incident = story_.incidents[absence->second.incident];
    incident.end = returns_[id.value()] = change.batch.append_time();
    absl::StrAppendFormat(&incident.source, "; %s: it %s", At(change),
                          after == nullptr ? "was unregistered" : "returned");
    if (after != nullptr && after->incarnation != absence->second.last.incarnation) {
      incident.old_address = OldAddressOf(absence->second.last, *after);
    } else if (after != nullptr && incident.kind == Incident::Kind::kCrash) {
      incident.kind = Incident::Kind::kSilence;  // The process has lived on.
    }
    away_.erase(absence);
    return absl::OkStatus();
  }

  // `is_replaced`: the record is not one of a fencing.
  absl::Status Depart(const PastChange& change, const BrokerImage& broker, bool is_replaced) {
    Q_ASSIGN_OR_RETURN(const auto batch, change.batch.Decode());
    Q_ASSIGN_OR_RETURN(const Cause cause, DecodeCause(batch->cause));
    const bool is_clean = broker.in_controlled_shutdown;
    // Quorate notices at once that a process has ended.
    const bool was_awaited =
        !is_clean && (range_.is_kafka ? !is_replaced : cause.trigger == "broker-lease-expired");
    const Millis linger = was_awaited ? range_.session_timeout : Millis(0);
    const WallMillis now = change.batch.append_time();
    const WallMillis begin = std::max(now - linger.count(), returns_[broker.id.value()]);
    away_[broker.id.value()] = {story_.incidents.size(), broker};
    story_.incidents.push_back(
        {.kind = is_clean ? Incident::Kind::kShutdown : Incident::Kind::kCrash,
         .begin = begin,
         .end = now,
         .source = absl::StrFormat("%s: broker %d %s", At(change), broker.id.value(),
                                   is_clean      ? "shut down"
                                   : is_replaced ? "lost its registration"
                                                 : "was fenced"),
         .broker = broker.id.value(),
         .linger = Millis(now - begin)});
    return absl::OkStatus();
  }

  // Only those that no broker's departure or return explains.
  void TakeLeaders(const PastChange& change) {
    const WallMillis now = change.batch.append_time();
    const auto is_unexplained = [&](const TopicPartition& id) {
      const PartitionState* const before = change.before.FindPartition(id);
      const PartitionState* const after = change.after.FindPartition(id);
      if (before == nullptr || after == nullptr || before->leader == after->leader) return false;
      const BrokerImage* const old = change.after.FindBroker(before->leader);
      return after->leader != kNoNode && old != nullptr && old->IsActive() &&
             now - returns_[after->leader.value()] > kReturnOfLeadersMs;
    };
    if (now - last_leader_change_ < kSameLeaderChangeMs ||
        std::ranges::none_of(change.delta.partitions, is_unexplained)) {
      return;
    }
    last_leader_change_ = now;
    story_.incidents.push_back(
        {Incident::Kind::kLeaderChange, now, now, At(change) + ": a leader changed"});
  }

  void TakeShortages(const PastChange& change) {
    std::string example;
    for (const TopicPartition& id : change.delta.partitions) {
      const TopicImage* const topic = change.after.FindTopic(id.topic_id);
      const PartitionState* const state = change.after.FindPartition(id);
      // A partition that never could spare a replica says nothing about the application's topics.
      const int32_t least = state == nullptr ? 0 : MinInsyncReplicas(change.after, topic->name, {});
      if (state != nullptr && state->leader != kNoNode && std::ssize(state->replicas) > least &&
          HealthOf(*state, least).under_min_isr) {
        short_.insert(id);
        example = absl::StrFormat("%s-%d", topic->name, id.partition.value());
      } else {
        short_.erase(id);
      }
    }
    for (const Uuid& gone : change.delta.topics_deleted)
      std::erase_if(short_, [&gone](const TopicPartition& id) { return id.topic_id == gone; });
    const WallMillis now = change.batch.append_time();
    if (!short_.empty() && !shortage_.has_value()) {
      shortage_ = story_.incidents.size();
      story_.incidents.push_back(
          {Incident::Kind::kFailingWrites, now, now,
           absl::StrFormat("%s: %s fell below min.insync.replicas", At(change), example)});
    } else if (short_.empty() && shortage_.has_value()) {
      story_.incidents[*shortage_].end = now;
      shortage_.reset();
    }
  }

  // Brokers that the next controller finds gone have left when the records ended. Quorate's log is
  // also silent while nothing happens, so there only the loss of most brokers shows an outage.
  void ExplainGap(const QuorumGap& gap) {
    std::vector<Incident*> crashes;
    for (Incident& one : story_.incidents) {
      const WallMillis noticed = one.begin + one.linger.count();
      if (one.kind == Incident::Kind::kCrash && noticed >= gap.end &&
          noticed <= gap.end + range_.session_timeout.count() + kLeastQuorumGapMs) {
        crashes.push_back(&one);
      }
    }
    if (!range_.is_kafka && 2 * crashes.size() <= brokers_.size()) return;
    const std::string text = absl::StrFormat("the log has no record for %d s before offset %d",
                                             (gap.end - gap.begin) / 1000, gap.next.value());
    for (Incident* const crash : crashes) {
      crash->begin = std::min(crash->begin, gap.begin);
      if (2 * crashes.size() > brokers_.size()) crash->linger = Millis(0);
      crash->source += "; " + text;
    }
    story_.not_reproduced.push_back(
        text + (crashes.empty() ? ": the controllers had no quorum, but the brokers stayed"
                                : ", so the crashes in that time may have come later than here"));
  }

  const LogRange& range_;
  chaos::Incidents story_;
  std::set<int32_t> brokers_;              // that were listed at any time
  std::map<int32_t, Departure> away_;      // by broker
  std::map<int32_t, WallMillis> returns_;  // the latest of each broker
  WallMillis last_leader_change_ = 0;
  std::set<TopicPartition> short_;  // of in-sync replicas
  std::optional<size_t> shortage_;  // the incident that lasts while there are any
};

}  // namespace

absl::StatusOr<chaos::Incidents> ReadIncidents(MetadataPast& past, const LogRange& range) {
  const RecordFocus everything{StatePath()};
  Q_ASSIGN_OR_RETURN(PastWalk walk, range.begin.has_value() ? past.WalkTo(range.begin, everything)
                                                            : past.FromOldest(everything));
  Q_ASSIGN_OR_RETURN(const LogTimes times,
                     ReadLogTimes(past.log(), walk.image().index(), range.end));
  IncidentFinder finder(range, walk);
  Q_RETURN_IF_ERROR(
      walk.GoTo(range.end, [&finder](const PastChange& change) { return finder.Take(change); }));
  chaos::Incidents story = finder.Finish(times);
  if (times.last == 0 && (story.incidents.empty() || range.end_time == 0))
    return absl::OutOfRangeError("the log has no record in this time range");
  return story;
}

}  // namespace quorate::verify
