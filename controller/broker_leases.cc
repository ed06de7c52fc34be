#include "controller/broker_leases.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

// Calls that stand for one process: its own, and copies that came late.
constexpr size_t kMaxSessions = 4;
// A process that is ending closes its connections before its listener.
constexpr Micros kProbeInterval = Millis(50);

}  // namespace

BrokerLeases::BrokerLeases(EventLoop* loop, Micros lease, Micros session_grace, OnLost on_lost,
                           SessionAnswer session_answer, Probe probe)
    : loop_(loop),
      lease_(lease),
      session_grace_(session_grace),
      on_lost_(std::move(on_lost)),
      session_answer_(std::move(session_answer)),
      probe_(std::move(probe)) {}

void BrokerLeases::Touch(NodeId broker, BrokerEpoch epoch) {
  Entry* const entry = Extend(broker, epoch, lease_);
  if (entry == nullptr) return;
  entry->heard = true;
  if (!entry->sessions.empty()) entry->session_heard = true;
}

void BrokerLeases::Presume(NodeId broker, BrokerEpoch epoch, Micros lease, Micros believed) {
  if (Entry* entry = Extend(broker, epoch, lease)) {
    entry->believed_until = loop_->Now() + believed;
  }
}

BrokerLeases::Entry* BrokerLeases::Extend(NodeId broker, BrokerEpoch epoch, Micros lease) {
  Entry& entry = entries_[broker];
  if (epoch < entry.epoch) return nullptr;
  if (epoch > entry.epoch) {
    CancelTimers(&entry);
    for (const auto& [id, session] : entry.sessions) {
      session->Reply(session_answer_(kafka::Code(kafka::KafkaError::kStaleBrokerEpoch),
                                     "the broker registered again"));
    }
    entry = Entry();
    entry.epoch = epoch;
  }
  entry.broken = entry.has_ended = false;
  entry.suspicion = 0;
  entry.lease_running = true;
  entry.lease_until = loop_->Now() + lease;
  loop_->Cancel(std::exchange(entry.probe_timer, TimerId::kNone));
  if (entry.lease_timer == TimerId::kNone) ArmLease(broker, &entry, lease);
  return &entry;
}

void BrokerLeases::ArmLease(NodeId broker, Entry* entry, Micros wait) {
  const MonoTime due = loop_->Now() + wait;
  entry->lease_timer =
      loop_->RunAfter(wait, guard_.Wrap([this, broker, due] { LeaseTimer(broker, due); }));
}

void BrokerLeases::LeaseTimer(NodeId broker, MonoTime due) {
  auto it = entries_.find(broker);
  if (it == entries_.end()) return;
  Entry& entry = it->second;
  entry.lease_timer = TimerId::kNone;
  const MonoTime now = loop_->Now();
  // A loop that was held up has messages of the broker still in its queue: they get their chance
  // first (scenario F2).
  if (now - due > lease_ / 4) entry.lease_until = std::max(entry.lease_until, now + lease_ / 4);
  if (now < entry.lease_until) {
    ArmLease(broker, &entry, entry.lease_until - now);
    return;
  }
  entry.lease_running = false;
  on_lost_(broker, entry.epoch, Reason::kLeaseExpired);
}

void BrokerLeases::OpenSession(NodeId broker, BrokerEpoch epoch, std::unique_ptr<RpcCall> call) {
  Touch(broker, epoch);
  Entry& entry = entries_[broker];
  if (entry.sessions.size() >= kMaxSessions) {
    auto oldest = entry.sessions.extract(entry.sessions.begin());
    oldest.mapped()->Reply(session_answer_(kafka::Code(kafka::KafkaError::kNone), ""));
  }
  if (BUGGIFY("controller.end_session_at_once", 0.05)) {
    return call->Reply(session_answer_(kafka::Code(kafka::KafkaError::kNone), ""));
  }
  const uint64_t id = next_session_id_++;
  RpcCall& session = *(entry.sessions[id] = std::move(call));
  session.OnBroken(guard_.Wrap([this, broker, id] { SessionBroken(broker, id); }));
}

void BrokerLeases::SessionBroken(NodeId broker, uint64_t session_id) {
  auto it = entries_.find(broker);
  if (it == entries_.end()) return;
  Entry& entry = it->second;
  auto session = entry.sessions.extract(session_id);
  if (session.empty()) return;
  // This runs inside the call's own callback: the call is destroyed by a task of its own.
  loop_->Post([call = std::move(session.mapped())] {});
  if (!entry.sessions.empty() || !std::exchange(entry.session_heard, false)) return;
  entry.broken = true;
  Suspect(broker);
}

void BrokerLeases::Suspect(NodeId broker) {
  const auto it = entries_.find(broker);
  QCHECK(it != entries_.end());
  it->second.suspicion = ++last_suspicion_;
  const Micros grace = BUGGIFY("controller.no_session_grace", 0.2) ? Micros(0) : session_grace_;
  ProbeAfter(broker, &it->second, grace);
}

void BrokerLeases::ProbeAfter(NodeId broker, Entry* entry, Micros wait) {
  loop_->Cancel(entry->probe_timer);
  const auto probe = [this, broker, suspicion = entry->suspicion] {
    probe_(broker, guard_.Wrap([this, broker, suspicion](bool has_ended) {
      OnProbed(broker, suspicion, has_ended);
    }));
  };
  entry->probe_timer = loop_->RunAfter(wait, guard_.Wrap(probe));
}

void BrokerLeases::OnProbed(NodeId broker, uint64_t suspicion, bool has_ended) {
  const auto it = entries_.find(broker);
  if (it == entries_.end() || it->second.suspicion != suspicion) return;
  Entry& entry = it->second;
  if (has_ended) {
    entry.broken = entry.has_ended = true;
    on_lost_(broker, entry.epoch, Reason::kSessionBroken);
  } else if (entry.lease_running) {
    ProbeAfter(broker, &entry, std::max(kProbeInterval, lease_ / 30));
  }
}

bool BrokerLeases::IsAlive(NodeId broker, BrokerEpoch epoch) const {
  auto it = entries_.find(broker);
  if (it == entries_.end() || it->second.epoch != epoch) return false;
  const Entry& entry = it->second;
  return entry.lease_running && !entry.broken &&
         (entry.heard || loop_->Now() < entry.believed_until);
}

bool BrokerLeases::IsResponsive(NodeId broker) const {
  const auto it = entries_.find(broker);
  if (it == entries_.end()) return false;
  const Entry& entry = it->second;
  return entry.heard && !entry.broken && entry.lease_until - loop_->Now() > lease_ / 2;
}

void BrokerLeases::RepeatLosses() {
  std::vector<std::tuple<NodeId, BrokerEpoch, Reason>> losses;
  for (const auto& [broker, entry] : entries_) {
    if (entry.has_ended) {
      losses.emplace_back(broker, entry.epoch, Reason::kSessionBroken);
    } else if (!entry.lease_running) {
      losses.emplace_back(broker, entry.epoch, Reason::kLeaseExpired);
    }
  }
  for (const auto& [broker, epoch, reason] : losses) on_lost_(broker, epoch, reason);
}

void BrokerLeases::CancelTimers(Entry* entry) {
  loop_->Cancel(std::exchange(entry->lease_timer, TimerId::kNone));
  loop_->Cancel(std::exchange(entry->probe_timer, TimerId::kNone));
}

void BrokerLeases::Clear(int error, const std::string& message) {
  std::map<NodeId, Entry> entries = std::exchange(entries_, {});
  for (auto& [broker, entry] : entries) {
    CancelTimers(&entry);
    for (const auto& [id, session] : entry.sessions) {
      session->Reply(session_answer_(error, message));
    }
  }
}

}  // namespace quorate
