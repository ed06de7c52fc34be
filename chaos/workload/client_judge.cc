#include "chaos/workload/client_judge.h"

namespace quorate::sim {

void ClientJudge::OnSend(const PartitionName& partition, const RecordName& record) {
  if (partition.topic == compacted_) return last_values_.OnSend(partition, record);
  records_.OnSend(partition, record);
  gaps.OnSend(partition, clock_.Now());
}

void ClientJudge::OnAck(const PartitionName& partition, const RecordName& record, int64_t offset) {
  if (partition.topic == compacted_) return;
  records_.OnAck(partition, record, offset);
  gaps.OnAck(partition, clock_.Now());
}

}  // namespace quorate::sim
