#include "sim/clients/mover.h"

#include <chrono>
#include <utility>

#include "base/event_loop.h"
#include "proto/kafka/messages/alter_partition_reassignments.h"
#include "proto/kafka/messages/alter_replica_log_dirs.h"
#include "proto/kafka/messages/change_broker.h"

namespace quorate::sim {
namespace {

constexpr int32_t kReassignTimeoutMs = 2000;
constexpr Micros kReassignTimeout = std::chrono::seconds(3);

}  // namespace

template <typename Request>
void Mover::Send(Request request) {
  request.timeout_ms = kReassignTimeoutMs;
  ++unanswered_;
  client_.loop().RunAfter(Micros(0), [this, request = std::move(request)] {
    client_.AnyPeer()->Call<Request>(
        0, request, kReassignTimeout,
        [this](const absl::StatusOr<kafka::ResponseTo<Request>>&) { --unanswered_; });
  });
}

void Mover::Move(const PartitionName& partition, std::optional<std::vector<int32_t>> target,
                 int64_t bytes_per_second) {
  kafka::AlterPartitionReassignmentsRequest request;
  request.bytes_per_second = bytes_per_second;
  request.topics.push_back({partition.topic, {{partition.index, std::move(target)}}});
  Send(std::move(request));
}

void Mover::MoveToDirectory(int32_t broker, const std::vector<PartitionName>& partitions,
                            const std::string& directory) {
  kafka::AlterReplicaLogDirsRequest request;
  request.dirs.emplace_back().path = directory;
  for (const PartitionName& partition : partitions) {
    request.dirs[0].topics.push_back({partition.topic, {partition.index}});
  }
  client_.loop().RunAfter(Micros(0), [this, broker, request = std::move(request)] {
    KafkaPeer* const peer = client_.PeerOf(broker);
    if (peer == nullptr) return client_.RefreshMetadata();
    peer->Call(2, request, kReassignTimeout,
               [](const absl::StatusOr<kafka::AlterReplicaLogDirsResponse>&) {});
  });
}

void Mover::SetDrained(int32_t broker, bool drained) {
  kafka::ChangeBrokerRequest request;
  request.broker_id = broker;
  request.change = drained ? 1 : 2;
  Send(request);
}

}  // namespace quorate::sim
