#include "controller/awaited_brokers.h"

#include "base/event_loop.h"

namespace quorate {

AwaitedBrokers::Wait& AwaitedBrokers::WaitFor(NodeId broker) {
  return waits_.try_emplace(broker, Wait{loop_->Now() + delay_}).first->second;
}

void AwaitedBrokers::OnCommitted(const MetadataImage& image, const std::set<NodeId>& changed) {
  for (const NodeId id : changed) {
    const BrokerImage* const broker = image.FindBroker(id);
    if (broker == nullptr || broker->IsActive()) {
      waits_.erase(id);
    } else {
      WaitFor(id);
    }
  }
}

void AwaitedBrokers::OnReplaced(const MetadataImage& image) {
  std::set<NodeId> all;
  for (const auto& [id, broker] : image.brokers()) all.insert(id);
  OnCommitted(image, all);
}

bool AwaitedBrokers::IsAwaited(NodeId broker) {
  Wait& wait = WaitFor(broker);
  if (loop_->Now() >= wait.until) return false;
  if (!std::exchange(wait.has_timer, true))
    loop_->RunAt(wait.until, guard_.Wrap([this] { on_wait_over_(); }));
  return true;
}

}  // namespace quorate
