#include "controller/handover/handovers.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {

Handovers::Handovers(EventLoop* loop, std::function<void()> on_ready)
    : loop_(loop), on_ready_(std::move(on_ready)) {}

void Handovers::BeginTerm(Term term) {
  QCHECK(entries_.empty());
  last_ticket_ = int64_t{term.value()} << 32;
}

void Handovers::EndTerm() {
  entries_.clear();
  older_brokers_.clear();
  for (Waiter& waiter : std::exchange(waiters_, {})) waiter.operation();
}

bool Handovers::Request(const TopicPartition& partition, NodeId leader, bool is_election) {
  QCHECK(leader != kNoNode);
  if (older_brokers_.contains(leader) && !entries_.contains(partition)) return true;
  Entry& entry = entries_[partition];
  if (entry.leader != leader) {
    entry = {leader, ++last_ticket_, loop_->Now() + kTimeout};
    ArmTimer(entry.deadline);
  }
  entry.is_election = entry.is_election || is_election;
  return entry.is_ready;
}

void Handovers::Await(std::vector<TopicPartition> partitions, Task operation) {
  std::erase_if(partitions, [this](const auto& one) { return !entries_.contains(one); });
  QCHECK(!partitions.empty());
  waiters_.push_back({std::move(partitions), std::move(operation)});
}

void Handovers::ArmTimer(MonoTime due) {
  if (std::exchange(has_timer_, true)) return;
  loop_->RunAt(due, guard_.Wrap([this] {
    has_timer_ = false;
    MarkReady([now = loop_->Now()](const Entry& entry) { return entry.deadline <= now; });
    MonoTime next = MonoTime::Max();
    for (const auto& [partition, entry] : entries_) {
      if (!entry.is_ready) next = std::min(next, entry.deadline);
    }
    if (next != MonoTime::Max()) ArmTimer(next);
  }));
}

void Handovers::MarkReady(const std::function<bool(const Entry&)>& is_ready) {
  bool has_news = false;
  for (auto& [partition, entry] : entries_) {
    if (!entry.is_ready && is_ready(entry)) has_news = entry.is_ready = true;
  }
  if (has_news) loop_->Post(guard_.Wrap([this] { on_ready_(); }));
}

void Handovers::OnHeartbeat(NodeId broker, const pb::HeartbeatRequest& request) {
  if (!request.prepares_handovers()) {
    older_brokers_.insert(broker);
    return StopWaitingFor(broker);
  }
  older_brokers_.erase(broker);
  const std::set<int64_t> tickets(request.ready_handovers().begin(),
                                  request.ready_handovers().end());
  MarkReady(
      [&](const Entry& entry) { return entry.leader == broker && tickets.contains(entry.ticket); });
}

void Handovers::StopWaitingFor(NodeId broker) {
  MarkReady([broker](const Entry& entry) { return entry.leader == broker; });
}

void Handovers::AddTo(NodeId broker, pb::HeartbeatResponse* response) const {
  response->set_announces_handovers(true);
  for (const auto& [partition, entry] : entries_) {
    if (entry.leader != broker) continue;
    auto* const out = response->add_handovers();
    out->set_topic_id(partition.topic_id.ToBytes());
    out->set_partition(partition.partition.value());
    out->set_ticket(entry.ticket);
  }
}

Task Handovers::TakeOperation() {
  const auto is_ready = [this](const TopicPartition& one) { return entries_.at(one).is_ready; };
  const auto found = std::ranges::find_if(waiters_, [&](const Waiter& waiter) {
    return std::ranges::all_of(waiter.partitions, is_ready);
  });
  if (found == waiters_.end()) return nullptr;
  Task operation = std::move(found->operation);
  waiters_.erase(found);
  return operation;
}

std::vector<TopicPartition> Handovers::Ready(bool is_election, size_t limit) const {
  std::set<TopicPartition> awaited;
  for (const Waiter& waiter : waiters_)
    awaited.insert(waiter.partitions.begin(), waiter.partitions.end());
  std::vector<TopicPartition> ready;
  for (const auto& [partition, entry] : entries_) {
    if (ready.size() == limit) break;
    if (entry.is_ready && entry.is_election == is_election && !awaited.contains(partition))
      ready.push_back(partition);
  }
  return ready;
}

void Handovers::End(const TopicPartition& partition) {
  if (entries_.at(partition).is_ready) entries_.erase(partition);
}

}  // namespace quorate
