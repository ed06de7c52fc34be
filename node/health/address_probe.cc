#include "node/health/address_probe.h"

#include <glog/logging.h>

#include "base/event_loop.h"
#include "raft/node_probe.h"

namespace quorate {

void AddressProbe::Start() {
  if (!config_.is_controller) return;
  ProbeNode(*rpc_, loop_, config_.node_id, config_.controller_listener->advertised, Millis(2000),
            guard_.Wrap([this](const absl::Status& reached) { HandleResult(reached); }));
}

void AddressProbe::HandleResult(const absl::Status& reached) {
  if (reached.ok()) return;
  if (--attempts_left_ > 0) {
    loop_->RunAfter(Millis(1000), guard_.Wrap([this] { Start(); }));
    return;
  }
  const ListenerConfig& listener = *config_.controller_listener;
  LOG(WARNING) << "this controller listens at " << listener.bind.ToString()
               << ", but cannot reach itself at " << listener.advertised.ToString()
               << ", where other nodes look for it: " << reached.message();
}

}  // namespace quorate
