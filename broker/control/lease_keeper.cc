#include "broker/control/lease_keeper.h"

#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "broker/control/calling_broker.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {

LeaseKeeper::LeaseKeeper(Env env) : env_(std::move(env)) {
  QCHECK(env_.heartbeat_interval > Micros(0));
}

void LeaseKeeper::Postpone(BrokerEpoch epoch, std::map<NodeId, Endpoint> controllers) {
  env_.loop->Post(guard_.Wrap([this, epoch, controllers = std::move(controllers)]() mutable {
    epoch_ = epoch;
    controllers_ = std::move(controllers);
    // A session lasts at least three intervals, so half of it is left.
    RenewAfter(3 * env_.heartbeat_interval / 2);
  }));
}

void LeaseKeeper::Stop() {
  env_.loop->Post(guard_.Wrap([this] {
    env_.loop->Cancel(std::exchange(timer_, TimerId::kNone));
    for (const auto& [controller, call] : std::exchange(calls_, {})) env_.rpc->Cancel(call);
  }));
}

void LeaseKeeper::RenewAfter(Micros wait) {
  env_.loop->Cancel(timer_);
  timer_ = env_.loop->RunAfter(wait, guard_.Wrap([this] { Renew(); }));
}

void LeaseKeeper::Renew() {
  env_.loop->AssertOnLoop();
  RenewAfter(env_.heartbeat_interval / 2);
  pb::RenewLeaseRequest request;
  const CallingBroker caller{env_.cluster_id, env_.broker, [this] { return epoch_; }};
  caller.Fill(request.mutable_caller());
  env_.stalls->Measure(request.mutable_stall());
  for (const auto& [controller, endpoint] : controllers_) {
    if (calls_.contains(controller)) continue;
    // Only the heartbeats act on what a controller says.
    calls_[controller] = env_.rpc->Call(
        endpoint, "Controller.RenewLease", request.SerializeAsString(), 3 * env_.heartbeat_interval,
        env_.loop, guard_.Wrap([this, id = controller](const absl::StatusOr<std::string>&) {
          calls_.erase(id);
        }));
  }
}

}  // namespace quorate
