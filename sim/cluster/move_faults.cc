// Partitions that move while all else fails. Part of FaultInjector (fault_injector.h).
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "controller/balance.h"
#include "metadata/drains.h"
#include "sim/cluster/fault_injector.h"

namespace quorate::sim {
namespace {

constexpr size_t kReassignedReplicas = 3;

void Shuffle(Random& random, ReplicaList* list) {
  for (size_t i = list->size(); i > 1; --i) std::swap((*list)[i - 1], (*list)[random.Below(i)]);
}

// Half of the moves take seconds, so that other faults meet them.
int64_t AnySpeed(Random& random) { return random.Chance(0.5) ? 0 : random.Between(2'000, 50'000); }

}  // namespace

bool FaultInjector::Retarget(const PartitionName& partition, bool is_fault) {
  const ImagePtr image = targets_.view.NewestImage();
  const TopicImage* const topic = image ? image->FindTopicByName(partition.topic) : nullptr;
  const bool may_go = targets_.returner != nullptr && targets_.returner->busy();
  if (topic == nullptr || may_go || Wounded()) return false;
  ReplicaList target = topic->FindPartition(PartitionIndex(partition.index))->Original();
  ReplicaList spare;
  for (const auto& node : targets_.nodes) {
    if (!Contains(target, node->id())) spare.push_back(node->id());
  }
  Shuffle(draw_, &target);
  Shuffle(draw_, &spare);
  if (target.size() < kReassignedReplicas) {
    target.push_back(spare.front());
  } else if (spare.empty() || draw_.Chance(0.1)) {
    target.pop_back();
    if (!is_fault) return false;
    // It gets its third replica back.
    RunLater(Micros(draw_.Between(0, 2'000'000)),
             [this, partition] { Retarget(partition, false); });
  } else {
    const size_t coming = std::min(1 + draw_.Below(spare.size()), target.size());
    std::copy_n(spare.begin(), coming, target.begin());
  }
  Shuffle(draw_, &target);
  const int64_t speed = AnySpeed(draw_);
  const std::string text = absl::StrFormat("%s to [%s], %d B/s", partition.ToString(),
                                           absl::StrJoin(NumbersOf(target), " "), speed);
  if (is_fault) {
    Fault(FaultKind::kMove, text, {});
  } else {
    targets_.log.FaultEnds("and now " + text, {});
  }
  targets_.mover->Move(partition, NumbersOf(target), speed);
  return true;
}

void FaultInjector::MovePartition() {
  const ImagePtr image = targets_.view.NewestImage();
  if (targets_.mover == nullptr || image == nullptr || Wounded()) return;
  if (targets_.nodes.size() > kReassignedReplicas && draw_.Chance(0.2)) return Drain(*image);
  const std::vector<PartitionName>& all = targets_.view.partitions();
  const PartitionName partition = all[draw_.Below(all.size())];
  if (!Retarget(partition, /*is_fault=*/true) || draw_.Chance(0.5)) return;
  RunLater(Micros(draw_.Between(0, draw_.Chance(0.5) ? 30'000 : 1'500'000)), [this, partition] {
    if (draw_.Chance(0.5) && Retarget(partition, /*is_fault=*/false)) return;
    targets_.log.FaultEnds("the reassignment of " + partition.ToString() + " is cancelled", {});
    targets_.mover->Move(partition, std::nullopt);
  });
}

void FaultInjector::MoveBetweenDisks() {
  const char* what = "";
  SimNode* const node = Victim(&what);
  if (targets_.mover == nullptr || node == nullptr) return;
  const std::vector<std::string> directories = node->AllLogDirs();
  const auto ask = [this, node, directories] {
    const std::string& directory = directories[draw_.Below(directories.size())];
    std::vector<PartitionName> partitions;
    for (const PartitionName& partition : targets_.view.partitions()) {
      if (draw_.Chance(0.5)) partitions.push_back(partition);
    }
    targets_.mover->MoveToDirectory(node->id().value(), partitions, directory);
    return absl::StrFormat("%d replicas of %s to %s", partitions.size(), node->host(), directory);
  };
  Fault(FaultKind::kDiskMove, *node, ask() + ", " + what);
  if (draw_.Chance(0.5)) return;
  RunLater(Micros(draw_.Between(0, 500'000)),
           [this, ask, node] { targets_.log.FaultEnds("and now " + ask(), {node->id().value()}); });
}

// Always the same broker, so that three others are left for new topics.
void FaultInjector::Drain(const MetadataImage& image) {
  if (targets_.returner != nullptr && targets_.returner->busy()) return;
  const NodeId broker = targets_.nodes[targets_.scenario.seed % targets_.nodes.size()]->id();
  const absl::StatusOr<std::vector<PlannedMove>> plan = PlanDrain(image, {}, broker);
  if (!plan.ok()) return;
  const int64_t speed = AnySpeed(draw_);
  Fault(FaultKind::kMove, absl::StrFormat("%s is drained, %d B/s", HostOf(broker), speed),
        {broker.value()});
  targets_.mover->SetDrained(broker.value(), true);
  const std::vector<PartitionName>& watched = targets_.view.partitions();
  for (const PlannedMove& move : *plan) {
    const PartitionName name{image.FindTopic(move.partition.topic_id)->name,
                             move.partition.partition.value()};
    if (std::find(watched.begin(), watched.end(), name) == watched.end()) continue;
    targets_.mover->Move(name, NumbersOf(move.target), speed);
  }
  RunLater(CutTime(), [this, broker] { targets_.mover->SetDrained(broker.value(), false); });
}

void FaultInjector::HurryMoves() {
  const ImagePtr image = targets_.view.NewestImage();
  if (targets_.mover == nullptr || image == nullptr) return;
  for (const auto& [id, broker] : image->brokers()) {
    if (IsDrained(*image, id)) targets_.mover->SetDrained(id.value(), false);
  }
  for (const auto& [id, topic] : image->topics()) {
    for (const auto& [index, state] : topic.partitions) {
      if (state.move.bytes_per_second == 0) continue;
      targets_.mover->Move({topic.name, index.value()}, NumbersOf(state.Target()));
    }
  }
}

}  // namespace quorate::sim
