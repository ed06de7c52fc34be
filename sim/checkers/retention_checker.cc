#include "sim/checkers/retention_checker.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"

namespace quorate::sim {
namespace {

// A leader may be another one, or gone, by the time that somebody looks.
constexpr Micros kMoment = std::chrono::milliseconds(100);
// Once a controller knows the time, all brokers do after their next heartbeats.
constexpr Micros kTold = std::chrono::seconds(1);

}  // namespace

void RetentionChecker::OnSend(const PartitionName& partition, const RecordName& record,
                              MonoTime now) {
  partitions_[partition].sent.emplace(record, now);
}

void RetentionChecker::OnAck(const PartitionName& partition, const RecordName& record,
                             int64_t offset) {
  if (offset < 0) return;
  Watched& watched = partitions_[partition];
  const auto sent = watched.sent.extract(record);
  if (sent.empty()) return;
  watched.written[offset] = sent.mapped();
  // It may have gone before its sender heard that it was there.
  const auto gone =
      std::upper_bound(watched.starts.begin(), watched.starts.end(), offset,
                       [](int64_t wanted, const Start& start) { return wanted < start.offset; });
  if (gone != watched.starts.end()) Judge(partition, offset, sent.mapped(), gone->since);
}

void RetentionChecker::OnLogStart(int32_t node, bool leads, const PartitionName& partition,
                                  int64_t start, MonoTime now) {
  Watched& watched = partitions_[partition];
  if (start < 0) {
    for (const auto& [other, led] : watched.leads) {
      if (other != node) watched.hears_closed_until[other] = MonoTime::Max();
    }
    if (watched.ahead != 0) {
      watched.by_leaders = std::max(watched.by_leaders, watched.of_ahead.offset);
    }
    return;
  }
  MonoTime& hears_until = watched.hears_closed_until[node];
  hears_until = std::min(hears_until, now + kMoment);
  // It may have led until a moment ago.
  const bool led = std::exchange(watched.leads[node], leads);
  if (led || leads || now < hears_until) watched.by_leaders = std::max(watched.by_leaders, start);
  if (start > watched.by_leaders && watched.ahead == 0) {
    watched.ahead = node;
    watched.of_ahead = {start, now};
  }
  const int64_t before = watched.starts.empty() ? 0 : watched.starts.back().offset;
  if (start <= before) return;
  watched.starts.push_back({start, now});
  for (auto record = watched.written.lower_bound(before);
       record != watched.written.end() && record->first < start; ++record) {
    Judge(partition, record->first, record->second, now);
  }
}

void RetentionChecker::OnTime(MonoTime now, bool is_known) {
  if (!is_known) unknown_until_ = now;
  for (auto& [partition, watched] : partitions_) {
    if (watched.ahead == 0 || now - watched.of_ahead.since < kMoment) continue;
    if (watched.of_ahead.offset > watched.by_leaders) {
      verdict_.Add("retention",
                   absl::StrFormat("%s on node %d starts at %d, and no leader's log ever began "
                                   "beyond %d",
                                   partition.ToString(), watched.ahead, watched.of_ahead.offset,
                                   watched.by_leaders),
                   {partition, watched.of_ahead.offset, watched.ahead});
    }
    watched.ahead = 0;
  }
}

void RetentionChecker::Judge(const PartitionName& partition, int64_t offset, MonoTime sent,
                             MonoTime gone) {
  const Micros age = gone - sent;
  if (age >= least_ || sent < unknown_until_ + kTold) return;
  verdict_.Add("retention",
               absl::StrFormat("%s: the record at %d went after %d ms, at least %d are its due",
                               partition.ToString(), offset, age.count() / 1000, least_.count()),
               {partition, offset});
}

int64_t RetentionChecker::gone() const {
  int64_t gone = 0;
  for (const auto& [partition, watched] : partitions_) {
    if (!watched.starts.empty()) gone += watched.starts.back().offset;
  }
  return gone;
}

}  // namespace quorate::sim
