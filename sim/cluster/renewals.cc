// A topic that is deleted and made anew while a producer writes to it. Part of Simulation
// (simulation.h).
#include <chrono>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/broker.h"
#include "checking/sent_record.h"
#include "metadata/partition_recovery.h"
#include "sim/cluster/simulation.h"

namespace quorate::sim {
namespace {

constexpr int32_t kProducer = 200;  // number among the producers
constexpr Micros kRenewalTimeout = std::chrono::seconds(60);
constexpr Micros kStartsLookPause = std::chrono::milliseconds(200);

// Each broker's disk was reverted under a partition without another replica. The controller then
// creates no topic until an operator has decided about those partitions.
bool AreAllBrokersOnOutdatedDisks(const MetadataImage& image) {
  std::set<NodeId> outdated;
  for (const auto& [id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      if (state.replicas.size() == 1 && HasWrongDisk(state.replicas[0], state.recovery))
        outdated.insert(state.replicas[0]);
    }
  }
  return outdated.size() == image.brokers().size();
}

}  // namespace

void Simulation::StartRenewals() {
  if (!scenario_.renews_topic) return;
  SimClient& client = NewClient("renewed-producer");
  ProducerOptions options = scenario_.producer;
  // As clients that name topics by id do: the first of two may go to the old topic, the second not.
  options.repeats_alone = true;
  renewed_producer_ = std::make_unique<SimProducer>(kProducer, client, PartitionsOf(RenewedTopic()),
                                                    options, *this);
  RunAs(client, [this] { renewed_producer_->Start(); });
  SimClient& renewer = NewClient("renewer");
  renewer_ = std::make_unique<TopicRenewer>(renewer, RenewedTopic());
  RunAs(renewer, [this] { renewer_->Start(); });
  WatchRenewedStarts();
}

void Simulation::WatchRenewedStarts() {
  for (const PartitionName& partition : PartitionsOf(RenewedTopic())) {
    for (const auto& node : nodes_) {
      if (!node->started()) continue;
      const auto at = node->broker().replicas().Positions(
          {renewer_->untrimmed_id(), PartitionIndex(partition.index)});
      if (at)
        renewals_.OnUntrimmedStart(partition, node->id().value(), at->log_start_offset.value());
    }
  }
  if (renewer_->done() || !verdict_.ok()) return;
  world_.ScheduleIn(kStartsLookPause, nullptr, [this] { WatchRenewedStarts(); });
}

void Simulation::AuditRenewals() {
  if (!scenario_.renews_topic) return;
  const std::vector<PartitionName> partitions = PartitionsOf(RenewedTopic());
  const bool there = RunUntil([this] { return renewer_->done(); }, kRenewalTimeout);
  const ImagePtr image = view_.NewestImage();
  if (!there && image != nullptr && image->FindTopicByName(RenewedTopic().name) == nullptr &&
      AreAllBrokersOnOutdatedDisks(*image))
    return;
  // Only records from here on must stay: a slow producer may give a partition none of them.
  for (const PartitionName& partition : partitions) renewals_.OnEnded(partition);
  Go(world_.now() + std::chrono::seconds(3));
  renewed_producer_->Stop();
  const bool written =
      there && RunUntil([this] { return renewed_producer_->Idle(); }, kRenewalTimeout);
  if (!written) {
    if (verdict_.ok()) {
      verdict_.Add("liveness", "a producer does not outlive its topic:" +
                                   (there ? renewed_producer_->Describe() : " it is gone"));
    }
    return;
  }
  ConsumerOptions options;
  options.on_committed = [this](const PartitionName& partition, const Record& record) {
    const auto name = ParseRecord(partition, record);
    if (!name) return OnOutrage("integrity", "a record of a renewed topic was never sent", {});
    renewals_.OnRead(partition, record.offset.value(), *name);
  };
  readers_.push_back(StartConsumer("renewed-reader", partitions, options));
  const bool all_read = RunUntil([this] { return readers_.back()->IsAtEnd(); }, kRenewalTimeout);
  for (const PartitionName& partition : renewed_producer_->Ended()) renewals_.OnEnded(partition);
  if (all_read) return renewals_.Finish();
  if (!verdict_.ok()) return;
  std::string places;
  for (const PartitionName& partition : partitions) {
    absl::StrAppend(&places, " ", partition.ToString(), " at ",
                    readers_.back()->position(partition), " of ",
                    readers_.back()->high_watermark(partition));
  }
  verdict_.Add("liveness", "a consumer of a renewed topic never ends:" + places);
}

}  // namespace quorate::sim
