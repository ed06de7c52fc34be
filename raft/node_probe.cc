#include "raft/node_probe.h"

#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "proto/quorate/raft.pb.h"
#include "raft/raft_methods.h"

namespace quorate {

void ProbeNode(RpcClient& client, EventLoop* loop, NodeId node, const Endpoint& endpoint,
               Micros timeout, absl::AnyInvocable<void(const absl::Status&)> done) {
  auto judge = [node, endpoint,
                done = std::move(done)](const absl::StatusOr<std::string>& response) mutable {
    pb::QuorumStatusResponse status;
    const bool has_status = response.ok() && status.ParseFromString(*response);
    if (has_status && NodeId(status.node_id()) == node) return done(absl::OkStatus());
    done(absl::NotFoundError(
        absl::StrFormat("node %d does not respond at %s (%s): check its controller listener in "
                        "advertised.listeners",
                        node.value(), endpoint.ToString(),
                        has_status ? absl::StrFormat("node %d does", status.node_id())
                                   : std::string(response.status().message()))));
  };
  client.Call(endpoint, kStatusMethod, "", timeout, loop, std::move(judge));
}

}  // namespace quorate
