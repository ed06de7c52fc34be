// Planned changes of leaders (handovers.h). Part of QuorumController.
#include <utility>
#include <vector>

#include "base/event_loop.h"
#include "base/fault_point.h"
#include "controller/cause_text.h"
#include "controller/quorum_controller.h"

namespace quorate {
namespace {

constexpr size_t kHandoversPerTurn = 1000;

}  // namespace

bool QuorumController::RequestHandovers(const std::vector<TopicPartition>& partitions) {
  if (MUTANT("skip-handovers")) return true;
  bool are_ready = true;
  for (const TopicPartition& partition : partitions) {
    const NodeId leader = speculative().FindPartition(partition)->leader;
    if (!handovers_.Request(partition, leader, /*is_election=*/false)) are_ready = false;
  }
  return are_ready;
}

void QuorumController::FinishHandovers() {
  if (!active()) return;
  if (writes_.is_busy()) return writes_.WhenFree([this] { FinishHandovers(); });
  const auto continue_later = [this] { loop_->Post(guard_.Wrap([this] { FinishHandovers(); })); };
  if (Task operation = handovers_.TakeOperation()) {
    continue_later();
    return operation();
  }
  for (const bool is_election : {true, false}) {
    const std::vector<TopicPartition> ready = handovers_.Ready(is_election, kHandoversPerTurn);
    if (ready.empty()) continue;
    ChangeSet changes = writes_.Begin();
    for (const TopicPartition& partition : ready) {
      if (const PartitionState* const state = changes.image().FindPartition(partition)) {
        const PartitionState old = *state;
        replication_.Update(partition, old,
                            {.isr = old.isr, .lost = {}, .prefer_first = is_election}, &changes);
      }
      handovers_.End(partition);
    }
    continue_later();
    if (changes.empty()) return;
    return CommitOwn(std::move(changes),
                     is_election ? "preferred-leader-election" : "reassignment-ended",
                     is_election ? cause_text::kPreferredLeaders : cause_text::kHandedOver);
  }
}

}  // namespace quorate
