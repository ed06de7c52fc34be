// controller/broker_leases.h
//
// BrokerLeases knows which brokers are alive. Each broker has a lease, which every message of its
// registration renews, and usually a session: a parked call that breaks at once when the process
// dies. A session also breaks when only its connection is reset, so a probe decides:
//
//   session breaks -> grace -> probe -- refused --> lost at once
//                                '-- otherwise --> probed again, until a message or the lease's end
//
// Leases are not in the metadata log; a new active controller starts with a full lease for every
// unfenced broker.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "base/rpc.h"
#include "base/timer_id.h"

namespace quorate {

class EventLoop;

class BrokerLeases {
 public:
  enum class Reason { kSessionBroken, kLeaseExpired };
  // The registration (broker, epoch) has lost its lease or session. Called from a timer.
  using OnLost = std::function<void(NodeId, BrokerEpoch, Reason)>;
  // A serialised SessionResponse with this Kafka error code.
  using SessionAnswer = std::function<std::string(int error, const std::string& message)>;
  // Calls `done` once, within the call or later: true if the broker's process has ended.
  using Probe = std::function<void(NodeId, std::function<void(bool has_ended)> done)>;

  BrokerLeases(EventLoop* loop, Micros lease, Micros session_grace, OnLost on_lost,
               SessionAnswer session_answer, Probe probe);
  BrokerLeases(const BrokerLeases&) = delete;
  BrokerLeases& operator=(const BrokerLeases&) = delete;

  // A message of this registration came: its lease starts anew, and a broken session no longer
  // counts. A newer registration replaces the known one, whose session ends with
  // STALE_BROKER_EPOCH.
  void Touch(NodeId broker, BrokerEpoch epoch);
  // Gives the registration a lease without a message, because this controller has just become
  // active. For the first part of it, `believed`, IsAlive returns true although no message has
  // come.
  void Presume(NodeId broker, BrokerEpoch epoch, Micros lease, Micros believed);
  // The broker's process may have ended: probes it after the grace. REQUIRES: it has a lease.
  void Suspect(NodeId broker);

  // Adds `call` to the session. The session counts as broken once all of its calls are broken: one
  // of several may be a late copy, which its sender has long given up. For the same reason, if no
  // message came while a call was open, its break means nothing, and the lease decides. If there
  // are too many calls, the oldest one is answered without an error.
  void OpenSession(NodeId broker, BrokerEpoch epoch, std::unique_ptr<RpcCall> call);

  // True if the lease has not run out, a message has come (or `believed` is not over), and no
  // session has broken since the last message.
  bool IsAlive(NodeId broker, BrokerEpoch epoch) const;

  // True if a message of the broker's newest registration has come within half a lease, and no
  // session has broken since.
  bool IsResponsive(NodeId broker) const;

  // Calls `on_lost` again for each registration that is still lost.
  void RepeatLosses();

  // The controller is not active any more: ends every session with this error, forgets everything.
  void Clear(int error, const std::string& message);

 private:
  struct Entry {
    BrokerEpoch epoch = kNoBrokerEpoch;
    MonoTime lease_until;
    bool lease_running = false;
    bool broken = false;         // the session broke, and no message came since
    uint64_t suspicion = 0;      // names the probes since its last message; 0: there are none
    bool has_ended = false;      // one of them was refused
    bool heard = false;          // of this registration, by this controller
    bool session_heard = false;  // a message came while a call of the session was open
    MonoTime believed_until;     // counts as alive until then without a message
    std::map<uint64_t, std::unique_ptr<RpcCall>> sessions;  // by number, the newest last
    TimerId lease_timer = TimerId::kNone;
    TimerId probe_timer = TimerId::kNone;
  };

  // Null if `epoch` is not the newest.
  Entry* Extend(NodeId broker, BrokerEpoch epoch, Micros lease);
  void ArmLease(NodeId broker, Entry* entry, Micros wait);
  void LeaseTimer(NodeId broker, MonoTime due);
  void SessionBroken(NodeId broker, uint64_t session_id);
  void ProbeAfter(NodeId broker, Entry* entry, Micros wait);
  void OnProbed(NodeId broker, uint64_t suspicion, bool has_ended);
  void CancelTimers(Entry* entry);

  EventLoop* const loop_;
  const Micros lease_;
  const Micros session_grace_;
  const OnLost on_lost_;
  const SessionAnswer session_answer_;
  const Probe probe_;
  std::map<NodeId, Entry> entries_;
  uint64_t last_suspicion_ = 0;
  uint64_t next_session_id_ = 1;
  Guard guard_;
};

}  // namespace quorate
