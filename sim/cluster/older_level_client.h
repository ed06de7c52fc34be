// sim/cluster/older_level_client.h
//
// OlderLevelClient makes a node announce the metadata level before consumer groups, as an older
// version does, until the time of the upgrade. The controller then keeps the log at that level.
// It rejects quotas and delegation tokens meanwhile, because their level is later still.
#pragma once

#include <string>
#include <string_view>

#include "base/rpc.h"
#include "base/sim/world.h"

namespace quorate::sim {

// Thread-compatible: owned by a simulated node's process.
class OlderLevelClient final : public RpcClient {
 public:
  // `next` and `world` outlive it.
  OlderLevelClient(RpcClient& next, const World& world, MonoTime upgrade_at)
      : next_(next), world_(world), upgrade_at_(upgrade_at) {}

  RpcCallId Call(const Endpoint& to, std::string_view method, std::string request, Micros timeout,
                 EventLoop* loop, Done done) override;
  void Cancel(RpcCallId id) override { next_.Cancel(id); }

 private:
  RpcClient& next_;
  const World& world_;
  const MonoTime upgrade_at_;
};

}  // namespace quorate::sim
