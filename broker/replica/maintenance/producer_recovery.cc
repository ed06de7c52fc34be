#include "broker/replica/maintenance/producer_recovery.h"

#include <glog/logging.h>

#include <chrono>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "broker/replica/partition/partition.h"

namespace quorate {
namespace {

constexpr Micros kProducersTimeout = std::chrono::seconds(2);

}  // namespace

bool ProducerRecovery::MustReject(Partition& partition, std::string_view batch) {
  QCHECK(partition.Is<replica::Leading>());
  if (!partition.log()->producers().table().MayHaveForgotten(batch)) return false;
  const PartitionState& state = partition.metadata();
  Recovery& recovery = recoveries_[partition.id()];
  if (recovery.epoch != state.leader_epoch) {
    requests_.erase(partition.id());
    recovery = {state.leader_epoch, {state.leader}};
  }
  bool waits = false;
  for (const NodeId follower : partition.leader_state()->isr()) {
    if (Contains(recovery.done, follower)) continue;
    Ask(partition, follower);
    const auto failures = recovery.failures.find(follower);
    if (failures == recovery.failures.end() ||
        failures->second.last - failures->second.first < env_.lag_max) {
      waits = true;
    } else {
      LOG_EVERY_T(WARNING, 60) << partition.log_name().DirectoryName()
                               << ": cannot get the state of producers from broker " << follower;
    }
  }
  return waits;
}

void ProducerRecovery::Forget(const TopicPartition& id) {
  recoveries_.erase(id);
  requests_.erase(id);
}

void ProducerRecovery::Ask(Partition& partition, NodeId follower) {
  const TopicPartition id = partition.id();
  const bool is_full = requests_.size() >= kMaxAsking && !requests_.contains(id);
  const std::optional<Endpoint> endpoint = env_.endpoint_of(follower);
  if (is_full || (requests_.contains(id) && requests_[id].contains(follower))) return;
  if (!endpoint.has_value()) return OnFailure(id, follower);
  FetchPartition wanted;
  wanted.partition = id;
  wanted.current_leader_epoch = partition.metadata().leader_epoch;
  wanted.fetch_offset = partition.high_watermark();  // which each ISR member has reached
  wanted.log_start_offset = partition.log()->log_start_offset();
  wanted.wants_producers = true;
  requests_[id][follower] = std::make_unique<BatchRequest>(
      env_.loop, env_.network, *endpoint, wanted, kProducersTimeout,
      [this, &partition, id, follower](const absl::StatusOr<SharedBytes>& producers) {
        QCHECK_EQ(requests_.at(id).erase(follower), size_t{1});
        if (requests_.at(id).empty()) requests_.erase(id);
        producers.ok() ? OnResponse(partition, follower, *producers) : OnFailure(id, follower);
      });
}

void ProducerRecovery::OnResponse(Partition& partition, NodeId follower,
                                  const SharedBytes& producers) {
  Task done = guard_.Wrap([this, id = partition.id(), follower] {
    const auto recovery = recoveries_.find(id);
    if (recovery != recoveries_.end() && !Contains(recovery->second.done, follower))
      recovery->second.done.push_back(follower);
  });
  // A follower of an earlier release sends none.
  producers.empty() ? done() : partition.maintenance().AdoptProducers(producers, std::move(done));
}

void ProducerRecovery::OnFailure(const TopicPartition& id, NodeId follower) {
  const MonoTime now = env_.loop->Now();
  recoveries_.at(id).failures.try_emplace(follower, Failures{now, now}).first->second.last = now;
}

}  // namespace quorate
