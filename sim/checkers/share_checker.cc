#include "sim/checkers/share_checker.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "absl/strings/str_format.h"

namespace quorate::sim {
namespace {

// Longer than a lock and a request timeout together.
constexpr Micros kLostFetchMargin = std::chrono::seconds(8);

bool HaveOneLeader(const ShareDelivery& a, const ShareDelivery& b) {
  return a.is_leader_certain && b.is_leader_certain && a.leader == b.leader && a.leader.epoch >= 0;
}

int64_t MillisOf(MonoTime time) { return time.since_zero() / Millis(1); }

}  // namespace

std::string ConsumedRecord::ToString() const {
  return absl::StrFormat("offset %d of %s (written in epoch %d)", offset, partition.name.ToString(),
                         batch_epoch);
}

void ShareChecker::Add(const char* checker, const ConsumedRecord& record, const std::string& text) {
  verdict_.Add(checker, record.ToString() + " " + text, {record.partition.name, record.offset});
}

ShareChecker::Kept ShareChecker::KeptOf(const PartitionName& partition) const {
  const auto it = kept_.find(partition);
  return it == kept_.end() ? Kept() : it->second;
}

void ShareChecker::OnStateLost(std::function<bool(const ConsumedPartition&)> is_affected,
                               MonoTime now) {
  losses_.push_back({std::move(is_affected), now});
}

bool ShareChecker::IsForgotten(const ConsumedRecord& record, MonoTime sent) const {
  return std::ranges::any_of(losses_, [&](const StateLoss& loss) {
    return sent <= loss.at && loss.is_affected(record.partition);
  });
}

bool ShareChecker::MayReturn(const ConsumedRecord& record, const Fate& fate) const {
  const Kept kept = KeptOf(record.partition.name);
  return record.offset < kept.begin || record.offset >= kept.end ||
         std::ranges::any_of(fate.deliveries, [&](const ShareDelivery& one) {
           return IsForgotten(record, one.sent);
         });
}

void ShareChecker::OnDelivered(const ConsumedRecord& record, const ShareDelivery& delivery) {
  Fate& fate = records_[record];
  if (fate.confirmed && delivery.sent > fate.confirmed->at && !MayReturn(record, fate)) {
    Add("share-final", record,
        absl::StrFormat("was acknowledged at %d ms in epoch %d, and node %d delivers it to %s at "
                        "%d ms in epoch %d",
                        MillisOf(fate.confirmed->at), fate.confirmed->epoch, delivery.leader.broker,
                        delivery.member, MillisOf(delivery.received), delivery.leader.epoch));
  }
  if (delivery.count < 1 || delivery.count > kDeliveryLimit)
    Add("share-lock", record, absl::StrFormat("has delivery count %d", delivery.count));
  for (const ShareDelivery& other : fate.deliveries) {
    if (other.count != delivery.count || !HaveOneLeader(other, delivery) ||
        IsForgotten(record, std::min(other.sent, delivery.sent)))
      continue;
    Add("share-lock", record,
        absl::StrFormat("goes to %s and to %s with delivery count %d in epoch %d", other.member,
                        delivery.member, delivery.count, delivery.leader.epoch));
  }
  fate.deliveries.push_back(delivery);
}

void ShareChecker::OnFetchLost(const ConsumedPartition& partition, MonoTime now) {
  lost_fetches_[partition].push_back(now);
}

void ShareChecker::OnHeld(const ConsumedRecord& record, const ShareDelivery& delivery,
                          MonoTime until) {
  if (IsForgotten(record, delivery.sent)) return;
  for (const ShareDelivery& other : records_[record].deliveries) {
    if (other.count <= delivery.count || other.received >= until || !HaveOneLeader(other, delivery))
      continue;
    if (IsForgotten(record, other.sent)) continue;  // the count has started again
    Add("share-lock", record,
        absl::StrFormat("goes to %s at %d ms, although %s holds it until %d ms", other.member,
                        MillisOf(other.received), delivery.member, MillisOf(until)));
  }
}

void ShareChecker::OnConfirmed(const ConsumedRecord& record, int32_t epoch, MonoTime now) {
  Fate& fate = records_[record];
  if (epoch >= 0 && !fate.confirmed) fate.confirmed = Confirmation{now, epoch};
}

void ShareChecker::OnAborted(const ConsumedRecord& record) {
  const auto it = records_.find(record);
  if (it == records_.end() || it->second.deliveries.empty()) return;
  Add("share-aborted", record, "was aborted, and went to " + it->second.deliveries[0].member);
}

void ShareChecker::OnLogStart(const PartitionName& partition, int64_t start) {
  Kept& kept = kept_[partition];
  kept.begin = std::max(kept.begin, start);
}

void ShareChecker::OnRecordsLost(const PartitionName& partition, int64_t end) {
  Kept& kept = kept_[partition];
  kept.end = std::min(kept.end, end);
}

// A leader delivers the lowest available offsets first. So only the fetches count that were lost
// around the time between the last delivery of the record, or the first of its predecessor, and
// the next delivery of a higher offset. Counting all would excuse every record of a long run.
int ShareChecker::LostFetchesNear(const ConsumedRecord& record) const {
  const auto lost = lost_fetches_.find(record.partition);
  if (lost == lost_fetches_.end()) return 0;
  MonoTime since;
  const auto above = records_.upper_bound(record);
  if (above != records_.begin()) {
    const auto& [known, fate] = *std::prev(above);
    if (known.partition == record.partition && !fate.deliveries.empty())
      since = (known == record ? fate.deliveries.back() : fate.deliveries.front()).sent;
  }
  MonoTime passed = MonoTime::Max();
  for (auto it = above; it != records_.end() && it->first.partition == record.partition; ++it) {
    if (it->first.batch_epoch < record.batch_epoch) continue;  // of a log that was lost
    for (const ShareDelivery& delivery : it->second.deliveries) {
      if (delivery.sent > since) passed = std::min(passed, delivery.received);
    }
  }
  return static_cast<int>(std::ranges::count_if(lost->second, [&](MonoTime at) {
    return at + kLostFetchMargin >= since && at - kLostFetchMargin <= passed;
  }));
}

bool ShareChecker::IsFinished(const ConsumedRecord& record) const {
  if (record.offset < KeptOf(record.partition.name).begin) return true;
  int count = 0;
  if (const auto it = records_.find(record); it != records_.end()) {
    if (it->second.is_decided) return true;
    for (const ShareDelivery& delivery : it->second.deliveries)
      count = std::max(count, delivery.count);
  }
  return count >= kDeliveryLimit || count + LostFetchesNear(record) >= kDeliveryLimit;
}

}  // namespace quorate::sim
