#include "controller/restart_turns.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "metadata/drains.h"

namespace quorate {

void RestartTurns::Observe(const MetadataImage& image, MonoTime now) {
  std::erase_if(starts_, [&](const auto& one) { return image.FindBroker(one.first) == nullptr; });
  for (const auto& [id, broker] : image.brokers()) {
    const auto known = starts_.find(id);
    if (broker.fenced || (known != starts_.end() && known->second.epoch == broker.epoch)) continue;
    const MonoTime until = now + (moved_.erase(id) > 0 ? new_address_delay_ : return_delay_);
    Start& start = starts_[id];
    start = {broker.epoch, std::max(start.delayed_until, until)};
  }
  if (!turn_ || turn_->epoch == kNoBrokerEpoch) return;
  const BrokerImage* const holder = image.FindBroker(turn_->node);
  if (holder == nullptr || (!holder->fenced && (turn_->is_away || holder->epoch != turn_->epoch)))
    return turn_.reset();
  if (holder->fenced && !std::exchange(turn_->is_away, true)) turn_->until = now + kAbsence;
}

void RestartTurns::Begin(MonoTime now) {
  turn_.reset();
  settled_at_ = now + kSettle;
}

std::set<NodeId> RestartTurns::JustStarted(MonoTime now) const {
  std::set<NodeId> brokers;
  for (const auto& [id, start] : starts_) {
    if (now < start.delayed_until) brokers.insert(id);
  }
  return brokers;
}

std::string RestartTurns::ObstacleFor(NodeId node, const RestartCheck& check,
                                      const MetadataImage& image, const QuorumStatus& quorum,
                                      MonoTime now) const {
  const bool is_held = turn_ && now < turn_->until;
  if (is_held && turn_->node == node) return "";
  if (is_held && !turn_->is_away)
    return absl::StrFormat("node %d is stopping", turn_->node.value());
  for (const auto& [id, broker] : image.brokers()) {
    if (id != node && broker.in_controlled_shutdown && !broker.fenced)
      return absl::StrFormat("node %d is stopping", id.value());
  }
  if (!check.waits_for.empty()) return check.waits_for;
  if (is_held) return absl::StrFormat("node %d is restarting", turn_->node.value());
  for (const NodeId id : JustStarted(now)) {
    if (id != node && image.IsUnfenced(id))
      return absl::StrFormat("broker %d has just started", id.value());
  }
  const auto is_unreachable = [](const QuorumReplicaStatus& one) {
    return one.unreachable_ms > 0 && KeepsUp(one.last_caught_up_age_ms);
  };
  const auto self = std::ranges::find(quorum.replicas, node, &QuorumReplicaStatus::node);
  if (self == quorum.replicas.end() || !self->voter || self->unreachable_ms > 0) return "";
  const auto lost = std::ranges::find_if(quorum.replicas, is_unreachable);
  if (lost == quorum.replicas.end()) return "";
  return absl::StrFormat("controller %d cannot vote, because it does not respond at its address",
                         lost->node.value());
}

RestartCheck RestartTurns::Take(NodeId node, const MetadataImage& image, const QuorumStatus& quorum,
                                MonoTime now) {
  if (turn_ && now >= turn_->until) turn_.reset();
  if (turn_ && turn_->node == node) return {};
  if (now < settled_at_) return {.waits_for = "a controller has just become active", .costs = {}};
  std::map<NodeId, bool> voters;
  for (const QuorumReplicaStatus& replica : quorum.replicas) {
    if (replica.voter)
      voters[replica.node] =
          replica.node == quorum.leader || KeepsUp(replica.last_caught_up_age_ms);
  }
  std::map<NodeId, RestartCheck> checks = CheckRestarts(image, voters);
  // A fenced broker may still be a voter that the majority needs.
  if (!checks.contains(node) || (!checks[node].is_up && !voters[node])) return {};
  RestartCheck& check = checks[node];
  check.waits_for = ObstacleFor(node, check, image, quorum, now);
  if (!check.waits_for.empty()) return check;
  QCHECK(!turn_);
  const bool fence_shows_absence = image.IsUnfenced(node) && !IsDrained(image, node);
  const BrokerEpoch epoch = fence_shows_absence ? image.FindBroker(node)->epoch : kNoBrokerEpoch;
  if (!MUTANT("forget-restart-turns")) turn_ = {node, epoch, now + kHold};
  return check;
}

}  // namespace quorate
