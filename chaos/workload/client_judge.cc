#include "chaos/workload/client_judge.h"

#include <chrono>

namespace quorate::sim {

void ClientJudge::BeginExpiry() {
  expired_until_ = clock_.Now() + std::chrono::hours(24);
  for (const std::string& member : members_) CheckedHistory::OnHolding(member, {}, clock_.Now());
}

void ClientJudge::OnHolding(const std::string& member, const Holding& holding, MonoTime now) {
  members_.insert(member);
  Holding known = holding;
  if (known.confirmed <= expired_until_) known.confirmed.reset();
  CheckedHistory::OnHolding(member, known, now);
}

void ClientJudge::OnSend(const PartitionName& partition, const RecordName& record) {
  if (partition.topic == compacted_) return last_values_.OnSend(partition, record);
  records_.OnSend(partition, record);
  ++unacknowledged_[partition];
  gaps.Await({PartitionGap::Kind::kWrites, partition}, clock_.Now());
}

void ClientJudge::OnAck(const PartitionName& partition, const RecordName& record, int64_t offset) {
  if (partition.topic == compacted_) return;
  records_.OnAck(partition, record, offset);
  const GapLog::Key key(PartitionGap::Kind::kWrites, partition);
  gaps.OnProgress(key, clock_.Now());
  if (--unacknowledged_[partition] > 0) gaps.Await(key, clock_.Now());
}

}  // namespace quorate::sim
