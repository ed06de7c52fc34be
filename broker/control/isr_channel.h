// broker/control/isr_channel.h
//
// IsrChannel sends the ISR proposals of all partitions to the controller: one AlterPartition call
// at a time, which carries whatever was proposed while the previous one was under way.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <deque>

#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "broker/control/calling_broker.h"
#include "broker/control/controller_channel.h"
#include "broker/control/growing_timeout.h"
#include "broker/replica/leader/isr_updater.h"

namespace quorate {

class EventLoop;

class IsrChannel final : public IsrUpdater {
 public:
  IsrChannel(EventLoop* loop, ControllerChannel* channel, CallingBroker caller);
  ~IsrChannel() override;

  void Submit(IsrProposal proposal, Done done) override;
  void WhenReady(Task task) override;

 private:
  static constexpr Micros kTimeout = std::chrono::seconds(2);
  static constexpr size_t kMaxBatch = 2000;

  struct Item {
    IsrProposal proposal;
    Done done;
  };
  bool HasRoom() const { return call_ == ControllerCallId::kNone && waiting_.size() < kMaxBatch; }
  void ScheduleSend();
  void Send();

  EventLoop* const loop_;
  ControllerChannel* const channel_;
  const CallingBroker caller_;
  GrowingTimeout timeout_{kTimeout};
  std::deque<Item> waiting_;
  std::deque<Task> postponed_;  // by WhenReady; at most one per partition
  bool send_posted_ = false;
  ControllerCallId call_ = ControllerCallId::kNone;
  int64_t last_sequence_ = 0;  // of a request
  Guard guard_;
};

}  // namespace quorate
