#include "sim/cluster/older_level_client.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "metadata/levels.h"
#include "proto/quorate/controller.pb.h"
#include "proto/quorate/raft.pb.h"

namespace quorate::sim {

RpcCallId OlderLevelClient::Call(const Endpoint& to, std::string_view method, std::string request,
                                 Micros timeout, EventLoop* loop, Done done) {
  constexpr int32_t kLevel = kConsumerGroupsLevel - 1;
  const bool is_older = world_.now() < upgrade_at_;
  if (is_older && method == "Raft.Fetch") {
    pb::FetchRequest fetch;
    QCHECK(fetch.ParseFromString(request));
    fetch.set_metadata_level(kLevel);
    request = fetch.SerializeAsString();
  } else if (is_older && method == "Controller.Heartbeat") {
    pb::HeartbeatRequest heartbeat;
    QCHECK(heartbeat.ParseFromString(request));
    heartbeat.set_needed_metadata_level(std::min(heartbeat.needed_metadata_level(), kLevel));
    request = heartbeat.SerializeAsString();
  }
  return next_.Call(to, method, std::move(request), timeout, loop, std::move(done));
}

}  // namespace quorate::sim
