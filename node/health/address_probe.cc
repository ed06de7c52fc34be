#include "node/health/address_probe.h"

#include <glog/logging.h>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "proto/quorate/raft.pb.h"
#include "raft/raft_methods.h"

namespace quorate {

void AddressProbe::Start() {
  if (!config_.is_controller) return;
  rpc_->Call(
      config_.controller_listener->advertised, kStatusMethod, "", Millis(2000), loop_,
      guard_.Wrap([this](const absl::StatusOr<std::string>& response) { HandleStatus(response); }));
}

void AddressProbe::HandleStatus(const absl::StatusOr<std::string>& response) {
  pb::QuorumStatusResponse status;
  const bool has_status = response.ok() && status.ParseFromString(*response);
  if (has_status && NodeId(status.node_id()) == config_.node_id) return;
  if (--attempts_left_ > 0) {
    loop_->RunAfter(Millis(1000), guard_.Wrap([this] { Start(); }));
    return;
  }
  const ListenerConfig& listener = *config_.controller_listener;
  LOG(WARNING) << "this controller listens at " << listener.bind.ToString()
               << ", but cannot reach itself at " << listener.advertised.ToString()
               << ", where other nodes look for it: "
               << (has_status ? absl::StrFormat("node %d responds there", status.node_id())
                              : std::string(response.status().message()))
               << ". Correct " << listener.name << " in advertised.listeners";
}

}  // namespace quorate
